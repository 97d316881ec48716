package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.wire.Operation;
import java.util.HashMap;
import java.util.Map;

/// Checks that expiry deletes only a version that a replica has found expired, and never one that
/// was written after it. Only expiry logs a delete without an operation ID.
final class ExpiryPreconditions {
  /// The timestamp of the latest single write of each key, unless that was a delete.
  private final Map<Place, HybridTime> written = new HashMap<>();

  /// The timestamp of the latest version of each key that a replica has found expired.
  private final Map<Place, HybridTime> expired = new HashMap<>();

  private record Place(PartitionId partition, Bytes key) {}

  void expiring(PartitionId partition, Bytes key, HybridTime version) {
    expired.merge(new Place(partition, key), version, (a, b) -> a.compareTo(b) < 0 ? b : a);
  }

  void tookEffect(CommittedCommand step, Operation.Write write) {
    Place place = new Place(step.partition(), write.encodedKey());
    if (!(write instanceof Operation.Delete)) {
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
