package dev.gamut.server.embedded;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.server.config.MemberAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The identities of the nodes of an embedded cluster. A cluster on disk has them in a file
/// `embedded` of its folder, because a cluster keeps its id and its nodes their addresses for life:
///
///     gamut embedded 1
///     cluster 0123456789abcdef
///     n1 40001 40002
///
/// with a line for each node and its two ports.
record EmbeddedClusterDirectory(long clusterId, List<MemberAddress> members) {
  private static final String NAME = "embedded";
  private static final String FIRST_LINE = "gamut embedded 1";
  private static final Pattern CLUSTER = Pattern.compile("cluster ([0-9a-f]{16})");
  private static final Pattern NODE = Pattern.compile("n(\\d{1,2}) (\\d{1,5}) (\\d{1,5})");
  private static final String HOST = "127.0.0.1";

  EmbeddedClusterDirectory {
    members = List.copyOf(members);
  }

  /// Nodes on ports that are free now.
  static EmbeddedClusterDirectory fresh(int nodeCount) throws IOException {
    List<ServerSocket> held = new ArrayList<>();
    try {
      for (int i = 0; i < 2 * nodeCount; i++) {
        held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      List<MemberAddress> members = new ArrayList<>();
      for (int i = 0; i < nodeCount; i++) {
        int frames = held.get(2 * i).getLocalPort();
        int web = held.get(2 * i + 1).getLocalPort();
        members.add(new MemberAddress(new NodeId(i + 1), HOST, frames, web));
      }
      return new EmbeddedClusterDirectory(1 + new SecureRandom().nextLong(Long.MAX_VALUE), members);
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }

  /// Returns the same cluster on ports that are free now.
  EmbeddedClusterDirectory withFreePorts() throws IOException {
    return new EmbeddedClusterDirectory(clusterId, fresh(members.size()).members());
  }

  /// What the folder says; null when it holds no cluster yet.
  static @Nullable EmbeddedClusterDirectory read(Path directory, int nodeCount) throws IOException {
    Path file = directory.resolve(NAME);
    if (!DurableFile.exists(file)) {
      return null;
    }
    List<String> lines = Files.readAllLines(file);
    Matcher cluster = CLUSTER.matcher(lines.size() < 2 ? "" : lines.get(1));
    if (!FIRST_LINE.equals(lines.isEmpty() ? "" : lines.getFirst()) || !cluster.matches()) {
      throw new IOException(file + " does not describe an embedded cluster: use another directory");
    }
    List<MemberAddress> members = new ArrayList<>();
    for (String line : lines.subList(2, lines.size())) {
      Matcher node = NODE.matcher(line);
      if (!node.matches()) {
        throw new IOException(file + " has a line that does not describe a node: '" + line + "'");
      }
      int frames = Integer.parseInt(node.group(2));
      int web = Integer.parseInt(node.group(3));
      members.add(
          new MemberAddress(new NodeId(Integer.parseInt(node.group(1))), HOST, frames, web));
    }
    if (members.size() != nodeCount) {
      throw new IOException(
          Text.format(
              "%s contains an embedded cluster of %d nodes, not %d: use another directory",
              directory, members.size(), nodeCount));
    }
    return new EmbeddedClusterDirectory(Long.parseUnsignedLong(cluster.group(1), 16), members);
  }

  /// The same nodes, divided among sites. The folder does not say them: each start does.
  EmbeddedClusterDirectory inSites(List<String> sites) {
    return sites.isEmpty()
        ? this
        : new EmbeddedClusterDirectory(clusterId, MemberAddress.divide(members, sites));
  }

  void write(Path directory) throws IOException {
    DurableFile.createFolder(directory);
    List<String> lines = new ArrayList<>();
    lines.add(FIRST_LINE);
    lines.add(Text.format("cluster %016x", clusterId));
    members.forEach(m -> lines.add(m.id() + " " + m.framePort() + " " + m.httpPort()));
    DurableFile.write(directory.resolve(NAME), String.join("\n", lines) + "\n");
  }
}
