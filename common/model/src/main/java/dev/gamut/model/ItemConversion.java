package dev.gamut.model;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Version;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What becomes of the items of a table in a copy with another strategy. Values keep their
/// versions.
///
/// Some may be *left over*: all siblings but the latest where a key holds one value, and whatever
/// is no number where it is a counter.
public record ItemConversion(TableSpec from, TableSpec to) {
  /// Keys with values that are left over, beyond which a copy waits until there are fewer.
  public static final int LEFT_OVER_COUNT_MAX = 100_000;

  private static final String NUMBERED = "#";

  /// @param item what the key holds in the copy; null for nothing
  public record Converted(@Nullable Item item, List<Item.Sibling> leftOver) {}

  /// Whether there can be values that are left over.
  public boolean mayLeaveOver() {
    return counts(to) ? !counts(from) : keepsSiblings(from) && !keepsSiblings(to);
  }

  /// Whether callers are shown several values of a key.
  public static boolean keepsSiblings(TableSpec table) {
    Quorums quorums = table.quorums();
    return table.strategy().hasQuorums()
        && quorums.conflict() == ConflictPolicy.SIBLINGS
        && !quorums.conditionalOnly();
  }

  /// Returns whether a table retains concurrent values that reads do not return.
  public static boolean hidesValues(TableSpec table) {
    return table.quorums().conflict() == ConflictPolicy.ADD_WINS;
  }

  public static boolean counts(TableSpec table) {
    return table.quorums().conflict() == ConflictPolicy.COUNTER;
  }

  /// @param shown as callers see it, with the values that add-wins hides; null for nothing
  /// @param millis the time of day: a sibling whose time is up is not in the way of others
  public Converted of(@Nullable Item shown, long millis) {
    List<Item.Sibling> values = shown == null ? List.of() : values(shown, millis);
    if (values.isEmpty()) {
      return new Converted(null, List.of());
    }
    if (hidesValues(from) && !hidesValues(to)) {
      values = new Item(values, Frontier.EMPTY).latest().siblings();
    }
    Item all = new Item(values, Frontier.EMPTY);
    if (keepsSiblings(to) || keepsAllValues()) {
      return new Converted(all, List.of());
    }
    Item.Sibling latest = all.latest().single();
    Value kept = counts(to) ? total(latest.value()) : latest.value();
    if (kept == null) {
      return new Converted(null, values);
    }
    if (kept.expires() && Defect.DROP_TTL_IN_COPY.isPlanted()) {
      kept = kept.withTtl(0);
    }
    List<Item.Sibling> others =
        values.stream().filter(each -> !each.value().equals(latest.value())).toList();
    return new Converted(
        Item.of(latest.version(), kept), Defect.DROP_SIBLINGS.isPlanted() ? List.of() : others);
  }

  /// Returns whether an expiration has changed, or will change, which values the target omits. The
  /// source's change feed reports an expiration late, and possibly not before the cutover.
  public boolean dependsOnExpiration(Item shown, long millis) {
    if (shown.siblings().size() < 2 || keepsAllValues()) {
      return false;
    }
    List<Item.Sibling> all = shown.live();
    List<Item.Sibling> unexpired = shown.at(millis).live();
    if (unexpired.isEmpty()) {
      return false;
    }
    long latestDeadline = new Item(all, Frontier.EMPTY).latest().single().deadlineMillis();
    return (keepsSiblings(from) && unexpired.size() < all.size())
        || all.stream().anyMatch(each -> each.deadlineMillis() > latestDeadline);
  }

  /// Returns whether the target retains concurrent values as the source does.
  public boolean keepsAllValues() {
    return hidesValues(from) ? hidesValues(to) : keepsSiblings(to);
  }

  /// Copies expired values where possible, so that the target's feed reports their expiration.
  private List<Item.Sibling> values(Item shown, long millis) {
    List<Item.Sibling> live = shown.live();
    if (live.size() > 1 && !keepsAllValues()) {
      List<Item.Sibling> unexpired = shown.at(millis).live();
      live = unexpired.isEmpty() ? new Item(live, Frontier.EMPTY).latest().siblings() : unexpired;
    }
    return live.stream().map(each -> new Item.Sibling(version(each, shown), each.value())).toList();
  }

  /// The dot of a sum is a hash, and would count as billions of writes where replicas count them.
  private Version version(Item.Sibling value, Item shown) {
    long origin = value.dot().origin();
    return counts(from) && to.strategy().hasQuorums()
        ? new Version(value.version().time(), new Dot(origin, shown.context().last(origin)))
        : value.version();
  }

  /// Null for what cannot be a counter.
  private static @Nullable Value total(Value value) {
    if (value.kind() != Value.Kind.DOCUMENT || value.expires()) {
      return null;
    }
    BigDecimal number = ExactNumbers.of(value.asText().strip());
    return number == null ? null : CounterTotal.add(null, CounterTotal.amount(number));
  }

  /// Where a value that is left over is kept: `#1`, `#2`, … follow the sort key of its item.
  ///
  /// @param number from 1
  public static Key leftOverKey(Key key, int number) {
    return new Key(key.partitionKey(), Bytes.concat(key.sortKey(), Bytes.utf8(NUMBERED + number)));
  }

  /// Notes for the key of an item how many of its values are kept at least, by the key of one.
  public static void countLeftOver(Key kept, Map<Key, Integer> counts) {
    Bytes sortKey = kept.sortKey();
    int end = sortKey.length() - 1;
    while (sortKey.get(end) != NUMBERED.charAt(0)) {
      end--;
    }
    int number = Integer.parseInt(sortKey.slice(end + 1, sortKey.length()).toUtf8());
    counts.merge(new Key(kept.partitionKey(), sortKey.slice(0, end)), number, Math::max);
  }
}
