package dev.gamut.server;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.model.Member;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.config.ServeSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The file `addresses` of a data directory.
///
///     gamut addresses 1
///     self db9:7400
///     n1 db1:7400 db1:7401
///     n2 db2:7400 db2:7401
///
/// A server process checks and updates the file after it has locked the directory, and before it
/// opens a connection. Embedded nodes do not write it. Once the node knows a cluster, a change of
/// `self` requires `--moved-from`.
///
/// The members' addresses come from `node.json`, without overrides, and are fixed once the node has
/// served. A node whose store has no catalog replays the log from version 0. That version must not
/// contain a later address, or the node would not announce it. A node that rebuilds an empty
/// directory knows only the current addresses, so a replayed announcement can change nothing for
/// it. Its catalog then has the same content as the others, but a lower version until the next
/// change.
///
/// @param self the node's advertised address at its last start
/// @param first the members with the addresses that they have in version 0 of the catalog
record AddressFile(String self, List<Member> first) {
  private static final String NAME = "addresses";
  private static final String HEAD = "gamut addresses 1";
  private static final String SELF = "self ";
  private static final Pattern MEMBER = Pattern.compile("n([1-9][0-9]{0,9}) (.+:[0-9]+) (.+)");

  AddressFile {
    first = List.copyOf(first);
  }

  /// Records the address of a starting node. Call it with the directory locked.
  ///
  /// A copy of a data directory has the identity and the peers of the original, and would join its
  /// cluster. Only the operator can tell a copy from a move. The statement names the previous
  /// address, so that one that stays in a service's settings does not cover later copies.
  ///
  /// @throws ConfigException if the address has changed, and the options do not confirm a move
  static void claim(NodeOptions options, NodeConfig config) throws IOException {
    Path directory = config.dataDirectory();
    AddressFile stored = read(directory);
    MembershipFile.Content membership = new MembershipFile(directory).read();
    // Until then, the directory leads to no node that the operator has not specified.
    boolean knowsCluster =
        membership != null || (options.discoversIdentity() && config.members().size() > 1);
    // In release 0.4.0, editing the configuration file is all that a move takes.
    boolean isFromFile =
        !options.discoversIdentity()
            && !options.has(ServeSetting.HOST)
            && !options.has(ServeSetting.PORT);
    if (stored != null && knowsCluster && !isFromFile) {
      stored.requireSameOrMoved(config, options);
    }
    boolean hasServed = membership != null && !membership.founders().isEmpty();
    List<Member> first =
        stored != null && hasServed
            ? stored.first()
            : options.membersInFile().stream()
                .map(each -> new Member(each.id(), each.frameAddress(), each.httpAddress()))
                .toList();
    AddressFile next = new AddressFile(config.self().frameAddress(), first);
    if (!next.equals(stored)) {
      next.write(directory);
    }
  }

  /// Returns the address of a directory's previous start, or null if none is recorded.
  static @Nullable String previous(Path directory) throws IOException {
    AddressFile stored = read(directory);
    return stored == null ? null : stored.self();
  }

  private void requireSameOrMoved(NodeConfig config, NodeOptions options) throws ConfigException {
    String address = config.self().frameAddress();
    if (!self.equalsIgnoreCase(address) && !options.hasMovedFrom(self, config.self().framePort())) {
      throw new ConfigException(
          Text.format(
              "%s belongs to the node at %s, but this node is at %s. If the node has moved and the"
                  + " original will never run again, start it once with --moved-from %2$s. Do not"
                  + " start a copy: it would join and damage the original cluster. To clone a"
                  + " cluster, restore a backup into a new one",
              config.dataDirectory(), self, address));
    }
  }

  /// Returns the members with their first addresses, as far as a directory has recorded them.
  static List<Member> atFirstAddresses(@Nullable Path directory, List<Member> members)
      throws IOException {
    AddressFile stored = directory == null ? null : read(directory);
    List<Member> first = stored == null ? List.of() : stored.first();
    return members.stream()
        .map(now -> first.stream().filter(old -> old.id().equals(now.id())).findAny().orElse(now))
        .toList();
  }

  /// Returns null for a new directory, and for one of release 0.4.0 or earlier.
  private static @Nullable AddressFile read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!DurableFile.exists(file)) {
      return null;
    }
    List<String> lines =
        new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
    if (lines.size() < 3 || !lines.getFirst().equals(HEAD) || !lines.get(1).startsWith(SELF)) {
      throw damaged(file);
    }
    List<Member> first = new ArrayList<>();
    for (String line : lines.subList(2, lines.size())) {
      Matcher member = MEMBER.matcher(line);
      if (!member.matches() || Long.parseLong(member.group(1)) > Integer.MAX_VALUE) {
        throw damaged(file);
      }
      NodeId id = new NodeId(Integer.parseInt(member.group(1)));
      first.add(new Member(id, member.group(2), member.group(3)));
    }
    return new AddressFile(lines.get(1).substring(SELF.length()), first);
  }

  private static IOException damaged(Path file) {
    return new IOException(
        file + " is damaged: delete it, unless this directory is a copy of another node's");
  }

  private void write(Path directory) throws IOException {
    String members =
        first.stream()
            .map(each -> each.id() + " " + each.address() + " " + each.httpAddress() + "\n")
            .collect(Collectors.joining());
    DurableFile.write(directory.resolve(NAME), HEAD + "\n" + SELF + self + "\n" + members);
  }
}
