package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a [Call].
public sealed interface Reply {
  /// The outcome of a write, as recorded in replicated state, or unknown. An unknown outcome is
  /// also the reply to a catalog change that may or may not have been applied.
  record Written(Outcome outcome, @Nullable Receipt receipt) implements Reply {}

  /// The result of a read. The item is null if the key does not exist.
  record Read(@Nullable Item item, @Nullable Receipt receipt) implements Reply {}

  /// Confirms that the catalog has the requested change as of the given version.
  record Changed(long catalogVersion) implements Reply {}

  /// The reply to an [AdminCall] that has changed the catalog.
  ///
  /// @param unreachable the nodes that may not apply the change until they reconnect
  /// @param isInForce false if those nodes could serve a table under its old name, although the
  ///   call was not forced
  record Confirmed(long catalogVersion, List<NodeId> unreachable, boolean isInForce)
      implements Reply {
    public Confirmed {
      unreachable = List.copyOf(unreachable);
    }

    /// Returns the cause and remedy for a committed change that unreachable nodes keep from taking
    /// full effect.
    public String whyNotInForce() {
      return "the change is committed, but the unreachable nodes "
          + unreachable
          + " can still serve the table as before; it completes when they reconnect. If they are"
          + " stopped, `gamut table alter --force` lowers a write quorum immediately";
    }

    /// Converts this reply for a [Call.Change], whose reply lists no unreachable nodes. A change
    /// that is not in force becomes an unknown outcome.
    public Reply withoutNodes() {
      return isInForce
          ? new Changed(catalogVersion)
          : new Written(new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED), null);
    }
  }

  /// A granted client ID, which is valid until the cluster's clocks pass `expires`.
  record Granted(long client, HybridTime expires) implements Reply {}

  record CatalogIs(Catalog catalog) implements Reply {}

  record TableIs(Table table) implements Reply {}

  /// The state of a synchronous or unique index.
  record IndexIs(IndexStatus status) implements Reply {}

  /// A page of the conflicts of a synchronous or unique index.
  ///
  /// @param resume the token for the next page; null after the last page. An empty page can have a
  ///   successor
  record Duplicates(List<IndexDuplicate> duplicates, @Nullable Bytes resume) implements Reply {
    public Duplicates {
      duplicates = List.copyOf(duplicates);
    }
  }

  /// A page of a scan in table order, which is by key or by hash token.
  ///
  /// @param resume the token for the next page; null after the last page. An empty page can have a
  ///   successor
  record Page(List<Row> rows, @Nullable Bytes resume) implements Reply {
    public Page {
      rows = List.copyOf(rows);
    }
  }

  /// A snapshot of some tables.
  ///
  /// @param catalog as of the snapshot; a requested table that is not in it was dropped or renamed
  /// @param gaps empty if there is a consistent view of every partition
  record Views(Catalog catalog, List<PartitionView> views, List<Gap> gaps) implements Reply {
    public Views {
      views = List.copyOf(views);
      gaps = List.copyOf(gaps);
    }
  }

  /// A defect in a snapshot: a partition that has no view, or whose view may lack a committed
  /// transaction.
  record Gap(Table table, PartitionId partition, String reason) {}

  /// A page of one partition, merged from its replicas.
  ///
  /// @param page whose `resume` is an encoded key, or null at the end of the partition
  /// @param unread the nodes that were skipped or did not respond
  /// @param settled the replicas that have completed their conditional writes during this scan
  /// @param isComplete whether the page has every write that was acknowledged before the scan
  record MergedPage(Page page, List<NodeId> unread, List<NodeId> settled, boolean isComplete)
      implements Reply {
    public MergedPage {
      unread = List.copyOf(unread);
      settled = List.copyOf(settled);
    }
  }

  /// A view of a partition's items that later writes do not change.
  record PartitionView(Table table, PartitionId partition, Result.ViewResult opened) {}

  /// A page of a query, in index order.
  ///
  /// @param resume the token for the next page; null after the last page
  /// @param reads the work that each partition did
  /// @param knownMillis the time up to which a global index had all changes, in milliseconds since
  ///   1970; 0 for a local index, which is always current
  record Queried(
      List<Row> rows, @Nullable Bytes resume, List<PartitionRead> reads, long knownMillis)
      implements Reply {
    public Queried {
      rows = List.copyOf(rows);
      reads = List.copyOf(reads);
    }

    public Queried(List<Row> rows, @Nullable Bytes resume, List<PartitionRead> reads) {
      this(rows, resume, reads, 0);
    }
  }

  /// The work that a partition did for a query.
  ///
  /// @param address the node that responded; empty if none was queried
  /// @param examined the number of index entries, and thus items, that it read
  /// @param matched the number of matching items
  /// @param nanos the time from request to response
  record PartitionRead(
      PartitionId partition, String address, long examined, long matched, long nanos) {}

  /// Changes from a table's feed, ordered within each partition.
  ///
  /// @param position the position after all of these changes
  /// @param trouble why some partitions are unreachable; empty if all are reachable
  record Changes(List<TableChange> changes, ChangePosition position, String trouble)
      implements Reply {
    /// Returns whether every partition has confirmed that it has no changes, as opposed to a
    /// timeout.
    public boolean isCaughtUp() {
      return changes.isEmpty() && trouble.isEmpty();
    }
  }

  /// Reports that the requested changes are no longer retained.
  ///
  /// @param oldest the oldest retained position, from which a reader can resume
  record ChangesGone(Failure failure, ChangePosition oldest) implements Reply {}

  /// Changes from one partition's feed, oldest first.
  ///
  /// @param next the position from which to read the next page
  /// @param isGone whether some requested changes are no longer retained; those after `next` still
  ///   are
  /// @param doubt the error of an unavailable replica that may still retain the missing changes;
  ///   empty if there is none
  /// @param past the causal past of the changes' writers, if the table has a global index
  record PartitionChanges(
      List<Result.EncodedChange> records, Bytes next, boolean isGone, String doubt, CausalPast past)
      implements Reply {
    public PartitionChanges(
        List<Result.EncodedChange> records, Bytes next, boolean isGone, String doubt) {
      this(records, next, isGone, doubt, CausalPast.EMPTY);
    }
  }

  /// An item with its key.
  record Row(Key key, Item item) {}

  /// The independent replies to the items of a batch, in order.
  record Many(List<Reply> replies) implements Reply {
    public Many {
      replies = List.copyOf(replies);
    }
  }

  /// The status that each node reports, in catalog order.
  record Statuses(List<MemberStatus> members) implements Reply {
    public Statuses {
      members = List.copyOf(members);
    }
  }

  /// The status that a node reports.
  ///
  /// @param status null if the node did not respond
  /// @param trouble why it did not respond; otherwise empty
  record MemberStatus(Member member, @Nullable NodeStatus status, String trouble) {}

  /// Values that lost to concurrent writes, with the latest winner first.
  ///
  /// @param silent the distinct nodes that did not respond; conflicts that only they recorded are
  ///   missing
  /// @param shortages the nodes that discarded their oldest entries early for lack of space
  record Conflicts(List<Conflict> conflicts, List<Silence> silent, List<Shortage> shortages)
      implements Reply {
    public Conflicts {
      conflicts = List.copyOf(conflicts);
      silent = List.copyOf(silent);
      shortages = List.copyOf(shortages);
    }
  }

  /// A value that lost a conflict.
  ///
  /// @param winner the winning version at the replica that detected the conflict last. For a write
  ///   lost in a failover whose key was later deleted, it is a time without a dot
  /// @param foundMillis when that replica detected it, by its own clock. This can be long after the
  ///   writes, and is renewed when the node replays its journal
  record Conflict(Key key, Item.Sibling lost, Version winner, long foundMillis) {
    /// Returns whether the value was lost in a failover and its key was later deleted, so that
    /// restoring it may be unwanted.
    public boolean wasDeletedSince() {
      return winner.dot().equals(Dot.NONE);
    }
  }

  /// A node that did not answer, and why.
  record Silence(NodeId node, String trouble) {}

  /// Reports conflict ledger entries that a node discarded early.
  ///
  /// @param dropped the number of discarded values in one partition
  /// @param millis when the latest of them lost its conflict
  record Shortage(NodeId node, long dropped, long millis) {}

  /// The state of a lock claim.
  ///
  /// @param askedNanos when the request was made, on the client's monotonic clock. The lease of a
  ///   holder starts no earlier
  record LockIs(LockAnswer answer, long askedNanos) implements Reply {}

  record Locks(LockPage page) implements Reply {}

  /// A human-readable explanation.
  record Explained(String text) implements Reply {}

  /// The result of one operation within a call. Internal to the client; callers never receive it.
  record Part(Result result) implements Reply {}

  /// Reports that an unexpected exception ended the call; a write may have been applied. Internal
  /// to the client: the public API throws an exception instead.
  record Broken(Throwable defect) implements Reply {}

  /// Reports that the call was certainly not executed.
  record Failed(Failure failure) implements Reply {
    public static Failed of(Failure.Reason reason, String message) {
      return new Failed(new Failure(reason, message));
    }
  }
}
