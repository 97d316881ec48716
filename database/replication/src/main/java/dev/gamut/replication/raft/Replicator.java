package dev.gamut.replication.raft;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.replication.raft.FollowerStatus.Stage;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.RaftEntries;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntries;
import java.util.List;

/// Sends the leader's log to followers: from memory, from the journal, or as a snapshot.
///
/// After any membership change, a new replica starts from a snapshot even if the leader has the
/// entire log, because a table's initial state can depend on the members that its first replicas
/// saw. A leader that has applied nothing sends the log instead, because it may need that follower
/// to commit.
///
/// A departing voter is sent its removal only after all earlier entries are committed. Otherwise,
/// when four voters shrink to three, it could have an uncommitted entry and reject both surviving
/// voters, which need its vote. In a group of two, the removal is not delayed, because a new leader
/// could not commit without it.
final class Replicator {
  private final RaftState state;
  private final CommittedEntries applier;
  private final SnapshotSender snapshots;
  private final ReadIndex readIndex;

  Replicator(
      RaftState state, CommittedEntries applier, SnapshotSender snapshots, ReadIndex readIndex) {
    this.state = state;
    this.applier = applier;
    this.snapshots = snapshots;
    this.readIndex = readIndex;
  }

  /// Sends a follower whatever its stage and flow control allow.
  void replicate(FollowerProgress follower) {
    switch (follower.stage) {
      case PROBE -> probe(follower);
      case REPLICATE -> stream(follower);
      case SNAPSHOT -> {}
    }
  }

  /// Handles a heartbeat response in `PROBE`. It reports up to where the logs match, if the
  /// follower knows that yet.
  void handleProbeResponse(FollowerProgress follower, long receivedIndex, boolean lost) {
    if (receivedIndex == 0 && state.nowNanos() < follower.snapshotRetryNanos) {
      // The follower is waiting for a snapshot and would reject any entries.
      return;
    }
    if (receivedIndex >= follower.nextIndex - 1) {
      follower.replicateFrom(receivedIndex + 1);
    } else if (lost) {
      follower.probing = false;
    }
    replicate(follower);
  }

  /// Treats all unacknowledged entries as lost, and probes again after the match index.
  void restartProbing(FollowerProgress follower) {
    follower.probeFrom(follower.matchIndex + 1);
    replicate(follower);
  }

  void loaded(FollowerProgress follower, long from, List<Entry> entries) {
    if (follower.loadingFrom != from) {
      return;
    }
    follower.loadingFrom = 0;
    if (follower.stage == Stage.SNAPSHOT) {
      return;
    }
    if (entries.isEmpty()) {
      snapshots.begin(follower);
      return;
    }
    if (follower.nextIndex == from && matchesLog(from, entries)) {
      int count = (int) Math.min(entries.size(), lastSendable(follower) + 1 - from);
      List<Entry> sendable = entries.subList(0, count);
      send(follower, sendable, bytesOf(sendable));
    }
    replicate(follower);
  }

  /// Returns the last log index that may be sent to a follower. That is the end of the log, unless
  /// an uncommitted entry removes this follower as a voter. That entry is withheld until all
  /// earlier ones are committed.
  ///
  /// A voter that has the entry can no longer become leader. If it alone had an earlier entry, it
  /// would also reject every candidate that needs its vote, and no leader could be elected. A group
  /// of two is exempt: it commits nothing without that voter, and [Voter] handles the case.
  private long lastSendable(FollowerProgress follower) {
    RaftMemberLists.Listed pending = state.members.pending();
    if (pending == null) {
      return state.log.lastIndex();
    }
    boolean withholdsRemoval =
        state.commit < pending.index() - 1
            && state.members.committed().members().isVoter(follower.node)
            && !pending.members().isVoter(follower.node)
            && !state.quorum.replacesAll();
    return withholdsRemoval ? pending.index() - 1 : state.log.lastIndex();
  }

  private void probe(FollowerProgress follower) {
    if (follower.probing || follower.loadingFrom != 0) {
      return;
    }
    if (follower.nextIndex > lastSendable(follower)) {
      send(follower, RaftEntries.NONE, 0);
    } else {
      sendNext(follower);
    }
  }

  private void stream(FollowerProgress follower) {
    while (follower.stage == Stage.REPLICATE
        && follower.loadingFrom == 0
        && follower.nextIndex <= lastSendable(follower)
        && !follower.isFull(state.config)) {
      sendNext(follower);
    }
  }

  private void sendNext(FollowerProgress follower) {
    long next = follower.nextIndex;
    if (next == 1 && mustWait(follower)) {
      follower.probeAfterResponse();
    } else if (next <= state.log.baseIndex() || needsInitialSnapshot(next)) {
      snapshots.begin(follower);
    } else if (next < state.log.cachedFrom()) {
      follower.loadingFrom = next;
      long to = state.log.cachedFrom();
      state.effects.add(new RaftEffect.LoadEntries(next, to, state.config.appendBytesMax()));
    } else {
      long end = lastSendable(follower) + 1;
      RaftEntries entries = state.log.slice(next, end, state.config.appendBytesMax());
      send(follower, entries, entries.bytes());
    }
  }

  /// Returns whether a follower with an empty log must receive a snapshot, even if the leader still
  /// has all entries. It must once the membership has changed, because a state machine's initial
  /// state may depend on the members, so replaying the log could give another result. A leader that
  /// has applied nothing sends the log anyway, because it may need this follower to commit.
  private boolean needsInitialSnapshot(long next) {
    return next == 1 && state.members.haveChanged() && applier.applied() > 0;
  }

  /// Returns whether to send nothing to a learner for now. After a membership change, a new replica
  /// must start from a snapshot, and this leader has none until it has applied an entry. Waiting is
  /// harmless, because no commit depends on a learner.
  private boolean mustWait(FollowerProgress follower) {
    return !follower.voter && state.members.haveChanged() && applier.applied() == 0;
  }

  private void send(FollowerProgress follower, List<Entry> entries, long bytes) {
    long prev = follower.nextIndex - 1;
    if (prev < state.log.baseIndex()) {
      snapshots.begin(follower);
      return;
    }
    long round = readIndex.latest();
    HybridTime closed = readIndex.closedTime();
    long prevTerm = state.log.termAt(prev);
    state.send(
        follower.node,
        new AppendEntries(state.term, prev, prevTerm, state.commit, round, closed, entries));
    follower.sent(prev + entries.size(), state.nowNanos());
    if (follower.stage == Stage.PROBE) {
      follower.probing = true;
    } else if (!entries.isEmpty()) {
      follower.nextIndex = prev + entries.size() + 1;
      follower.inflight.add(follower.nextIndex - 1, bytes);
    }
  }

  /// Returns whether entries read from the journal belong to the current log. They may have been
  /// requested before it changed.
  private boolean matchesLog(long from, List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      Invariant.check(entry.index() == from + i, "the journal has a gap at %d", from + i);
      if (!state.log.has(entry.index(), entry.term())) {
        return false;
      }
    }
    return true;
  }

  private static long bytesOf(List<Entry> entries) {
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).sizeBytes();
    }
    return bytes;
  }
}
