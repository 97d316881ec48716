package dev.gamut.node.peer;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.replication.raft.message.RaftConfig;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Notices for all groups at once that another node has fallen silent: it froze, or its power or
/// its network failed, and no connection tells of that. Groups that it led elect another leader
/// without waiting for their election timeouts.
///
/// Nodes tell each other twice a heartbeat that they run. Two things keep a busy machine from
/// looking like a dead node:
///
/// - Silence is the time during which this node itself ran and heard nothing. While its own loop
///   stood still, what others said lay unread.
/// - A node that came back from a pause is allowed half as long again for a while, and at most the
///   least election timeout: after that followers act by themselves.
///
/// On the first loop.
public final class FailureDetector {
  /// Frames for this one are for no replica.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 3);

  private static final int LOOKS_A_BEAT = 4;
  private static final int LOOKS_A_MESSAGE = 2;

  /// A pause is remembered for so many looks, or up to twice as many: 30 s with the defaults.
  private static final Limit LOOKS_REMEMBERED = new Limit("peer.pause-memory", 600, 20, 200);

  private final Loop loop;
  private final Clock clock;
  private final Others others;
  private final long lookNanos;
  private final long silenceNanosMin;
  private final long silenceNanosMax;
  private final Map<NodeId, Peer> peers = new TreeMap<>();
  private long lookedAtNanos;
  private long looks;

  /// For how long this node has run and listened.
  private long ranNanos;

  private Loop.@Nullable Timer next;

  /// Whom it tells, and what it tells of.
  public interface Others {
    /// Tells all other nodes that this one runs.
    void tellAlive();

    /// A node is silent; said once of each silence.
    void fellSilent(NodeId peer);

    /// Reports each change of [FailureDetector#isAlive], starting with the first contact.
    default void aliveChanged(NodeId peer, boolean isAlive) {}
  }

  /// How silent a node is, and was.
  private static final class Peer {
    long silentNanos;
    boolean isReported;
    boolean wasAlive;

    /// Whether its process has ended; replicas are told that by others.
    boolean hasEnded;

    /// The longest pause from which it came back, of late and before that.
    long pausedNanos;

    long pausedEarlierNanos;
  }

  public FailureDetector(RaftConfig raft, Loop loop, Clock clock, Others others) {
    this.loop = loop;
    this.clock = clock;
    this.others = others;
    this.lookNanos = raft.heartbeatNanos() / LOOKS_A_BEAT;
    this.silenceNanosMin = raft.heartbeatNanos() * 5 / 2;
    this.silenceNanosMax = raft.electionTimeoutMinNanos();
  }

  public void start() {
    lookedAtNanos = clock.monotonicNanos();
    next = loop.schedule(lookedAtNanos + lookNanos, this::look);
  }

  private void look() {
    long passedNanos = Math.min(clock.monotonicNanos() - lookedAtNanos, 2 * lookNanos);
    ranNanos += passedNanos;
    looks++;
    if (looks % LOOKS_A_MESSAGE == 0) {
      others.tellAlive();
    }
    peers.forEach((node, peer) -> look(node, peer, passedNanos));
    start();
  }

  private void look(NodeId node, Peer peer, long passedNanos) {
    peer.silentNanos += passedNanos;
    if (looks % LOOKS_REMEMBERED.get() == 0) {
      peer.pausedEarlierNanos = peer.pausedNanos;
      peer.pausedNanos = 0;
    }
    long paused = Math.max(peer.pausedNanos, peer.pausedEarlierNanos);
    if (!peer.isReported
        && !peer.hasEnded
        && peer.silentNanos >= Math.clamp(paused * 3 / 2, silenceNanosMin, silenceNanosMax)) {
      peer.isReported = true;
      others.fellSilent(node);
    }
    reportAlive(node, peer);
  }

  private void reportAlive(NodeId node, Peer peer) {
    if (peer.wasAlive != isAlive(node)) {
      peer.wasAlive = !peer.wasAlive;
      others.aliveChanged(node, peer.wasAlive);
    }
  }

  /// A node speaks, whatever it says.
  public void contacted(NodeId from) {
    Peer peer = peers.computeIfAbsent(from, _ -> new Peer());
    if (peer.hasEnded) {
      peer.hasEnded = false;
      peer.pausedNanos = 0;
      peer.pausedEarlierNanos = 0;
    } else if (peer.silentNanos < silenceNanosMax) {
      peer.pausedNanos = Math.max(peer.pausedNanos, peer.silentNanos);
    }
    peer.silentNanos = 0;
    peer.isReported = false;
    reportAlive(from, peer);
  }

  /// A node's process has ended.
  public void ended(NodeId peer) {
    Peer known = peers.get(peer);
    if (known != null) {
      known.hasEnded = true;
      reportAlive(peer, known);
    }
  }

  /// Whether a node runs and is reached from here, as far as is known.
  public boolean isAlive(NodeId node) {
    Peer peer = peers.get(node);
    return peer != null && !peer.hasEnded && peer.silentNanos < silenceNanosMax;
  }

  /// Whether a node's process is known to have ended, and none has come in its place.
  public boolean hasEnded(NodeId node) {
    Peer peer = peers.get(node);
    return peer != null && peer.hasEnded;
  }

  /// Whether nothing was heard of a node for so long, while this one listened.
  public boolean isSilentFor(NodeId node, long nanos) {
    Peer peer = peers.get(node);
    return (peer == null ? ranNanos : peer.silentNanos) >= nanos;
  }

  public void close() {
    if (next != null) {
      next.cancel();
    }
  }
}
