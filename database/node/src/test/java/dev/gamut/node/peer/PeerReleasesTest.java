package dev.gamut.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Flag;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.node.LoneNode;
import dev.gamut.node.statemachine.Command;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.CopyStep;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PeerReleasesTest {
  private static final int FORMAT_BEFORE_SITES = 5;

  /// Node 2 says that it runs.
  private static void hear(LoneNode lone, Consumer<ByteWriter> body) {
    receive(lone, FailureDetector.CHANNEL, body);
  }

  private static void receive(LoneNode lone, PartitionId channel, Consumer<ByteWriter> body) {
    MessageBatch batch = new MessageBatch();
    body.accept(batch.begin().varint(channel.value()).varint(0));
    batch.end();
    lone.loop.post(() -> lone.node.peers().receive(new NodeId(2), batch.take()));
    lone.loop.settle();
  }

  /// Returns the releases that node 1 knows once node 2 has announced a command format.
  private static PeerReleases withCommandFormat(int format) {
    PeerReleases releases = new PeerReleases(new NodeId(1));
    List<Member> members =
        List.of(new Member(new NodeId(1), "h1:1", ""), new Member(new NodeId(2), "h2:1", ""));
    releases.follow(Catalog.first(new UUID(1, 2), members));
    ByteWriter body = new ByteWriter().u8(Operation.LAST_NUMBER).u8(TableOptions.ALL.size());
    releases.heard(new NodeId(2), body.u8(Catalog.LAST_FORMAT).u8(format).take());
    return releases;
  }

  @Test
  void aConversionWaitsForTheUpgradeFromRelease040ButItsCommandsDoNot() {
    PeerReleases mixed = withCommandFormat(Command.FORMAT_PRESENT);
    TableId table = new TableId(3);
    assertTrue(mixed.allKnowCommandFormat(Command.FORMAT_PRESENT));
    assertFalse(mixed.allKnowCommandFormat(Command.FORMAT_UNTIMED_PREPARE));
    assertNotNull(mixed.check(new CatalogChange.CopyTable(TableSpec.consensus("t").forNodes(2))));
    assertNotNull(mixed.check(new CatalogChange.ProceedCopy(table, CopyStep.ACCEPT_LOSS, 0)));
    assertNull(mixed.check(new CatalogChange.ProceedCopy(table, CopyStep.REPLACE, 9)));
  }

  /// The tools of release 0.4.0 save the option with a converted table.
  @Test
  void aTableMayBeCreatedWithTheIdentityOfAnother() {
    TableSpec saved =
        new TableIdentity(new TableId(3), PartitionBy.HASH, 0)
            .recordIn(TableSpec.consensus("t").forNodes(2));
    assertNull(withCommandFormat(Command.LAST_FORMAT).check(new CatalogChange.CreateTable(saved)));
    assertNotNull(
        withCommandFormat(Command.FORMAT_PRESENT).check(new CatalogChange.CreateTable(saved)));
  }

  /// The host of the last node of the earlier release dies in the middle of an upgrade.
  @Test
  void aNodeThatIsGoneForGoodNeedsNoUpgrade() {
    Member third = new Member(new NodeId(3), "h3:1", "");
    Catalog catalog =
        Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "h1:1", ""), third));
    PeerReleases releases = new PeerReleases(new NodeId(1));
    releases.heard(third.id(), Bytes.EMPTY);
    CatalogChange add = CatalogChange.AddMember.to(catalog, "h4:1", "", "");
    assertNotNull(releases.check(add, catalog));
    assertNotNull(
        releases.check(
            new CatalogChange.SetMemberState(third.id(), Member.State.DRAINING), catalog));
    assertNull(
        releases.check(new CatalogChange.SetMemberState(third.id(), Member.State.LOST), catalog));
    assertNull(releases.check(add, catalog.withMembers(1, List.of(third.with(Member.State.LOST)))));
    releases.isAway(third.id());
    assertNull(releases.check(add, catalog));
  }

  /// Nobody waits for an answer to that.
  @Test
  void whatNodesProposeWaitsForAllToKnowIt() throws IOException {
    LoneNode lone = LoneNode.started();
    Operation moved = new CatalogChange.AnnounceMember(new Member(new NodeId(1), "a:1", "", "eu"));
    hear(lone, _ -> {});
    long version = lone.node.catalog().version();
    receive(lone, new PartitionId(Long.MAX_VALUE), moved::write);
    assertEquals(version, lone.node.catalog().version());
    hear(lone, PeerReleases::write);
    receive(lone, new PartitionId(Long.MAX_VALUE), moved::write);
    assertTrue(version < lone.node.catalog().version());
  }

  private static void write(ByteWriter out, int options, int format) {
    out.u8(Operation.LAST_NUMBER).u8(options).u8(format);
  }

  private static String fault(int operation) {
    ByteReader in = new ByteReader(Bytes.wrap(new byte[] {(byte) operation}));
    return assertThrows(MalformedException.class, () -> Operation.read(in)).getMessage() + "";
  }

  @Test
  void aNodeTellsTheLastOperationThatItKnows() {
    String unknown = "unknown operation ";
    assertFalse(fault(Operation.LAST_NUMBER).startsWith(unknown));
    assertTrue(fault(Operation.LAST_NUMBER + 1).startsWith(unknown));
  }

  /// It would end when it applies that, and could not start again.
  @Test
  void noTableIsAlteredWhileANodeOfAnEarlierReleaseRuns() throws IOException {
    LoneNode lone = LoneNode.started();
    TableSpec spec = TableSpec.local("t").withPartitions(1);
    lone.table(spec);
    Operation alter =
        new CatalogChange.AlterTable(
            "t", TableAlteration.between(spec, spec.withTtl(Duration.ofHours(1))));
    hear(lone, _ -> {});
    Operation known = new CatalogChange.SetFlag(Flag.on("f"));
    assertInstanceOf(Result.Changed.class, lone.change(known), "every release can apply that");
    Result.Refused refused = assertInstanceOf(Result.Refused.class, lone.change(alter));
    assertEquals(Result.Reason.BAD_REQUEST, refused.reason());
    assertTrue(refused.message().startsWith("n2 runs an earlier release"), refused.message());
    hear(lone, out -> write(out, TableOptions.ALL.size() - 1, Catalog.LAST_FORMAT));
    assertInstanceOf(Result.Refused.class, lone.change(alter));
    hear(lone, PeerReleases::write);
    assertInstanceOf(Result.Changed.class, lone.change(alter));
    SortedMap<String, String> later = new TreeMap<>(Map.of("ofLaterReleases", "1"));
    Operation counters =
        new CatalogChange.CreateTable(
            TableSpec.leaderless("c")
                .withPartitions(1)
                .with(new Quorums(1, 1, false, ConflictPolicy.COUNTER))
                .withReplicas(1));
    hear(lone, out -> write(out, TableOptions.ALL.size(), FORMAT_BEFORE_SITES));
    assertInstanceOf(Result.Refused.class, lone.change(counters));
    hear(lone, PeerReleases::write);
    assertInstanceOf(Result.Changed.class, lone.change(counters));
    Operation unknown = new CatalogChange.AlterTable("t", new TableAlteration(later));
    refused = assertInstanceOf(Result.Refused.class, lone.change(unknown));
    assertTrue(refused.message().contains("'ofLaterReleases'"), refused.message());
  }

  /// It would refuse the move, and have another catalog from then on.
  @Test
  void noOrderedReplicaMovesBeforeAllNodesKnowSuchMoves() throws IOException {
    LoneNode lone = LoneNode.started();
    PartitionId partition =
        lone.table(TableSpec.consensus("t").withPartitions(1).withReplicas(1)).getFirst().id();
    CatalogChange move =
        new CatalogChange.MoveReplica(partition, new NodeId(1), new NodeId(2), false);
    hear(lone, out -> write(out, TableOptions.ALL.size(), Catalog.FORMAT_MEMBERS - 1));
    assertTrue(refusal(lone.change(move)).startsWith("n2 runs an earlier release"));
    hear(lone, PeerReleases::write);
    assertEquals("n2 is not a member of this cluster", refusal(lone.change(move)));
  }

  /// One that is down may be of an earlier release, and come back.
  @Test
  void theFirstOrderedReplicaWaitsForNodesThatAreSilent() throws IOException {
    LoneNode lone = LoneNode.started();
    PartitionId partition =
        lone.table(TableSpec.consensus("t").withPartitions(1).withReplicas(1)).getFirst().id();
    NodeId self = new NodeId(1);
    NodeId other = new NodeId(2);
    List<Member> members = List.of(new Member(self, "a:1", ""), new Member(other, "b:1", ""));
    Catalog catalog = lone.node.catalog().withMembers(99, members);
    CatalogChange move = new CatalogChange.MoveReplica(partition, self, other, false);
    PeerReleases releases = new PeerReleases(self);
    assertTrue(
        refusal(releases.check(move, catalog)).startsWith("n2 has not reported its release"));
    ByteWriter said = new ByteWriter(8);
    PeerReleases.write(said);
    releases.heard(other, said.take());
    assertNull(releases.check(move, catalog));
    Member lost = members.getLast().with(Member.State.LOST);
    Catalog known = catalog.withMembers(100, List.of(members.getFirst(), lost));
    assertNull(new PeerReleases(self).check(move, known), "no earlier release has such a catalog");
  }

  private static String refusal(@Nullable Result result) {
    return assertInstanceOf(Result.Refused.class, result).message();
  }
}
