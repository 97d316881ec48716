package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.BatchGetResponse;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.Fence;
import dev.gamut.api.v1.Item;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.ReadResult;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.api.v1.Step;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.TransactionRanges;
import dev.gamut.model.Member;
import dev.gamut.model.Value;
import dev.gamut.wire.NodeStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GrpcConversionsTest {
  private static final Version VERSION = new Version(HybridTime.ofMillis(1), new Dot(1, 1));

  /// A message with a text that is not UTF-8 cannot be read, and a stream ends at it.
  @Test
  void aStoredDocumentThatIsNoneIsSentAsBytes() throws Exception {
    for (String stored : new String[] {"{\"a\":\"ü\"}", "hello {"}) {
      Bytes bytes = Bytes.wrap(stored.getBytes(StandardCharsets.ISO_8859_1));
      Value value = new Value(Value.Kind.DOCUMENT, bytes);
      Item sent = GrpcConversions.item(dev.gamut.model.Item.of(VERSION, value));
      Item read = Item.parseFrom(sent.toByteArray());
      assertEquals(bytes, GrpcConversions.bytes(read.getValue().getBytes()));
    }
  }

  @Test
  void aNodeThatDoesNotAnswerIsShownWithItsSite() {
    Member member = new Member(new NodeId(4), "db4:7400", "db4:7401", "us");
    var node = GrpcConversions.node(new Reply.MemberStatus(member, null, "it does not answer"));
    assertEquals("us", node.getSite());
    assertEquals("it does not answer", node.getTrouble());
  }

  @Test
  void aNodeIsShownWithItsMembershipAndItsRelease() {
    Member member = new Member(new NodeId(4), "db4:7400", "").with(Member.State.DRAINING);
    var told =
        new NodeStatus(
            member.id(), "serving", 1, 1, List.of(), Map.of(NodeStatus.RELEASE, 1_002_003L));
    var node = GrpcConversions.node(new Reply.MemberStatus(member, told, ""));
    assertEquals("draining", node.getMembership());
    assertEquals("1.2.3", node.getRelease());
    var older = new NodeStatus(member.id(), "serving", 1, 1, List.of(), Map.of());
    assertEquals("", GrpcConversions.node(new Reply.MemberStatus(member, older, "")).getRelease());
  }

  @Test
  void aStepWithRemoveSetToFalseIsRejected() {
    Step step = Step.newBuilder().setField("n").setRemove(false).build();
    UpdateRequest request = UpdateRequest.newBuilder().addSteps(step).build();
    assertThrows(ApiException.class, () -> GrpcConversions.change(request));
  }

  @Test
  void aScanWithinNoKeyIsRefusedInsteadOfFindingNothing() {
    ScanRequest none = ScanRequest.newBuilder().setWithin(ScanRequest.Within.newBuilder()).build();
    assertThrows(ApiException.class, () -> GrpcConversions.range(none));
  }

  @Test
  void zeroKeepsForEverAndNothingIsAsTheTableSays() {
    var value = dev.gamut.api.v1.Value.newBuilder().setDocument("1").build();
    assertEquals(Value.FOREVER, GrpcConversions.kept(value, true, 0).ttlMillis());
    assertEquals(0, GrpcConversions.kept(value, false, 0).ttlMillis());
    assertEquals(5, GrpcConversions.kept(value, true, 5).ttlMillis());
    assertThrows(ApiException.class, () -> GrpcConversions.kept(value, true, -1));
  }

  @Test
  void aFenceStandsBesideAnyCondition() {
    Fence fence = Fence.newBuilder().setLock("backup").setToken(17).build();
    assertEquals(
        new dev.gamut.model.Condition.Fenced("backup", 17, new dev.gamut.model.Condition.Always()),
        GrpcConversions.condition(Condition.newBuilder().setFencedBy(fence).build()));
    assertEquals(
        new dev.gamut.model.Condition.Fenced("backup", 17, new dev.gamut.model.Condition.Absent()),
        GrpcConversions.condition(
            Condition.newBuilder().setFencedBy(fence).setAbsent(true).build()));
    Condition without = Condition.newBuilder().setFencedBy(Fence.newBuilder().setLock("a")).build();
    String message =
        assertThrows(ApiException.class, () -> GrpcConversions.condition(without)).getMessage();
    assertEquals("fenced_by: a fencing token must be positive, not 0", message);
  }

  private static String refusal(TransactRequest.Part... items) {
    TransactRequest request = TransactRequest.newBuilder().addAllItems(List.of(items)).build();
    return assertThrows(
            ApiException.class,
            () -> GrpcConversions.transact(request, new TransactionRanges(_ -> null), 1))
        .error()
        .reason();
  }

  @Test
  void whatIsWrongWithATransactionNamesTheItem() {
    Key key = Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("a")).build();
    TransactRequest.Check.Builder check =
        TransactRequest.Check.newBuilder().setTable("t").setKey(key);
    Condition present = Condition.newBuilder().setPresent(true).build();
    var good = TransactRequest.Part.newBuilder().setCheck(check.setCondition(present)).build();
    var empty = check.setCondition(Condition.getDefaultInstance());
    assertEquals(
        "items[1]: a check requires a condition: set absent, present or version",
        refusal(good, TransactRequest.Part.newBuilder().setCheck(empty).build()));
    assertEquals(
        "items[0]: the item has no operation: set put, delete, update or check",
        refusal(TransactRequest.Part.getDefaultInstance(), good));
    assertEquals("'items' is empty: a transaction requires at least one item", refusal());
  }

  /// By default clients refuse larger messages, and asking again would never help.
  @Test
  void theAnswerToABatchOfReadsHasAtMost4MebibytesAndRefusesWhatDoesNotFit() {
    Value large = Value.bytes(Bytes.wrap(new byte[1 << 20]));
    Reply found = new Reply.Read(dev.gamut.model.Item.of(VERSION, large), null);
    Reply small = new Reply.Read(dev.gamut.model.Item.of(VERSION, Value.text("x")), null);
    List<Reply> replies = new ArrayList<>(Collections.nCopies(999, found));
    replies.add(small);
    BatchGetResponse answer = GrpcBatchResponse.of(replies);
    assertEquals(1_000, answer.getResultsCount());
    assertTrue(answer.getSerializedSize() < 4 << 20);
    assertEquals(3 + 1, answer.getResultsList().stream().filter(ReadResult::hasItem).count());
    assertEquals("limit_exceeded", answer.getResults(3).getError().getCode());
  }
}
