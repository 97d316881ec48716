package dev.gamut.replication.leaderless.message;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.Value;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.NameDots;
import dev.gamut.model.internal.RepeatedValues;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules by which versions of an item are merged: functions of what is held and what comes, the
/// same on every replica. Items are in their filled form, with all that was seen of the key in the
/// context.
///
/// @param replica whether everything below what this replica has seen is known here; a handoff node
///   forgets what every replica has, and so its items keep their whole contexts
/// @param siblingsMax values of one key beyond which a write that supersedes none is not applied
public record MergeRules(ConflictPolicy conflict, int siblingsMax, boolean replica) {
  /// So often the same value stays beside itself, if it has no more bytes than this.
  private static final int ALIKE_MAX = 8;

  private static final int ALIKE_SIZE_MAX = 1_024;

  /// Of what was seen, what an item need not say again: whatever of its key lies there and is no
  /// sibling is superseded.
  public Frontier known(Frontier seen) {
    return replica ? seen.bases() : Frontier.EMPTY;
  }

  /// An item as callers see it.
  public Item shown(Item item) {
    return conflict.shown(item);
  }

  /// Whether items are sums, of which each replica keeps its part, a [CounterTotal].
  public boolean counts() {
    return conflict == ConflictPolicy.COUNTER;
  }

  /// The value that a sibling's writer wrote, which tells two writes of one name from each other.
  public Value written(Value kept) {
    return counts() ? CounterTotal.written(kept) : kept;
  }

  /// Whether concurrent values stay until a write has seen them, whatever their stamps.
  public boolean keepsSiblings() {
    return conflict != ConflictPolicy.LAST_WRITER_WINS;
  }

  /// Returns whether a write wins against concurrent values with earlier timestamps.
  public boolean winsByTime(Value value) {
    return !keepsSiblings() || (conflict == ConflictPolicy.ADD_WINS && !value.isTombstone());
  }

  /// Of all that is known of a key, what a replica keeps. Only who applies it may drop the rest,
  /// and notes what is [#lost] by that: what replicas hand to each other, or decide, is still
  /// whole.
  public Item settle(Item known) {
    return switch (conflict) {
      case LAST_WRITER_WINS -> known.latest();
      case ADD_WINS -> Markers.withoutOutdated(known);
      case SIBLINGS, COUNTER -> known;
    };
  }

  /// The values that settling drops although no write that superseded them had seen them. A delete
  /// is no value, and another attempt at the winning write is that write.
  ///
  /// Where adds win they are not dropped, because a delete may have seen the winner alone. But
  /// nobody is shown them, and so they are lost from when they met the winner. Whoever adds what
  /// another adds loses nothing.
  ///
  /// @param before what was held; what was lost there already is not lost again
  public List<LostValue> lost(Bytes encodedKey, Item before, Item known) {
    boolean addsWin = conflict == ConflictPolicy.ADD_WINS;
    if (known.siblings().size() < 2
        || (keepsSiblings() && !addsWin)
        || Defect.LOSE_WITHOUT_LEDGER.isPlanted()) {
      return List.of();
    }
    List<Item.Sibling> values = known.live();
    if (values.isEmpty()) {
      return List.of();
    }
    Item.Sibling winner = winner(addsWin ? values : Markers.removeAll(known).siblings());
    winner = addsWin ? requireNonNullElse(Markers.outdating(known, winner), winner) : winner;
    List<LostValue> lost = new ArrayList<>();
    for (Item.Sibling sibling : values) {
      boolean isWinner = sibling.dot().equals(winner.dot());
      boolean isAgain = sibling.isRepetitionOf(winner);
      boolean isSame = addsWin && sibling.value().equals(winner.value());
      if (!isWinner && !isAgain && !isSame && !isHidden(sibling, before)) {
        lost.add(LostValue.of(encodedKey, sibling, winner));
      }
    }
    return lost;
  }

  private static Item.Sibling winner(List<Item.Sibling> siblings) {
    return new Item(siblings, Frontier.EMPTY).latest().single();
  }

  /// Whether another value was shown in its place already.
  private static boolean isHidden(Item.Sibling sibling, Item before) {
    return before.sibling(sibling.dot()) != null
        && !winner(before.live()).dot().equals(sibling.dot());
  }

  /// The write that a minted record is, now that it is known what its coordinator holds; null when
  /// the key has too many siblings or markers to take it.
  public @Nullable Write coordinate(LogRecord.CoordinatedWrite mint, Item held) {
    if (Marker.isMarker(mint.sibling())) {
      // Only a retry can be rejected. Any other marker is for a write that is already applied.
      Marking facts = mint.marking();
      boolean isRejected = facts != null && facts.isRetry() && Marking.isFull(held);
      return isRejected ? null : new Write(mint.encodedKey(), mint.sibling(), Frontier.EMPTY);
    }
    // A marker proves that all nodes read format 3, even if this node has not learned so yet.
    Marking marking =
        mint.marking() == null && keepsSiblings() && Markers.areIn(held)
            ? Marking.PLAIN
            : mint.marking();
    if (counts() && !mint.sibling().value().isTombstone()) {
      return add(mint, held, marking != null);
    }
    if (marking != null && !mint.sibling().value().isTombstone()) {
      Write replaced = alreadyReplaced(mint, held);
      if (replaced != null || (marking.isRequired() && Marking.isFull(held))) {
        return replaced;
      }
    }
    Context context = mint.context();
    Frontier superseded =
        switch (conflict) {
          // Nobody is shown a value whose time is up, so nobody can say to have seen it.
          case SIBLINGS, COUNTER ->
              (context != null ? context.seen() : unsaid(mint, held))
                  .join(held.expiredAt(mint.sibling().version().time().millis()));
          // Never more than its coordinator holds: whatever else its caller may have seen is
          // settled by the stamps, which every replica compares alike.
          case LAST_WRITER_WINS -> held.seen();
          case ADD_WINS -> supersededWhereAddsWin(mint, held);
        };
    Frontier names = NameDots.among(superseded);
    Write write =
        new Write(
            mint.encodedKey(),
            mint.sibling(),
            names.isEmpty() ? superseded : superseded.minus(names));
    write = marking == null ? write : marking.mark(write, names, held, counts());
    Item after = settle(held.merge(write.item()));
    // Records of release 0.5.0 have no marking, and count each attempt of a put.
    if (exceedsLimits(held, after)
        && (marking == null || exceedsLimits(held.shown(), after.shown()))) {
      return null;
    }
    return marking == null ? write : withMarkers(write, RepeatedValues.markers(after));
  }

  private boolean exceedsLimits(Item before, Item after) {
    int count = after.live().size();
    return count > Math.max(siblingsMax, before.live().size())
        || (count > 1 && after.sizeBytes() > Math.max(Item.SIBLING_BYTES_MAX, before.sizeBytes()));
  }

  private static Write withMarkers(Write write, List<Marker> added) {
    return added.isEmpty()
        ? write
        : new Write(
            write.encodedKey(),
            write.sibling(),
            write.context(),
            Stream.concat(write.markers().stream(), added.stream()).distinct().toList());
  }

  /// Returns a write without effect if another attempt of a put has been replaced, and otherwise
  /// null. This attempt must not replace the successor.
  private static @Nullable Write alreadyReplaced(LogRecord.CoordinatedWrite mint, Item held) {
    Item.Sibling put = mint.sibling();
    for (Marker marker : Markers.of(held)) {
      if (marker instanceof Marker.Attempt earlier
          && earlier.matches(put)
          && earlier.isSupersededIn(held)) {
        return new Write(
            mint.encodedKey(), put, Frontier.of(earlier.version().dot()), List.of(earlier));
      }
      if (marker.lists(put.name())) {
        return new Write(
            mint.encodedKey(),
            put,
            Frontier.EMPTY,
            List.of(new Marker.Replaced(NameDots.of(put.name()))));
      }
    }
    return null;
  }

  /// A delete takes away what its caller had seen, and no more. A put takes the place of what its
  /// coordinator holds too, so that keys do not gather values.
  ///
  /// But not of the same value that somebody else put lately: that stays beside it. If this put
  /// gets a second dot by being sent again, and a delete has seen the first alone, then the second
  /// is deleted with it, and must not take along what the delete had not seen.
  private static Frontier supersededWhereAddsWin(LogRecord.CoordinatedWrite mint, Item held) {
    Context context = mint.context();
    Value value = mint.sibling().value();
    if (context == null || (value.isTombstone() && Defect.DELETE_UNSEEN_ADDS.isPlanted())) {
      return held.seen();
    }
    Frontier superseded =
        context.seen().join(held.expiredAt(mint.sibling().version().time().millis()));
    if (value.isTombstone()) {
      return superseded;
    }
    Frontier beside = Frontier.EMPTY;
    for (Item.Sibling sibling : held.siblings()) {
      if (isAlike(sibling.value(), value) && !superseded.covers(sibling.dot())) {
        beside = beside.with(sibling.dot());
      }
    }
    boolean areFew =
        beside.dotCount() < ALIKE_MAX
            && value.bytes().length() <= ALIKE_SIZE_MAX
            && !Defect.REPLACE_EQUAL_ADDS.isPlanted();
    Frontier replaced = replacedByAdd(mint, held);
    return superseded.join(areFew ? replaced.minus(beside) : replaced);
  }

  /// A retry only hides recent values, while the item has space for them. One of them may have
  /// replaced the first attempt, and the two puts would then supersede each other.
  private static Frontier replacedByAdd(LogRecord.CoordinatedWrite mint, Item held) {
    Marking marking = mint.marking();
    long sizeBytes = held.sizeBytes() + mint.sibling().value().bytes().length();
    return marking != null
            && marking.isRetry()
            && held.live().size() < Item.SIBLING_COUNT_MAX / 2
            && sizeBytes <= Item.SIBLING_BYTES_MAX
        ? held.seen().meet(marking.common()).join(notLaterThan(mint.context(), held))
        : held.seen();
  }

  /// Returns the values up to the timestamp of a context, which precedes every attempt of its put.
  private static Frontier notLaterThan(@Nullable Context context, Item held) {
    Frontier dots = Frontier.EMPTY;
    for (Item.Sibling value : held.live()) {
      if (context != null && value.version().time().compareTo(context.time()) <= 0) {
        dots = dots.with(value.dot());
      }
    }
    return dots;
  }

  private static boolean isAlike(Value one, Value other) {
    return one.equals(other) && one.ttlMillis() == other.ttlMillis();
  }

  /// A replica's total supersedes all that it had before, in its own part of the sum, and nothing
  /// of another's. Also what it no longer holds: others may get that later than this.
  private static @Nullable Write add(
      LogRecord.CoordinatedWrite mint, Item held, boolean recordsStart) {
    Dot dot = mint.dot();
    Value before = null;
    for (Item.Sibling sibling : held.live()) {
      if (sibling.dot().origin() == dot.origin()) {
        before = sibling.value();
      }
    }
    if (Defect.COUNT_WHAT_OTHERS_COUNTED.isPlanted()) {
      List<Item.Sibling> sum = CounterTotal.shown(held).siblings();
      before = sum.isEmpty() ? null : CounterTotal.add(null, sum.getFirst().value());
    }
    Value total =
        CounterTotal.add(before, mint.sibling().value(), recordsStart ? dot.sequence() : 0);
    Frontier earlier =
        dot.sequence() == 1
            ? Frontier.EMPTY
            : Frontier.ofRange(dot.origin(), 1, dot.sequence() - 1);
    Item.Sibling written = mint.sibling();
    return total == null
        ? null
        : new Write(
            mint.encodedKey(), new Item.Sibling(written.version(), total, written.name()), earlier);
  }

  /// Who puts without saying what it saw may have seen nothing; who deletes wants gone what is
  /// there.
  private static Frontier unsaid(LogRecord.CoordinatedWrite mint, Item held) {
    return mint.sibling().value().isTombstone() ? held.seen() : Frontier.EMPTY;
  }
}
