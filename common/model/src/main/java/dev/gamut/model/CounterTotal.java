package dev.gamut.model;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one replica has counted for a key of a counter table. Each replica keeps one, as one
/// sibling of the key's item, and readers are shown their sum: so adding needs no other replica,
/// and a total that comes twice changes nothing.
///
/// It is kept as the JSON document `[total,added]`. The amount that was added last tells a write
/// that is sent again from another one with its name.
///
/// Since release 0.6.0, a total that starts at zero is stored as `[total,added,start]`, where
/// `start` is the sequence number of its first increment. A [Marker.Reset] is subtracted only from
/// a total that started before it.
public record CounterTotal(BigDecimal total, BigDecimal added) {
  /// The write of an amount, before a replica has added it.
  public static Value amount(BigDecimal amount) {
    return Value.document(ExactNumbers.text(amount));
  }

  /// What a replica has counted with an amount more.
  ///
  /// @param before what it had counted; null for nothing
  /// @return null if that has too many digits
  public static @Nullable Value add(@Nullable Value before, Value amount) {
    return add(before, amount, 0);
  }

  /// Adds an amount to a total, and returns null if the result has too many digits.
  ///
  /// @param before the total to continue; null to start at zero
  /// @param sequence the start of a new total; 0 for the form that release 0.5.0 reads
  public static @Nullable Value add(@Nullable Value before, Value amount, long sequence) {
    BigDecimal added = ExactNumbers.parse(amount.asText());
    BigDecimal total = before == null ? added : of(before).total.add(added);
    return ExactNumbers.isExact(total)
        ? stored(total, added, before == null ? sequence : start(before))
        : null;
  }

  private static Value stored(BigDecimal total, BigDecimal added, long start) {
    String end = start == 0 ? "]" : "," + start + "]";
    return Value.document('[' + ExactNumbers.text(total) + ',' + ExactNumbers.text(added) + end);
  }

  /// Returns the marker with which a reset replaces a total.
  public static Marker.Reset reset(Item.Sibling total) {
    return new Marker.Reset(total.dot(), of(total.value()).total);
  }

  /// Returns whether a total includes the increments that a reset replaced.
  public static boolean continues(Item.Sibling total, Marker.Reset reset) {
    return total.dot().origin() == reset.dot().origin()
        && total.dot().sequence() >= reset.dot().sequence()
        && start(total.value()) <= reset.dot().sequence();
  }

  /// Returns the part of a total that no reset has replaced.
  private static BigDecimal remainder(Item.Sibling total, List<Marker> markers) {
    for (Marker marker : markers) {
      if (marker instanceof Marker.Reset reset && continues(total, reset)) {
        return of(total.value()).total.subtract(reset.total());
      }
    }
    return of(total.value()).total;
  }

  /// Returns a stored counter in the form that clients of release 0.5.0 can sum.
  public static Item withResetsApplied(Item item) {
    List<Marker> markers = Markers.of(item);
    List<Item.Sibling> siblings = new ArrayList<>();
    for (Item.Sibling each : Markers.removeAll(item).siblings()) {
      Value value =
          each.value().isTombstone()
              ? each.value()
              : stored(remainder(each, markers), of(each.value()).added, 0);
      siblings.add(new Item.Sibling(each.version(), value, each.name()));
    }
    return new Item(siblings, item.context());
  }

  /// Returns the stored total that readers see as `sum`, or null if that is not a valid number.
  public static @Nullable Value ofSum(Value sum) {
    BigDecimal number = ExactNumbers.of(sum.asText().strip());
    return number == null ? null : add(null, amount(number));
  }

  /// Returns whether a value has the stored form of a total.
  public static boolean isTotal(Value value) {
    String text = value.asText();
    int comma = text.indexOf(',');
    return text.startsWith("[")
        && text.endsWith("]")
        && comma > 0
        && ExactNumbers.of(text.substring(1, comma)) != null
        && ExactNumbers.of(text.substring(comma + 1, text.length() - 1)) != null;
  }

  /// Of the value of a sibling, which is no delete.
  private static CounterTotal of(Value value) {
    String[] fields = fields(value);
    return new CounterTotal(new BigDecimal(fields[0]), new BigDecimal(fields[1]));
  }

  private static long start(Value value) {
    String[] fields = fields(value);
    return fields.length > 2 ? Long.parseLong(fields[2]) : 0;
  }

  private static String[] fields(Value value) {
    String text = value.asText();
    Invariant.check(
        text.startsWith("[") && text.endsWith("]") && text.indexOf(',') > 0,
        "no total of a counter: %s",
        text);
    return text.substring(1, text.length() - 1).split(",", 3);
  }

  /// What was written when a sibling got its value: an amount, or a delete.
  public static Value written(Value value) {
    return value.isTombstone() ? value : amount(of(value).added);
  }

  /// An item as callers see it: one number, the sum of all totals, or nothing. Its context has the
  /// dots of these, so that two sums are of the same totals if they are equal. So has its version:
  /// a total may come that was stamped earlier than the latest.
  public static Item shown(Item item) {
    List<Item.Sibling> live = item.live();
    if (live.isEmpty()) {
      return new Item(live, item.context());
    }
    BigDecimal sum = BigDecimal.ZERO;
    Version latest = Version.NONE;
    Frontier dots = Frontier.EMPTY;
    List<Marker> markers = Markers.of(item);
    for (Item.Sibling sibling : item.siblings()) {
      dots = Markers.isInUse(sibling, item) ? dots.with(sibling.dot()) : dots;
    }
    for (Item.Sibling sibling : live) {
      sum = sum.add(remainder(sibling, markers));
      latest = sibling.version().compareTo(latest) > 0 ? sibling.version() : latest;
      dots = dots.with(sibling.dot());
    }
    return new Item(List.of(new Item.Sibling(version(latest, dots), amount(sum))), dots);
  }

  private static Version version(Version latest, Frontier dots) {
    ByteWriter out = new ByteWriter();
    dots.write(out);
    long sequence = 1 + Integer.toUnsignedLong(Crc32c.of(out.take()));
    return new Version(latest.time(), new Dot(latest.dot().origin(), sequence));
  }
}
