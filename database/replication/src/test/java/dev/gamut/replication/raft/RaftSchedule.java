package dev.gamut.replication.raft;

import static dev.gamut.replication.raft.RaftWorld.MILLISECOND;
import static dev.gamut.replication.raft.RaftWorld.SECOND;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftEvent.Proposal;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftRole;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One run of a group under faults drawn from a seed: messages are lost, repeated, overtaken and
/// held for seconds, links fail one way, nodes crash with writes under way, pause, compact and hand
/// over; then the faults stop, and the group must recover and agree. The same seed gives the same
/// run.
final class RaftSchedule {
  private static final long FAULTS_UNTIL = 30 * SECOND;
  private static final long QUIET_UNTIL = 60 * SECOND;
  private static final long RECOVERED_UNTIL = 200 * SECOND;

  private final RandomSource entropy;
  private final RaftWeather weather;
  private final RaftWorld world;
  private final MemberSchedule members;
  private final boolean isCatalog;
  private boolean hasLeases;
  private long nextId = 1;
  private int losses;
  private int immediateReads;

  RaftSchedule(long seed) {
    this(seed, false);
  }

  /// @param isCatalog whether replicas persist their commit index and relay committed entries
  RaftSchedule(long seed, boolean isCatalog) {
    this.isCatalog = isCatalog;
    entropy = RandomSource.seeded(seed);
    weather = RaftWeather.draw(entropy);
    int size = weather.voters() + weather.learners();
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 1; i <= size; i++) {
      nodes.add(new NodeId(i));
    }
    Membership membership =
        new Membership(nodes.subList(0, weather.voters()), nodes.subList(weather.voters(), size));
    RaftConfig config = isCatalog ? weather.catalogConfig() : weather.config();
    world = new RaftWorld(entropy, membership, weather.spares(), config, weather.conditions());
    members = new MemberSchedule(world, entropy, weather.voters());
  }

  /// Makes leaders hold leases, on clocks that drift as far as leases permit.
  RaftSchedule withLeases() {
    hasLeases = true;
    return this;
  }

  /// Runs it to its end; throws when a property does not hold.
  RaftSchedule run() {
    for (int node = 0; node < world.size(); node++) {
      world.replica(node).behind = weather.blank() && world.replica(node).membership != null;
      world.start(node);
    }
    every(50, 200, this::proposeSome);
    every(20, 150, this::readSome);
    every(weather.faultMillis() / 4, weather.faultMillis(), this::fault);
    every(300, 2000, this::compactSome);
    if (weather.spares() > 0) {
      every(100, 1000, () -> members.change(target()));
      every(500, 5000, members::publish);
    }
    if (isCatalog) {
      every(20, 200, this::requestCommitted);
    }
    if (hasLeases) {
      every(100, 300, this::renewLeases);
    }
    world.turnUntil(FAULTS_UNTIL);
    world.calmDown();
    for (long at = FAULTS_UNTIL + 15 * SECOND; at < QUIET_UNTIL - 5 * SECOND; at += SECOND) {
      world.at(at, this::proposeSome);
      world.at(at, this::readSome);
    }
    world.turnUntil(QUIET_UNTIL);
    // A group with tiny limits and a slow disk may need some time.
    while (missing() != null && world.nowNanos() < RECOVERED_UNTIL) {
      world.turnUntil(world.nowNanos() + 10 * SECOND);
    }
    String missing = missing();
    if (missing != null) {
      throw new RaftInvariants.Broken("no recovery: " + missing);
    }
    return this;
  }

  long steps() {
    return world.steps();
  }

  int committed() {
    return world.invariants.committedCount();
  }

  int readsServed() {
    return world.invariants.readsServed();
  }

  /// Returns how many reads were confirmed without a message, in groups of several voters.
  int immediateReads() {
    return immediateReads;
  }

  int changes() {
    return members.changes();
  }

  int losses() {
    return losses;
  }

  long relayed() {
    return world.relayed();
  }

  long digest() {
    return world.digest();
  }

  private void every(long fromMillis, long toMillis, Runnable what) {
    world.in(
        entropy.between(fromMillis, toMillis) * MILLISECOND,
        () -> {
          if (world.nowNanos() < FAULTS_UNTIL) {
            what.run();
            every(fromMillis, toMillis, what);
          }
        });
  }

  // Load.

  private void proposeSome() {
    TestReplica replica = target();
    if (replica == null) {
      return;
    }
    List<Proposal> proposals = new ArrayList<>();
    for (int i = entropy.below(6); i >= 0; i--) {
      byte[] payload = new byte[8 + entropy.below(60)];
      new ByteWriter(8).i64(nextId).toBytes().copyTo(payload, 0);
      proposals.add(new Proposal(nextId++, Bytes.wrap(payload)));
    }
    replica.step(new RaftEvent.Propose(proposals));
  }

  private void readSome() {
    TestReplica replica = target();
    for (int i = entropy.below(3); i >= 0 && replica != null; i--) {
      long id = nextId++;
      world.invariants.readRequested(replica, id);
      int served = readsServed();
      replica.step(
          hasLeases
              ? new RaftEvent.LeaseReadRequested(id, bootNanos())
              : new RaftEvent.ReadRequested(id));
      boolean isAlone = replica.raft().members().latest().members().voters().size() == 1;
      immediateReads += isAlone ? 0 : readsServed() - served;
    }
  }

  private void renewLeases() {
    for (int node = 0; node < world.size(); node++) {
      if (world.isAwake(node)) {
        world.replica(node).step(new RaftEvent.RenewLease(bootNanos()));
      }
    }
  }

  /// Returns the time on a clock that is 10% slow, relative to followers that are 10% fast.
  private long bootNanos() {
    return world.nowNanos() * 9 / 11;
  }

  /// Any replica sends requests, because a response can arrive after its role has changed.
  private void requestCommitted() {
    int node = entropy.below(world.size());
    for (int other = 0; other < world.size() && world.isAwake(node); other++) {
      if (other != node) {
        Raft raft = world.replica(node).raft();
        var request =
            new RaftMessage.CommitRequest(raft.term(), raft.commitIndex(), raft.isInstalling());
        world.transmit(world.replica(node).id, world.replica(other).id, request);
      }
    }
  }

  /// Mostly somebody who believes to lead; there may be several.
  private @Nullable TestReplica target() {
    List<TestReplica> awake = new ArrayList<>();
    List<TestReplica> leaders = new ArrayList<>();
    for (int node = 0; node < world.size(); node++) {
      if (world.isAwake(node)) {
        TestReplica replica = world.replica(node);
        awake.add(replica);
        if (replica.raft().role() == RaftRole.LEADER) {
          leaders.add(replica);
        }
      }
    }
    List<TestReplica> from = leaders.isEmpty() || entropy.chance(0.1) ? awake : leaders;
    return from.isEmpty() ? null : from.get(entropy.below(from.size()));
  }

  private void compactSome() {
    TestReplica replica = target();
    if (replica != null && entropy.chance(weather.compact())) {
      replica.compact(replica.applied.size() - entropy.below(4), true);
    }
  }

  // Faults.

  private void fault() {
    int node = entropy.below(world.size());
    if (entropy.chance(weather.crash()) && world.replica(node).isUp()) {
      crash(node);
    }
    if (entropy.chance(weather.pause())) {
      world.pause(node, entropy.between(100, 5000) * MILLISECOND);
    }
    if (entropy.chance(weather.cut())) {
      cutSome(node);
    }
    TestReplica replica = world.replica(node);
    NodeId other = world.replica(entropy.below(world.size())).id;
    if (entropy.chance(0.1) && replica.isUp()) {
      replica.step(new RaftEvent.TransferLeadership(other));
    }
    if (entropy.chance(0.1) && replica.isUp()) {
      replica.step(new RaftEvent.PeerEnded(other));
    }
    if (entropy.chance(0.1) && replica.isUp()) {
      replica.step(new RaftEvent.PeerSilent(other));
    }
  }

  private void crash(int node) {
    world.crash(node, entropy.below(3));
    if (entropy.chance(0.5)) {
      world.replica(node).rollBackStore(entropy.below(10));
    }
    if (entropy.chance(weather.lose()) && areOthersWhole(node)) {
      losses++;
      if (entropy.chance(0.5)) {
        world.replica(node).loseDisk();
      } else {
        world.replica(node).loseLog();
      }
    }
    long downNanos = entropy.between(0, entropy.chance(0.3) ? 8000 : 300) * MILLISECOND;
    world.in(downNanos, () -> world.start(node));
  }

  /// Whoever else lost something must have recovered: what no majority remembers is lost.
  private boolean areOthersWhole(int node) {
    for (int other = 0; other < world.size(); other++) {
      TestReplica replica = world.replica(other);
      if (other != node && members.mayVote(other) && (replica.behind || replica.installing)) {
        return false;
      }
    }
    return members.mayOneLose();
  }

  private void cutSome(int node) {
    for (int other = 0; other < world.size(); other++) {
      if (other != node && entropy.chance(0.7)) {
        world.cut(node, other, entropy.chance(0.7));
        if (entropy.chance(0.5)) {
          world.cut(other, node, true);
        } else {
          world.slow(other, node, entropy.below(4 * SECOND));
        }
      }
    }
    world.in(entropy.between(100, 6000) * MILLISECOND, () -> world.heal(node));
  }

  private @Nullable String missing() {
    TestReplica leader = world.leader();
    if (leader == null) {
      return "nobody leads";
    }
    if (leader.raft().commitIndex() != leader.raft().lastIndex()) {
      return "the leader has more than it committed";
    }
    for (int node = 0; node < world.size(); node++) {
      TestReplica replica = world.replica(node);
      boolean isMember = leader.raft().members().latest().members().isMember(replica.id);
      if (isMember && !replica.applied.equals(leader.applied)) {
        return replica.id + " applied " + replica.applied.size() + " of " + leader.applied.size();
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return weather.toString();
  }
}
