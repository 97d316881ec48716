package dev.gamut.server.config;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.gateway.redis.RedisConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The configuration of a node. Everything else it finds in its data or hears from others.
///
/// @param clusterId of the cluster, chosen at random when it was made; a node refuses data and
///   peers of another
/// @param nodeId this node; one of `members`
/// @param members all nodes of the cluster as it was made, this one among them
/// @param dataDirectory where journal and store lie; made if it does not exist
/// @param loops event loops, each of which keeps one core busy under load; more than there are
///   cores make every loop slower
/// @param memoryMebibytes the limit on the resident memory of the process. Caches, write buffers
///   and requests in flight are sized from it
/// @param log where it logs; null for standard output, or wherever the program around it logs
/// @param allowedOrigins web pages that may use its HTTP port
/// @param tls null for connections that are not encrypted, on which callers are not known
/// @param redis null for a node that Redis clients cannot use
public record NodeConfig(
    long clusterId,
    NodeId nodeId,
    List<MemberAddress> members,
    Path dataDirectory,
    int loops,
    int memoryMebibytes,
    @Nullable LogConfig log,
    AllowedOrigins allowedOrigins,
    @Nullable TlsConfig tls,
    @Nullable RedisConfig redis,
    ProcessConfig process) {
  private static final long CLUSTER_PREFIX = 0x67616d7574000001L;
  public static final int LOOPS_MAX = 64;
  public static final int MEMORY_MEBIBYTES_MIN = 64;

  public NodeConfig {
    members = List.copyOf(members);
    require(clusterId != 0, "clusterId must not be 0");
    require(
        loops >= 1 && loops <= LOOPS_MAX,
        "loops is %d, but must be from 1 to %d",
        loops,
        LOOPS_MAX);
    require(
        memoryMebibytes >= MEMORY_MEBIBYTES_MIN,
        "memoryMebibytes is %d, but must be at least %d",
        memoryMebibytes,
        MEMORY_MEBIBYTES_MIN);
    requireMembers(nodeId, members);
  }

  /// With the default [ProcessConfig].
  public NodeConfig(
      long clusterId,
      NodeId nodeId,
      List<MemberAddress> members,
      Path dataDirectory,
      int loops,
      int memoryMebibytes,
      @Nullable LogConfig log,
      AllowedOrigins allowedOrigins,
      @Nullable TlsConfig tls,
      @Nullable RedisConfig redis) {
    this(
        clusterId,
        nodeId,
        members,
        dataDirectory,
        loops,
        memoryMebibytes,
        log,
        allowedOrigins,
        tls,
        redis,
        ProcessConfig.DEFAULT);
  }

  /// Without a port for Redis clients.
  public NodeConfig(
      long clusterId,
      NodeId nodeId,
      List<MemberAddress> members,
      Path dataDirectory,
      int loops,
      int memoryMebibytes,
      @Nullable LogConfig log,
      AllowedOrigins allowedOrigins,
      @Nullable TlsConfig tls) {
    this(
        clusterId,
        nodeId,
        members,
        dataDirectory,
        loops,
        memoryMebibytes,
        log,
        allowedOrigins,
        tls,
        null);
  }

  /// Without a log of its own.
  public NodeConfig(
      long clusterId,
      NodeId nodeId,
      List<MemberAddress> members,
      Path dataDirectory,
      int loops,
      int memoryMebibytes) {
    this(
        clusterId,
        nodeId,
        members,
        dataDirectory,
        loops,
        memoryMebibytes,
        null,
        AllowedOrigins.NONE,
        null);
  }

  private static void requireMembers(NodeId nodeId, List<MemberAddress> members) {
    Set<NodeId> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    for (MemberAddress member : members) {
      require(ids.add(member.id()), "nodes lists %s twice", member.id());
      for (int port : new int[] {member.framePort(), member.httpPort()}) {
        String address = member.host() + ":" + port;
        require(addresses.add(address), "nodes lists the address %s twice", address);
      }
    }
    require(ids.contains(nodeId), "nodeId is %s, which is not listed in nodes", nodeId);
  }

  /// The member that this node is.
  public MemberAddress self() {
    return members.stream().filter(member -> member.id().equals(nodeId)).findFirst().orElseThrow();
  }

  /// Returns the host name or address that the node's ports are bound to.
  public String listenHost() {
    String listen = process.listen();
    return listen == null ? self().host() : listen;
  }

  /// Resolves the address of one of the node's ports.
  public InetSocketAddress listenAddress(int port) {
    return new InetSocketAddress(listenHost(), port);
  }

  /// The cluster's name on the wire: a constant upper half, so that a foreign frame that happens to
  /// fit is still of no cluster of ours, and the configured id.
  public static UUID clusterUuid(long clusterId) {
    return new UUID(CLUSTER_PREFIX, clusterId);
  }

  /// As it is written in files and messages: 16 digits.
  public String clusterName() {
    return Text.format("%016x", clusterId);
  }
}
