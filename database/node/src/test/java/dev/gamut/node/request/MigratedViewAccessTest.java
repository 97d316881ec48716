package dev.gamut.node.request;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Caller;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result.Reason;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The view of a partition that migrations have replaced requires the privilege on its successor.
final class MigratedViewAccessTest {
  private static final NodeId NODE = new NodeId(1);

  private static Table table(int id, TableSpec spec) {
    var partition =
        new PartitionDescriptor(
            new PartitionId(id), new TableId(id), 1, id, Bytes.EMPTY, null, List.of(NODE));
    return new Table(new TableId(id), spec, List.of(partition));
  }

  private static Catalog catalog(Table table) {
    return Catalog.first(new UUID(0, 1), List.of(new Member(NODE, "n1:1", "n1:2")))
        .with(1, table, Catalog.Counters.FIRST)
        .with(1, new User("ann", User.digest("ann"), Map.of("t", Right.READ)))
        .with(1, new User("bob", User.digest("bob"), Map.of("other", Right.READ)));
  }

  @Test
  void onlyAReaderOfTheSuccessorMayReadTheView() {
    TableSpec spec = TableSpec.consensus("t").withPartitions(1).withReplicas(1);
    Table table = table(1, spec);
    MigratedPartitions migrated = MigratedPartitions.NONE;
    for (int id = 2; id <= 3; id++) {
      Table successor = table(id, TableCopy.inPlaceOf(table, spec, 1, id));
      migrated = migrated.follow(catalog(table), catalog(successor));
      table = successor;
    }
    RequestAuthorizer access = new RequestAuthorizer(false, catalog(table), List.of(), migrated);
    Request read =
        new Request(
            Envelope.own(Priority.INTERACTIVE, 1, PartitionId.CATALOG, 0),
            new Operation.ReadView(new PartitionId(1), 1, Bytes.EMPTY, 1, 1));
    assertNull(access.check(new Caller.User(User.digest("ann")), read));
    assertEquals(
        Reason.FORBIDDEN,
        requireNonNull(access.check(new Caller.User(User.digest("bob")), read)).reason());
    assertEquals(MigratedPartitions.NONE, migrated.follow(catalog(table), catalog(table(4, spec))));
  }
}
