package dev.gamut.cli.node;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.CatalogWait;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A node whose replicas go to others.
///
/// @param timeoutNanos of each request
/// @param waitSeconds how long nothing may change before this gives up waiting
record Departure(
    TcpClient client, NodeId node, long timeoutNanos, int waitSeconds, OutputOptions output) {
  /// More are not shown on a line.
  private static final int MOVES_SHOWN = 3;

  /// A node that answers does so at once, unless it is very busy.
  private static final long STATUS_NANOS = 3_000_000_000L;

  private static final long SNAPSHOT_POLL_MILLIS = 500;
  private static final long STATUS_PAUSE_NANOS = 5_000_000_000L;

  /// Makes a change. What the cluster has against it is no wrong usage: it may have nothing against
  /// it later.
  void change(CatalogChange change) throws InterruptedException {
    Catalog before = client.catalog(timeoutNanos);
    try {
      client.change(new Call.Change(change, timeoutNanos));
    } catch (CommandException failure) {
      throw failure.exit() == ExitCode.USAGE
          ? CommandException.refused(failure.text(), "Nothing was changed.")
          : failure;
    }
    reportDroppedTables(before);
  }

  /// The catalog's leader drops the replaced tables that cannot do without the node.
  private void reportDroppedTables(Catalog before) {
    List<Table> replaced =
        before.tables().values().stream().filter(each -> TableState.of(each).isReplaced()).toList();
    if (replaced.isEmpty()
        || !(client.submit(new Call.GetCatalog(timeoutNanos)).join()
            instanceof Reply.CatalogIs(Catalog after))) {
      return;
    }
    for (Table table : replaced) {
      if (after.table(table.id()) == null) {
        output.progress(
            Text.format(
                "dropped the changes and loss reports that table %s retained from before an"
                    + " online migration: they cannot be retained without %s",
                before.ownerOf(table), node));
      }
    }
  }

  /// Shows what moves until the node has no replicas, or nothing has changed for too long.
  ///
  /// @return how many it has left
  int await() throws InterruptedException {
    SilenceWatch silence = new SilenceWatch();
    Catalog last =
        new CatalogWait(client, timeoutNanos, waitSeconds, output)
            .await(
                catalog -> {
                  silence.look(catalog);
                  return words(catalog);
                },
                catalog -> left(catalog).isEmpty());
    if (left(last).isEmpty()) {
      awaitSnapshots();
    }
    return left(last).size();
  }

  /// A snapshot is read from the node on which it was opened, even after the replica has moved.
  private void awaitSnapshots() throws InterruptedException {
    if (!servesSnapshots()) {
      return;
    }
    output.progress(node + " still serves open snapshots, which its removal would end");
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(waitSeconds)
        && servesSnapshots()) {
      Thread.sleep(SNAPSHOT_POLL_MILLIS);
    }
  }

  private boolean servesSnapshots() {
    return client.submit(new Call.GetStatus(STATUS_NANOS)).join()
            instanceof Reply.Statuses(List<Reply.MemberStatus> members)
        && members.stream()
            .filter(each -> each.member().id().equals(node))
            .map(Reply.MemberStatus::status)
            .anyMatch(status -> status != null && NodeReport.of(status).hasOpenViews());
  }

  /// Tells whoever waits that the node does not answer, once each time that it stops to.
  private final class SilenceWatch {
    private long nextNanos = System.nanoTime();
    private boolean silent;

    void look(Catalog catalog) {
      if (System.nanoTime() - nextNanos < 0 || left(catalog).isEmpty()) {
        return;
      }
      boolean was = silent;
      silent = isWaitedFor(catalog);
      if (silent && !was) {
        output.progress(node + " " + waits());
      }
      nextNanos = System.nanoTime() + STATUS_PAUSE_NANOS;
    }
  }

  /// Whether the node does not answer, and is not given up for lost.
  private boolean isWaitedFor(Catalog catalog) {
    Member member = catalog.member(node);
    return member != null
        && member.state() != Member.State.LOST
        && client.submit(new Call.GetStatus(STATUS_NANOS)).join()
            instanceof Reply.Statuses(List<Reply.MemberStatus> members)
        && members.stream()
            .anyMatch(each -> each.member().id().equals(node) && each.status() == null);
  }

  private String waits() {
    return "is not responding, and its replicas are waiting for it. Start it or, if it is"
        + " permanently lost, run: gamut node drain "
        + node
        + " --lost";
  }

  private void requireUnderWay(Catalog catalog) {
    Member member = catalog.member(node);
    if (member != null && member.takesReplicas()) {
      throw CommandException.refused(
          "the drain of " + node + " was canceled by another request",
          "To drain it again, run: gamut node drain " + node);
    }
  }

  private List<PartitionDescriptor> left(Catalog catalog) {
    return catalog.partitions().values().stream()
        .filter(partition -> partition.participants().contains(node))
        .toList();
  }

  private String words(Catalog catalog) {
    requireUnderWay(catalog);
    List<PartitionDescriptor> left = left(catalog);
    List<String> moves = new ArrayList<>();
    for (PartitionDescriptor partition : left) {
      Move move = partition.peers().move();
      if (move != null && move.from().equals(node)) {
        moves.add(partition.id() + " to " + move.to());
      }
    }
    int more = moves.size() - MOVES_SHOWN;
    String shown = String.join(", ", moves.subList(0, Math.min(MOVES_SHOWN, moves.size())));
    return Text.format(
        "%s has %s%s%s%s",
        node,
        left.isEmpty() ? "no replicas left" : Text.count(left.size(), "replica") + " left",
        moves.isEmpty() ? "" : "; moving: ",
        shown,
        more > 0 ? " and " + more + " more" : "");
  }

  /// What to say when the wait ends before the node has none left.
  String goesOn(int left) throws InterruptedException {
    return Text.format(
        "%s has %s left. %s",
        node,
        Text.count(left, "replica"),
        isWaitedFor(client.catalog(timeoutNanos)) ? "It " + waits() : CatalogWait.GOES_ON);
  }
}
