package dev.gamut.node.request;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Caller;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Priority;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.admission.Admission;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.node.admission.RejectionCounters;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RequestChainTest {
  private static final RequestAuthorizer OPEN =
      new RequestAuthorizer(
          true,
          Catalog.first(new UUID(0, 1), List.of(new Member(new NodeId(1), "n1:1", "n1:2"))),
          List.of());

  private static final Bytes PLACE = Key.of("k").encodedKey(PartitionBy.HASH);
  private static final Condition ALWAYS = new Condition.Always();
  private static final Operation GET = new Operation.Get(PLACE);
  private static final Operation DELETE = new Operation.Delete(PLACE, ALWAYS);
  private static final Operation PUT = Requests.put(PLACE, "v");
  private static final Operation SCAN = new Operation.Scan(PLACE, null, Bytes.EMPTY, 10, 1000);
  private static final Operation CREATE =
      new CatalogChange.CreateTable(
          new TableSpec("t", StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 1, List.of()));
  private static final Operation CUT = new CatalogChange.PreSplitTable(new TableId(1), List.of());
  private static final Operation DROP = new CatalogChange.DropTable("t");
  private static final Operation GRANT = new CatalogChange.GrantClient(60_000);
  private static final Operation STATUS = new Operation.GetStatus();
  private static final Operation CATALOG = new Operation.GetCatalog(0);
  private static final List<Operation> ALL =
      List.of(GET, SCAN, PUT, DELETE, CREATE, CUT, DROP, GRANT, STATUS, CATALOG);

  private static Requests request() {
    return Requests.to(new PartitionId(1)).named(Requests.name(7, 1, 1));
  }

  private static RequestChain chain(NodeOperatingMode mode, long budgetBytes) {
    RequestChain chain = new RequestChain(budgetBytes, new Admission(AdmissionConfig.off()), OPEN);
    chain.enter(mode);
    return chain;
  }

  private static Result.@Nullable Refused admit(NodeOperatingMode mode, Request request) {
    return chain(mode, 16 << 20).admit(Caller.ANYBODY, request);
  }

  @CanIgnoreReturnValue
  private static Result.Refused assertRefused(
      Result.Reason reason, Result.@Nullable Refused refused) {
    Result.Refused there = requireNonNull(refused, () -> "passed, and not refused as " + reason);
    assertEquals(reason, there.reason());
    return there;
  }

  private static List<Operation> passing(NodeOperatingMode mode) {
    List<Operation> passing = new ArrayList<>();
    for (Operation operation : ALL) {
      if (admit(mode, request().asks(operation)) == null) {
        passing.add(operation);
      }
    }
    return passing;
  }

  /// The state machine could not compare them with an item.
  @Test
  void whatATransactionHasReadIsNoFenceAndNoBrokenDocument() {
    Condition fence = new Condition.Fenced("backup", 17, ALWAYS);
    Condition broken = new Condition.ValueIs(new Value(Value.Kind.DOCUMENT, Bytes.utf8("{broken")));
    for (Condition read : List.of(ALWAYS, fence, broken)) {
      Step step = new Step(0, new TableId(1), PLACE, read, null);
      String fault = WriteRequestValidator.fault(new TransactionRequest.Commit(List.of(step)), 0);
      assertEquals(read.equals(ALWAYS), fault == null, String.valueOf(fault));
    }
  }

  @Test
  void aNodeRecoversBeforeItServes() {
    RequestChain chain = new RequestChain(1 << 20, new Admission(AdmissionConfig.off()), OPEN);
    assertEquals(NodeOperatingMode.RECOVERING, chain.mode());
    assertRefused(Result.Reason.RECOVERING, chain.admit(Caller.ANYBODY, request().asks(GET)));
  }

  @Test
  void eachModePassesWhatItSays() {
    assertEquals(ALL, passing(NodeOperatingMode.NORMAL));
    assertEquals(ALL, passing(NodeOperatingMode.CATCHING_UP));
    assertEquals(
        List.of(GET, SCAN, DELETE, DROP, GRANT, STATUS, CATALOG), passing(NodeOperatingMode.FULL));
    assertEquals(passing(NodeOperatingMode.FULL), passing(NodeOperatingMode.CATCHING_UP_READ_ONLY));
    assertEquals(List.of(STATUS, CATALOG), passing(NodeOperatingMode.RECOVERING));
    assertEquals(List.of(STATUS, CATALOG), passing(NodeOperatingMode.DRAINING));
    assertEquals(List.of(STATUS), passing(NodeOperatingMode.LOST));
  }

  @Test
  void aFullDiskAcceptsTransactionsThatOnlyReadAndDelete() {
    Step read = new Step(0, new TableId(1), Key.of("r").encodedKey(PartitionBy.HASH), ALWAYS, null);
    for (Operation write : List.of(DELETE, PUT)) {
      List<Step> steps =
          List.of(read, new Step(1, new TableId(1), PLACE, ALWAYS, (Operation.Write) write));
      for (TransactionRequest each :
          List.of(
              new TransactionRequest.Commit(steps),
              new TransactionRequest.Prepare(new PartitionId(2), 0, steps),
              new TransactionRequest.Decide(steps))) {
        Result.Refused refused =
            admit(NodeOperatingMode.FULL, request().asks(new Operation.OfTransaction(each)));
        assertEquals(
            write.equals(PUT) ? Result.Reason.READ_ONLY : null,
            refused == null ? null : refused.reason());
      }
    }
  }

  @Test
  void aFullNodePassesABatchOfDeletesWithTheirReplies() {
    Step delete = new Step(0, new TableId(1), PLACE, ALWAYS, new Operation.Delete(PLACE, ALWAYS));
    Bytes other = Key.of("@redis", "replies/1").encodedKey(PartitionBy.HASH);
    for (int excess = 0; excess <= 1; excess++) {
      Value replies =
          Value.bytes(Bytes.wrap(new byte[TransactionRequest.FULL_DISK_BATCH_BYTES_MAX + excess]));
      Step put =
          new Step(1, new TableId(1), other, ALWAYS, new Operation.Put(other, ALWAYS, replies, 0));
      Operation batch =
          new Operation.OfTransaction(new TransactionRequest.Batch(List.of(delete, put)));
      Result.Refused refused = admit(NodeOperatingMode.FULL, request().asks(batch));
      assertEquals(
          excess == 0 ? null : Result.Reason.READ_ONLY, refused == null ? null : refused.reason());
    }
  }

  @Test
  void aFullNodeRejectsABatchThatStoresAnythingButReplies() {
    for (Key key : List.of(Key.of("a", "replies/1"), Key.of("@redis", "pending"))) {
      Bytes encodedKey = key.encodedKey(PartitionBy.HASH);
      Operation.Put put = new Operation.Put(encodedKey, ALWAYS, Value.bytes(Bytes.utf8("x")), 0);
      Operation batch =
          new Operation.OfTransaction(
              new TransactionRequest.Batch(
                  List.of(new Step(0, new TableId(1), encodedKey, ALWAYS, put))));
      Result.Refused refused = admit(NodeOperatingMode.FULL, request().asks(batch));
      assertEquals(Result.Reason.READ_ONLY, refused == null ? null : refused.reason());
    }
  }

  @Test
  void aRefusalByModeNamesItAndSaysWhenToComeBack() {
    for (NodeOperatingMode mode :
        List.of(
            NodeOperatingMode.FULL,
            NodeOperatingMode.RECOVERING,
            NodeOperatingMode.DRAINING,
            NodeOperatingMode.LOST)) {
      Result.Reason reason =
          switch (mode) {
            case FULL, UNWRITABLE, CATCHING_UP_READ_ONLY -> Result.Reason.READ_ONLY;
            case RECOVERING -> Result.Reason.RECOVERING;
            case DRAINING, LOST -> Result.Reason.DRAINING;
            case NORMAL, CATCHING_UP, CATALOG_QUARANTINED -> throw new AssertionError();
          };
      Result.Refused refused = assertRefused(reason, admit(mode, request().asks(PUT)));
      assertTrue(refused.retryAfterMillis() > 0, refused.toString());
      assertTrue(refused.reason().isRetryable(), refused.toString());
    }
  }

  @Test
  void aLostNodeNeitherAcceptsNorDeniesAUser() {
    Bytes known = User.digest("known");
    Catalog catalog = Catalog.first(new UUID(1, 1), List.of(new Member(new NodeId(1), "a:1", "")));
    RequestAuthorizer access =
        new RequestAuthorizer(
            false, catalog.with(1, new User("ann", known, new TreeMap<>())), List.of());
    RequestChain chain = new RequestChain(1 << 20, new Admission(AdmissionConfig.off()), access);
    chain.enter(NodeOperatingMode.NORMAL);
    assertNull(chain.admit(new Caller.User(known), request().asks(STATUS)));
    chain.enter(NodeOperatingMode.LOST);
    for (Bytes token : List.of(known, User.digest("created later"))) {
      for (Operation operation : ALL) {
        assertRefused(
            Result.Reason.DRAINING, chain.admit(new Caller.User(token), request().asks(operation)));
      }
    }
  }

  @Test
  void degradedModesKeepEveryStageBeforeThem() {
    for (NodeOperatingMode mode : NodeOperatingMode.values()) {
      assertRefused(Result.Reason.FORBIDDEN, admit(mode, request().by("alice").asks(STATUS)));
      assertRefused(
          Result.Reason.BAD_REQUEST, admit(mode, request().named(OperationId.NONE).asks(DELETE)));
    }
  }

  @Test
  void whoeverClaimsANameIsNotBelieved() {
    for (Operation operation : ALL) {
      Request claimed = request().by("alice").asks(operation);
      assertRefused(Result.Reason.FORBIDDEN, admit(NodeOperatingMode.NORMAL, claimed));
      assertNull(admit(NodeOperatingMode.NORMAL, request().asks(operation)), operation::toString);
    }
  }

  @Test
  void aWriteNeedsAnOperationIdAndAReadNeedsNone() {
    Requests nameless = request().named(OperationId.NONE);
    assertRefused(Result.Reason.BAD_REQUEST, admit(NodeOperatingMode.NORMAL, nameless.asks(PUT)));
    assertRefused(
        Result.Reason.BAD_REQUEST, admit(NodeOperatingMode.NORMAL, nameless.asks(DELETE)));
    assertNull(admit(NodeOperatingMode.NORMAL, nameless.asks(GET)));
    assertNull(admit(NodeOperatingMode.NORMAL, nameless.asks(SCAN, Level.eventual())));
  }

  /// The locks of two that have no name would be taken for those of one.
  @Test
  void aTransactionNeedsAnOperationIdThoughItOnlyReads() {
    Step step = new Step(0, new TableId(1), PLACE, ALWAYS, null);
    Operation commit = new Operation.OfTransaction(new TransactionRequest.Commit(List.of(step)));
    Requests nameless = request().named(OperationId.NONE);
    assertRefused(
        Result.Reason.BAD_REQUEST, admit(NodeOperatingMode.NORMAL, nameless.asks(commit)));
    assertNull(admit(NodeOperatingMode.NORMAL, request().asks(commit)));
  }

  private static Operation putOf(int size, Condition condition) {
    return new Operation.Put(PLACE, condition, Value.bytes(Bytes.wrap(new byte[size])));
  }

  @Test
  void requestsLargerThanTheBudgetOfALoopPassOneAtATime() {
    Request large = request().asks(putOf(100_000, ALWAYS));
    RequestChain chain = chain(NodeOperatingMode.NORMAL, 64 << 10);
    assertNull(chain.admit(Caller.ANYBODY, large));
    assertRefused(Result.Reason.OVERLOADED, chain.admit(Caller.ANYBODY, large));
    chain.release(large, null);
    assertNull(chain.admit(Caller.ANYBODY, large));
  }

  @Test
  void aRequestThatAlmostFillsItsShareDoesNotWaitForAnIdleLoop() {
    Request large = request().of(Priority.BATCH).asks(putOf(100_000, ALWAYS));
    RequestChain chain = chain(NodeOperatingMode.NORMAL, 2 * RequestChain.weigh(large) + 2);
    assertNull(chain.admit(Caller.ANYBODY, request().asks(GET)));
    assertNull(chain.admit(Caller.ANYBODY, large));
    assertRefused(Result.Reason.OVERLOADED, chain.admit(Caller.ANYBODY, large));
  }

  @Test
  void aValueAtTheLimitPassesAndOneByteMoreDoesNot() {
    int max = Limits.VALUE_SIZE_MAX;
    assertNull(admit(NodeOperatingMode.NORMAL, request().asks(putOf(max, ALWAYS))));
    Result.Refused refused =
        assertRefused(
            Result.Reason.BAD_REQUEST,
            admit(NodeOperatingMode.NORMAL, request().asks(putOf(max + 1, ALWAYS))));
    assertTrue(refused.message().contains("1048577 bytes"), refused.message());
    assertTrue(!refused.reason().isRetryable(), "would be tried again for ever");
  }

  @Test
  void aValueThatIsComparedCountsAsWell() {
    int max = Limits.VALUE_SIZE_MAX;
    Condition large = new Condition.ValueIs(Value.bytes(Bytes.wrap(new byte[max])));
    Condition tooLarge = new Condition.ValueIs(Value.bytes(Bytes.wrap(new byte[max + 1])));
    assertNull(admit(NodeOperatingMode.NORMAL, request().asks(putOf(1, large))));
    assertRefused(
        Result.Reason.BAD_REQUEST,
        admit(NodeOperatingMode.NORMAL, request().asks(putOf(1, tooLarge))));
  }

  /// Whoever sends it: what is replicated once can be refused no more.
  @Test
  void aDocumentThatIsNoJsonIsRefusedBeforeItIsProposed() {
    Value good = Value.document("{\"a\": 1}");
    Value bad = Value.document("hello {");
    assertNull(
        admit(NodeOperatingMode.NORMAL, request().asks(new Operation.Put(PLACE, ALWAYS, good))));
    Result.Refused refused =
        assertRefused(
            Result.Reason.BAD_REQUEST,
            admit(NodeOperatingMode.NORMAL, request().asks(new Operation.Put(PLACE, ALWAYS, bad))));
    assertTrue(refused.message().contains("not a JSON document: at byte 0"), refused.message());
    Condition expected = new Condition.ValueIs(bad);
    assertRefused(
        Result.Reason.BAD_REQUEST,
        admit(NodeOperatingMode.NORMAL, request().asks(new Operation.Put(PLACE, expected, good))));
    assertRefused(
        Result.Reason.BAD_REQUEST,
        admit(NodeOperatingMode.NORMAL, request().asks(new Operation.Delete(PLACE, expected))));
  }

  @Test
  void noPlaceOfAKeyWithinTheLimitIsRefusedAndFarLongerOnesAre() {
    // The worst key is all zeros: each is escaped to two bytes.
    Bytes zeros = Bytes.wrap(new byte[Limits.KEY_SIZE_MAX]);
    Bytes longest = Key.of(zeros).encodedKey(PartitionBy.HASH);
    assertNull(admit(NodeOperatingMode.NORMAL, request().asks(new Operation.Get(longest))));
    Bytes longer = Bytes.wrap(new byte[longest.length() + 1]);
    assertRefused(
        Result.Reason.BAD_REQUEST,
        admit(NodeOperatingMode.NORMAL, request().asks(new Operation.Get(longer))));
    assertRefused(
        Result.Reason.BAD_REQUEST,
        admit(NodeOperatingMode.NORMAL, request().asks(new Operation.Delete(longer, ALWAYS))));
  }

  @Test
  void whatIsUnderWayCountsUntilItIsReleased() {
    Request put = request().asks(PUT);
    long weight = RequestChain.weigh(put);
    RequestChain chain = chain(NodeOperatingMode.NORMAL, 16 * weight);
    int passed = 0;
    while (chain.admit(Caller.ANYBODY, put) == null) {
      passed++;
    }
    // Interactive work may fill seven eighths.
    assertEquals(14, passed);
    assertEquals(14 * weight, chain.usedBytes());
    assertEquals(1, chain.refusedCount());
    Result.Refused refused =
        assertRefused(Result.Reason.OVERLOADED, chain.admit(Caller.ANYBODY, put));
    assertTrue(refused.retryAfterMillis() > 0, refused.toString());
    chain.release(put, null);
    assertNull(chain.admit(Caller.ANYBODY, put));
  }

  @Test
  void whatWasRefusedWeighsNothing() {
    RequestChain chain = chain(NodeOperatingMode.DRAINING, 16 << 20);
    assertNotNull(chain.admit(Caller.ANYBODY, request().asks(PUT)));
    assertEquals(0, chain.usedBytes());
  }

  @Test
  void eachClassOfPriorityHasItsShareAndControlPassesToTheLast() {
    Request unit = request().asks(GET);
    long weight = RequestChain.weigh(unit);
    for (Priority priority : Priority.values()) {
      RequestChain chain = chain(NodeOperatingMode.NORMAL, 8 * weight);
      Request asked = request().of(priority).asks(GET);
      int passed = 0;
      while (chain.admit(Caller.ANYBODY, asked) == null) {
        passed++;
      }
      int share =
          switch (priority) {
            case CONTROL -> 8;
            case INTERACTIVE -> 7;
            case BATCH -> 4;
            case BACKGROUND -> 2;
          };
      assertEquals(share, passed, priority.toString());
      if (priority != Priority.CONTROL) {
        assertNull(
            chain.admit(Caller.ANYBODY, request().of(Priority.CONTROL).asks(GET)),
            priority.toString());
      }
    }
  }

  @Test
  void oneTableDoesNotTakeAllTheRoom() {
    Admission admission = new Admission(AdmissionConfig.off());
    admission.apply(Arrays.asList(null, new TableId(1), new TableId(2)));
    Request hanging = Requests.to(new PartitionId(1)).asks(GET);
    Request other = Requests.to(new PartitionId(2)).asks(GET);
    RequestChain chain = new RequestChain(1_000 * RequestChain.weigh(hanging), admission, OPEN);
    chain.enter(NodeOperatingMode.NORMAL);
    List<@Nullable TableId> charged = new ArrayList<>();
    while (chain.admit(Caller.ANYBODY, hanging) == null) {
      charged.add(chain.charged());
    }
    assertEquals(625, charged.size(), 5);
    for (int i = 0; i < 100; i++) {
      assertNull(chain.admit(Caller.ANYBODY, other));
      charged.add(chain.charged());
    }
    assertEquals(
        1, admission.refused().count(Priority.INTERACTIVE, RejectionCounters.Cause.TABLE_MEMORY));
    for (int i = 0; i < charged.size(); i++) {
      chain.release(i < charged.size() - 100 ? hanging : other, charged.get(i));
    }
    assertEquals(0, chain.usedBytes());
    assertNull(chain.admit(Caller.ANYBODY, hanging));
  }
}
