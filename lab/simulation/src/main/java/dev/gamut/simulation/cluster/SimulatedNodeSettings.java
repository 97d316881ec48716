package dev.gamut.simulation.cluster;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Member;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.node.environment.ClusterBootstrapPolicy;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.util.List;
import java.util.UUID;

/// What simulated nodes are told: limits so small that what is rare in a server happens all the
/// time.
record SimulatedNodeSettings(
    RunParameters shape, RandomLimits limits, boolean isOpen, FaultMix mix) {
  private static final long MILLI = 1_000_000;

  /// Of nodes with the times of servers: what runs for long may keep more.
  private static final ConsistencyCheckConfig OFTEN_COMPARED =
      new ConsistencyCheckConfig(500 * MILLI, 100 * MILLI, 5 * MILLI, 256, 5_000 * MILLI);

  private static final GarbageCollectionConfig OFTEN_COLLECTED =
      new GarbageCollectionConfig(1_000 * MILLI, 200 * MILLI, 3);

  /// As much as the journal's batches have room for: sites that were apart have much to fetch.
  private static final int FETCH_BYTES_OF_SITES = 4 << 10;

  private static final long LONG_JOURNAL_BYTES = 64 << 20;

  JournalConfig journal() {
    JournalConfig tiny = JournalConfig.tiny(shape.tight());
    JournalConfig sized = shape.strategy().hasQuorums() ? withRoomForMarkers(tiny) : tiny;
    return shape.serverTimes() ? sized.retaining(LONG_JOURNAL_BYTES) : sized;
  }

  /// A busy key collects hundreds of markers during an outage, and is logged as one record.
  private static JournalConfig withRoomForMarkers(JournalConfig tiny) {
    int factor = 4;
    return new JournalConfig(
        factor * tiny.segmentBytes(),
        tiny.segmentsPreallocated(),
        factor * tiny.retainedBytesMax(),
        factor * tiny.copyForwardBytes(),
        factor * tiny.reserveBytes(),
        factor * tiny.batchBytesMax(),
        tiny.blockBytes(),
        tiny.idleMarkNanos(),
        tiny.probeNanos(),
        tiny.splitWriteAndSync());
  }

  NodeSettings of(NodeId self, UUID id, List<Member> members, ClusterBootstrapPolicy bootstrap) {
    long gatherBytes = shape.tight() ? 1 : 2 << 10;
    long housekeepingNanos =
        shape.serverTimes()
            ? NodeSettings.defaults(self, id, members).housekeepingNanos()
            : 200 * MILLI;
    return new NodeSettings(
        self,
        id,
        members,
        members,
        raft(),
        1 << 20,
        housekeepingNanos,
        limits.entriesKept(),
        shape.serverTimes() && shape.sites() > 1
            ? FETCH_BYTES_OF_SITES
            : limits.snapshotChunkBytes(),
        gatherBytes,
        shape.tight() ? 0 : 4 << 10,
        limits.flushBytes(),
        shape.serverTimes()
            ? NodeSettings.defaults(self, id, members).dotLogBytes()
            : shape.tight() ? 1 << 10 : 16 << 10,
        NodeSettings.REPLICAS_MAX,
        limits.replicas(),
        shape.serverTimes() ? ConsistencyCheckConfig.defaults() : OFTEN_COMPARED,
        shape.serverTimes() ? GarbageCollectionConfig.defaults() : OFTEN_COLLECTED,
        admission(),
        isOpen,
        bootstrap,
        ClusterVersion.LATEST);
  }

  /// Simulated clients have too few requests in flight for a server's threshold of overload.
  private AdmissionConfig admission() {
    AdmissionConfig usual = AdmissionConfig.defaults();
    return mix.rate(FaultKind.NODE_OVERLOADED) > 0 ? usual.withUnderWayMin(1) : usual;
  }

  private RaftConfig raft() {
    RaftConfig tiny = RaftConfig.tiny(shape.tight());
    return shape.serverTimes()
        ? tiny
        : tiny.withTimes(300 * MILLI, 600 * MILLI, 100 * MILLI, tiny.commitNoticeNanos());
  }
}
