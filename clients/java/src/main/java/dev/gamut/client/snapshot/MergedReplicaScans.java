package dev.gamut.client.snapshot;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadQuorumCoverage;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterSnapshot.ViewLostException;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads partitions of leaderless and multi-leader tables by merging their replicas. Thread-safe.
///
/// A node that is down is skipped. If the others may lack a write, a node that fails during the
/// scan is first given time to restart.
public final class MergedReplicaScans implements AutoCloseable {
  /// Each retry waits for the node until the timeout.
  private static final int RETRIES_FOR_NODE = 3;

  /// The partition's bounds are placeholders, so a scan would repeat and omit items.
  private static final Reply GRANTED_TOO_LATE =
      Reply.Failed.of(
          Failure.Reason.FORBIDDEN,
          "the user was granted the table only after the read began: take a new snapshot");

  private final ClusterClient client;
  private final long timeoutNanos;
  private final SnapshotOmissions omissions;
  private final boolean isForRestore;

  /// The nodes that did not respond to the last status request.
  private volatile List<NodeId> down;

  /// Those of them that are no longer waited for.
  private volatile List<NodeId> givenUp = List.of();

  /// These nodes are asked once if they are needed, because they may only have been slow.
  private final List<NodeId> downAtStart;

  private @Nullable ClusterClient ofAllSites;

  public MergedReplicaScans(
      ClusterClient client, List<Reply.MemberStatus> members, SnapshotOmissions omissions) {
    this(client, members, omissions, false);
  }

  /// @param isForRestore see [BackupCall.ScanReplicas#isForRestore]
  MergedReplicaScans(
      ClusterClient client,
      List<Reply.MemberStatus> members,
      SnapshotOmissions omissions,
      boolean isForRestore) {
    this.isForRestore = isForRestore;
    this.client = client;
    this.timeoutNanos = client.timeoutNanos();
    this.omissions = omissions;
    this.down = down(members);
    this.downAtStart = down;
  }

  /// Returns the nodes that did not report their status.
  public static List<NodeId> down(List<Reply.MemberStatus> members) {
    return members.stream()
        .filter(each -> each.status() == null)
        .map(each -> each.member().id())
        .toList();
  }

  /// Returns whether a complete read of the tables needs a node that did not report its status.
  static boolean needsOthers(List<Table> tables, List<Reply.MemberStatus> members) {
    List<NodeId> down = down(members);
    for (Table table : tables) {
      for (PartitionDescriptor partition : table.partitions()) {
        if (partition.isLeaderless()
            && !new ReadQuorumCoverage(table.spec(), partition)
                .isComplete(down, partition.replicas())) {
          return true;
        }
      }
    }
    return false;
  }

  public List<NodeId> down() {
    return down;
  }

  /// A multi-leader table is read in every site, whichever site `--site` prefers.
  public ClusterClient clientFor(Table table) throws IOException, InterruptedException {
    return table.spec().strategy().isOfSites() ? clientForAllSites(table) : client;
  }

  private synchronized ClusterClient clientForAllSites(Table table)
      throws IOException, InterruptedException {
    if (ofAllSites == null) {
      ofAllSites = client.openForAllSites();
      List<Reply.MemberStatus> members = ofAllSites.responsiveMembers();
      down = down(needsOthers(List.of(table), members) ? ofAllSites.members() : members);
    }
    return ofAllSites;
  }

  /// Returns a reader of a partition that starts at an encoded key.
  public PartitionRowPager pages(Table table, PartitionDescriptor partition, Bytes from)
      throws IOException, InterruptedException {
    return new MergedPages(clientFor(table), table, partition, from);
  }

  private final class MergedPages implements PartitionRowPager {
    private final ClusterClient through;
    private final Table table;
    private final PartitionDescriptor partition;
    private List<NodeId> skipped = down;
    private List<NodeId> settled = List.of();
    private @Nullable Bytes from;
    private boolean isIncomplete;

    MergedPages(ClusterClient through, Table table, PartitionDescriptor partition, Bytes from) {
      this.through = through;
      this.table = table;
      this.partition = partition;
      this.from = from;
    }

    @Override
    public Reply.@Nullable Page next(int countMax) throws ViewLostException, InterruptedException {
      for (int failures = 1; from != null; failures++) {
        var scan =
            new BackupCall.ScanReplicas(
                table.id(), from, skipped, settled, countMax, PAGE_BYTES, timeoutNanos);
        Reply reply = through.ask(isForRestore ? scan.forRestore() : scan);
        ClusterSnapshot.checkReplaced(through, reply, table.name(), table.id());
        Reply.MergedPage merged = reply instanceof Reply.MergedPage page ? page : null;
        if (merged != null && table.hidesKeys()) {
          throw client.failure(GRANTED_TOO_LATE);
        }
        List<NodeId> unread = merged == null ? partition.replicas() : merged.unread();
        settled = merged == null ? settled : merged.settled();
        List<NodeId> unsettled = except(except(partition.replicas(), unread), settled);
        if (!skipped.containsAll(unread)) {
          if (isGone(through, table)) {
            break;
          }
          boolean isComplete = merged != null && merged.isComplete();
          down = down(isComplete ? through.responsiveMembers() : through.members());
        }
        if (merged == null || !(merged.isComplete() || isIncomplete)) {
          boolean maySettle =
              !unsettled.isEmpty() && 2 * unread.size() < partition.replicas().size();
          if (failures <= (maySettle ? RETRIES_FOR_NODE : retries(reply, unread))) {
            skipped = givenUp.stream().filter(down::contains).toList();
            client.sleep(ClusterSnapshot.PAUSE_MILLIS);
            continue;
          }
          giveUp(table, partition, reply, unread, unsettled);
          isIncomplete = true;
        }
        if (merged == null) {
          break;
        }
        from = merged.page().resume();
        // A replica that cannot settle would delay every page.
        skipped =
            isIncomplete ? unread : Stream.concat(unread.stream(), unsettled.stream()).toList();
        settled = isIncomplete ? partition.replicas() : settled;
        return merged.page();
      }
      from = null;
      return null;
    }
  }

  private static List<NodeId> except(List<NodeId> nodes, List<NodeId> others) {
    return nodes.stream().filter(node -> !others.contains(node)).toList();
  }

  private int retries(Reply reply, List<NodeId> unread) {
    int retries = ClusterSnapshot.retries(client, reply);
    if (reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.OVERLOADED) {
      return retries;
    }
    if (unread.isEmpty() || !down.containsAll(unread)) {
      return RETRIES_FOR_NODE;
    }
    List<NodeId> awaited = except(unread, givenUp);
    return awaited.isEmpty() ? 0 : downAtStart.containsAll(awaited) ? 1 : RETRIES_FOR_NODE;
  }

  private void giveUp(
      Table table,
      PartitionDescriptor partition,
      Reply last,
      List<NodeId> unread,
      List<NodeId> unsettled) {
    givenUp =
        Stream.concat(givenUp.stream(), unread.stream().filter(down::contains)).distinct().toList();
    if (!unsettled.isEmpty()) {
      omissions.add(
          table.name(),
          partition.id(),
          "acknowledged conditional writes may be missing, because "
              + SnapshotOmissions.names(unsettled.stream().sorted().toList())
              + " could not complete them in time with a majority of the replicas");
    }
    if (unread.isEmpty() && unsettled.isEmpty()) {
      omissions.add(table.name(), partition.id(), SnapshotOmissions.UNCONFIRMED_MOVE);
    }
    if (unread.isEmpty()) {
      return;
    }
    String nodes = SnapshotOmissions.names(unread.stream().sorted().toList());
    omissions.add(
        table.name(),
        partition.id(),
        last instanceof Reply.MergedPage
            ? "acknowledged writes may be stored only on " + nodes + ", which could not be read"
            : "no replica could be read (" + nodes + "): " + ClusterSnapshot.describe(last));
  }

  /// Returns whether the table was dropped.
  ///
  /// @throws ViewLostException if another table has taken its place
  private boolean isGone(ClusterClient through, Table table)
      throws ViewLostException, InterruptedException {
    Catalog now = through.catalog();
    Table current = now.table(table.id());
    if (current != null && now.isInPlace(current)) {
      return false;
    }
    if (now.table(table.name()) != null) {
      throw new ViewLostException("table " + table.name() + " was converted or replaced");
    }
    omissions.add(table.name(), null, ClusterSnapshot.DROPPED);
    return true;
  }

  @Override
  public synchronized void close() {
    if (ofAllSites != null) {
      ofAllSites.close();
    }
  }
}
