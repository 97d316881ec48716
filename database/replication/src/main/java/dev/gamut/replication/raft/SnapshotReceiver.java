package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesAccepted;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshot;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshotResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Installs a snapshot that another replica sends in chunks. The first chunk discards the local
/// state and log. Until the entire snapshot is durable, even across restarts, this replica rejects
/// entries and cannot lead, and it votes by the last entry of the discarded log. Chunks are
/// installed in order; the response to an early chunk names the expected one.
///
/// The current leader starts a transfer or, if there is no leader, another replica (a relay) does.
/// The sender can complete it in a later term.
///
/// Chunks of a running transfer are accepted in any term, and do not count as contact with a
/// leader. Meanwhile, this replica responds to a new leader's heartbeats but not to its entries, so
/// that leader starts no snapshot of its own. If a former leader becomes unresponsive, the receiver
/// waits as long as the transfer has run, by default between 2 and 75 seconds. It does not wait for
/// a process that has exited, and only briefly for a sender that is the leader again.
///
/// Without the vote of an installing replica, a group of two would deadlock when its leader
/// restarted, as would a group of three in which another replica lost its log. The snapshot can be
/// older than the discarded log, because a leader may not have applied all its entries. The replica
/// then votes again only after it has caught up.
final class SnapshotReceiver {
  private static final long NEVER = Long.MAX_VALUE;
  private static final RarePath REJECTED = new RarePath("raft.snapshot-rejected");

  private final RaftState state;
  private final CommittedEntries applier;
  private final ConflictingLogTail tail;

  /// The ID of the latest snapshot installation. It is passed to the node with each chunk, so that
  /// confirmations for an earlier installation can be ignored. IDs are not reused until the replica
  /// restarts.
  private long lastId;

  private boolean underWay;
  private @Nullable NodeId sender;
  private long senderTerm;
  private long senderSnapshotId;
  private SnapshotPoint point = SnapshotPoint.ZERO;
  private long received;
  private long installed;
  private boolean wholeReceived;
  private boolean hasSenderExited;

  /// False for a sender before release 0.5.0, which abandons its transfer when it steps down.
  private boolean canSenderDetach;

  private long startNanos;
  private long progressNanos;

  /// When this replica started to turn away a new leader's entries because it is waiting for the
  /// rest of a former leader's snapshot; `NEVER` if a chunk has arrived or been installed since.
  /// The wait is measured from here rather than from the last chunk, so that a pause of this node
  /// does not count.
  private long waitingSinceNanos = NEVER;

  SnapshotReceiver(RaftState state, CommittedEntries applier, ConflictingLogTail tail) {
    this.state = state;
    this.applier = applier;
    this.tail = tail;
  }

  void chunk(NodeId from, InstallSnapshot chunk) {
    boolean takesAny = Defect.TAKE_OLDER_SNAPSHOT.isPlanted();
    if (!state.installing && !takesAny && isKnown(chunk.point())) {
      DefensiveBranch.OBSOLETE_SNAPSHOT_IGNORED.taken();
      acknowledge(from);
    } else if (isRunning(from, chunk)) {
      if (chunk.chunk() == received && !wholeReceived) {
        take(chunk);
      } else if (chunk.chunk() > received || chunk.chunk() < installed) {
        answer(from);
      }
    } else if (chunk.chunk() == 0 && !isSuperseded(from, chunk) && !REJECTED.isTaken()) {
      // The snapshot discards the log, so entries not known to be committed are reported first.
      if (state.installing || tail.mayGo(state.commit + 1)) {
        begin(from, chunk);
        take(chunk);
      }
    } else {
      DefensiveBranch.SNAPSHOT_CHUNK_OF_OTHER_TRANSFER.taken();
      reject(from, chunk);
    }
  }

  /// Returns whether to accept a snapshot from a replica that is not the leader (a *relay*). The
  /// snapshot must neither interrupt a transfer that is making progress, nor leave this replica
  /// with fewer entries than it had.
  boolean wants(InstallSnapshot chunk) {
    if (state.behind || chunk.chunk() != 0) {
      return false;
    }
    SnapshotPoint offered = chunk.point();
    if (!state.installing) {
      return offered.index() > state.commit
          && (state.log.has(offered.index(), offered.term())
              || !offered.leavesBehind(state.log.end()));
    }
    boolean isStalled =
        installed == received
            && state.nowNanos() - progressNanos
                > state.config.electionTimeoutMaxNanos() + 2 * state.roundTripNanos;
    return (!underWay || isStalled)
        && state.discardedLogEnd != null
        && !offered.leavesBehind(state.discardedLogEnd);
  }

  /// Notifies the sender that its transfer is unknown here.
  void reject(NodeId from, InstallSnapshot chunk) {
    state.send(from, new InstallSnapshotResponse(chunk.term(), chunk.snapshotId(), 0));
  }

  void peerEnded(NodeId peer) {
    hasSenderExited |= peer.equals(sender);
  }

  /// Returns whether the running transfer is from an earlier term and still worth waiting for. The
  /// wait for a silent sender is limited to the time that a new transfer would take to get as far.
  boolean awaitsFormerLeader() {
    if (!underWay || senderTerm == state.term) {
      return false;
    }
    if (installed < received && wholeReceived) {
      return true;
    }
    if (hasSenderExited || !canSenderDetach) {
      return false;
    }
    waitingSinceNanos = Math.min(waitingSinceNanos, state.nowNanos());
    return state.nowNanos() - waitingSinceNanos < patienceNanos();
  }

  private long patienceNanos() {
    if (installed == received && Objects.equals(sender, state.leader)) {
      // The sender is responsive, so it has probably restarted and lost the transfer.
      return state.config.electionTimeoutMaxNanos() + 2 * state.roundTripNanos;
    }
    long investedNanos = Math.min(progressNanos - startNanos, state.config.snapshotTimeoutNanos());
    return Math.max(investedNanos, state.config.electionTimeoutMaxNanos());
  }

  void installed(long id, long chunk) {
    if (!underWay || id != lastId) {
      return;
    }
    installed = chunk + 1;
    progressNanos = state.nowNanos();
    waitingSinceNanos = NEVER;
    if (wholeReceived && installed == received) {
      finish();
    } else if (sender != null) {
      answer(sender);
    }
  }

  /// Returns whether this replica already has the snapshot's last entry, and so needs no snapshot.
  /// A snapshot contains only committed entries, so the commit index advances to that entry.
  private boolean isKnown(SnapshotPoint known) {
    if (known.index() > state.commit) {
      if (!state.log.has(known.index(), known.term())
          && !(known.index() <= state.log.lastIndex() && Defect.IGNORE_SNAPSHOT_TERM.isPlanted())) {
        return false;
      }
      state.verified = Math.max(state.verified, known.index());
      state.advanceCommit(known.index());
      applier.run();
    }
    return true;
  }

  /// Returns whether a chunk belongs to the running transfer.
  boolean isRunning(NodeId from, InstallSnapshot chunk) {
    // A relay that restarts reuses its term and its IDs.
    boolean isSame =
        from.equals(sender) && chunk.term() == senderTerm && chunk.point().equals(point);
    return underWay && isSame && chunk.snapshotId() == senderSnapshotId;
  }

  /// Returns whether a chunk is a late one of an earlier transfer from the same leader.
  private boolean isSuperseded(NodeId from, InstallSnapshot chunk) {
    return underWay
        && from.equals(sender)
        && chunk.term() == senderTerm
        && chunk.snapshotId() < senderSnapshotId;
  }

  private void begin(NodeId from, InstallSnapshot chunk) {
    if (!state.installing && !state.behind) {
      state.discardedLogEnd = state.log.end();
    }
    state.installing = true;
    // Persist the membership before wiping the log, whose last list could apply after a crash.
    state.adoptMembers(state.members.learn(chunk.members()));
    state.persistIfDirty();
    // The old log is discarded with the old state, so none of its entries may be acknowledged.
    state.verified = 0;
    DefensiveBranch.SNAPSHOT_SUPERSEDED.takenIf(underWay);
    underWay = true;
    lastId++;
    sender = from;
    senderTerm = chunk.term();
    senderSnapshotId = chunk.snapshotId();
    canSenderDetach = chunk.estimatedBytes() > 0;
    point = chunk.point();
    received = 0;
    installed = 0;
    wholeReceived = false;
    startNanos = state.nowNanos();
    progressNanos = startNanos;
  }

  private void take(InstallSnapshot chunk) {
    received++;
    hasSenderExited = false;
    waitingSinceNanos = NEVER;
    wholeReceived = chunk.last();
    state.effects.add(
        new RaftEffect.InstallChunk(
            lastId, point, chunk.chunk(), chunk.data(), chunk.last(), state.discardedLogEnd));
  }

  private void finish() {
    underWay = false;
    state.installing = false;
    state.behind |= point.leavesBehind(state.discardedLogEnd);
    state.discardedLogEnd = null;
    state.log.reset(point);
    state.adoptMembers(state.members.truncateFrom(0));
    state.durability.reset(point.index());
    state.restartCommitAt(point.index());
    applier.reset(point.index());
    state.verified = point.index();
    state.electionAfterTimeout();
    if (state.leader != null) {
      acknowledge(state.leader);
    }
    if (sender != null && senderTerm < state.term) {
      answer(sender);
    }
  }

  /// Acknowledges the log up to the local commit index. That is valid in any term, because every
  /// later leader has the committed entries.
  private void acknowledge(NodeId leader) {
    AppendEntriesAccepted response = new AppendEntriesAccepted(state.term, state.commit, 0);
    state.sendOncePersisted(leader, response, Defect.ACK_BEFORE_PERSIST);
  }

  private void answer(NodeId to) {
    state.send(to, new InstallSnapshotResponse(senderTerm, senderSnapshotId, installed));
  }
}
