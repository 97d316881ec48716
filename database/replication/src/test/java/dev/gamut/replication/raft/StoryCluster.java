package dev.gamut.replication.raft;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftEvent.Proposal;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftTimer;
import dev.gamut.testing.TestScript;
import dev.gamut.testing.TestScript.ScriptCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// A group whose messages, disks and clocks are moved by the commands of a story. Time stands still
/// unless a command moves it; a message lies on the way until it is delivered or dropped; disk and
/// store are done at once unless held. The commands are the cases of [#play].
final class StoryCluster implements TestScript.Player, TestReplica.Surroundings {
  private static final long MILLISECOND = 1_000_000;
  private static final long WALL_ORIGIN = 1_000;

  private record Flight(NodeId from, NodeId to, RaftMessage message) {}

  private record Link(NodeId from, NodeId to) {}

  private final Map<NodeId, TestReplica> replicas = new LinkedHashMap<>();
  private final List<Flight> flights = new ArrayList<>();
  private final Set<Link> cut = new HashSet<>();
  private final Set<String> held = new HashSet<>();
  private List<String> output = new ArrayList<>();
  private long nowNanos;
  private long nextId = 1;
  private boolean brief;
  private RaftInvariants invariants =
      new RaftInvariants(Membership.ofVoters(new NodeId(1)), List.of());

  @Override
  public List<String> play(ScriptCommand command) {
    output = new ArrayList<>();
    brief = command.has("briefly");
    switch (command.name()) {
      case "cluster" -> create(command);
      case "timeout" -> timeout(replica(command.word(0)), RaftTimer.ELECTION);
      case "late" -> fire(replica(command.word(0)), RaftTimer.ELECTION, nowNanos);
      case "heartbeat" -> timeout(replica(command.word(0)), RaftTimer.HEARTBEAT);
      case "advance" -> nowNanos += Long.parseLong(command.word(0)) * MILLISECOND;
      case "run" -> run(Long.parseLong(command.word(0)) * MILLISECOND);
      case "deliver" -> deliver(command);
      case "drop" -> selected(command).forEach(flights::remove);
      case "repeat" -> flights.addAll(selected(command));
      case "flights" -> flights.forEach(this::say);
      case "cut" -> links(command, cut::add);
      case "heal" -> cut.clear();
      case "propose" -> propose(command);
      case "read" -> read(replica(command.word(0)), command.has("lease"));
      case "renew" -> replica(command.word(0)).step(new RaftEvent.RenewLease(nowNanos));
      case "hold" -> held.add(command.word(1) + command.word(0));
      case "release" -> release(command);
      case "write" -> replica(command.word(0)).finishWrites((int) command.number("count", 1));
      case "journal" -> journal(command);
      case "loaded" ->
          replica(command.word(0)).step(new RaftEvent.EntriesLoaded(1, entries(command)));
      case "crash" -> replica(command.word(0)).crash((int) command.number("keep", 0));
      case "lose-log" -> replica(command.word(0)).loseLog();
      case "lose-end" -> replica(command.word(0)).loseEntriesAfter(command.number("after", 0));
      case "suspect" -> replica(command.word(0)).isSuspect = true;
      case "lose-disk" -> replica(command.word(0)).loseDisk();
      case "restart" -> replica(command.word(0)).start(command.number("seed", 1));
      case "compact" -> compact(command);
      case "transfer" ->
          replica(command.word(0)).step(new RaftEvent.TransferLeadership(node(command.word(1))));
      case "member" -> changeMember(command);
      case "join" -> join(replica(command.word(0)), command);
      case "end" -> replica(command.word(0)).end();
      case "campaign" -> replica(command.word(0)).step(new RaftEvent.Campaign());
      case "apply" -> replica(command.word(0)).step(new RaftEvent.ApplyGathered());
      case "ended" -> ended(command);
      case "silent" ->
          replica(command.word(0)).step(new RaftEvent.PeerSilent(node(command.word(1))));
      case "snapshot-failed" -> snapshotFailed(command);
      case "defer" -> defer(command);
      case "omit-size" -> replica(command.word(0)).snapshots.estimatedBytes = 0;
      case "show" -> replicas.values().forEach(replica -> output.add(RaftText.of(replica)));
      case "members" -> replicas.values().forEach(this::showMembers);
      case "followers" -> followers(replica(command.word(0)));
      default -> throw new IllegalArgumentException("unknown command " + command.name());
    }
    settle();
    return output;
  }

  private void create(ScriptCommand command) {
    List<NodeId> voters = nodes(1, command.number("voters", 3));
    List<NodeId> learners = nodes(voters.size() + 1L, command.number("learners", 0));
    Membership membership = new Membership(voters, learners);
    for (NodeId node : concat(voters, learners)) {
      replicas.put(node, new TestReplica(node, membership, config(command), this));
    }
    for (NodeId spare : nodes(membership.size() + 1L, command.number("spares", 0))) {
      replicas.put(spare, new TestReplica(spare, null, config(command), this));
    }
    invariants = new RaftInvariants(membership, List.copyOf(replicas.values()));
    boolean wasBrief = brief;
    brief = true;
    if (!command.has("stopped")) {
      for (NodeId node : concat(voters, learners)) {
        replica(node.toString()).start(command.number("seed", 1));
      }
    }
    brief = wasBrief;
  }

  /// `member n1 n4 LEARNER`: n1 is asked to change what n4 is.
  private void changeMember(ScriptCommand command) {
    MemberRole role = MemberRole.valueOf(command.word(2));
    replica(command.word(0)).step(new RaftEvent.ChangeMember(node(command.word(1)), role));
  }

  /// A node begins a replica that holds nothing, and goes by the committed members.
  private void join(TestReplica replica, ScriptCommand command) {
    replica.loseDisk();
    Membership committed = invariants.committedMembers().members();
    // A node that joins the catalog's group assumes that every node of the cluster is a voter.
    replica.membership =
        command.has("as-voter") ? committed.with(replica.id, MemberRole.VOTER) : committed;
    replica.start(command.number("seed", 1));
  }

  /// What a stopped replica finds when it starts: `journal n1 1 1 4 term=5` has three entries.
  private void journal(ScriptCommand command) {
    TestReplica replica = replica(command.word(0));
    List<Entry> entries = entries(command);
    replica.durable.addAll(entries);
    long lastTerm = entries.isEmpty() ? 0 : entries.getLast().term();
    long commit = command.number("commit", 0);
    replica.hardState = new HardState(command.number("term", lastTerm), null, commit);
  }

  /// Returns a log whose terms are the words after the node's name.
  private static List<Entry> entries(ScriptCommand command) {
    List<Entry> entries = new ArrayList<>();
    for (String term : command.words().subList(1, command.words().size())) {
      long index = entries.size() + 1L;
      Bytes payload = Bytes.utf8("e" + index + "t" + term);
      HybridTime time = HybridTime.ofMillis(index);
      entries.add(new Entry(index, Long.parseLong(term), time, Entry.Kind.COMMAND, payload));
    }
    return entries;
  }

  private static RaftConfig config(ScriptCommand command) {
    RaftConfig standard = RaftConfig.defaults();
    return new RaftConfig(
        standard.electionTimeoutMinNanos(),
        standard.electionTimeoutMaxNanos(),
        standard.heartbeatNanos(),
        standard.commitNoticeNanos(),
        (int) command.number("append", standard.appendBytesMax()),
        (int) command.number("inflight", standard.inflightBytesMax()),
        (int) command.number("messages", standard.inflightMessagesMax()),
        (int) command.number("cached", standard.cachedBytesMax()),
        (int) command.number("uncommitted", standard.uncommittedBytesMax()),
        standard.gatheringNanos(),
        (int) command.number("gather", 1),
        (int) command.number("apply", standard.applyBytesMax()),
        (int) command.number("chunks", 1),
        command.number("tails", 0) != 0,
        false);
  }

  private static List<NodeId> nodes(long first, long count) {
    return LongStream.range(first, first + count).mapToObj(n -> new NodeId((int) n)).toList();
  }

  private static List<NodeId> concat(List<NodeId> first, List<NodeId> second) {
    List<NodeId> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  /// Moves the clock to where the timer really means it: lazy timers fire early first.
  private void timeout(TestReplica replica, RaftTimer timer) {
    int before = output.size();
    while (output.size() == before) {
      long at = replica.timers[timer.ordinal()];
      if (at == TestReplica.NEVER) {
        throw new IllegalStateException("no such timer");
      }
      fire(replica, timer, at);
    }
  }

  private void fire(TestReplica replica, RaftTimer timer, long at) {
    nowNanos = Math.max(nowNanos, at);
    replica.timers[timer.ordinal()] = TestReplica.NEVER;
    replica.step(new RaftEvent.TimerFired(timer));
  }

  /// Lets everything happen by itself for a while, messages in no time.
  private void run(long nanos) {
    long end = nowNanos + nanos;
    brief = true;
    settleAll();
    while (true) {
      TestReplica next = null;
      int kind = 0;
      long at = end;
      for (TestReplica replica : replicas.values()) {
        for (int i = 0; i < replica.timers.length; i++) {
          if (replica.timers[i] < at) {
            next = replica;
            kind = i;
            at = replica.timers[i];
          }
        }
      }
      if (next == null) {
        break;
      }
      fire(next, RaftTimer.values()[kind], at);
      settleAll();
    }
    nowNanos = end;
  }

  private void settleAll() {
    settle();
    while (!flights.isEmpty()) {
      arrive(flights.removeFirst());
      settle();
    }
  }

  /// Disk and store do at once what is not held.
  private void settle() {
    for (boolean moved = true; moved; ) {
      moved = false;
      for (TestReplica replica : replicas.values()) {
        moved |= settle(replica);
      }
    }
  }

  private boolean settle(TestReplica replica) {
    String name = replica.id.toString();
    if (!replica.unwritten.isEmpty() && !held.contains("writes" + name)) {
      replica.finishWrites(replica.unwritten.size());
    } else if (!replica.unapplied.isEmpty() && !held.contains("applies" + name)) {
      replica.finishApply();
    } else if (!replica.chores.isEmpty() && !held.contains("chores" + name)) {
      replica.finishChore();
    } else {
      return false;
    }
    return true;
  }

  private void release(ScriptCommand command) {
    if (!held.remove(command.word(1) + command.word(0))) {
      throw new IllegalStateException("not held");
    }
  }

  /// Delivers what is selected and was on the way when the command was given; with `all`, also what
  /// follows from it, until nothing is left.
  private void deliver(ScriptCommand command) {
    List<Flight> chosen = selected(command);
    if (chosen.isEmpty()) {
      output.add("nothing on the way");
    }
    do {
      for (Flight flight : chosen) {
        flights.remove(flight);
        arrive(flight);
        settle();
      }
      chosen = command.has("all") ? selected(command) : List.of();
    } while (!chosen.isEmpty());
  }

  private void arrive(Flight flight) {
    TestReplica target = replicas.get(flight.to());
    boolean blocked = cut.contains(new Link(flight.from(), flight.to()));
    if (target == null || !target.isUp() || blocked) {
      return;
    }
    if (!brief) {
      output.add(flight.to() + " <- " + flight.from() + " " + RaftText.of(flight.message()));
    }
    target.step(new RaftEvent.Received(flight.from(), flight.message()));
  }

  private List<Flight> selected(ScriptCommand command) {
    List<Flight> chosen = new ArrayList<>();
    for (Flight flight : flights) {
      if (isSelected(flight, command) && chosen.size() < command.number("count", 1 << 20)) {
        chosen.add(flight);
      }
    }
    return chosen;
  }

  private static boolean isSelected(Flight flight, ScriptCommand command) {
    String from = flight.from().toString();
    String to = flight.to().toString();
    String kind = flight.message().getClass().getSimpleName();
    return command.option("from", from).equals(from)
        && command.option("to", to).equals(to)
        && command.option("kind", kind).equals(kind)
        && command.number("term", flight.message().term()) == flight.message().term();
  }

  /// `cut n1 n2` both ways, `cut n1->n2` one way, `cut n1` from all.
  private void links(ScriptCommand command, Consumer<Link> what) {
    String first = command.word(0);
    int arrow = first.indexOf("->");
    if (arrow > 0) {
      what.accept(new Link(node(first.substring(0, arrow)), node(first.substring(arrow + 2))));
      return;
    }
    for (NodeId other : replicas.keySet()) {
      boolean named = command.words().size() == 1 || command.has(other.toString());
      if (named && !other.equals(node(first))) {
        what.accept(new Link(node(first), other));
        what.accept(new Link(other, node(first)));
      }
    }
  }

  private void propose(ScriptCommand command) {
    List<Proposal> proposals = new ArrayList<>();
    for (String word : command.words().subList(1, command.words().size())) {
      if (!word.equals("briefly")) {
        proposals.add(new Proposal(nextId++, Bytes.utf8(word)));
      }
    }
    replica(command.word(0)).step(new RaftEvent.Propose(proposals));
  }

  private void read(TestReplica replica, boolean usesLease) {
    long id = nextId++;
    invariants.readRequested(replica, id);
    replica.step(
        usesLease
            ? new RaftEvent.LeaseReadRequested(id, nowNanos)
            : new RaftEvent.ReadRequested(id));
  }

  private void compact(ScriptCommand command) {
    long index = Long.parseLong(command.word(1));
    replica(command.word(0)).compact(index, !command.has("untold"));
  }

  private void ended(ScriptCommand command) {
    replica(command.word(0)).step(new RaftEvent.PeerEnded(node(command.word(1))));
  }

  private void snapshotFailed(ScriptCommand command) {
    NodeId to = node(command.word(1));
    long id = Long.parseLong(command.word(2));
    TestReplica replica = replica(command.word(0));
    replica.chores.clear();
    replica.step(new RaftEvent.SnapshotFailed(to, id));
  }

  /// `defer n1 n3 1 3000`: the node of n3 tells n1 to defer its snapshot 1 by 3000 ms.
  private void defer(ScriptCommand command) {
    TestReplica leader = replica(command.word(0));
    long id = Long.parseLong(command.word(2));
    long waitNanos = Long.parseLong(command.word(3)) * MILLISECOND;
    RaftMessage deferred = new RaftMessage.SnapshotDeferred(leader.raft().term(), id, waitNanos);
    leader.step(new RaftEvent.Received(node(command.word(1)), deferred));
  }

  private void showMembers(TestReplica replica) {
    if (replica.isUp()) {
      output.add(replica.id + RaftText.lists(replica.raft().members()));
    }
  }

  private void followers(TestReplica replica) {
    for (FollowerStatus status : replica.raft().followers()) {
      String kind = status.voter() ? "" : " learner";
      output.add(status.node() + kind + " " + status.stage() + " match=" + status.matchIndex());
    }
  }

  private TestReplica replica(String name) {
    TestReplica replica = replicas.get(node(name));
    if (replica == null) {
      throw new IllegalArgumentException("no " + name);
    }
    return replica;
  }

  private static NodeId node(String name) {
    return new NodeId(Integer.parseInt(name.substring(1)));
  }

  private void say(Flight flight) {
    output.add(flight.from() + " -> " + flight.to() + " " + RaftText.of(flight.message()));
  }

  @Override
  public Now now() {
    return new Now(nowNanos, WALL_ORIGIN + nowNanos / MILLISECOND);
  }

  @Override
  public void transmit(NodeId from, NodeId to, RaftMessage message) {
    flights.add(new Flight(from, to, message));
  }

  @Override
  public void emitted(TestReplica replica, RaftEffect effect) {
    invariants.emitted(replica, effect);
    boolean noise =
        brief
            ? !(effect instanceof RaftEffect.RoleChanged
                || effect instanceof RaftEffect.ReadReady
                || effect instanceof RaftEffect.ReadRefused
                || effect instanceof RaftEffect.ChangeRefused
                || effect instanceof RaftEffect.ProposalRefused)
            : effect instanceof RaftEffect.SetTimer;
    if (!noise) {
      output.add(replica.id + " " + RaftText.of(effect));
    }
  }

  @Override
  public void stepped(TestReplica replica) {
    invariants.stepped(replica);
  }
}
