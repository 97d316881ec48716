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
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.model.internal.RetriedPutValueSharing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules by which a write or another replica's item is merged into a stored item. They are pure
/// functions, and the same on every replica. Items must be in their *filled* form, whose context
/// includes all dots that were seen for the key.
///
/// An add-wins put does not supersede an identical value that another put wrote moments earlier. If
/// the later put was executed twice, a delete could otherwise remove both of its dots, and with
/// them an add that the delete had not observed. Up to eight identical siblings are retained.
///
/// @param replica false on a handoff node. That node discards writes that every replica has, so its
///   frontier cannot imply an item's context, and its items store their contexts in full
/// @param siblingsMax the number of values per key above which a write that supersedes none is
///   rejected
public record MergeRules(ConflictPolicy conflict, int siblingsMax, boolean replica) {
  /// Under add-wins, the maximum number and size in bytes of equal values that remain as siblings.
  private static final int ALIKE_MAX = 8;

  private static final int ALIKE_SIZE_MAX = 1_024;

  /// Returns the part of a frontier that stored items omit from their contexts. A write to the key
  /// whose dot is in that part, and that is not a sibling, is known to be superseded.
  public Frontier known(Frontier seen) {
    return replica ? seen.bases() : Frontier.EMPTY;
  }

  /// Returns an item in the form in which clients read it.
  public Item shown(Item item) {
    return conflict.shown(item);
  }

  /// Returns whether items are counters, in which each replica maintains its own [CounterTotal].
  public boolean counts() {
    return conflict == ConflictPolicy.COUNTER;
  }

  /// Returns the value that the client wrote, which for a counter differs from the stored total. It
  /// distinguishes two writes with the same operation ID.
  public Value written(Value kept) {
    return counts() ? CounterTotal.written(kept) : kept;
  }

  /// Returns whether concurrent values are retained, regardless of their timestamps, until a write
  /// supersedes them.
  public boolean keepsSiblings() {
    return conflict != ConflictPolicy.LAST_WRITER_WINS;
  }

  /// Returns whether a write wins against concurrent values with earlier timestamps.
  public boolean winsByTime(Value value) {
    return !keepsSiblings() || (conflict == ConflictPolicy.ADD_WINS && !value.isTombstone());
  }

  /// Resolves conflicts in a merged item, and returns what a replica stores. Only the replica that
  /// applies the item may drop the rest, because it records the [#lost] values. Items that are
  /// transferred between replicas, or decided by Paxos, remain unresolved.
  public Item settle(Item known) {
    return switch (conflict) {
      case LAST_WRITER_WINS -> known.latest();
      case ADD_WINS -> Markers.withoutOutdated(known);
      case SIBLINGS, COUNTER -> known;
    };
  }

  /// Returns the values that lose in conflict resolution although no superseding write had seen
  /// them. Tombstones, and other attempts of the winning write, are not included.
  ///
  /// Under add-wins, losing values remain stored, because a delete may have seen only the winner.
  /// They are hidden from clients, so they count as lost once they are merged with the winner. A
  /// value that equals the winner's is not lost.
  ///
  /// @param before the item before the merge; values that had already lost there are not reported
  ///   again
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

  /// Returns whether a value was already stored, and hidden by a winning value, before the merge.
  private static boolean isHidden(Item.Sibling sibling, Item before) {
    return before.sibling(sibling.dot()) != null
        && !winner(before.live()).dot().equals(sibling.dot());
  }

  /// Returns the write that results from a coordinator's log record, given the coordinator's stored
  /// item; null if the key has too many siblings or markers to accept it.
  public @Nullable Write coordinate(LeaderlessLogRecord.CoordinatedWrite mint, Item held) {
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
          // Clients never read expired values, so no context can name them.
          case SIBLINGS, COUNTER ->
              (context != null ? context.seen() : unsaid(mint, held))
                  .join(held.expiredAt(mint.sibling().version().time().millis()));
          // Supersede only what the coordinator has seen. Timestamps, which all replicas compare
          // alike, resolve anything else that the client may have seen.
          case LAST_WRITER_WINS -> held.seen();
          case ADD_WINS -> supersededWhereAddsWin(mint, held);
        };
    Frontier names = OperationIdDots.among(superseded);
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
    return marking == null ? write : withMarkers(write, RetriedPutValueSharing.markers(after));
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
  private static @Nullable Write alreadyReplaced(
      LeaderlessLogRecord.CoordinatedWrite mint, Item held) {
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
            List.of(new Marker.Replaced(OperationIdDots.of(put.name()))));
      }
    }
    return null;
  }

  /// Returns the dots that a write supersedes under add-wins. A delete supersedes only what its
  /// client had seen. A put also supersedes the coordinator's values, so that they do not
  /// accumulate.
  ///
  /// An equal value from another recent put is an exception, and remains as a sibling. If a retry
  /// gives this put a second dot, a delete that saw only the first removes both, and must not
  /// thereby remove a value that it had not seen.
  private static Frontier supersededWhereAddsWin(
      LeaderlessLogRecord.CoordinatedWrite mint, Item held) {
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
  private static Frontier replacedByAdd(LeaderlessLogRecord.CoordinatedWrite mint, Item held) {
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

  /// Returns the write that adds an amount to this replica's share of a counter. The new total
  /// supersedes all earlier dots of its origin, and none of another origin. That includes dots that
  /// are no longer stored here, because other replicas may receive them after this write.
  private static @Nullable Write add(
      LeaderlessLogRecord.CoordinatedWrite mint, Item held, boolean recordsStart) {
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

  /// Returns the dots that a write without a context supersedes: none for a put, whose client may
  /// have read nothing, and everything stored for a delete.
  private static Frontier unsaid(LeaderlessLogRecord.CoordinatedWrite mint, Item held) {
    return mint.sibling().value().isTombstone() ? held.seen() : Frontier.EMPTY;
  }
}
