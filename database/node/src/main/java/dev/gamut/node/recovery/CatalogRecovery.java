package dev.gamut.node.recovery;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.catalog.CatalogStateMachine;
import dev.gamut.node.environment.ClusterBootstrapPolicy;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.StateMachineLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.UnresponsiveReplicaStub;
import dev.gamut.storage.Store;
import dev.gamut.wire.NodeStatus;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Recovery at startup: determines when this node's catalog is as current as it was before the node
/// stopped, and therefore which replicas the node had. Runs on the first loop.
///
///     detect   ask the other nodes whether the disk is an older copy ([OlderCopyMonitor])
///     load     if the journal has no catalog, the node is new or has lost its disk; unless it is
///              the only node of a new cluster, record durably that it started empty
///     await    wait until the catalog replica has reapplied its log, or has recovered the catalog
///              from the other nodes
///     mark     after a disk loss, record that all replicas created so far are lost on this node,
///              so that they are not mistaken for new ones ([RecoveredReplicas]); pending replicas
///              are exempt, because the node never started them
///
/// The catalog's commit index is durable before an entry is applied. A node with an intact disk
/// therefore regains the catalog that it had without any other node, and serves nothing before.
///
/// A node with an empty disk starts no replica of a table until it has the catalog. The record of
/// the empty start is written before anything else and remains until then. Without it, a restart
/// would find part of the catalog on disk and conclude that the node had lost nothing.
public final class CatalogRecovery {
  private static final long POLL_NANOS = 20_000_000L;

  /// After this many checks for an up-to-date catalog at startup, which take ten seconds in total,
  /// the node logs why it is still waiting.
  private static final int POLLS_UNTIL_LOGGED = 500;

  /// A placeholder in the record of a disk loss. That record stores the origin (replica ID) below
  /// which this node's replicas were lost, which the node knows only once it has recovered the
  /// catalog.
  private static final long UNKNOWN_ORIGIN = 0;

  /// The number of initial nodes up to which their empty disks do not prove that the cluster is
  /// new, because it may have grown since. With more initial nodes, they are a majority of the
  /// catalog's voters, so the catalog would be lost in any case. See [ClusterBootstrapPolicy].
  private static final int FEW_FOUNDERS = 2;

  /// How long a node that starts without a data directory waits to be contacted by an existing
  /// cluster, before it assumes that the cluster is new. Peers try to reach an unreachable member
  /// about every four seconds, alternating between its current and its previous address.
  private static final long LISTEN_NANOS = 8_000_000_000L;

  /// How long a restarted node withholds its catalog from clients, because a leader may still send
  /// it a newer one.
  private static final long LEADER_WAIT_NANOS = 2_000_000_000L;

  private final NodeId self;
  private final List<Member> members;
  private final ClusterBootstrapPolicy bootstrap;
  private final Supplier<Catalog> catalog;
  private final Shard first;
  private final RecoveredReplicas replicas;
  private boolean current;

  /// The index up to which the catalog's log must be applied for the node to be as current as
  /// before it stopped. It is the log's last index at startup, or after the replica has recovered
  /// lost entries; -1 while it recovers.
  private long knownIndex = -1;

  /// The commit index that the catalog's replica had when it started; -1 until it has started.
  private long startCommit = -1;

  private long startedNanos;
  private boolean replicasKnown;

  /// Whether the disk has this node's data, possibly as an older copy, and did not start empty.
  private boolean isDiskIntact;

  /// Whether no node had data when this one started. If so, this node has lost no replica, even if
  /// its catalog lists tables by now.
  private boolean newCluster;

  /// Whether the disk is empty and the cluster is not new: only the other nodes have the catalog.
  private boolean isCatalogRemote;

  /// Whether the store records that the node started with an empty disk.
  private boolean isEmptyDiskRecorded;

  /// Resumes startup after the wait for a contact from an existing cluster; null outside that wait.
  private @Nullable Runnable afterListening;

  private Loop.@Nullable Timer timer;
  private int polls;

  public CatalogRecovery(
      NodeSettings settings, Supplier<Catalog> catalog, Shard first, RecoveredReplicas replicas) {
    this.self = settings.self();
    this.members = settings.members();
    this.bootstrap = settings.bootstrap();
    this.catalog = catalog;
    this.first = first;
    this.replicas = replicas;
  }

  /// Reads from the store whether this node has lost a disk before, and durably records it if the
  /// disk is empty now. Then calls `done`.
  public void load(Runnable done) {
    first.store().get(StoreKeys.lost(), lost -> first.run(() -> loaded(lost, done)));
  }

  private void loaded(@Nullable Bytes lost, Runnable done) {
    isEmptyDiskRecorded = lost != null && originOf(lost) == UNKNOWN_ORIGIN;
    if (lost != null) {
      replicas.lostBelow(originOf(lost));
    }
    isDiskIntact = !replicas.isEmpty() && !isEmptyDiskRecorded;

    if (isDiskIntact) {
      done.run();
    } else if (members.size() > FEW_FOUNDERS) {
      recordEmptyDisk(done);
    } else {
      checkWhetherClusterIsNew(() -> recordEmptyDisk(done));
    }
  }

  private void checkWhetherClusterIsNew(Runnable next) {
    switch (bootstrap) {
      case NEW_CLUSTER -> next.run();
      case NEW_HOST -> {
        if (isEmptyDiskRecorded && members.size() == 1) {
          // An existing cluster contacted this node before the restart.
          waitForCluster();
          next.run();
        } else {
          afterListening = next;
          first.event(
              LogLine.of(
                  "listens-for-cluster",
                  "seconds",
                  LISTEN_NANOS / 1_000_000_000,
                  "help",
                  "to create a new cluster without waiting, run gamut serve --new-cluster"));
          timer = first.loop().schedule(first.monotonicNanos() + LISTEN_NANOS, this::stopListening);
        }
      }
      case NEW_DISK -> {
        waitForCluster();
        next.run();
      }
    }
  }

  private void stopListening() {
    Runnable next = afterListening;
    afterListening = null;
    close();
    if (next != null) {
      next.run();
    }
  }

  private void waitForCluster() {
    isCatalogRemote = true;
    replicas.markCatalogRemote();
    first.event(
        LogLine.of(
            "waits-for-cluster",
            "reason",
            "the node's journal is empty, and other nodes may have joined since the cluster"
                + " was created",
            "help",
            "start the other nodes; only if the cluster is new and has no other nodes, run:"
                + " gamut serve --new-cluster"));
  }

  /// Records a message from a peer. A peer that is not in the configuration joined later, which
  /// proves that the cluster is not new.
  public void contacted(NodeId from) {
    if (afterListening != null && members.stream().noneMatch(member -> member.id().equals(from))) {
      waitForCluster();
      stopListening();
    }
  }

  /// Durably records that the node started with an empty disk. The catalog's replica is about to
  /// write to the journal, after which a restart could no longer tell. The only node of a new
  /// cluster has lost nothing, and needs no record.
  private void recordEmptyDisk(Runnable done) {
    if (isEmptyDiskRecorded || isFounder()) {
      done.run();
    } else {
      isEmptyDiskRecorded = true;
      write(lossRecord(UNKNOWN_ORIGIN), () -> first.store().flush(done));
    }
  }

  /// Returns whether this is the only node of a new cluster: no other node can have its catalog.
  private boolean isFounder() {
    return members.size() == 1 && !isCatalogRemote;
  }

  private static Store.Batch lossRecord(long origin) {
    return new Store.Batch().put(StoreKeys.lost(), new ByteWriter(8).varint(origin).take());
  }

  private void write(Store.Batch batch, Runnable done) {
    Store store = first.store();
    if (store.write(batch) == Store.STALLED) {
      store.onWritable(() -> write(batch, done));
    } else {
      done.run();
    }
  }

  private static long originOf(Bytes lost) {
    try {
      return new ByteReader(lost).varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("what this node lost cannot be read from its store", e);
    }
  }

  public void markClusterNew() {
    newCluster = true;
  }

  /// Returns whether recovery has determined which replicas this node had before it stopped. No
  /// replica of a table starts until then.
  public boolean areReplicasKnown() {
    return replicasKnown;
  }

  /// Polls until this node's catalog is at least as new as it was when the node stopped.
  ///
  /// @param recovered called when [#areReplicasKnown] or [#isCurrent] becomes true
  public void await(Runnable recovered) {
    if (!isCurrent()) {
      if (!replicasKnown && isDiskIntact && !replicas.isOlder() && hasReapplied()) {
        replicasKnown = true;
        recovered.run();
      }
      awaitLater(recovered);
    } else if (replicas.isOlder()) {
      StateMachineLoader.position(
          first.store(),
          CatalogStateMachine.descriptor(members),
          at -> first.run(() -> awaitTerm(at, recovered)));
    } else {
      completeRecovery(recovered);
    }
  }

  private void awaitLater(Runnable recovered) {
    if (++polls == POLLS_UNTIL_LOGGED) {
      first.event(
          LogLine.of(
              "catalog-unknown",
              "reason",
              "too few catalog replicas are running with their data, so this node cannot"
                  + " determine which tables exist",
              "help",
              "start the other nodes; if several have lost their disks, see"
                  + " docs/how-to/operate/recover.md"));
    }
    long due = first.monotonicNanos() + POLL_NANOS;
    timer = first.loop().schedule(due, () -> await(recovered));
  }

  /// Completes recovery once the catalog replica has applied an entry of the current leader's term.
  /// Used if the disk is an outdated copy, which does not show how far the catalog's log had
  /// reached before the node stopped. An entry of the current term follows all earlier committed
  /// entries, so the node's catalog is then at least as new as it was.
  private void awaitTerm(AppliedPosition applied, Runnable recovered) {
    Replica replica = first.replicas().get(PartitionId.CATALOG);
    if (replica != null
        && applied.term() == replica.status().term()
        && (replica.status().leader() != null || replica instanceof UnresponsiveReplicaStub)) {
      completeRecovery(recovered);
    } else {
      awaitLater(recovered);
    }
  }

  private void completeRecovery(Runnable recovered) {
    replicas.markCatalogCurrent(catalog.get());
    if (isDiskIntact) {
      replicasKnown = true;
      recovered.run();
    } else {
      recordLostReplicas(recovered);
    }
  }

  /// Durably records that the replicas which the catalog assigns to this node were lost with its
  /// disk, unless they are pending or the cluster is new. Nothing else would show that after a
  /// restart.
  private void recordLostReplicas(Runnable recovered) {
    long origin = catalog.get().counters().origin();
    boolean isNew = newCluster || origin == Catalog.Counters.FIRST.origin();
    Store store = first.store();
    Runnable done =
        () -> {
          replicasKnown = true;
          recovered.run();
        };
    if (isNew && !isEmptyDiskRecorded) {
      done.run();
    } else if (isNew) {
      // If a crash lost this deletion, replicas with an empty log would be considered lost.
      write(new Store.Batch().delete(StoreKeys.lost()), () -> store.flush(() -> {}));
      done.run();
    } else {
      long pending = catalog.get().pending().fromOrigin(self);
      long below = Math.min(origin, pending);
      replicas.lostBelow(below);
      write(lossRecord(below), () -> store.flush(done));
    }
  }

  /// Returns whether the catalog replica has applied all entries that it knew to be committed when
  /// it started.
  private boolean hasReapplied() {
    Replica replica = first.replicas().get(PartitionId.CATALOG);
    if (replica == null) {
      return false;
    }
    NodeStatus.ReplicaStatus status = replica.status();
    if (startCommit < 0) {
      startCommit = status.committed();
      startedNanos = first.monotonicNanos();
    }
    return status.applied() >= startCommit;
  }

  /// Returns whether this node's catalog is at least as new as it was when the node stopped.
  public boolean isCurrent() {
    Replica replica = first.replicas().get(PartitionId.CATALOG);
    if (!current && replica != null && !replica.isRecovering()) {
      NodeStatus.ReplicaStatus status = replica.status();
      if (knownIndex < 0) {
        knownIndex = status.last();
      }
      // An uncommitted tail may have been truncated, and is not waited for.
      boolean hasAppliedLog = status.applied() >= Math.min(knownIndex, status.last());
      if (!isDiskIntact || replicas.isOlder()) {
        current = hasAppliedLog;
      } else if (hasReapplied() && first.monotonicNanos() - startedNanos >= LEADER_WAIT_NANOS) {
        // Release 0.5.0 applied entries beyond its durable commit index, so a cluster of that
        // version must wait for the whole log.
        current = hasAppliedLog || catalog.get().clusterVersion().isAtLeast(ClusterVersion.V0_6);
      } else {
        current =
            hasAppliedLog
                && (status.leader() != null || replica instanceof UnresponsiveReplicaStub);
      }
    }
    return current;
  }

  public void close() {
    if (timer != null) {
      timer.cancel();
    }
  }
}
