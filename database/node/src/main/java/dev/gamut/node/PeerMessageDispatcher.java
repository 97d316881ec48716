package dev.gamut.node;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Network;
import dev.gamut.node.admission.StorePressure;
import dev.gamut.node.causal.CausalRequests;
import dev.gamut.node.causal.DependencyNetwork;
import dev.gamut.node.peer.FailureDetector;
import dev.gamut.node.recovery.CatalogRecovery;
import dev.gamut.node.recovery.OlderCopyMonitor;
import dev.gamut.node.recovery.PeerAdmission;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.wire.MessageBatch;
import java.util.List;

/// Dispatches the messages of other nodes to this node's services and shards. Runs on the first
/// loop.
///
/// A frame from a peer contains messages of the form `partition varint · epoch varint · body`. A
/// replica drops messages of another epoch. `RaftCodec` encodes the body for ordered partitions.
/// For leaderless ones, it starts with `channel u8 · kind u8`. These partition numbers are
/// reserved:
///
///     2^63 − 1   CatalogProposals   a catalog change, sent to the catalog leader
///     2^63 − 2   ClockMonitor       0 · nanos i64, or the response 1 · nanos i64 · wall ms i64
///     2^63 − 3   OlderCopyMonitor   the durable position of a journal
///     2^63 − 4   FailureDetector    liveness, with a u8 for each thing that the node supports:
///                                   last operation · number of table options · last catalog
///                                   format · last command format · last cluster version, which
///                                   older nodes omit
///     2^63 − 5   MemberCheck        u8: 1 query, 2 not a member, 3 declared lost, which the
///                                   catalog leader also sends unasked
///     2^63 − 9   StorePressure      percent u8 · flags u8, if any: 1 stopping, 2 read-only
///     2^63 − 10  RedisPeerChannel     a frame between Redis services
///     2^63 − 17  PeerRelay          a relayed frame
///     2^63 − 18  DependencyNetwork  causal dependencies
final class PeerMessageDispatcher implements Network.Receiver {
  private final Shards shards;
  private final ClockMonitor clocks;
  private final FailureDetector detector;
  private final CatalogProposals proposals;
  private final OlderCopyMonitor olderCopyMonitor;
  private final PeerAdmission admission;
  private final CatalogRecovery catalogRecovery;
  private final MemberCheck members;
  private final RedisPeerChannel gateways;
  private final CausalRequests causal;

  PeerMessageDispatcher(
      Shards shards,
      FailureDetector detector,
      ClockMonitor clocks,
      CatalogProposals proposals,
      ReplicaRegistry registry,
      RedisPeerChannel gateways,
      CausalRequests causal) {
    this.causal = causal;
    this.gateways = gateways;
    this.shards = shards;
    this.detector = detector;
    this.clocks = clocks;
    this.proposals = proposals;
    this.olderCopyMonitor = registry.olderCopyMonitor();
    this.admission = registry.liveness().admission();
    this.catalogRecovery = registry.catalogRecovery();
    this.members = registry.memberCheck();
  }

  @Override
  public void receive(NodeId from, Bytes frame) {
    detector.contacted(from);
    clocks.contacted(from);
    catalogRecovery.contacted(from);
    olderCopyMonitor.contacted(from);
    try {
      ByteReader in = new ByteReader(frame);
      while (in.remaining() > 0) {
        ByteReader message = new ByteReader(MessageBatch.next(in));
        PartitionId partition = new PartitionId(Math.max(0, message.varint()));
        long epoch = message.varint();
        Bytes body = message.rest();
        if (partition.equals(DependencyNetwork.CHANNEL)) {
          if (!causal.receive(
              from, new ByteReader(body), frame.length(), () -> receive(from, frame))) {
            return;
          }
          continue;
        }
        if (partition.equals(CatalogProposals.CHANNEL)) {
          shards.first().run(() -> proposals.receive(from, body));
          continue;
        }
        if (partition.equals(FailureDetector.CHANNEL)) {
          admission.announced(from, body);
          continue;
        }
        if (partition.equals(StorePressure.CHANNEL)) {
          receivePressure(from, new ByteReader(body));
          continue;
        }
        if (partition.equals(ClockMonitor.CHANNEL)) {
          shards.first().run(() -> clocks.receive(from, body));
          continue;
        }
        if (partition.equals(OlderCopyMonitor.CHANNEL)) {
          shards.first().run(() -> olderCopyMonitor.receive(from, body));
          continue;
        }
        if (partition.equals(MemberCheck.CHANNEL)) {
          shards.first().run(() -> members.receive(from, body));
          continue;
        }
        if (partition.equals(RedisPeerChannel.CHANNEL)) {
          gateways.receiver().receive(from, body);
          continue;
        }
        if (!shards.first().reachability().isAdmitted(from)) {
          continue;
        }
        Shard shard = shards.of(partition);
        shard.run(() -> shard.receive(from, partition, epoch, body));
      }
    } catch (MalformedException e) {
      shards.first().event(LogLine.of("frame-dropped", "from", from, "reason", e.getMessage()));
    }
  }

  private void receivePressure(NodeId from, ByteReader report) throws MalformedException {
    int percent = report.u8();
    int flags = report.remaining() > 0 ? report.u8() : 0;
    shards.forEach(
        shard -> {
          StorePressure pressure = shard.load().backpressure().pressure();
          pressure.reported(from, percent);
          if ((flags & StorePressure.STOPPING) != 0) {
            pressure.reportedStopping(from);
          }
          if ((flags & StorePressure.READ_ONLY) != 0) {
            pressure.reportedReadOnly(from);
          }
        });
  }

  @Override
  public void ended(NodeId peer) {
    detector.ended(peer);
    clocks.peerExited(peer);
    admission.ended(peer);
    gateways.receiver().ended(peer);
    shards.forEach(
        shard ->
            List.copyOf(shard.replicas().values()).forEach(replica -> replica.peerExited(peer)));
  }
}
