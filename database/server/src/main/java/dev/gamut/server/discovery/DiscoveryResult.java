package dev.gamut.server.discovery;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.NodeOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/// The result of discovery.
///
/// @param members including this node. The initial members of a cluster must have equal lists,
///   because each derives the first version of the catalog from its own
public record DiscoveryResult(Kind kind, long cluster, NodeId node, List<MemberAddress> members) {
  /// How the node got its identity.
  public enum Kind {
    /// It is an initial member of a new cluster.
    CREATED,
    /// It was added to an existing cluster.
    JOINED,
    /// It is an existing member, and rebuilds its data.
    RECOVERED
  }

  public DiscoveryResult {
    members = List.copyOf(members);
  }

  static long randomClusterId() {
    return new SecureRandom().nextLong() | 1;
  }

  static DiscoveryResult ofMember(Kind kind, Catalog catalog, NodeId node) {
    List<MemberAddress> members =
        catalog.members().stream()
            .filter(each -> !each.address().isEmpty())
            .map(each -> member(each.id(), each.address(), port(each.httpAddress())))
            .toList();
    return new DiscoveryResult(kind, catalog.cluster().getLeastSignificantBits(), node, members);
  }

  static MemberAddress member(NodeId id, String address, int httpPort) {
    return new MemberAddress(
        id, address.substring(0, address.lastIndexOf(':')), port(address), httpPort);
  }

  static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  /// Durably stores this identity in the data directory.
  ///
  /// @param settings the configuration with placeholders for the identity
  public void write(NodeConfig settings) throws IOException {
    MemberAddress self = member(node, settings.self().frameAddress(), settings.self().httpPort());
    List<MemberAddress> all =
        members.stream().map(each -> each.id().equals(node) ? self : each).toList();
    Path data = settings.dataDirectory();
    NodeConfig stored =
        new NodeConfig(cluster, node, all, data, settings.loops(), settings.memoryMebibytes());
    NodeConfigFile.write(data.resolve(NodeOptions.IDENTITY_FILE), stored, null, null);
  }
}
