package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.api.v1.CreateTableRequest;
import dev.gamut.api.v1.WatchChangesRequest;
import dev.gamut.api.v1.WatchChangesResponse;
import dev.gamut.api.v1.WatchChangesResponse.Change;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Table;
import dev.gamut.testkit.GamutCluster;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The changes of a table over gRPC.
@GamutCluster(http = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class GrpcChangesTest extends GrpcTests {
  GrpcChangesTest(EmbeddedCluster cluster, Table table) {
    super(cluster, table);
  }

  private List<Change> take(String from, int count) {
    List<Change> taken = new ArrayList<>();
    Context.CancellableContext context = Context.current().withCancellation();
    context.run(
        () -> {
          Iterator<WatchChangesResponse> pages =
              gamut.watchChanges(
                  WatchChangesRequest.newBuilder().setTable("kept").setFrom(from).build());
          while (taken.size() < count) {
            taken.addAll(pages.next().getChangesList());
          }
        });
    context.cancel(null);
    return taken;
  }

  @Test
  void aStreamGoesOnFromAPosition() {
    var kept = dev.gamut.api.v1.Table.newBuilder().setName("kept").setChangesMillis(60_000);
    var created = gamut.createTable(CreateTableRequest.newBuilder().setTable(kept).build());
    assertEquals(60_000, created.getTable().getChangesMillis());
    gamut.put(put("a", "1").setTable("kept").build());
    gamut.put(put("a", "2").setTable("kept").build());

    List<Change> both = take("start", 2);
    assertFalse(both.get(0).hasBefore());
    assertEquals(value("1"), both.get(1).getBefore().getValue());
    assertEquals(value("2"), both.get(1).getAfter().getValue());
    assertEquals(both.subList(1, 2), take(both.getFirst().getPosition(), 1));
  }

  @Test
  void onlyACallerThatAllowsItReceivesChangesWithoutOldValues() throws Exception {
    var lean =
        dev.gamut.api.v1.Table.newBuilder()
            .setName("lean")
            .setChangesMillis(60_000)
            .setChangeValues("new");
    var _ = gamut.createTable(CreateTableRequest.newBuilder().setTable(lean).build());
    gamut.put(put("a", "1").setTable("lean").build());
    var request = WatchChangesRequest.newBuilder().setTable("lean").setFrom("start");

    var rejected = assertThrows(StatusRuntimeException.class, () -> first(request.build()));
    assertTrue(
        String.valueOf(rejected.getMessage()).contains("allow_omitted_before"), rejected::toString);
    Change change = first(request.setAllowOmittedBefore(true).build());
    assertTrue(change.getBeforeOmitted());
    assertFalse(change.hasBefore());
  }

  private Change first(WatchChangesRequest request) throws Exception {
    try (Context.CancellableContext context = Context.current().withCancellation()) {
      Iterator<WatchChangesResponse> pages = context.call(() -> gamut.watchChanges(request));
      WatchChangesResponse page = pages.next();
      while (page.getChangesCount() == 0) {
        page = pages.next();
      }
      return page.getChanges(0);
    }
  }

  @Test
  void anIdleStreamReportsItsPositionBeforeTheFirstHeartbeat() throws Exception {
    var idle = dev.gamut.api.v1.Table.newBuilder().setName("idle").setChangesMillis(60_000);
    var _ = gamut.createTable(CreateTableRequest.newBuilder().setTable(idle).build());
    var request = WatchChangesRequest.newBuilder().setTable("idle");
    try (Context.CancellableContext context = Context.current().withCancellation()) {
      var impatient = gamut.withDeadlineAfter(9, TimeUnit.SECONDS);
      var first = context.call(() -> impatient.watchChanges(request.build()).next());
      gamut.put(put("a", "1").setTable("idle").build());

      request.setFrom(first.getPosition());
      var resumed = context.call(() -> gamut.watchChanges(request.build()).next());
      assertEquals(value("1"), resumed.getChanges(0).getAfter().getValue());
    }
  }

  @Test
  void aStreamReportsTheEndOfItsBacklogBeforeTheFirstHeartbeat() throws Exception {
    var busy = dev.gamut.api.v1.Table.newBuilder().setName("busy").setChangesMillis(60_000);
    var _ = gamut.createTable(CreateTableRequest.newBuilder().setTable(busy).build());
    gamut.put(put("a", "1").setTable("busy").build());
    var request = WatchChangesRequest.newBuilder().setTable("busy").setFrom("start").build();
    try (Context.CancellableContext context = Context.current().withCancellation()) {
      var pages =
          context.call(() -> gamut.withDeadlineAfter(9, TimeUnit.SECONDS).watchChanges(request));
      assertEquals(1, pages.next().getChangesCount());
      assertTrue(pages.next().getCaughtUp());
    }
  }

  @Test
  void onePartitionIsFollowedForItself() throws Exception {
    var kept =
        dev.gamut.api.v1.Table.newBuilder()
            .setName("split")
            .setPartitions(4)
            .setChangesMillis(60_000);
    var _ = gamut.createTable(CreateTableRequest.newBuilder().setTable(kept).build());
    for (int i = 0; i < 8; i++) {
      gamut.put(put("k" + i, "1").setTable("split").build());
    }
    int count = 0;
    for (int i = 0; i < 4; i++) {
      var request =
          WatchChangesRequest.newBuilder().setTable("split").setFrom("start").setPartition(i);
      Context.CancellableContext context = Context.current().withCancellation();
      count += context.call(() -> gamut.watchChanges(request.build()).next().getChangesCount());
      context.cancel(null);
    }
    assertEquals(8, count);
  }

  @Test
  void whatCannotBeFollowedIsRefused() {
    var nowhere = WatchChangesRequest.newBuilder().setTable(table).setFrom("there").build();
    assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.watchChanges(nowhere).next());
    var unkept = WatchChangesRequest.newBuilder().setTable(table).build();
    var refused =
        assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.watchChanges(unkept).next());
    assertTrue(refused.toString().contains("--changes"), refused.toString());
  }
}
