package dev.gamut.server.discovery;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.NodeOptions;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result of discovery.
///
/// @param addresses the `host:port` of each member, including this node
public record Identity(Kind kind, long cluster, NodeId node, SortedMap<NodeId, String> addresses) {
  private static final int FIRST_UNPRIVILEGED_PORT = 1024;

  /// How the node got its identity.
  public enum Kind {
    /// It is an initial member of a new cluster.
    CREATED,
    /// It was added to an existing cluster.
    JOINED,
    /// It is an existing member, and rebuilds its data.
    RECOVERED
  }

  static long randomClusterId() {
    return new SecureRandom().nextLong() | 1;
  }

  /// Returns the identity of an initial member. Ids follow the order of the addresses.
  static Identity ofNewCluster(long cluster, List<String> members, String self) {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    members.forEach(address -> addresses.put(new NodeId(addresses.size() + 1), address));
    return new Identity(Kind.CREATED, cluster, new NodeId(members.indexOf(self) + 1), addresses);
  }

  static Identity ofMember(Kind kind, Catalog catalog, NodeId node) {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    for (Member member : catalog.members()) {
      if (!member.address().isEmpty()) {
        addresses.put(member.id(), member.address());
      }
    }
    return new Identity(kind, catalog.cluster().getLeastSignificantBits(), node, addresses);
  }

  /// Durably stores this identity in the data directory.
  ///
  /// @param settings the configuration with placeholders for the identity
  public void write(NodeConfig settings) throws IOException {
    MemberAddress self = settings.self();
    Set<String> used = new HashSet<>(addresses.values());
    used.add(self.httpAddress());
    List<MemberAddress> members = new ArrayList<>();
    for (Map.Entry<NodeId, String> member : addresses.entrySet()) {
      int colon = member.getValue().lastIndexOf(':');
      String host = member.getValue().substring(0, colon);
      int port = Integer.parseInt(member.getValue().substring(colon + 1));
      int httpPort =
          member.getKey().equals(node) ? self.httpPort() : guessHttpPort(host, port, used);
      members.add(new MemberAddress(member.getKey(), host, port, httpPort));
    }
    NodeConfig stored =
        new NodeConfig(
            cluster,
            node,
            members,
            settings.dataDirectory(),
            settings.loops(),
            settings.memoryMebibytes());
    NodeConfigFile.write(
        settings.dataDirectory().resolve(NodeOptions.IDENTITY_FILE), stored, null, null);
  }

  /// Any valid port will do, because each node announces its real one when it starts.
  private static int guessHttpPort(String host, int port, Set<String> used) {
    int guess = port;
    do {
      guess = guess == 0xffff ? FIRST_UNPRIVILEGED_PORT : guess + 1;
    } while (!used.add(host + ":" + guess));
    return guess;
  }
}
