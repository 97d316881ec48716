package dev.gamut.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Member;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.discovery.DiscoveryResult;
import dev.gamut.wire.frame.ClusterMembership;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.NodeIdentity;
import dev.gamut.wire.frame.ProtocolVersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MembershipFileTest {
  @TempDir private Path data = Path.of("replaced");

  private static ClusterMembership nodes(int... numbers) {
    return MembershipFile.of(IntStream.of(numbers).mapToObj(NodeId::new).toList());
  }

  private static MembershipFile.Content founded(@Nullable String dispute, int... numbers) {
    ClusterMembership founded = nodes(numbers).with(ClusterMembership.Standing.FOUNDED);
    return new MembershipFile.Content(founded.all(), founded, dispute);
  }

  private MembershipFile file() {
    return new MembershipFile(data);
  }

  private void old(String name, String content) throws IOException {
    Files.writeString(data.resolve(name), "gamut members 1\n" + content);
  }

  @Test
  void aNodeThatHasNotServedKnowsOfNoNodes() throws IOException {
    assertNull(file().read());
    assertFalse(file().exists());
  }

  @Test
  void withWhomANodeBeganAndWhichNodesThereAreIsReadBack() throws IOException {
    MembershipFile.Content seven = founded(null, 1, 2, 3, 4, 5, 6, 7);
    file().write(seven);
    assertEquals(seven, file().read());
    MembershipFile.Content changed = seven.with(nodes(1, 3, 8).changed(new NodeId(9)));
    file().write(changed);
    assertEquals(changed, file().read());
    assertEquals(
        "gamut members 2\nfounders n1 n2 n3 n4 n5 n6 n7\nvoters n1 n3 n8\nothers\nnext 9\n",
        Files.readString(data.resolve("members")));
  }

  @Test
  void afterThatTheConfigurationOnlySaysWhereNodesAre() throws IOException {
    file().write(founded(null, 1, 2, 3));
    Member first = new Member(new NodeId(1), "elsewhere:1", "");
    Member stranger = new Member(new NodeId(9), "n9:1", "");
    assertEquals(
        List.of(first, new Member(new NodeId(2), "", ""), new Member(new NodeId(3), "", "")),
        MembershipCheck.founders(data, List.of(stranger, first)));
  }

  @Test
  void theTwoFilesOfEarlierReleasesAreReadAndBecomeOne() throws IOException {
    old("members", "voters n1 n2 n3 n4 n5\nothers n6\n");
    assertEquals(founded(null, 1, 2, 3, 4, 5, 6), file().read());
    old("members-now", "voters n1 n3 n7\nothers\n");
    MembershipFile.Content read = requireNonNull(file().read());
    assertEquals(6, read.founders().size());
    assertEquals(nodes(1, 3, 7).with(ClusterMembership.Standing.CHANGED), read.now());
    file().write(read);
    assertFalse(Files.exists(data.resolve("members-now")));
  }

  @Test
  void aNodeThatOthersCountInDoesNotStartAgainOnItsOwn() throws IOException {
    file().write(founded("n2 counts this node in", 1));
    assertTrue(refusal().startsWith("n2 counts this node in. "));
    old("members", "voters n1\nothers\nn3 counts this node in\n");
    assertTrue(refusal().startsWith("n3 counts this node in. "));
  }

  /// Returns the handshake identity of the last node, which has just joined the others.
  private NodeIdentity joined(int count) throws IOException {
    List<MemberAddress> members =
        IntStream.rangeClosed(1, count)
            .mapToObj(id -> new MemberAddress(new NodeId(id), "db" + id, 7400, 7401))
            .toList();
    NodeId self = new NodeId(count);
    Path directory = Files.createDirectory(data.resolve(self.toString()));
    MembershipCheck.recordJoin(
        directory, new DiscoveryResult(DiscoveryResult.Kind.JOINED, 1, self, members));
    MembershipFile.Content stored = new MembershipFile(directory).read();
    ClusterMembership known =
        stored == null ? nodes(IntStream.rangeClosed(1, count).toArray()) : stored.now();
    return new NodeIdentity(
        new UUID(1, 1),
        self,
        1,
        ProtocolVersionRange.OURS,
        NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX,
        "",
        () -> known,
        () -> 0);
  }

  @Test
  void nodesThatJoinConcurrentlyAcceptEachOther() throws IOException {
    List<NodeIdentity> nodes = List.of(joined(2), joined(3), joined(4));
    for (NodeIdentity caller : nodes) {
      for (NodeIdentity called : nodes) {
        if (!caller.equals(called)) {
          assertInstanceOf(Welcome.class, called.answer(caller.hello(called.node())));
        }
      }
    }
  }

  private String refusal() {
    return String.valueOf(assertThrows(IOException.class, file()::read).getMessage());
  }
}
