package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Request;
import java.util.LinkedHashMap;

/// Detects that a retry has overtaken the first attempt of a last-writer-wins write whose operation
/// ID a client library has generated. [StaleAttemptFilter] does that for application-assigned IDs.
///
/// A node treats an attempt as delayed after [Request#SENT_AGAIN_NANOS] in transit, but a client
/// retries sooner if its connection breaks. The retry's coordinator then asks this replica about
/// the write. If the first attempt arrives between that query and the retry's replication, it must
/// not run unchecked, because it could replace the client's next writes.
final class QueriedWrites {
  private static final long RETENTION_NANOS = 10_000_000_000L;
  private static final int COUNT_MAX = 1_024;

  private final LinkedHashMap<WriteName, Query> queries = new LinkedHashMap<>();

  /// @param isUsed whether an attempt was already marked because of this query
  private record Query(long untilNanos, boolean isUsed) {}

  /// Records that another node has asked whether this one has received a write.
  void add(WriteName name, long nowNanos) {
    if (name.isNone() || name.isOfCaller()) {
      return;
    }
    removeExpired(nowNanos);
    queries.putIfAbsent(name, new Query(nowNanos + RETENTION_NANOS, false));
    if (queries.size() > COUNT_MAX) {
      queries.pollFirstEntry();
    }
  }

  private void removeExpired(long nowNanos) {
    while (!queries.isEmpty() && queries.firstEntry().getValue().untilNanos() <= nowNanos) {
      queries.pollFirstEntry();
    }
  }

  /// Returns a first attempt marked as delayed if another node has asked about its write, and any
  /// other call unchanged.
  ///
  /// Only one attempt of a write is marked. After a rejection, a client sends a new first attempt,
  /// and the lookups of two replicas would otherwise keep marking each other's attempts.
  NodeCall markIfOvertaken(NodeCall call, long nowNanos) {
    removeExpired(nowNanos);
    Envelope envelope = call.request().envelope();
    if (queries.isEmpty()
        || envelope.attempts().ageNanos() > 0
        || !call.request().operation().isUnconditionalWrite()) {
      return call;
    }
    WriteName name = WriteName.of(envelope.operation());
    Query query = queries.get(name);
    if (query == null || query.isUsed()) {
      return call;
    }
    queries.put(name, new Query(query.untilNanos(), true));
    return new InternalCall(
        call.request().late(Request.SENT_AGAIN_NANOS), call.deadlineNanos(), call::answer);
  }
}
