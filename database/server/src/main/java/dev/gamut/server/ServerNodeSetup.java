package dev.gamut.server;

import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.Member;
import dev.gamut.node.environment.ClusterBootstrapPolicy;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The parts of which a node is made.
///
/// @param raft its groups' times and bounds; every node should have the same
/// @param comparing how homes of leaderless tables are compared
/// @param links what the ways to other sites are made to be like
/// @param fatal hears that the node found itself or its disk wrong, and has stopped working
public record ServerNodeSetup(
    NodeConfig config,
    RaftConfig raft,
    ConsistencyCheckConfig comparing,
    NodeStorage storage,
    SiteLinkEmulation links,
    FatalHandler fatal) {
  /// What the node itself is told.
  NodeSettings settings() throws IOException {
    Path directory = storage.directory();
    List<Member> configured =
        config.members().stream()
            .map(
                member ->
                    new Member(
                        member.id(), member.frameAddress(), member.httpAddress(), member.site()))
            .toList();
    List<Member> members = MembershipCheck.founders(directory, configured);
    TlsConfig tls = config.tls();
    MemoryPlan memory = MemoryPlan.of(config);
    NodeSettings defaults =
        NodeSettings.defaults(config.nodeId(), NodeConfig.clusterUuid(config.clusterId()), members);
    return new NodeSettings(
        defaults.self(),
        defaults.cluster(),
        defaults.members(),
        AddressFile.atFirstAddresses(directory, members),
        raft,
        Math.min(defaults.requestBudgetBytes() * config.loops(), memory.requestBytes()),
        defaults.housekeepingNanos(),
        defaults.entriesKept(),
        defaults.snapshotChunkBytes(),
        defaults.gatherBytes(),
        storage.recentBytes(),
        storage.flushBytes(),
        Math.max(defaults.dotLogBytes(), Runtime.getRuntime().maxMemory() / 8),
        Math.min(defaults.replicasMax() * config.loops(), memory.replicasMax()),
        defaults.limits(),
        comparing,
        defaults.collecting(),
        defaults.admission(),
        tls == null || tls.acceptPlain(),
        directory == null ? ClusterBootstrapPolicy.NEW_CLUSTER : BootstrapFile.read(directory),
        defaults.supported());
  }
}
