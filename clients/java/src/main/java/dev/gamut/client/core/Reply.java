package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Catalog;
import dev.gamut.model.CausalPast;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a [Call].
public sealed interface Reply {
  /// The outcome of a write, as the replicated state knows it, or unknown. An unknown outcome also
  /// answers a change of the catalog that may or may not have been made.
  record Written(Outcome outcome, @Nullable Receipt receipt) implements Reply {}

  /// The result of a read: null when there is no such item.
  record Read(@Nullable Item item, @Nullable Receipt receipt) implements Reply {}

  /// The catalog is as the call wanted it, and this is its version.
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

    /// Returns the cause and remedy for a change that is not in force.
    public String whyNotInForce() {
      return "the change is committed, but the unreachable nodes "
          + unreachable
          + " can still serve the table as before; it completes when they reconnect. If they are"
          + " stopped, `gamut table alter --force` lowers a write quorum immediately";
    }

    /// Returns the reply that a [Call.Change] receives.
    public Reply withoutNodes() {
      return isInForce
          ? new Changed(catalogVersion)
          : new Written(new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED), null);
    }
  }

  /// A client id, good until the cluster's clocks have passed `expires`.
  record Granted(long client, HybridTime expires) implements Reply {}

  record CatalogIs(Catalog catalog) implements Reply {}

  record TableIs(Table table) implements Reply {}

  /// A page of a scan, in the order of the table: of keys, or of their tokens.
  ///
  /// @param resume what the next page is asked with; null when there is none. A page may be empty
  ///   and still have a next one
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

  /// A partition that has no view, or one that may lack a committed transaction.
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

  /// A page of a query, in the order of the index.
  ///
  /// @param resume what the next page is asked with; null when there is none
  /// @param reads what each partition did for it
  /// @param knownMillis up to when a global index knew all changes, in milliseconds since 1970; 0
  ///   for a local one, which always does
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
  /// @param address of the node that answered; empty when none was asked
  /// @param examined entries of the index, and so items, that it read
  /// @param matched items that it found
  /// @param nanos from the question to the answer
  record PartitionRead(
      PartitionId partition, String address, long examined, long matched, long nanos) {}

  /// Changes of a table, those of a partition in their order.
  ///
  /// @param position behind all of them
  /// @param trouble why some partitions are not reached at the moment; empty when all are
  record Changes(List<TableChange> changes, ChangePosition position, String trouble)
      implements Reply {
    /// Whether there are none because each partition has said so, not only because the time was up.
    public boolean isCaughtUp() {
      return changes.isEmpty() && trouble.isEmpty();
    }
  }

  /// Changes that are asked for are no longer kept.
  ///
  /// @param oldest position that is kept: where to go on
  record ChangesGone(Failure failure, ChangePosition oldest) implements Reply {}

  /// Changes of one partition's items, the oldest first.
  ///
  /// @param next what the next page is asked with
  /// @param isGone whether some that were asked for are no longer kept: all behind `next` are
  /// @param doubt why a replica could not be asked that may still keep them; empty when all were
  /// @param past that of the changes' authors, if the table has a global index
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

  /// The replies to the items of a batch, in their order: each stands for itself.
  record Many(List<Reply> replies) implements Reply {
    public Many {
      replies = List.copyOf(replies);
    }
  }

  /// The status of each node, as it says itself, in the order of the catalog.
  record Statuses(List<MemberStatus> members) implements Reply {
    public Statuses {
      members = List.copyOf(members);
    }
  }

  /// The status of a node, as it says itself.
  ///
  /// @param status null when it did not answer
  /// @param trouble why not; empty when it did
  record MemberStatus(Member member, @Nullable NodeStatus status, String trouble) {}

  /// Values that lost to concurrent writes, the latest winner first.
  ///
  /// @param silent nodes that did not answer, each once: what only they know of is missing
  /// @param shortages nodes that had no room, and so dropped the oldest before their time
  record Conflicts(List<Conflict> conflicts, List<Silence> silent, List<Shortage> shortages)
      implements Reply {
    public Conflicts {
      conflicts = List.copyOf(conflicts);
      silent = List.copyOf(silent);
      shortages = List.copyOf(shortages);
    }
  }

  /// A value that lost.
  ///
  /// @param winner what it lost to at the replica that found it last; of a write that a failover
  ///   lost, a time without a dot when the key was deleted since
  /// @param foundMillis when that was, by the clock of its node: perhaps long after the writes, and
  ///   again when the node had to apply its journal again
  record Conflict(Key key, Item.Sibling lost, Version winner, long foundMillis) {
    /// Whether a failover lost it and its key was deleted later, so that nobody may want it back.
    public boolean wasDeletedSince() {
      return winner.dot().equals(Dot.NONE);
    }
  }

  /// A node that did not answer, and why.
  record Silence(NodeId node, String trouble) {}

  /// @param dropped values of one partition that a node dropped early
  /// @param millis when the latest of them was lost
  record Shortage(NodeId node, long dropped, long millis) {}

  /// How a claim to a lock stands.
  ///
  /// @param askedNanos when that was asked, by the client's monotonic clock: the lease of a claim
  ///   that holds lasts at least from then
  record LockIs(LockAnswer answer, long askedNanos) implements Reply {}

  record Locks(LockPage page) implements Reply {}

  /// Text for people.
  record Explained(String text) implements Reply {}

  /// An answer that is only a part of a reply: within the client, never seen by a caller.
  record Part(Result result) implements Reply {}

  /// A defect of the client ended the call; a write may have taken effect. Within the client, never
  /// seen by a caller: the call throws.
  record Broken(Throwable defect) implements Reply {}

  /// Certainly not carried out.
  record Failed(Failure failure) implements Reply {
    public static Failed of(Failure.Reason reason, String message) {
      return new Failed(new Failure(reason, message));
    }
  }
}
