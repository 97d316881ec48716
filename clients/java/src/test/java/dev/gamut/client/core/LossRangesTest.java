package dev.gamut.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Uses four nodes: n1 and n2 store the keys before `m`, n2 and n3 the others, and n4 none.
final class LossRangesTest {
  private static final Reply.Conflicts COMPLETE =
      new Reply.Conflicts(List.of(), List.of(), List.of());

  private static Key key(String text) {
    return new Key(Bytes.utf8(text), Bytes.EMPTY);
  }

  private static Table table() {
    TableId id = new TableId(1);
    Bytes split = key("m").encodedKey(PartitionBy.RANGE);
    List<NodeId> first = List.of(new NodeId(1), new NodeId(2));
    List<NodeId> second = List.of(new NodeId(2), new NodeId(3));
    return new Table(
        id,
        TableSpec.singleLeader("events").with(Acknowledgement.ASYNC).byRange("m").withReplicas(2),
        List.of(
            new PartitionDescriptor(new PartitionId(1), id, 1, 1, Bytes.EMPTY, split, first),
            new PartitionDescriptor(new PartitionId(2), id, 1, 1, split, null, second)));
  }

  private static Reply.MemberStatus status(int number, boolean isUp) {
    NodeId id = new NodeId(number);
    Member member = new Member(id, "127.0.0.1:" + (7400 + number), "");
    return isUp
        ? new Reply.MemberStatus(
            member, new NodeStatus(id, "normal", 1, 1, List.of(), Map.of()), "")
        : new Reply.MemberStatus(member, null, "timeout");
  }

  private static List<Reply.Silence> silent(Reply.Conflicts listed, @Nullable Key key, int down) {
    List<Reply.MemberStatus> members =
        IntStream.rangeClosed(1, 4).mapToObj(node -> status(node, node != down)).toList();
    return LossRanges.withUnresponsive(listed, List.of(table()), key, members).silent();
  }

  @Test
  void aReplicaWithoutAStatusMakesTheListIncomplete() {
    List<Reply.Silence> third = List.of(new Reply.Silence(new NodeId(3), "timeout"));
    assertEquals(third, silent(COMPLETE, null, 3));
    assertEquals(third, silent(COMPLETE, key("z"), 3));
  }

  @Test
  void aNodeWithoutARelevantReplicaIsIgnored() {
    assertEquals(List.of(), silent(COMPLETE, null, 4));
    assertEquals(List.of(), silent(COMPLETE, key("a"), 3));
  }

  @Test
  void aNodeThatFailedBothRequestsIsListedOnce() {
    List<Reply.Silence> refused = List.of(new Reply.Silence(new NodeId(2), "connection refused"));
    assertEquals(refused, silent(new Reply.Conflicts(List.of(), refused, List.of()), null, 2));
  }
}
