package dev.gamut.model.internal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.ExactNumbers;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import java.math.BigDecimal;

/// A rule that a write to a leaderless or multi-leader table leaves in its item, for values that
/// may arrive later. Internal: reads never return markers. Immutable.
///
/// A marker is stored as a tombstone whose bytes are the marker, with the version of the write that
/// carries it. It is therefore replicated and collected like a tombstone of that write, but no
/// context supersedes it.
///
/// Markers require cluster version 1. They are written as follows:
///
///     reset         by a counter reset; an item retains one per origin while the total continues
///     session past  by a write whose coordinator lags behind its session, and by an expiration
///                   in a table with a change feed
///     redelivery    by a lagging replica to which a feed reader fails over
///     attempt       by a retry; a sloppy put; a put with an application's ID, unless write
///                   quorums overlap; a write that replaces a value that is not yet stable; and
///                   a coordinator that reaches no quorum or finds a duplicate
///     replaced      by a write that combines eight superseded attempts, or whose coordinator lags
///                   behind its context or session. A context lists the IDs of its values and
///                   latest markers, and a session those of up to 16 puts
///     archived      by a write that finds eight replaced markers of 512 bytes
///
/// With 8 KiB of markers, an item marks only possible retries and puts under a lease. With 1.5 MiB,
/// it rejects them.
public sealed interface Marker {
  /// Records the total that a counter reset replaced. Later totals that continue it count only the
  /// difference.
  ///
  /// @param dot the dot of the replaced total
  record Reset(Dot dot, BigDecimal total) implements Marker {}

  /// Supersedes the values that a session had seen, but the coordinator had not. These dots cannot
  /// be part of the write's context, because Paxos treats every dot in a context as applied.
  ///
  /// @param spared the name of a retried put, whose other attempts `dots` may include; else none
  record SessionPast(Frontier dots, WriteName spared) implements Marker {
    /// The reserved origin whose sequence numbers are timestamps.
    private static final long TIME_ORIGIN = Long.MAX_VALUE;

    /// Returns the past of a session whose token has overflowed, and retains only a timestamp.
    public static Frontier until(HybridTime time) {
      return time.value() > 0 ? Frontier.ofRange(TIME_ORIGIN, 1, time.value()) : Frontier.EMPTY;
    }

    /// Returns the timestamp that [#until] has put into a session's past, or zero.
    public static HybridTime time(Frontier past) {
      return new HybridTime(past.last(TIME_ORIGIN));
    }

    /// Returns the [OperationIdDots] in a session's past.
    public static Frontier names(Frontier past) {
      return OperationIdDots.among(past.minus(until(time(past))));
    }

    boolean supersedes(Item.Sibling sibling) {
      return dots.covers(sibling.dot()) && !spares(sibling);
    }

    /// Returns whether the session may have seen a value, according to [#until].
    boolean outdates(Item.Sibling sibling) {
      return dots.covers(TIME_ORIGIN, sibling.version().time().value()) && !spares(sibling);
    }

    private boolean spares(Item.Sibling sibling) {
      return !spared.isNone() && spared.equals(sibling.name());
    }
  }

  /// Makes the change feed of each replica repeat the item's state when the marker arrives.
  record Redelivery() implements Marker {}

  /// Supersedes every attempt of some puts, in a few bytes per put.
  ///
  /// @param names their [OperationIdDots]
  record Replaced(Frontier names) implements Marker {
    @Override
    public boolean lists(Frontier puts) {
      return names.coversAll(puts);
    }
  }

  /// Takes the place of several large [Replaced] markers, which accumulate while a node is
  /// unreachable. It is smaller, and later writes need not decode it.
  record Archived(PackedDots names) implements Marker {
    @Override
    public boolean lists(Frontier puts) {
      return names.coversAll(puts);
    }
  }

  /// Identifies one attempt of a put. Once it is superseded, so is every other attempt.
  ///
  /// @param valueHash the [#hash] of the value, or [CallerWrites#UNKNOWN_VALUE] for any value
  record Attempt(Version version, WriteName name, int valueHash) implements Marker {
    /// Returns the marker of a stored attempt.
    public static Attempt of(Item.Sibling sibling) {
      return new Attempt(sibling.version(), sibling.name(), hash(sibling.value()));
    }

    /// Returns a hash of a value without its TTL, which can differ between attempts.
    public static int hash(Value value) {
      return CallerWrites.hash(value.withTtl(0));
    }

    /// Returns whether a sibling is any attempt of this put.
    public boolean matches(Item.Sibling sibling) {
      return name.equals(sibling.name())
          && !sibling.value().isTombstone()
          && (valueHash == CallerWrites.UNKNOWN_VALUE || valueHash == hash(sibling.value()));
    }

    /// Returns whether an item, with its full context, has superseded this attempt.
    public boolean isSupersededIn(Item item) {
      return item.context().covers(version.dot()) && item.sibling(version.dot()) == null;
    }
  }

  /// Returns whether this marker supersedes the puts with the given [OperationIdDots] by their IDs.
  default boolean lists(Frontier puts) {
    return false;
  }

  /// Returns whether this marker supersedes a put by its ID.
  default boolean lists(WriteName put) {
    Frontier dot = OperationIdDots.of(put);
    return !dot.isEmpty() && lists(dot);
  }

  /// Returns this marker as it is stored for the write with the given version. The attempt marker
  /// of that write itself omits the version: `6 · name · value hash i32`.
  default Item.Sibling carriedBy(Version carrier) {
    ByteWriter out = new ByteWriter(64);
    if (this instanceof Attempt own && own.version().equals(carrier)) {
      own.name().write(out.u8(6));
      out.i32(own.valueHash());
    } else {
      write(out);
    }
    return new Item.Sibling(carrier, new Value(Value.Kind.TOMBSTONE, out.take()));
  }

  /// Returns whether a sibling stores a marker.
  static boolean isMarker(Item.Sibling sibling) {
    return sibling.value().isTombstone() && !sibling.value().bytes().isEmpty();
  }

  /// Decodes and validates the marker that a sibling stores.
  static Marker decode(Item.Sibling sibling) throws MalformedException {
    return validated(decodeTrusted(sibling));
  }

  /// Like [#decode], but takes constant time for an [Archived] marker.
  static Marker decodeTrusted(Item.Sibling sibling) throws MalformedException {
    ByteReader in = new ByteReader(sibling.value().bytes());
    int kind = in.u8();
    Marker marker =
        kind == 6 ? new Attempt(sibling.version(), WriteName.read(in), in.i32()) : read(kind, in);
    in.finish();
    return marker;
  }

  /// Serializes this marker.
  ///
  ///     reset         1 · origin varint · sequence varint · total text
  ///     session past  2 · frontier · name
  ///     attempt       3 · version 24 bytes · name · value hash i32
  ///     redelivery    4
  ///     replaced      5 · frontier
  ///     archived      7 · packed dots bytes
  default void write(ByteWriter out) {
    switch (this) {
      case Reset(Dot dot, BigDecimal total) ->
          out.u8(1).varint(dot.origin()).varint(dot.sequence()).text(ExactNumbers.text(total));
      case SessionPast(Frontier dots, WriteName spared) -> {
        dots.write(out.u8(2));
        spared.write(out);
      }
      case Redelivery() -> out.u8(4);
      case Attempt(Version version, WriteName name, int valueHash) -> {
        version.write(out.u8(3));
        name.write(out);
        out.i32(valueHash);
      }
      case Replaced(Frontier names) -> names.write(out.u8(5));
      case Archived(PackedDots names) -> out.u8(7).bytes(names.bytes());
    }
  }

  /// Reads the result of [#write].
  static Marker read(ByteReader in) throws MalformedException {
    return validated(read(in.u8(), in));
  }

  private static Marker validated(Marker marker) throws MalformedException {
    if (marker instanceof Archived(PackedDots names)) {
      names.validate();
    }
    return marker;
  }

  private static Marker read(int kind, ByteReader in) throws MalformedException {
    return switch (kind) {
      case 1 -> new Reset(new Dot(in.varint(), in.varint()), readNumber(in));
      case 2 -> new SessionPast(Frontier.read(in), WriteName.read(in));
      case 3 -> new Attempt(Version.read(in), WriteName.read(in), in.i32());
      case 4 -> new Redelivery();
      case 5 -> new Replaced(Frontier.read(in));
      case 7 -> new Archived(new PackedDots(in.bytes()));
      default -> throw new MalformedException("unknown kind of marker " + kind);
    };
  }

  private static BigDecimal readNumber(ByteReader in) throws MalformedException {
    BigDecimal number = ExactNumbers.of(in.text());
    if (number == null) {
      throw new MalformedException("the total of a counter reset is not a number");
    }
    return number;
  }
}
