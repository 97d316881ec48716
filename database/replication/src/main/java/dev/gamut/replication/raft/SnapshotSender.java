package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.FollowerStatus.Stage;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent.SnapshotChunkRead;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesAccepted;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshot;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshotResponse;
import dev.gamut.replication.raft.message.RaftMessage.NonVotingResponse;
import dev.gamut.replication.raft.message.RaftMessage.SnapshotDeferred;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.replication.raft.message.RaftTimer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sends applied state to followers that need more than the log holds (Raft §5, with chunks as in
/// figure 5.3). It sends the first chunk alone, because the follower may defer the snapshot, and
/// then keeps a go-back-N window of chunks in flight.
///
/// A leader starts a transfer, or a [#relay]. A snapshot contains only committed state and stays
/// valid in every later term, so a leader that steps down *detaches* its running transfers and
/// completes them. All messages of a transfer carry the term in which it started.
///
/// The sender retains its view and its position until the receiver has been unresponsive for
/// `snapshotTimeoutNanos`, by default 75 seconds. If either process exits, the transfer restarts.
///
/// A new replica receives no snapshot until a membership change is committed. Snapshots do not
/// carry the initial configuration, and a node that joins the catalog group starts with one in
/// which it may be a voter. The snapshot must replace that configuration before recovery finishes.
/// Its configuration may be newer than its data. A learner that is not in it yet keeps running,
/// because the entry that adds it follows.
final class SnapshotSender {
  private static final RarePath EARLY_RESEND = new RarePath("raft.chunks-resent");

  private final RaftState state;
  private final CommittedEntries applier;
  private final LogRetention retention;

  /// The running transfers by receiver.
  private final Map<NodeId, Transfer> transfers = new TreeMap<>();

  /// The ID of the latest transfer. IDs are not reused, so that a late chunk of one snapshot cannot
  /// be mistaken for a chunk of the next.
  private long lastId;

  private static final class Transfer {
    private final NodeId to;
    private final long term;
    private final long id;
    private final boolean isRelayed;
    private final ArrayDeque<InstallSnapshot> sent = new ArrayDeque<>();

    /// The leader's progress record for the receiver; null if this replica is not its leader.
    private @Nullable FollowerProgress follower;

    /// The last entry that the snapshot covers; unknown until the first chunk is read.
    private long index = Long.MAX_VALUE;

    /// The number of chunks that the receiver has installed.
    private long installed;

    /// The chunk to read next.
    private long next;

    private boolean reading;
    private boolean wholeRead;

    /// The end of the range of chunks that was last retransmitted. Responses up to here may be to
    /// duplicates, so they do not indicate a loss; otherwise each retransmission would cause the
    /// next.
    private long repeatedUpTo = -1;

    private long progressNanos;
    private long repeatedNanos;

    private Transfer(
        NodeId to, @Nullable FollowerProgress follower, long term, long id, long nowNanos) {
      this.follower = follower;
      this.to = to;
      this.isRelayed = follower == null;
      this.term = term;
      this.id = id;
      progressNanos = nowNanos;
      repeatedNanos = nowNanos;
    }
  }

  SnapshotSender(RaftState state, CommittedEntries applier, LogRetention retention) {
    this.state = state;
    this.applier = applier;
    this.retention = retention;
  }

  /// Starts a new snapshot transfer to a follower in place of any running one, unless the follower
  /// is unresponsive or has to wait.
  void begin(FollowerProgress follower) {
    end(follower);
    boolean gone = state.nowNanos() - follower.contactNanos >= retryNanos();
    if (gone
        || state.nowNanos() < follower.snapshotRetryNanos
        || awaitsFirstChange(follower.node)) {
      follower.probeAfterResponse();
      return;
    }
    close(transfers.get(follower.node));
    follower.stage = Stage.SNAPSHOT;
    follower.inflight.clear();
    retention.protect(follower, applier.applied() + 1);
    start(follower.node, follower);
  }

  /// Starts a transfer from this non-leader to a replica that has no leader.
  void relay(NodeId to) {
    boolean isComplete = !state.behind && !state.installing;
    if (isComplete
        && state.role != RaftRole.LEADER
        && !transfers.containsKey(to)
        && !awaitsFirstChange(to)) {
      start(to, null);
      state.ensure(RaftTimer.HEARTBEAT, state.config.nextBeat(state.nowNanos()));
    }
  }

  private void start(NodeId to, @Nullable FollowerProgress follower) {
    lastId++;
    Transfer transfer = new Transfer(to, follower, state.term, lastId, state.nowNanos());
    transfers.put(to, transfer);
    readNext(transfer);
  }

  /// Returns whether the follower is added by the group's first configuration change, and that
  /// change is not committed yet. A snapshot would carry no configuration, so the follower would
  /// keep the one that its node assumed at startup, in which it may be a voter.
  private boolean awaitsFirstChange(NodeId follower) {
    return state.members.told() == null && !state.members.committed().members().isMember(follower);
  }

  /// Ends the transfer that this leader started in its current term, if any.
  void end(FollowerProgress follower) {
    close(attachedTo(follower));
  }

  /// Continues a transfer after this replica has stepped down, if the receiver has accepted it.
  void detach(FollowerProgress follower) {
    Transfer transfer = attachedTo(follower);
    if (transfer == null || transfer.installed == 0) {
      close(transfer);
    } else {
      transfer.follower = null;
    }
  }

  void chunkRead(SnapshotChunkRead read) {
    Transfer transfer = transfers.get(read.to());
    if (transfer == null || transfer.id != read.snapshotId()) {
      return;
    }
    Invariant.check(read.chunk() == transfer.next, "chunk %d for %d", read.chunk(), transfer.next);
    transfer.reading = false;
    transfer.wholeRead = read.last();
    transfer.index = read.point().index();
    transfer.next++;
    boolean isFirst = read.chunk() == 0;
    InstallSnapshot chunk =
        new InstallSnapshot(
            transfer.term,
            transfer.id,
            read.point(),
            read.chunk(),
            read.data(),
            read.last(),
            isFirst ? state.members.told() : null,
            isFirst && !read.last() ? read.estimatedBytes() : 0);
    transfer.sent.add(chunk);
    send(transfer, chunk);
    readNext(transfer);
  }

  void failed(NodeId to, long snapshotId) {
    Transfer transfer = transfers.get(to);
    if (transfer != null && transfer.id == snapshotId) {
      transfers.remove(to);
      retryAfter(transfer.follower, state.config.heartbeatNanos());
    }
  }

  /// Aborts the transfer to a peer whose process has exited, because the peer has lost its
  /// position.
  void peerEnded(NodeId peer) {
    abort(transfers.get(peer));
  }

  /// Handles a follower's request to postpone its snapshot for lack of capacity, or to start it
  /// now. No view of the store stays open and no log is retained while the follower waits.
  void deferred(FollowerProgress follower, SnapshotDeferred message) {
    Transfer transfer = attachedTo(follower);
    if (transfer == null && state.nowNanos() < follower.snapshotRetryNanos) {
      follower.snapshotRetryNanos = state.nowNanos() + message.waitNanos();
      if (message.waitNanos() == 0 && follower.stage == Stage.PROBE) {
        begin(follower);
      }
    } else if (transfer != null && transfer.id == message.snapshotId() && transfer.installed == 0) {
      if (message.waitNanos() > 0) {
        close(transfer);
        retryAfter(follower, message.waitNanos());
      }
    }
  }

  /// Handles a response to a snapshot transfer that this replica continues without being the
  /// leader. Returns whether the message needs no further handling.
  boolean answeredDetached(NodeId from, RaftMessage message) {
    RaftMessage answer = message instanceof NonVotingResponse(var inner) ? inner : message;
    Transfer transfer = transfers.get(from);
    if (transfer == null || transfer.follower != null) {
      return false;
    }
    if (answer instanceof AppendEntriesAccepted accepted
        && accepted.matchIndex() >= transfer.index) {
      // Within the transfer's term, the receiver reports completion only as it would to a leader.
      // It would count further chunks as contact with a leader, and reject vote requests.
      close(transfer);
    }
    if (!(answer instanceof InstallSnapshotResponse(long term, long id, long nextChunk))
        || transfer.term != term) {
      return false;
    }
    if (transfer.id == id) {
      boolean isComplete = transfer.wholeRead && nextChunk >= transfer.next;
      if (isComplete
          || (transfer.isRelayed && nextChunk == 0)
          || isForgotten(transfer, nextChunk)) {
        close(transfer);
      } else {
        advance(transfer, nextChunk);
      }
    }
    return true;
  }

  void answered(FollowerProgress follower, long snapshotId, long nextChunk) {
    Transfer transfer = attachedTo(follower);
    if (transfer == null || transfer.id != snapshotId) {
      return;
    }
    if (isForgotten(transfer, nextChunk)) {
      begin(follower);
    } else if (!transfer.wholeRead || nextChunk < transfer.next) {
      // The last chunk stays in the window until the follower acknowledges the snapshot's index.
      advance(transfer, nextChunk);
    }
  }

  /// Returns whether the receiver has lost or replaced a snapshot transfer: it requests a chunk
  /// that it had already installed, and the transfer has stalled. While the transfer makes
  /// progress, such a response has merely arrived out of order.
  private boolean isForgotten(Transfer transfer, long nextChunk) {
    return nextChunk < transfer.installed
        && state.nowNanos() - transfer.progressNanos >= retryNanos();
  }

  /// Returns whether a follower whose log reaches `index` no longer needs the running transfer. It
  /// may need another snapshot if the log was compacted meanwhile.
  boolean isCovered(FollowerProgress follower, long index) {
    Transfer transfer = attachedTo(follower);
    return transfer == null || index >= transfer.index;
  }

  /// Resends the unacknowledged chunks on a heartbeat response, if the transfer has stalled.
  void heartbeatAnswered(FollowerProgress follower) {
    Transfer transfer = attachedTo(follower);
    if (transfer != null && (isRetryDue(transfer) || EARLY_RESEND.isTaken())) {
      repeat(transfer);
    }
  }

  /// Aborts snapshot transfers to unresponsive receivers, because their open views prevent the
  /// store from reclaiming space. A sender that is not the leader gets no heartbeat responses, so
  /// it sends a chunk to test the receiver.
  void timerFired() {
    if (transfers.isEmpty()) {
      return;
    }
    for (Transfer transfer : List.copyOf(transfers.values())) {
      FollowerProgress follower = transfer.follower;
      long contactNanos = follower == null ? transfer.progressNanos : follower.contactNanos;
      if (state.nowNanos() - contactNanos >= state.config.snapshotTimeoutNanos()) {
        abort(transfer);
      } else if (follower == null && isRetryDue(transfer) && !transfer.sent.isEmpty()) {
        transfer.repeatedNanos = state.nowNanos();
        send(transfer, transfer.sent.getFirst());
      }
    }
    state.ensure(RaftTimer.HEARTBEAT, state.config.nextBeat(state.nowNanos()));
  }

  private @Nullable Transfer attachedTo(FollowerProgress follower) {
    Transfer transfer = transfers.get(follower.node);
    return transfer == null || transfer.follower == null ? null : transfer;
  }

  private void abort(@Nullable Transfer transfer) {
    if (transfer != null) {
      close(transfer);
      retryAfter(transfer.follower, 0);
    }
  }

  private void close(@Nullable Transfer transfer) {
    if (transfer != null) {
      transfers.remove(transfer.to);
      state.effects.add(new RaftEffect.CloseSnapshot(transfer.to, transfer.id));
    }
  }

  private void retryAfter(@Nullable FollowerProgress follower, long waitNanos) {
    if (follower != null) {
      follower.snapshotRetryNanos = state.nowNanos() + waitNanos;
      follower.firstRetained = LogRetention.NONE;
      follower.probeAfterResponse();
    }
  }

  private long retryNanos() {
    return state.config.electionTimeoutMinNanos() + state.roundTripNanos;
  }

  private boolean isRetryDue(Transfer transfer) {
    long sinceNanos = Math.max(transfer.progressNanos, transfer.repeatedNanos);
    return state.nowNanos() - sinceNanos >= retryNanos();
  }

  private void advance(Transfer transfer, long nextChunk) {
    if (nextChunk > transfer.installed) {
      while (!transfer.sent.isEmpty() && transfer.sent.getFirst().chunk() < nextChunk) {
        transfer.sent.removeFirst();
      }
      transfer.installed = Math.min(nextChunk, transfer.next);
      transfer.progressNanos = state.nowNanos();
      readNext(transfer);
    } else if (nextChunk == transfer.installed && nextChunk > transfer.repeatedUpTo) {
      repeat(transfer);
    }
  }

  private void repeat(Transfer transfer) {
    transfer.repeatedUpTo = transfer.next;
    transfer.repeatedNanos = state.nowNanos();
    for (InstallSnapshot chunk : transfer.sent) {
      send(transfer, chunk);
    }
  }

  private void send(Transfer transfer, InstallSnapshot chunk) {
    state.send(transfer.to, transfer.isRelayed ? new RaftMessage.RelayedSnapshot(chunk) : chunk);
  }

  private void readNext(Transfer transfer) {
    int window = transfer.installed == 0 ? 1 : state.config.snapshotChunksMax();
    if (!transfer.reading && !transfer.wholeRead && transfer.next - transfer.installed < window) {
      transfer.reading = true;
      state.effects.add(new RaftEffect.ReadSnapshotChunk(transfer.to, transfer.id, transfer.next));
    }
  }
}
