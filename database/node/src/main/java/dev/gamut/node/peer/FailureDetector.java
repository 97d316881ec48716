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

/// Detects, for all replication groups together, that another node has become unresponsive: it
/// froze, or its power or network failed, without a connection being closed. The groups that it led
/// then elect a new leader without waiting for their election timeouts.
///
/// Nodes send each other a liveness message twice per heartbeat interval. Two rules keep a busy
/// machine from being mistaken for a failed node. First, silence is counted only while this node is
/// running, because messages stay unread while its own loop is paused. Second, a node that has
/// recovered from a pause is temporarily allowed 1.5 times that pause, up to the minimum election
/// timeout, after which followers start an election anyway.
///
/// Runs on the first loop.
public final class FailureDetector {
  /// The reserved partition id under which liveness messages are sent.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 3);

  private static final int CHECKS_PER_HEARTBEAT = 4;
  private static final int CHECKS_PER_MESSAGE = 2;

  /// After a peer has recovered from a pause, longer silences are tolerated from it for a while.
  /// This is that period, as a number of periodic checks. It can last up to twice as long, and is
  /// at least 30 s with the defaults.
  private static final Limit CHECKS_REMEMBERED = new Limit("peer.pause-memory", 600, 20, 200);

  private final Loop loop;
  private final Clock clock;
  private final Others listener;
  private final long checkIntervalNanos;
  private final long silenceNanosMin;
  private final long silenceNanosMax;
  private final Map<NodeId, Peer> peers = new TreeMap<>();
  private long checkedAtNanos;
  private long checks;

  /// How long this node has been running, not counting the time in which it was paused. The silence
  /// of peers is measured in this time.
  private long ranNanos;

  private Loop.@Nullable Timer next;

  /// Sends the liveness messages and receives the detector's verdicts.
  public interface Others {
    /// Sends a liveness message to all other nodes.
    void sendHeartbeats();

    /// Reports that a node has become unresponsive, once for each period of silence.
    void becameUnresponsive(NodeId peer);

    /// Reports each change of [FailureDetector#isAlive], starting with the first contact.
    default void aliveChanged(NodeId peer, boolean isAlive) {}
  }

  /// The liveness state of one peer.
  private static final class Peer {
    long silentNanos;
    boolean isReported;
    boolean wasAlive;

    /// Whether the peer's process has exited. Replicas are notified of that separately.
    boolean hasEnded;

    /// The longest silence from which the peer recovered, in the current and in the previous period
    /// of `CHECKS_REMEMBERED` checks.
    long pausedNanos;

    long pausedEarlierNanos;
  }

  public FailureDetector(RaftConfig raft, Loop loop, Clock clock, Others listener) {
    this.loop = loop;
    this.clock = clock;
    this.listener = listener;
    this.checkIntervalNanos = raft.heartbeatNanos() / CHECKS_PER_HEARTBEAT;
    this.silenceNanosMin = raft.heartbeatNanos() * 5 / 2;
    this.silenceNanosMax = raft.electionTimeoutMinNanos();
  }

  public void start() {
    checkedAtNanos = clock.monotonicNanos();
    next = loop.schedule(checkedAtNanos + checkIntervalNanos, this::check);
  }

  private void check() {
    long passedNanos = Math.min(clock.monotonicNanos() - checkedAtNanos, 2 * checkIntervalNanos);
    ranNanos += passedNanos;
    checks++;
    if (checks % CHECKS_PER_MESSAGE == 0) {
      listener.sendHeartbeats();
    }
    peers.forEach((node, peer) -> check(node, peer, passedNanos));
    start();
  }

  private void check(NodeId node, Peer peer, long passedNanos) {
    peer.silentNanos += passedNanos;
    if (checks % CHECKS_REMEMBERED.get() == 0) {
      peer.pausedEarlierNanos = peer.pausedNanos;
      peer.pausedNanos = 0;
    }
    long paused = Math.max(peer.pausedNanos, peer.pausedEarlierNanos);
    if (!peer.isReported
        && !peer.hasEnded
        && peer.silentNanos >= Math.clamp(paused * 3 / 2, silenceNanosMin, silenceNanosMax)) {
      peer.isReported = true;
      listener.becameUnresponsive(node);
    }
    reportAlive(node, peer);
  }

  private void reportAlive(NodeId node, Peer peer) {
    if (peer.wasAlive != isAlive(node)) {
      peer.wasAlive = !peer.wasAlive;
      listener.aliveChanged(node, peer.wasAlive);
    }
  }

  /// Records that a message of any kind has arrived from a node.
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

  /// Records that a node's process has exited.
  public void ended(NodeId peer) {
    Peer known = peers.get(peer);
    if (known != null) {
      known.hasEnded = true;
      reportAlive(peer, known);
    }
  }

  /// Returns whether a node is believed to be running and reachable from this one.
  public boolean isAlive(NodeId node) {
    Peer peer = peers.get(node);
    return peer != null && !peer.hasEnded && peer.silentNanos < silenceNanosMax;
  }

  /// Returns whether a node's process is known to have exited, and no new one has made contact.
  public boolean hasEnded(NodeId node) {
    Peer peer = peers.get(node);
    return peer != null && peer.hasEnded;
  }

  /// Returns whether a node has sent nothing for the given time, not counting this node's pauses.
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
