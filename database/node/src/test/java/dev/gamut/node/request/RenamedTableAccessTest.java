package dev.gamut.node.request;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Caller;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Member;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.node.admission.Admission;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result.Reason;
import dev.gamut.wire.TransactionRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// A user's requests for a table that a restore has replaced, and that the user may no longer read.
final class RenamedTableAccessTest {
  private static final NodeId NODE = new NodeId(1);
  private static final TableId TABLE = new TableId(1);
  private static final PartitionId PARTITION = new PartitionId(1);
  private static final long GENERATION = 5;
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Condition ALWAYS = new Condition.Always();
  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation.Get(KEY),
          new Operation.Delete(KEY, ALWAYS),
          new Operation.Scan(KEY, null, Bytes.EMPTY, 10, 1000),
          new Operation.OfTransaction(
              new TransactionRequest.Commit(
                  List.of(new TransactionRequest.Step(0, TABLE, KEY, ALWAYS, null)))));

  private static void assertRejected(Reason expected, String token, long epoch) {
    TableSpec spec = TableSpec.consensus("stock-before-restore").withPartitions(1).withReplicas(1);
    var partition =
        new PartitionDescriptor(PARTITION, TABLE, 1, 2, Bytes.EMPTY, null, List.of(NODE));
    Table table = new Table(TABLE, NameGeneration.with(spec, GENERATION), List.of(partition));
    Catalog catalog =
        Catalog.first(new UUID(0, 1), List.of(new Member(NODE, "n1:1", "n1:2")))
            .with(1, table, Catalog.Counters.FIRST)
            .with(1, new User("shop", User.digest("shop"), Map.of("stock", Right.WRITE)));
    RequestAuthorizer access = new RequestAuthorizer(false, catalog, Arrays.asList(null, TABLE));
    RequestChain chain = new RequestChain(1 << 20, new Admission(AdmissionConfig.off()), access);
    chain.enter(NodeOperatingMode.NORMAL);
    for (Operation operation : OPERATIONS) {
      Request request =
          new Request(Envelope.own(Priority.INTERACTIVE, 1, PARTITION, epoch), operation);
      var rejection = requireNonNull(chain.admit(new Caller.User(User.digest(token)), request));
      assertEquals(expected, rejection.reason(), operation.toString());
    }
  }

  @Test
  void aCallerThatUsesThePreviousNameIsToldToRefreshItsCatalog() {
    assertRejected(Reason.STALE_EPOCH, "shop", 1);
  }

  @Test
  void aCallerThatKnowsTheCurrentNameIsForbidden() {
    assertRejected(Reason.FORBIDDEN, "shop", (GENERATION << 32) | 1);
    assertRejected(Reason.FORBIDDEN, "shop", 0);
  }

  @Test
  void anUnknownTokenIsForbidden() {
    assertRejected(Reason.FORBIDDEN, "revoked", 1);
  }
}
