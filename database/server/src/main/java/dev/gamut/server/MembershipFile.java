package dev.gamut.server;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.wire.frame.ClusterMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The file `members` of a data directory. The catalog defines the membership, but a node contacts
/// its peers before it has read the catalog, so it keeps this copy. The file is written when the
/// node joins two or more others through its seeds, when it first serves, and whenever the
/// membership changes. Once the node has served, its configuration only supplies peer addresses.
///
///     gamut members 2
///     founders n1 n2 n3
///     voters n1 n2 n4
///     others
///     next 5
///
/// The founders are the nodes with which this node first served, and with which its catalog starts.
/// `next` is the lowest node number never assigned, or 0 while the cluster has its initial nodes.
/// An optional sixth line gives a reason why the node must not serve with this membership; the node
/// then exits at startup.
///
/// Format 1 has two files, each with the lines `voters` and `others`: `members` for the founders
/// and `members-now` for the current nodes. They are merged into one file at the next change.
final class MembershipFile {
  private static final String NAME = "members";
  private static final String OLD_NOW = "members-now";
  private static final String OLD_HEAD = "gamut members 1";
  private static final String HEAD = "gamut members 2";
  private static final int LINES = 5;
  private static final int OLD_LINES = 3;

  private final Path directory;
  private final Path file;

  /// @param founders none while the node has not served
  /// @param dispute why the node must not start again as it is; null when it may
  record Content(List<NodeId> founders, ClusterMembership now, @Nullable String dispute) {
    Content {
      founders = List.copyOf(founders);
    }

    Content with(ClusterMembership next) {
      return new Content(founders, next, dispute);
    }
  }

  MembershipFile(Path dataDirectory) {
    directory = dataDirectory;
    file = dataDirectory.resolve(NAME);
  }

  /// The first few nodes of a list vote on the catalog.
  static ClusterMembership of(List<NodeId> nodes) {
    int voters = Math.min(nodes.size(), NodeSettings.CATALOG_VOTERS_MAX);
    return new ClusterMembership(
        nodes.subList(0, voters),
        nodes.subList(voters, nodes.size()),
        ClusterMembership.Standing.CONFIGURED);
  }

  boolean exists() throws IOException {
    return DurableFile.exists(file) || DurableFile.exists(directory.resolve(OLD_NOW));
  }

  /// Null if the node has neither served nor heard of changes.
  @Nullable Content read() throws IOException {
    Path oldNow = directory.resolve(OLD_NOW);
    if (!DurableFile.exists(file)) {
      return DurableFile.exists(oldNow)
          ? new Content(List.of(), readOld(oldNow, true), null)
          : null;
    }
    List<String> lines = Files.readAllLines(file);
    String head = lines.isEmpty() ? "" : lines.getFirst();
    if (head.equals(OLD_HEAD)) {
      ClusterMembership founded = readOld(file, false);
      return new Content(
          founded.all(), DurableFile.exists(oldNow) ? readOld(oldNow, true) : founded, null);
    }
    if (!head.equals(HEAD) || lines.size() < LINES) {
      throw unreadable(file);
    }
    requireNoDispute(lines, LINES);
    List<NodeId> founders = nodes(lines.get(1), "founders");
    int next = number(lines.get(4), "next");
    ClusterMembership now = membership(lines.subList(2, 4));
    return new Content(founders, next == 0 ? now : now.changed(new NodeId(next)), null);
  }

  private ClusterMembership readOld(Path old, boolean changed) throws IOException {
    List<String> lines = Files.readAllLines(old);
    if (lines.size() < OLD_LINES || !lines.getFirst().equals(OLD_HEAD)) {
      throw unreadable(old);
    }
    requireNoDispute(lines, OLD_LINES);
    ClusterMembership read = membership(lines.subList(1, OLD_LINES));
    return changed ? read.with(ClusterMembership.Standing.CHANGED) : read;
  }

  private static IOException unreadable(Path file) {
    return new IOException(
        file + " cannot be read: restore it, or delete it if 'nodes' was never changed");
  }

  private void requireNoDispute(List<String> lines, int count) throws IOException {
    if (lines.size() > count) {
      throw new IOException(
          Text.format(
              "%s. If this node is misconfigured, correct 'nodes' and empty %s, which"
                  + " contains the data that it accepted on its own; if the other nodes are,"
                  + " correct them and delete %s",
              lines.get(count), directory, file));
    }
  }

  private ClusterMembership membership(List<String> lines) throws IOException {
    return new ClusterMembership(
        nodes(lines.getFirst(), "voters"),
        nodes(lines.get(1), "others"),
        ClusterMembership.Standing.FOUNDED);
  }

  private List<NodeId> nodes(String line, String name) throws IOException {
    List<NodeId> nodes = new ArrayList<>();
    for (String node : words(line, name)) {
      if (!node.matches("n[1-9][0-9]{0,8}")) {
        throw new IOException(file + " cannot be read: '" + node + "' is not a valid node");
      }
      nodes.add(new NodeId(Integer.parseInt(node.substring(1))));
    }
    return nodes;
  }

  private int number(String line, String name) throws IOException {
    List<String> words = words(line, name);
    if (words.size() != 1 || !words.getFirst().matches("[0-9]{1,9}")) {
      throw unreadable(file);
    }
    return Integer.parseInt(words.getFirst());
  }

  private static List<String> words(String line, String name) {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.removeIf(word -> word.isEmpty() || word.equals(name));
    return words;
  }

  void write(Content content) throws IOException {
    ClusterMembership now = content.now();
    // Earlier releases did not keep the number.
    int next = now.standing() == ClusterMembership.Standing.CHANGED ? Math.max(1, now.next()) : 0;
    List<String> lines =
        new ArrayList<>(
            List.of(
                HEAD,
                line("founders", content.founders()),
                line("voters", now.voters()),
                line("others", now.others()),
                "next " + next));
    if (content.dispute() != null) {
      lines.add(content.dispute());
    }
    DurableFile.write(file, String.join("\n", lines) + "\n");
    Files.deleteIfExists(directory.resolve(OLD_NOW));
  }

  private static String line(String name, List<NodeId> nodes) {
    return nodes.stream().map(node -> " " + node).collect(Collectors.joining("", name, ""));
  }
}
