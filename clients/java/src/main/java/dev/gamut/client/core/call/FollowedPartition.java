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

/// A partition whose changes are followed, as far as it is read.
///
/// Whoever goes on from an earlier position begins at the last change that was read then, its
/// witness. If another change is there, or none, the log is not the one that was read: a backup was
/// put back since. Whoever begins now takes the last change that there is.
final class FollowedPartition {
  final PartitionId id;
  final long origin;
  final boolean isOrdered;
  final FeedConfirmation confirmation = new FeedConfirmation();

  /// Behind the page that is here.
  Bytes next;

  List<EncodedChange> page = List.of();
  boolean isAsking;

  /// Whether it had nothing more since the reader last asked.
  boolean isIdle;

  /// Why it was not reached the last time; empty when it was.
  String trouble = "";

  /// Of a witness that is not known yet.
  private static final long UNKNOWN = -1;

  /// In place of a witness while a partition has had no change.
  private static final ChangeWitness NONE = new ChangeWitness(0, 0, 0, 0);

  /// The change that must be at its place still; null once that is known.
  private @Nullable ChangeWitness witness;

  /// The position that the witness is behind.
  private Bytes before = Bytes.EMPTY;

  /// The witness once it is proven.
  private @Nullable ChangeWitness last;

  /// Whether the log is asked for its end: a replica did not have the witness, and may be behind.
  private boolean isAskingForEnd;

  /// Whether the log is not the one that was read.
  private boolean isReplaced;

  /// Whether the log has more, and the replica that was asked does not have it yet.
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
        // A node will say so.
      }
    }
  }

  /// Begins at a witness, if the position is behind it in the same log. Earlier releases hand on an
  /// old witness with a position that may be of another replica.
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

  /// Whether it is still to say where its start is, or now was.
  boolean isOpening() {
    return !isReplaced && (isOpening(next) || (witness != null && witness.millis() == UNKNOWN));
  }

  private static boolean isOpening(Bytes next) {
    return next.equals(ReadChanges.FROM_NOW)
        || next.equals(ReadChanges.FROM_START)
        || next.equals(ReadChanges.FROM_FIRST);
  }

  /// Whether it is still to be found whether the log is the one that was read, or where to go on in
  /// another one.
  boolean isUnproven() {
    return witness != null;
  }

  /// Whether the log is not the one that was read, because a backup was put back.
  boolean isReplaced() {
    return isReplaced;
  }

  /// Until when the reader knows the changes of a log that was replaced.
  long readMillis() {
    return witness == null ? 0 : witness.millis();
  }

  /// Found is where to go on in the other log.
  void resumeAt(Bytes start) {
    next = start;
    witness = null;
  }

  /// Where a reader is that has taken the page.
  ChangePosition in(ChangePosition position) {
    ChangeWitness read = position.witnesses().get(id);
    ChangeWitness now = read == null ? last : read;
    Bytes previous = position.partitions().getOrDefault(id, next);
    try {
      return position.with(id, next, now == null ? null : extend(now, previous));
    } catch (MalformedException unused) {
      // A node will say so.
      return position.with(id, next, now);
    }
  }

  /// Extends the range without changes after a witness, if the empty page after `previous` adjoins
  /// it in the same log. A reader that returns from another replica skips changes, and a client of
  /// an earlier release reads them without updating the witness.
  private ChangeWitness extend(ChangeWitness change, Bytes previous) throws MalformedException {
    PartitionPosition from = PartitionPosition.read(previous);
    PartitionPosition to = PartitionPosition.read(next);
    boolean isSameLog = from.origin() == change.origin() && to.origin() == change.origin();
    return isSameLog && from.lastRead() == change.readTo() ? change.readTo(to) : change;
  }

  /// What the next page is asked with.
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

  /// Reads a page that should begin with the witness.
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
      // The witness is not kept any more. What comes next may be.
      witness = null;
    } else if (reached.origin() != expected.origin()) {
      // Another replica goes on by what was seen.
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

  /// Whether there are changes where the reader had found none.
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

  /// Leaves out what was read before. If there is no more on the page, the partition is asked again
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

  /// Whether the replica that was asked is behind, and should be asked again after a moment.
  boolean isLagging() {
    return isLagging;
  }
}
