package dev.gamut.replication.raft;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.log.TermRuns.TermRun;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEffect.InstallChunk;
import dev.gamut.replication.raft.message.RaftEffect.LoadEntries;
import dev.gamut.replication.raft.message.RaftEffect.Persist;
import dev.gamut.replication.raft.message.RaftEffect.ReadSnapshotChunk;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftEvent.Applied;
import dev.gamut.replication.raft.message.RaftEvent.ChunkInstalled;
import dev.gamut.replication.raft.message.RaftEvent.Persisted;
import dev.gamut.replication.raft.message.RaftEvent.SnapshotChunkRead;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One replica with a journal, a store and timers of its own, whose pace the test sets: nothing
/// becomes durable, applied, loaded or installed before the test says so, and a crash takes
/// everything that was not durable.
final class TestReplica {
  /// What is outside of a node.
  interface Surroundings {
    Now now();

    void transmit(NodeId from, NodeId to, RaftMessage message);

    /// Told of every effect before it is carried out.
    void emitted(TestReplica replica, RaftEffect effect);

    /// Told after every step.
    void stepped(TestReplica replica);
  }

  static final long NEVER = Long.MAX_VALUE;

  /// What waits for a write; a null message stands for having caught up.
  private record Gated(long sequence, NodeId to, @Nullable RaftMessage message) {}

  final NodeId id;
  private final Surroundings surroundings;

  /// What its node takes for the members when its disk says nothing of them; null while no replica
  /// belongs there.
  @Nullable Membership membership;

  private final RaftConfig config;
  private long starts;
  private @Nullable Raft raft;

  // The disk.
  HardState hardState = HardState.INITIAL;
  SnapshotPoint base = SnapshotPoint.ZERO;
  final ArrayList<Entry> durable = new ArrayList<>();
  boolean installing;
  boolean behind;
  boolean isSuspect;

  /// The transfer that began while the last chunk of the previous one was being written, or 0. Raft
  /// never acknowledges the previous one, so this one need not be newer.
  private long supersedingId;

  @Nullable SnapshotPoint givenUp;

  /// What it had before it lost its log, terms by index: its acknowledgement may still be counted.
  final Map<Long, Long> lost = new HashMap<>();

  /// The store: every entry applied, from index 1 on.
  final ArrayList<Entry> applied = new ArrayList<>();

  // Memory.
  final long[] timers = new long[RaftTimer.values().length];

  /// The journal as it will be once every write is durable.
  final ArrayList<Entry> view = new ArrayList<>();

  final ArrayDeque<Persist> unwritten = new ArrayDeque<>();
  private final ArrayDeque<Gated> gated = new ArrayDeque<>();
  final ArrayDeque<List<Entry>> unapplied = new ArrayDeque<>();
  final ArrayDeque<RaftEffect> chores = new ArrayDeque<>();
  final TestSnapshots snapshots = new TestSnapshots();

  TestReplica(
      NodeId id, @Nullable Membership membership, RaftConfig config, Surroundings surroundings) {
    this.id = id;
    this.membership = membership;
    this.config = config;
    this.surroundings = surroundings;
    Arrays.fill(timers, NEVER);
  }

  boolean isUp() {
    return raft != null;
  }

  Raft raft() {
    return Objects.requireNonNull(raft, "down");
  }

  void start(long seed) {
    starts++;
    view.clear();
    view.addAll(durable);
    List<TermRun> runs = new ArrayList<>();
    for (Entry entry : durable) {
      if (runs.isEmpty() || runs.getLast().term() != entry.term()) {
        runs.add(new TermRun(entry.index(), entry.term()));
      }
    }
    Entry last = durable.isEmpty() ? null : durable.getLast();
    RaftInitialState start =
        new RaftInitialState(
            id,
            Objects.requireNonNull(membership, "no replica here"),
            hardState,
            base,
            runs,
            last == null ? base.index() : last.index(),
            last == null ? base.time() : last.time(),
            applied.size(),
            standing(),
            givenUp,
            config,
            seed * 31 + id.value() + starts * 1000);
    List<RaftEffect> effects = new ArrayList<>();
    raft = new Raft(start, surroundings.now(), effects);
    carryOut(effects);
    surroundings.stepped(this);
  }

  private RaftInitialState.Standing standing() {
    if (installing) {
      return RaftInitialState.Standing.INSTALLING;
    }
    if (behind) {
      boolean empty = durable.isEmpty() && base.index() == 0;
      return empty ? RaftInitialState.Standing.BLANK : RaftInitialState.Standing.BEHIND;
    }
    return isSuspect ? RaftInitialState.Standing.SUSPECT : RaftInitialState.Standing.WHOLE;
  }

  /// While it is down, its disk loses the log; the node notices, and makes durable that it did.
  void loseLog() {
    Invariant.check(!isUp(), "%s is up", id);
    behind = true;
    installing = true;
    givenUp = null;
    applied.forEach(entry -> lost.put(entry.index(), entry.term()));
    durable.forEach(entry -> lost.put(entry.index(), entry.term()));
    base = SnapshotPoint.ZERO;
    durable.clear();
    view.clear();
    applied.clear();
  }

  /// Removes the entries after `index` from the disk of a stopped replica, which does not notice.
  void loseEntriesAfter(long index) {
    Invariant.check(!isUp(), "%s is up", id);
    durable.forEach(entry -> lost.put(entry.index(), entry.term()));
    durable.removeIf(entry -> entry.index() > index);
    applied.removeIf(entry -> entry.index() > index);
    view.removeIf(entry -> entry.index() > index);
  }

  /// While it is down, it gets an empty disk. Its node cannot tell that from a new group.
  void loseDisk() {
    loseLog();
    installing = false;
    hardState = HardState.INITIAL;
  }

  /// It is no member any more, or not yet, and its node keeps nothing of it.
  void end() {
    loseDisk();
    membership = null;
  }

  /// Loses all but the disk; `keepWrites` of those under way reach it yet.
  void crash(int keepWrites) {
    for (int i = 0; i < keepWrites && !unwritten.isEmpty(); i++) {
      write(unwritten.removeFirst());
    }
    raft = null;
    unwritten.clear();
    gated.clear();
    unapplied.clear();
    chores.clear();
    snapshots.clear();
    Arrays.fill(timers, NEVER);
    view.clear();
    view.addAll(durable);
  }

  /// The store forgets its newest entries, which are still in the journal.
  void rollBackStore(int count) {
    for (int i = 0; i < count && applied.size() > base.index(); i++) {
      applied.removeLast();
    }
  }

  void step(RaftEvent event) {
    List<RaftEffect> effects = new ArrayList<>();
    raft().step(event, surroundings.now(), effects);
    carryOut(effects);
    surroundings.stepped(this);
  }

  // What the node does in its own time.

  void finishWrites(int count) {
    long sequence = 0;
    for (int i = 0; i < count && !unwritten.isEmpty(); i++) {
      Persist next = unwritten.removeFirst();
      write(next);
      sequence = next.sequence();
    }
    while (!gated.isEmpty() && gated.getFirst().sequence() <= sequence) {
      Gated opened = gated.removeFirst();
      open(opened.to(), opened.message());
    }
    if (sequence > 0) {
      step(new Persisted(sequence));
    }
  }

  void finishApply() {
    List<Entry> entries = unapplied.removeFirst();
    applied.addAll(entries);
    step(new Applied(entries.getLast().index()));
  }

  void finishChore() {
    switch (chores.removeFirst()) {
      case LoadEntries load -> step(TestJournal.load(load, base.index(), durable));
      case ReadSnapshotChunk read -> readChunk(read);
      case InstallChunk install -> install(install);
      default -> throw new IllegalStateException();
    }
  }

  void compact(long index, boolean told) {
    int count = (int) (index - base.index());
    boolean there = count > 0 && index <= applied.size() && count <= durable.size();
    if (!there || raft().isInstalling()) {
      return;
    }
    Entry last = durable.get(count - 1);
    base = new SnapshotPoint(last.index(), last.term(), last.time());
    durable.subList(0, count).clear();
    view.subList(0, count).clear();
    if (told) {
      step(new RaftEvent.Compact(index));
    }
  }

  private void carryOut(List<RaftEffect> effects) {
    for (RaftEffect effect : effects) {
      surroundings.emitted(this, effect);
      switch (effect) {
        case Persist persist -> {
          splice(view, persist.entries());
          unwritten.add(persist);
        }
        case RaftEffect.Send send -> surroundings.transmit(id, send.to(), send.message());
        case RaftEffect.SendOncePersisted send -> gate(send.to(), send.message());
        case RaftEffect.CaughtUp _ -> gate(id, null);
        case RaftEffect.Apply apply -> unapplied.add(apply.entries());
        case RaftEffect.SetTimer set -> timers[set.timer().ordinal()] = set.atNanos();
        case LoadEntries _, ReadSnapshotChunk _ -> chores.add(effect);
        case InstallChunk install -> {
          if (install.chunk() == 0) {
            view.clear();
          }
          chores.add(effect);
        }
        case RaftEffect.CloseSnapshot close -> snapshots.close(close);
        case RaftEffect.ProposalAppended _,
            RaftEffect.ProposalRefused _,
            RaftEffect.ChangeRefused _,
            RaftEffect.ReadReady _,
            RaftEffect.ReadRefused _,
            RaftEffect.RoleChanged _ -> {}
      }
    }
  }

  private void gate(NodeId to, @Nullable RaftMessage message) {
    if (unwritten.isEmpty()) {
      open(to, message);
    } else {
      gated.add(new Gated(unwritten.getLast().sequence(), to, message));
    }
  }

  private void open(NodeId to, @Nullable RaftMessage message) {
    if (message == null) {
      behind = false;
    } else {
      surroundings.transmit(id, to, message);
    }
  }

  private void write(Persist persist) {
    if (persist.state() != null) {
      hardState = persist.state();
    }
    splice(durable, persist.entries());
  }

  private void splice(List<Entry> log, List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    int position = (int) (entries.getFirst().index() - base.index() - 1);
    Invariant.check(0 <= position && position <= log.size(), "a gap before %s", entries);
    log.subList(position, log.size()).clear();
    log.addAll(entries);
  }

  private void readChunk(ReadSnapshotChunk read) {
    SnapshotChunkRead chunk = snapshots.read(read, applied);
    if (chunk != null) {
      step(chunk);
    }
  }

  private void install(InstallChunk install) {
    if (install.chunk() == 0) {
      Invariant.check(
          installing
              || behind
              || install.snapshotId() == supersedingId
              || install.point().index() > applied.size(),
          "%s has applied %d entries, and takes a snapshot of %d",
          id,
          applied.size(),
          install.point().index());
      finishWrites(unwritten.size());
      installing = true;
      givenUp = install.givenUp();
      base = SnapshotPoint.ZERO;
      durable.clear();
      view.clear();
      unapplied.clear();
      applied.clear();
      snapshots.received.clear();
    }
    snapshots.receive(install.data());
    if (install.last()) {
      applied.addAll(snapshots.received);
      Invariant.check(applied.size() == install.point().index(), "a snapshot with holes");
      base = install.point();
      installing = false;
      givenUp = null;
      behind |= install.point().leavesBehind(install.givenUp());
    }
    step(new ChunkInstalled(install.snapshotId(), install.chunk()));
    supersedingId = install.last() && raft().isInstalling() ? install.snapshotId() + 1 : 0;
  }

  HybridTime lastTime() {
    return view.isEmpty() ? base.time() : view.getLast().time();
  }
}
