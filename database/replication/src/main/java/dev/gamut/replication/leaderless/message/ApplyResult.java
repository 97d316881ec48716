package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.Value;
import dev.gamut.model.internal.Markers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The result of a log record: a function of it, of the items that it touches and of what was seen
/// before.
///
/// @param items the new items of the keys that changed, as they are stored: nothing for a key that
///   is gone
/// @param seen by the replica, with this record
/// @param coordinated for a [LogRecord.CoordinatedWrite] that was applied, the write as the others
///   get it
/// @param lost values that are not held any more, though nobody wrote who had seen them; here or
///   where they were noted before
public record ApplyResult(
    Map<Bytes, Item> items, Frontier seen, @Nullable Write coordinated, List<LostValue> lost) {
  /// Nothing is lost.
  private ApplyResult(Map<Bytes, Item> items, Frontier seen, @Nullable Write coordinated) {
    this(items, seen, coordinated, List.of());
  }

  /// Applies a record.
  ///
  /// @param held the stored item of each of the record's keys; nothing for a key that is not there
  public static ApplyResult of(
      LogRecord record, Function<Bytes, Item> held, Frontier seen, MergeRules rules) {
    return switch (record) {
      case LogRecord.CoordinatedWrite mint ->
          coordinated(mint, held.apply(mint.encodedKey()), seen, rules);
      case LogRecord.ReplicatedWrite(Write write) ->
          taken(write, held.apply(write.encodedKey()), seen, rules);
      case LogRecord.Merge(List<TransferredItem> items) ->
          merged(items, TransferredItem.dotsOf(items), held, seen, rules);
      case LogRecord.PartialMerge(List<TransferredItem> items, Frontier listed, _) ->
          merged(items, listed, held, seen, rules);
      case LogRecord.Collect(List<Bytes> encodedKeys, Frontier collected) -> {
        if (!rules.replica()) {
          yield released(encodedKeys, collected, held, seen);
        }
        Frontier known = seen.bases();
        UnaryOperator<Item> collect = item -> item.withoutTombstones(collected).strip(known);
        yield new ApplyResult(changed(encodedKeys, held, collect), seen, null);
      }
      case LogRecord.Expire(List<Bytes> encodedKeys, long millis, Frontier collected) -> {
        Frontier known = rules.known(seen);
        UnaryOperator<Item> expire = item -> item.withoutExpired(millis, collected).strip(known);
        yield new ApplyResult(changed(encodedKeys, held, expire), seen, null);
      }
      case LogRecord.CaughtUp(Frontier caught) ->
          new ApplyResult(Collections.emptyMap(), seen.join(caught), null);
      case LogRecord.ClockFloor _,
          LogRecord.KeepChanges _,
          LogRecord.AllListed _,
          LogRecord.Removals _ ->
          new ApplyResult(Collections.emptyMap(), seen, null);
      case LogRecord.Conflicts(List<LostValue> lost) ->
          new ApplyResult(Collections.emptyMap(), seen, null, lost);
    };
  }

  private static ApplyResult coordinated(
      LogRecord.CoordinatedWrite mint, Item stored, Frontier seen, MergeRules rules) {
    Item held = stored.fill(rules.known(seen));
    Frontier after = seen.with(mint.dot());
    Write write = rules.coordinate(mint, held);
    if (write == null) {
      return new ApplyResult(Collections.emptyMap(), after, null);
    }
    write = WriteStamps.following(held, write);
    return taking(write, held, after, rules).coordinating(write);
  }

  private ApplyResult coordinating(Write write) {
    return new ApplyResult(items, seen, write, lost);
  }

  /// What is left of an item and a write that was not seen before.
  private static ApplyResult taking(Write write, Item held, Frontier after, MergeRules rules) {
    Item known = held.merge(write.item());
    Item item = rules.settle(known).strip(rules.known(after));
    Map<Bytes, Item> changed = Collections.singletonMap(write.encodedKey(), item);
    return new ApplyResult(changed, after, null, rules.lost(write.encodedKey(), held, known));
  }

  /// A write that was seen before is in the item, or is superseded there.
  private static ApplyResult taken(Write write, Item stored, Frontier seen, MergeRules rules) {
    if (seen.covers(write.dot())) {
      return new ApplyResult(Collections.emptyMap(), seen, null);
    }
    Frontier after =
        Defect.SKIP_GAP_OF_FRONTIER.isPlanted()
            ? seen.join(Frontier.ofRange(write.dot().origin(), 1, write.dot().sequence()))
            : seen.with(write.dot());
    if (write.dot().sequence() % 4 == 0 && Defect.LOSE_TAKEN_VALUE.isPlanted()) {
      return new ApplyResult(Collections.emptyMap(), after, null);
    }
    Item held = stored.fill(rules.known(seen));
    return taking(kept(write), held, after, rules);
  }

  private static Write kept(Write write) {
    Item.Sibling sibling = write.sibling();
    boolean spared = sibling.value().isTombstone() || write.dot().sequence() % 4 != 0;
    if (spared || !Defect.CORRUPT_TAKEN_VALUE.isPlanted()) {
      return write;
    }
    Value other = Value.bytes(Bytes.utf8("another"));
    return new Write(
        write.encodedKey(),
        new Item.Sibling(sibling.version(), other, sibling.name()),
        write.context());
  }

  private static ApplyResult merged(
      List<TransferredItem> items,
      Frontier listed,
      Function<Bytes, Item> held,
      Frontier seen,
      MergeRules rules) {
    Map<Bytes, Item> changed = new LinkedHashMap<>();
    List<LostValue> lost = new ArrayList<>();
    Frontier basesBefore = rules.known(seen);
    for (TransferredItem transferred : items) {
      Item before = changed.getOrDefault(transferred.encodedKey(), Item.NOTHING);
      before =
          changed.containsKey(transferred.encodedKey())
              ? before
              : held.apply(transferred.encodedKey());
      Item known = merge(before.fill(basesBefore), transferred.item(), seen);
      changed.put(transferred.encodedKey(), rules.settle(known));
      lost.addAll(rules.lost(transferred.encodedKey(), before, known));
    }
    Frontier after = seen.join(listed);
    Frontier bases = rules.known(after);
    changed.replaceAll((_, item) -> item.strip(bases));
    return new ApplyResult(changed, after, null, lost);
  }

  /// A replica receives the markers of a write with its dot. One that it lacks although it has seen
  /// the dot was collected here, and would not be collected again.
  private static Item merge(Item held, Item received, Frontier seen) {
    return Markers.collect(
        held.merge(received),
        marker -> seen.covers(marker.dot()) && !held.siblings().contains(marker));
  }

  /// What every replica has a handoff node forgets. It has seen that as well then: it will not take
  /// it again.
  private static ApplyResult released(
      List<Bytes> encodedKeys, Frontier released, Function<Bytes, Item> held, Frontier seen) {
    UnaryOperator<Item> release =
        before -> {
          Item after = before.without(released);
          return after.siblings().isEmpty() && !after.equals(before) ? Item.NOTHING : after;
        };
    return new ApplyResult(changed(encodedKeys, held, release), seen.join(released), null);
  }

  /// Those of some items that become others.
  private static Map<Bytes, Item> changed(
      List<Bytes> encodedKeys, Function<Bytes, Item> held, UnaryOperator<Item> change) {
    Map<Bytes, Item> changed = new LinkedHashMap<>();
    for (Bytes encodedKey : encodedKeys) {
      Item before = held.apply(encodedKey);
      Item after = change.apply(before);
      if (!after.equals(before)) {
        changed.put(encodedKey, after);
      }
    }
    return changed;
  }
}
