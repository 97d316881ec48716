package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.model.TableId;
import dev.gamut.wire.ReadChangedKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A call that reads for a backup, or for a report that needs a consistent snapshot.
public sealed interface BackupCall extends Call {
  /// Opens views of all partitions of some tables, which together are a consistent snapshot: it
  /// contains every write that was acknowledged before, and each transaction entirely or not at
  /// all. The reply is [Reply.Views], which names the partitions for which that could not be
  /// achieved. Leaderless and multi-leader tables have no views: see [ScanReplicas].
  ///
  /// @param tables their names; null for all user tables, including any that is created meanwhile
  /// @param cut a random number that identifies the snapshot
  /// @param isBackup whether it may use the views that nodes reserve for backups
  record OpenViews(@Nullable List<String> tables, long cut, boolean isBackup, long timeoutNanos)
      implements BackupCall {
    public OpenViews {
      tables = tables == null ? null : requireAllGiven(tables, "tables");
      Call.requireTime(timeoutNanos);
    }

    /// Creates a call that counts as a backup only if it covers all tables.
    public OpenViews(@Nullable List<String> tables, long cut, long timeoutNanos) {
      this(tables, cut, tables == null, timeoutNanos);
    }
  }

  /// Reads a page of a view, and keeps the view open for several more minutes. The reply is a
  /// [Reply.Page].
  ///
  /// @param from the [Reply.Page#resume] of the previous page; empty for the first page
  /// @param sizeMax the total size limit of the items; a larger item gets a page of its own
  record ReadView(
      Reply.PartitionView view, Bytes from, int countMax, int sizeMax, long timeoutNanos)
      implements BackupCall {
    public ReadView {
      requireGiven(view, "view");
      requireGiven(from, "from");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Reads a page like [ReadView], from a view that another client may have opened.
  record ReadViewAt(ViewAddress view, Bytes from, int countMax, int sizeMax, long timeoutNanos)
      implements BackupCall {}

  /// Reads a page of a leaderless or multi-leader partition from all its replicas and handoff
  /// nodes, in all sites, and merges them. The reply is [Reply.MergedPage]. All nodes must support
  /// [dev.gamut.wire.Operation.ScanReplica].
  ///
  /// @param from the first encoded key, which selects the partition
  /// @param skipped nodes that are not asked, because they are known not to respond
  /// @param settled the replicas that have finished their pending conditional writes for an earlier
  ///   page of this scan; the other replicas are asked to finish theirs first
  /// @param keys if not empty, only these encoded keys are read, in ascending order
  /// @param isForRestore whether an item of an add-wins table also has the hidden values that reads
  ///   will return once the later ones have expired
  record ScanReplicas(
      TableId table,
      Bytes from,
      List<NodeId> skipped,
      List<NodeId> settled,
      int countMax,
      int sizeMax,
      long timeoutNanos,
      List<Bytes> keys,
      boolean isForRestore)
      implements BackupCall {
    /// Creates a scan of all keys, which returns the items as reads do.
    public ScanReplicas(
        TableId table,
        Bytes from,
        List<NodeId> skipped,
        List<NodeId> settled,
        int countMax,
        int sizeMax,
        long timeoutNanos) {
      this(table, from, skipped, settled, countMax, sizeMax, timeoutNanos, List.of(), false);
    }

    /// Returns this scan with [#isForRestore] set.
    public ScanReplicas forRestore() {
      return new ScanReplicas(
          table, from, skipped, settled, countMax, sizeMax, timeoutNanos, keys, true);
    }

    public ScanReplicas {
      keys = requireAllGiven(keys, "keys");
      requireGiven(table, "table");
      requireGiven(from, "from");
      skipped = requireAllGiven(skipped, "skipped");
      settled = requireAllGiven(settled, "settled");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Reads changed items from a view. The reply is a [Reply.Part] with [TrackedChanges].
  ///
  /// @see dev.gamut.wire.ReadViewChanges
  record ReadChangedItems(
      Reply.PartitionView view,
      Bytes after,
      Bytes from,
      int countMax,
      int sizeMax,
      long timeoutNanos)
      implements BackupCall {}

  /// Lists the changed keys of one replica or handoff node of a leaderless partition. The reply is
  /// a [Reply.Part] with [TrackedChanges].
  ///
  /// @param from an encoded key that selects the partition
  /// @param epoch the partition's epoch; the call fails if another one has begun
  record ListChangedKeys(
      TableId table, Bytes from, long epoch, NodeId node, ReadChangedKeys read, long timeoutNanos)
      implements BackupCall {}

  /// Like [Call.GetStatus], but waits only briefly for each node, because a frozen one would use up
  /// the whole timeout. A node without a status may therefore only be slow.
  record ProbeMembers(long timeoutNanos) implements BackupCall {}

  /// Reads the backup schedule and its status. The reply is a catalog that contains them.
  record GetSchedule(long timeoutNanos) implements BackupCall {}

  record CloseViews(List<Reply.PartitionView> views, long timeoutNanos) implements BackupCall {
    public CloseViews {
      views = requireAllGiven(views, "views");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Lists the users of the cluster with the digests of their tokens. Restricted to administrators.
  record GetUsers(long timeoutNanos) implements BackupCall {
    public GetUsers {
      Call.requireTime(timeoutNanos);
    }
  }
}
