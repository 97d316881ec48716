package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result.EncodedChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The read position and buffered changes of one partition's change feed.
///
/// A reader that resumes from a position first rereads the last change before it, its *witness*. If
/// that change is different or missing, the log was replaced by a restore from a backup. A reader
/// that starts from now uses the latest existing change as its witness.
final class FollowedPartition {
  final PartitionId id;
  final long origin;
  final boolean isOrdered;
  final FeedConfirmation confirmation = new FeedConfirmation();

  /// The position after the buffered page.
  Bytes next;

  List<EncodedChange> page = List.of();
  boolean isAsking;

  /// Whether the partition has reported no more changes since the reader's latest poll.
  boolean isIdle;

  /// Why the last request failed; empty if it succeeded.
  String trouble = "";

  /// The placeholder time of a witness (the last change before the reader's position) that has not
  /// been read yet.
  private static final long UNKNOWN = -1;

  /// The placeholder for the last change before the reader's position, if the partition has had no
  /// change.
  private static final ChangeWitness NONE = new ChangeWitness(0, 0, 0, 0);

  /// The last change before the reader's position, which is reread to verify that no restore has
  /// replaced the log; null once that is verified.
  private @Nullable ChangeWitness witness;

  /// The position from which to read so that the page starts with the change in `witness`.
  private Bytes before = Bytes.EMPTY;

  /// The change that was last verified to be still in the log, and is included in returned
  /// positions; null if there is none.
  private @Nullable ChangeWitness last;

  /// Whether the next request asks for the end of the log. A replica did not return the change in
  /// `witness`, and the end shows whether that replica lags or a restore has shortened the log.
  private boolean isAskingForEnd;

  /// Whether a restore has replaced the log that the reader was reading.
  private boolean isReplaced;

  /// Whether the log has more changes than the queried replica.
  private boolean isLagging;

  FollowedPartition(PartitionDescriptor partition, Bytes next, @Nullable ChangeWitness witness) {
    this.id = partition.id();
    this.origin = partition.origin();
    this.isOrdered = !partition.isLeaderless();
    this.next = next;
    if (witness != null && !isOpening(next)) {
      try {
        expect(witness, PartitionPosition.read(next));
      } catch (MalformedException unused) {
        // The node that receives the position rejects it.
      }
    }
  }

  /// Arranges to reread `change` first, if `position` follows it in the same log. That is checked
  /// because clients of earlier releases can keep an old change with another replica's position.
  private void expect(ChangeWitness change, PartitionPosition position) throws MalformedException {
    boolean isBefore = change.index() <= position.lastRead();
    if (isBefore && position.origin() == change.origin()) {
      witness = change;
      long index = Math.max(0, change.index() - 1);
      Frontier seen =
          position.isOfReplica() ? PartitionPosition.readFrontier(next) : Frontier.EMPTY;
      before = new PartitionPosition(index, 0, position.origin(), seen).encode(seen);
    }
  }

  /// Returns whether the partition has yet to report the reader's starting position.
  boolean isOpening() {
    return !isReplaced && (isOpening(next) || (witness != null && witness.millis() == UNKNOWN));
  }

  private static boolean isOpening(Bytes next) {
    return next.equals(ReadChanges.FROM_NOW)
        || next.equals(ReadChanges.FROM_START)
        || next.equals(ReadChanges.FROM_FIRST);
  }

  /// Returns whether the check for a restore is unfinished: the last change before the reader's
  /// position has not been reread, or the position at which to resume after a restore is unknown.
  boolean isUnproven() {
    return witness != null;
  }

  /// Returns whether a restore has replaced the log that the reader was reading.
  boolean isReplaced() {
    return isReplaced;
  }

  /// Returns the time of the last change that was read from a replaced log.
  long readMillis() {
    return witness == null ? 0 : witness.millis();
  }

  /// Sets the position at which to resume in the restored log.
  void resumeAt(Bytes start) {
    next = start;
    witness = null;
  }

  /// Returns the table-wide position of a reader that has consumed the buffered page.
  ChangePosition in(ChangePosition position) {
    ChangeWitness read = position.witnesses().get(id);
    ChangeWitness now = read == null ? last : read;
    Bytes previous = position.partitions().getOrDefault(id, next);
    try {
      return position.with(id, next, now == null ? null : extend(now, previous));
    } catch (MalformedException unused) {
      // The node that receives the position rejects it.
      return position.with(id, next, now);
    }
  }

  /// Returns a witness (the last change that was read) whose following range without changes is
  /// extended over the empty page from `previous` to `next`. The page must adjoin that range in the
  /// same log: a reader that returns from another replica skips changes, and a client of an earlier
  /// release reads changes without updating the witness.
  private ChangeWitness extend(ChangeWitness change, Bytes previous) throws MalformedException {
    PartitionPosition from = PartitionPosition.read(previous);
    PartitionPosition to = PartitionPosition.read(next);
    boolean isSameLog = from.origin() == change.origin() && to.origin() == change.origin();
    return isSameLog && from.lastRead() == change.readTo() ? change.readTo(to) : change;
  }

  /// Returns the position with which to request the next page.
  Bytes after() {
    if (isReplaced) {
      return ReadChanges.FROM_START;
    }
    if (witness == null) {
      return next;
    }
    return isAskingForEnd ? ReadChanges.FROM_NOW : before;
  }

  void take(Reply.PartitionChanges found) throws MalformedException {
    if (witness == null) {
      read(found.next(), found.records());
    } else {
      prove(witness, found);
    }
  }

  private void read(Bytes upTo, List<EncodedChange> records) throws MalformedException {
    boolean wasNow = next.equals(ReadChanges.FROM_NOW);
    boolean wasStart = next.equals(ReadChanges.FROM_START);
    isIdle = records.isEmpty() && !isOpening();
    next = upTo;
    page = records;
    PartitionPosition position = PartitionPosition.read(upTo);
    if (wasStart && position.index() == 0 && position.origin() == 0) {
      last = NONE;
    } else if (wasNow && position.origin() == 0) {
      expect(new ChangeWitness(0, position.index(), UNKNOWN, position.index()), position);
    }
  }

  /// Checks for a restore, using a page that should start with `expected`, the last change that the
  /// reader had read.
  private void prove(ChangeWitness expected, Reply.PartitionChanges found)
      throws MalformedException {
    isLagging = false;
    PartitionPosition reached = PartitionPosition.read(found.next());
    if (isAskingForEnd) {
      isAskingForEnd = false;
      isIdle = reached.index() == expected.index();
      isLagging = reached.index() > expected.index();
      isReplaced = reached.index() < expected.index();
    } else if (found.isGone()) {
      // The witness is no longer retained, but the changes after it may be.
      witness = null;
    } else if (reached.origin() != expected.origin()) {
      // Another replica resumes from the position's frontier of seen writes.
      witness = null;
      read(found.next(), found.records());
    } else if (found.records().isEmpty() && expected.origin() == 0 && !isOpening()) {
      isAskingForEnd = true;
      isIdle = false;
    } else {
      compare(expected, found);
    }
  }

  private void compare(ChangeWitness expected, Reply.PartitionChanges found)
      throws MalformedException {
    ChangeWitness first = found.records().isEmpty() ? null : witness(found.records().getFirst());
    boolean isThere = expected.index() == 0 || (first != null && isSame(first, expected));
    if (isThere && !hasOthers(expected, found.records())) {
      last = expected.index() == 0 ? expected : first;
      witness = null;
      readOn(found.records(), found.next());
    } else {
      isReplaced = !isOpening();
      witness = isReplaced ? expected : null;
    }
  }

  /// Returns whether the page has changes in a range of the log where the reader had found none,
  /// which shows that a restore has replaced the log.
  private boolean hasOthers(ChangeWitness expected, List<EncodedChange> records)
      throws MalformedException {
    if (isOpening() || expected.readTo() != PartitionPosition.read(next).lastRead()) {
      return false;
    }
    for (EncodedChange each : records) {
      long index = PartitionPosition.read(each.position()).lastRead();
      if (index > expected.index() && index <= expected.readTo()) {
        return true;
      }
    }
    return false;
  }

  private static boolean isSame(ChangeWitness found, ChangeWitness expected) {
    return found.index() == expected.index()
        && (found.millis() == expected.millis() || expected.millis() == UNKNOWN);
  }

  /// Drops the changes that were already read. If none remain, the partition is queried again
  /// unless the page has reached the end of the log.
  private void readOn(List<EncodedChange> records, Bytes upTo) throws MalformedException {
    PartitionPosition position = PartitionPosition.read(next);
    List<EncodedChange> rest = new ArrayList<>();
    for (EncodedChange each : records) {
      if (PartitionPosition.read(each.position()).isBehind(position)) {
        rest.add(each);
      }
    }
    PartitionPosition reached = PartitionPosition.read(upTo);
    boolean isAll =
        records.isEmpty() || reached.isBehind(PartitionPosition.read(records.getLast().position()));
    if (!rest.isEmpty() || (isAll && !position.isBehind(reached))) {
      read(upTo, List.copyOf(rest));
    } else if (!position.isBehind(reached)) {
      next = upTo;
    }
  }

  private static @Nullable ChangeWitness witness(EncodedChange change) throws MalformedException {
    return ChangeWitness.of(change.position(), ChangeRecord.decode(change.record()).time());
  }

  /// Returns whether the queried replica lags, and should be queried again after a delay.
  boolean isLagging() {
    return isLagging;
  }
}
