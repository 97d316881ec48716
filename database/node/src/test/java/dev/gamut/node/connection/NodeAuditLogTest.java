package dev.gamut.node.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Priority;
import dev.gamut.model.User;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class NodeAuditLogTest {
  private static final Request DROP = request(new CatalogChange.DropTable("carts"));
  private static final Result FORBIDDEN = Result.Refused.of(Result.Reason.FORBIDDEN, "no right");
  private static final RequestAuthorizer ACCESS =
      new RequestAuthorizer(
          false,
          Catalog.first(new UUID(0, 1), List.of(new Member(new NodeId(1), "n1:1", "")))
              .with(1, new User("ann", User.digest("t"), Map.of())),
          List.of());

  private final List<String> lines = new ArrayList<>();
  private long nanos;
  private final NodeAuditLog audit = new NodeAuditLog(lines::add, () -> nanos);

  private static Request request(Operation operation) {
    return new Request(Envelope.own(Priority.INTERACTIVE, 1, PartitionId.CATALOG, 1), operation);
  }

  private record Line(Caller caller) implements Connection {
    @Override
    public void send(Bytes frame) {}

    @Override
    public long queuedBytes() {
      return 0;
    }

    @Override
    public void close() {}

    @Override
    public String remote() {
      return "c1";
    }
  }

  @Test
  void whoSignsInIsToldAndWhoIsUnknown() {
    audit.opened(new Line(new Caller.User(User.digest("t"))), ACCESS);
    audit.opened(new Line(new Caller.User(User.digest("x"))), ACCESS);
    audit.opened(new Line(Caller.ANYBODY), ACCESS);
    audit.opened(new Line(Caller.NODE), ACCESS);
    assertEquals(
        List.of("signed-in user=ann from=c1", "sign-in-refused user=\"(unknown token)\" from=c1"),
        lines);
  }

  @Test
  void changesOfTablesAreToldAndReadsAreNot() {
    Connection ann = new Line(new Caller.User(User.digest("t")));
    audit.completed(ann, ACCESS, DROP, new Result.Changed(2));
    audit.completed(ann, ACCESS, request(new Operation.Get(Bytes.EMPTY)), new Result.Missing());
    assertEquals(
        List.of("catalog-changed user=ann from=c1 operation=drop_table name=carts"), lines);
  }

  @Test
  void theSameRefusalIsToldOnceAMinute() {
    Connection ann = new Line(new Caller.User(User.digest("t")));
    for (int i = 0; i < 100; i++) {
      audit.completed(ann, ACCESS, DROP, FORBIDDEN);
    }
    assertEquals(
        List.of("forbidden user=ann from=c1 operation=drop_table name=carts reason=\"no right\""),
        lines);
    nanos += 60_000_000_000L;
    audit.completed(ann, ACCESS, DROP, FORBIDDEN);
    assertEquals(2, lines.size());
  }
}
