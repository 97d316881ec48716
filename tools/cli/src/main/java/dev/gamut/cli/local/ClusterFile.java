package dev.gamut.cli.local;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.ConfigJsonFields;
import dev.gamut.server.config.KeyAliases;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `cluster.json`, which makes a folder a local cluster: its id and where its nodes are reached.
public record ClusterFile(
    String clusterName, List<MemberAddress> members, int loops, int memoryMebibytes) {
  static final String NAME = "cluster.json";
  private static final int FORMAT = 1;

  public ClusterFile {
    members = List.copyOf(members);
    require(
        clusterName.matches("[0-9a-f]{16}"),
        "clusterId is %s, but must have 16 digits",
        clusterName);
    require(!members.isEmpty(), "nodes is empty");
  }

  /// Of a cluster that nobody has made before.
  static ClusterFile fresh(List<MemberAddress> members, int loops, int memoryMebibytes) {
    String name = Text.format("%016x", 1 + new SecureRandom().nextLong(Long.MAX_VALUE));
    return new ClusterFile(name, members, loops, memoryMebibytes);
  }

  static boolean isIn(Path folder) {
    return Files.exists(folder.resolve(NAME));
  }

  public static ClusterFile read(Path folder) throws IOException {
    Path file = folder.resolve(NAME);
    ConfigJsonFields fields = ConfigJsonFields.read(file);
    KeyAliases.replace(fields);
    int format = fields.integer("format");
    if (format != FORMAT) {
      throw new ConfigException(
          Text.format(
              "%s: format is %d, but this version of Gamut supports only format %d: use the"
                  + " version that wrote it",
              file, format, FORMAT));
    }
    fields.allow(List.of("format", "clusterId", "nodes", "loops", "memoryMebibytes"));
    List<MemberAddress> members = new ArrayList<>();
    try {
      for (ConfigJsonFields node : fields.list("nodes")) {
        members.add(NodeConfigFile.readMember(node));
      }
      return new ClusterFile(
          fields.text("clusterId"),
          members,
          fields.integer("loops"),
          fields.integer("memoryMebibytes"));
    } catch (IllegalArgumentException wrong) {
      throw new ConfigException(file + ": " + wrong.getMessage(), wrong);
    }
  }

  /// Written whole under another name first, so that no reader sees half of it.
  void write(Path folder) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("format", FORMAT);
    fields.put("clusterId", clusterName);
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (MemberAddress member : members) {
      Map<String, Object> node =
          JsonFields.of(
              "id", member.id().value(),
              "host", member.host(),
              "framePort", member.framePort(),
              "httpPort", member.httpPort());
      if (!member.site().isEmpty()) {
        node.put("site", member.site());
      }
      nodes.add(node);
    }
    fields.put("nodes", nodes);
    fields.put("loops", loops);
    fields.put("memoryMebibytes", memoryMebibytes);
    DurableFile.write(folder.resolve(NAME), Json.write(fields) + "\n");
  }

  /// The names of its sites, in the order of the nodes; none for a cluster that is in one place.
  public List<String> sites() {
    return sites(members);
  }

  static List<String> sites(List<MemberAddress> members) {
    return members.stream()
        .map(MemberAddress::site)
        .filter(site -> !site.isEmpty())
        .distinct()
        .toList();
  }

  ClusterFile with(List<MemberAddress> changed) {
    return new ClusterFile(clusterName, changed, loops, memoryMebibytes);
  }

  public long clusterId() {
    return Long.parseUnsignedLong(clusterName, 16);
  }

  /// Node i of a fresh cluster listens on `port + 2 (i - 1)` for frames and on the next for HTTP.
  static List<MemberAddress> membersFrom(int port, int count) {
    List<MemberAddress> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      members.add(
          new MemberAddress(new NodeId(i + 1), "127.0.0.1", port + 2 * i, port + 2 * i + 1));
    }
    return members;
  }
}
