package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.wire.Operation;
import java.util.HashMap;
import java.util.Map;

/// Checks that expiry deletes only a version that a replica has found expired, and never one that
/// was written after it. Only expiry logs a delete without an operation ID.
///
/// Also checks that a linearizable read omits an expired item only if no later leader can return
/// it, whatever its clock shows: the log has passed the deadline, or has committed the deletion.
final class ExpiryPreconditions {
  /// The timestamp of the latest single write of each key, unless that was a delete.
  private final Map<Place, HybridTime> written = new HashMap<>();

  /// The timestamp of the latest version of each key that a replica has found expired.
  private final Map<Place, HybridTime> expired = new HashMap<>();

  /// The timestamp of the latest committed entry in which expiry tried to delete each key.
  private final Map<Place, HybridTime> deletions = new HashMap<>();

  private record Place(PartitionId partition, Bytes key) {}

  void expiring(PartitionId partition, Bytes key, HybridTime version) {
    expired.merge(new Place(partition, key), version, (a, b) -> a.compareTo(b) < 0 ? b : a);
  }

  /// A deletion may be rejected because the item is gone or was replaced, which is as final.
  void committed(CommittedCommand step, Operation.Delete delete) {
    if (step.command().id().equals(OperationId.NONE)) {
      deletions.put(new Place(step.partition(), delete.encodedKey()), step.entry().time());
    }
  }

  /// @param logMillis the time of the last entry that the reading replica has applied
  void omitting(PartitionId partition, Bytes key, Item item, long logMillis) {
    HybridTime deletion = deletions.getOrDefault(new Place(partition, key), HybridTime.ZERO);

    Invariant.check(
        logMillis >= item.deadlineMillis() || deletion.compareTo(item.time()) >= 0,
        "expiry precondition: a read of %s omits %s %d ms before the log reaches its deadline",
        partition,
        key,
        item.deadlineMillis() - logMillis);
  }

  void tookEffect(CommittedCommand step, Operation.Write write) {
    Place place = new Place(step.partition(), write.encodedKey());
    if (!write.deletes()) {
      written.put(place, step.entry().time());
      return;
    }
    HybridTime deleted = written.remove(place);
    if (deleted != null && step.command().id().equals(OperationId.NONE)) {
      Invariant.check(
          deleted.compareTo(expired.getOrDefault(place, HybridTime.ZERO)) <= 0,
          "expiry precondition: %s deletes version %s of %s, which no replica has found expired",
          step,
          deleted,
          place.key());
    }
  }
}
