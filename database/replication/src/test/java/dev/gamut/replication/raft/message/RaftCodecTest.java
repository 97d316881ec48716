package dev.gamut.replication.raft.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.replication.raft.RaftText;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.LogAdoptionPayload;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import dev.gamut.testing.Cases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RaftCodecTest {
  private static final HybridTime TIME = HybridTime.ofMillis(1_700_000_000_000L);

  private static final List<Entry> ENTRIES =
      List.of(
          new Entry(301, 6, TIME, Entry.Kind.NOOP, Bytes.EMPTY),
          new Entry(302, 7, TIME.next(0), Entry.Kind.COMMAND, Bytes.utf8("put")));

  private static final List<RaftMessage> MESSAGES =
      List.of(
          new RaftMessage.PreVote(7, 300, 6, Electorate.UNCHANGED),
          new RaftMessage.PreVoteResponse(7, true),
          new RaftMessage.RequestVote(7, 300, 6, true, Electorate.UNCHANGED),
          new RaftMessage.RequestVoteResponse(7, false),
          new RaftMessage.AppendEntries(7, 300, 6, 299, 12, TIME, ENTRIES),
          new RaftMessage.AppendEntries(7, 0, 0, 0, 0, HybridTime.ZERO, List.of()),
          new RaftMessage.AppendEntriesAccepted(7, 302, 12),
          new RaftMessage.AppendEntriesRejected(7, 300, 200, 5, true, 12),
          new RaftMessage.Heartbeat(7, 302, 13, TIME),
          new RaftMessage.HeartbeatResponse(7, 13, 302, 301),
          new RaftMessage.InstallSnapshot(
              7, 3, new SnapshotPoint(300, 6, TIME), 2, Bytes.utf8("state"), true),
          new RaftMessage.InstallSnapshotResponse(7, 3, 3),
          new RaftMessage.TimeoutNow(Long.MAX_VALUE),
          new RaftMessage.Recovery(7, -5),
          new RaftMessage.RecoveryResponse(7, -5, false, true, true, 302),
          new RaftMessage.NonVotingResponse(new RaftMessage.AppendEntriesAccepted(7, 302, 12)));

  /// Of single-leader tables, which the first releases did not have.
  private static final List<RaftMessage> ABOUT_LOST_ENTRIES =
      List.of(
          new RaftMessage.LostTail(8, ENTRIES),
          new RaftMessage.LostTail(
              8, List.of(new Entry(303, 7, TIME, Entry.Kind.LOST, Bytes.utf8("entry")))),
          new RaftMessage.LostTailTaken(8, 303, 7));

  private static final Membership MEMBERS =
      new Membership(List.of(new NodeId(1), new NodeId(300)), List.of(new NodeId(3)));

  /// Of groups whose members have changed.
  private static final List<RaftMessage> AFTER_CHANGE =
      List.of(
          new RaftMessage.PreVote(7, 300, 6, Electorate.MAJORITY),
          new RaftMessage.RequestVote(7, 300, 6, true, Electorate.ALL),
          new RaftMessage.InstallSnapshot(
              7,
              3,
              new SnapshotPoint(300, 6, TIME),
              0,
              Bytes.utf8("state"),
              true,
              new RaftMemberLists.Listed(299, 6, MEMBERS),
              0),
          new RaftMessage.RecoveryResponse(
              7, -5, false, true, true, 302, new RaftMemberLists.Listed(299, 6, MEMBERS)));

  private static final RaftMessage DEFERRED = new RaftMessage.SnapshotDeferred(7, 3, 300);

  private static final List<RaftMessage> RELAYED =
      List.of(
          new RaftMessage.CommitRequest(7, 300, false),
          new RaftMessage.RelayedSnapshot(
              new RaftMessage.InstallSnapshot(7, 3, SnapshotPoint.ZERO, 0, Bytes.utf8("a"), true)),
          new RaftMessage.CommitResponse(7, List.of(ENTRIES.getFirst())));

  private static final List<RaftMessage> LEASES =
      List.of(new RaftMessage.LeaseRequest(7, 300), new RaftMessage.LeaseGrant(7, -1));

  static final List<RaftMessage> ALL =
      Stream.of(MESSAGES, ABOUT_LOST_ENTRIES, AFTER_CHANGE, List.of(DEFERRED), RELAYED, LEASES)
          .flatMap(List::stream)
          .toList();

  @Test
  void whatIsWrittenIsRead() throws MalformedException {
    for (RaftMessage message : ALL) {
      assertEquals(message, read(write(message)));
    }
    ByteWriter out = new ByteWriter();
    ENTRIES.getLast().write(out);
    assertEquals(ENTRIES.getLast(), Entry.read(new ByteReader(out.toBytes())));
    HardState state = new HardState(7, new NodeId(2), 300);
    out.clear();
    state.write(out);
    assertEquals(state, HardState.read(new ByteReader(out.toBytes())));
  }

  @Test
  void relayedCommitsKeepTheirFormat() {
    assertEquals(
        List.of(
            "1507ac0200",
            "170a07030000000000000000000000016101",
            "160701ad020600000068e5cf8b010000"),
        RELAYED.stream().map(message -> write(message).toHex()).toList());
    Bytes reversed = write(new RaftMessage.CommitResponse(7, ENTRIES.reversed()));
    assertThrows(MalformedException.class, () -> read(reversed));
  }

  @Test
  void leasesKeepTheirFormat() {
    assertEquals(
        List.of("18072c01000000000000", "1907ffffffffffffffff"),
        LEASES.stream().map(message -> write(message).toHex()).toList());
  }

  @Test
  void aJointConfigurationKeepsItsFormat() throws MalformedException {
    NodeId outgoing = new NodeId(2);
    Membership joint =
        Membership.ofVoters(new NodeId(1), outgoing, new NodeId(3))
            .toward(new NodeId(4), Membership.MemberRole.VOTER, outgoing);
    assertEquals("0002" + "0401020304" + "00", joint.encode().toHex());
    assertEquals(joint, Membership.decode(joint.encode()));
  }

  @Test
  void everyPrefixIsRefused() {
    for (RaftMessage message : ALL) {
      Bytes whole = write(message);
      for (int length = 0; length < whole.length(); length++) {
        Bytes prefix = whole.slice(0, length);
        assertThrows(MalformedException.class, () -> read(prefix), message.toString());
      }
    }
  }

  @Test
  @Tag("randomized")
  void anyBytesAreReadOrRefused() {
    RandomSource entropy = RandomSource.seeded(1);
    int refused = 0;
    for (int i = 0; i < Cases.count(200_000); i++) {
      byte[] bytes = write(ALL.get(entropy.below(ALL.size()))).toByteArray();
      for (int flips = entropy.below(4); flips >= 0; flips--) {
        bytes[entropy.below(bytes.length)] ^= (byte) (1 << entropy.below(8));
      }
      refused += isRefused(Bytes.wrap(bytes)) ? 1 : 0;
    }
    assertTrue(refused > Cases.count(10_000), "only " + refused);
  }

  /// Nothing but the exception for foreign bytes may come out.
  private static boolean isRefused(Bytes bytes) {
    try {
      read(bytes);
      return false;
    } catch (MalformedException e) {
      return true;
    }
  }

  @Test
  void entriesOfAMessageHaveTermsThatRise() {
    List<Entry> falling = List.of(ENTRIES.getLast(), ENTRIES.getFirst());
    Bytes bytes = write(new RaftMessage.AppendEntries(7, 300, 6, 0, 0, TIME, falling));
    assertThrows(MalformedException.class, () -> read(bytes));
    Bytes future = write(new RaftMessage.AppendEntries(6, 300, 6, 0, 0, TIME, ENTRIES));
    assertThrows(MalformedException.class, () -> read(future));
  }

  /// The file is never rewritten: a later format has its own.
  @Test
  void formatOneStaysAsItIs() throws IOException {
    List<String> lines = new ArrayList<>();
    for (RaftMessage message : MESSAGES) {
      lines.add(RaftText.of(message) + " = " + write(message).toHex());
    }
    Path golden = Path.of("src", "test", "resources", "raft-message-format-1.golden");
    assertEquals(String.join("\n", Files.readAllLines(golden)), String.join("\n", lines));
  }

  @Test
  void messagesAboutLostEntriesStayAsTheyAre() {
    List<String> written = ABOUT_LOST_ENTRIES.stream().map(m -> write(m).toHex()).toList();
    String first = "ad02" + "06" + "00000068e5cf8b01" + "00" + "00";
    String second = "ae02" + "07" + "01000068e5cf8b01" + "01" + "03707574";
    String lost = "af02" + "07" + "00000068e5cf8b01" + "02" + "05656e747279";
    assertEquals(
        List.of("1008" + "02" + first + second, "1008" + "01" + lost, "1108" + "af02" + "07"),
        written);
  }

  @Test
  void messagesAfterAChangeOfMembersStayAsTheyAre() {
    String members = "02" + "01" + "ac02" + "01" + "03";
    assertEquals(
        List.of(
            "1200" + "0107ac0206",
            "1201" + "0307ac020601",
            "13ab0206" + members + "0a0703ac02060000" + "0068e5cf8b0100" + "057374617465" + "01",
            "13ab0206" + members + "0e07" + "fbffffffffffffff" + "000101" + "ae02"),
        AFTER_CHANGE.stream().map(m -> write(m).toHex()).toList());
    assertEquals(members, MEMBERS.encode().toHex());
  }

  /// Release 0.4.0 reads the fields that it knows and ignores the rest of a message.
  @Test
  void optionalFieldsFollowTheMessageOfEarlierReleases() throws MalformedException {
    SnapshotPoint point = new SnapshotPoint(300, 6, TIME);
    RaftMemberLists.Listed members = new RaftMemberLists.Listed(299, 6, MEMBERS);
    List<LongFunction<RaftMessage>> withField =
        List.of(
            value -> new RaftMessage.Heartbeat(7, 302, 13, TIME, value),
            value ->
                new RaftMessage.InstallSnapshot(7, 3, point, 0, Bytes.EMPTY, false, null, value),
            value ->
                new RaftMessage.InstallSnapshot(
                    7, 3, point, 0, Bytes.EMPTY, false, members, value));
    for (LongFunction<RaftMessage> message : withField) {
      Bytes written = write(message.apply(300));
      assertEquals(write(message.apply(0)).toHex() + "ac02", written.toHex());
      assertEquals(message.apply(300), read(written));
    }
    assertEquals("140703ac02", write(DEFERRED).toHex());
  }

  @Test
  void onlyWhatNeedsMembersNamesThem() {
    Bytes heartbeat = write(new RaftMessage.Heartbeat(7, 302, 13, TIME));
    for (String prefix : List.of("1200", "13ab020601ac0200")) {
      ByteWriter out =
          new ByteWriter().raw(HexFormat.of().parseHex(prefix), 0, prefix.length() / 2);
      Bytes message = out.raw(heartbeat).take();
      assertThrows(MalformedException.class, () -> read(message));
    }
  }

  @Test
  void aListOfMembersNamesEachNodeOnceAndAVoter() {
    for (String wrong :
        List.of("0000", "000101", "020101" + "00", "0101" + "0101", "0100" + "00")) {
      Bytes bytes = Bytes.wrap(HexFormat.of().parseHex(wrong));
      assertThrows(MalformedException.class, () -> Membership.decode(bytes), wrong);
    }
  }

  @Test
  void aTailWithoutEntriesIsRefused() {
    Bytes empty = write(new RaftMessage.LostTail(8, List.of()));
    assertThrows(MalformedException.class, () -> read(empty));
  }

  @Test
  void anUnknownKindOfEntryIsRefused() {
    ByteWriter out = new ByteWriter();
    new Entry(303, 7, TIME, Entry.Kind.LOST, Bytes.EMPTY).write(out);
    byte[] bytes = out.take().toByteArray();
    assertEquals(2, bytes[bytes.length - 2], "the kind, before the length");
    bytes[bytes.length - 2] = 5;
    assertThrows(MalformedException.class, () -> Entry.read(new ByteReader(Bytes.wrap(bytes))));
  }

  @Test
  void whoJoinedIsReadAsItWasWritten() throws MalformedException {
    for (LogAdoptionPayload joined :
        List.of(
            new LogAdoptionPayload(new NodeId(3), false, TIME, List.of(new NodeId(4))),
            LogAdoptionPayload.of(new NodeId(300), true))) {
      assertEquals(joined, LogAdoptionPayload.decode(joined.encode()));
    }
    assertThrows(
        MalformedException.class, () -> LogAdoptionPayload.decode(Bytes.wrap(new byte[11])));
  }

  private static Bytes write(RaftMessage message) {
    ByteWriter out = new ByteWriter();
    RaftCodec.write(out, message);
    return out.take();
  }

  private static RaftMessage read(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    RaftMessage message = RaftCodec.read(in);
    in.finish();
    return message;
  }
}
