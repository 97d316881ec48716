package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.Item;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Runs *rounds*: a round sends a request to the other replicas of the site, and repeats it until
/// enough have responded.
///
/// Deletes and Paxos operations use rounds to reach enough replicas to overlap the table's read or
/// write quorums. That can be more than the operation needs in order to proceed, so a round has
/// both a wanted and a required number of responses ([Goal]). It settles for the required number
/// only if the remaining replicas are unreachable or have not responded for long.
final class QuorumRounds {
  /// The lowest request ID of a round. Rounds use the message types of the leaderless protocol, so
  /// their IDs must not overlap with its IDs.
  static final long FIRST_ID = 1L << 60;

  private static final Limit POLL_NANOS =
      new Limit(
          "leaderless.round-poll",
          Duration.ofMillis(100),
          Duration.ofMillis(10),
          Duration.ofMillis(50));

  /// The number of timer ticks between retransmissions of a request to the replicas that have not
  /// responded. The first retransmission is at the first tick.
  private static final int POLLS_PER_RESEND = 4;

  /// Limits the wait for a replica that does not respond although its node is reachable.
  private static final long OPTIONAL_WAIT_NANOS_MAX = 3_000_000_000L;

  private final ReplicaHost host;
  private final ReplicaSet replicas;
  private final ItemTransferReader items;
  private final Map<Long, Round> rounds = new LinkedHashMap<>();
  private long lastId;

  /// The numbers of replicas that a round waits for, including the local one.
  ///
  /// @param required the number without which the round fails
  /// @param wanted the number that overlaps the table's quorums
  record Goal(int required, int wanted) {
    Goal {
      required = Math.min(required, wanted);
    }
  }

  /// The result of a request to the replicas: how many responded, compared with the two thresholds
  /// of its [Goal]. `WANTED` means enough to overlap the table's quorums, `REQUIRED` only enough
  /// for the operation to proceed, and `NONE` too few, so that it fails.
  enum Reached {
    WANTED,
    REQUIRED,
    NONE
  }

  QuorumRounds(ReplicaHost host, ReplicaSet replicas, ItemTransferReader items) {
    this.host = host;
    this.replicas = replicas;
    this.items = items;
  }

  boolean isQuorum(Collection<NodeId> nodes, int quorum) {
    return replicas.isQuorum(nodes, quorum, false);
  }

  /// Returns whether this replica alone is a quorum. One that is being replaced is not, because its
  /// successor may already acknowledge writes.
  boolean isQuorumAlone(int quorum) {
    return isQuorum(List.of(host.self()), quorum);
  }

  /// Returns this node and the replicas of its site that it currently reaches.
  List<NodeId> reachable() {
    List<NodeId> reachable = new ArrayList<>(replicas.nearOthers());
    reachable.removeIf(host::isUnreachable);
    reachable.add(host.self());
    return reachable;
  }

  /// Returns the [#reachable] nodes, except peers that have not yet confirmed, since this node
  /// started, that its disk is not an outdated copy.
  List<NodeId> writable() {
    List<NodeId> nodes = reachable();
    nodes.removeIf(node -> !node.equals(host.self()) && !host.hasConfirmedDisk(node));
    return nodes;
  }

  boolean canWrite(int quorum) {
    return isWriteQuorum(writable(), quorum);
  }

  boolean reachesWriters(int quorum) {
    return isWriteQuorum(reachable(), quorum);
  }

  /// Returns whether some nodes form a quorum together with the reachable handoff nodes.
  boolean isWriteQuorum(List<NodeId> nodes, int quorum) {
    if (isQuorum(nodes, quorum)) {
      return true;
    }
    List<NodeId> all = new ArrayList<>(replicas.handoffNodes());
    all.removeIf(host::isUnreachable);
    all.addAll(nodes);
    return replicas.isQuorum(all, quorum, true);
  }

  boolean reaches(int quorum) {
    return isQuorum(reachable(), quorum);
  }

  /// Reads an item from the replicas; see [Round#merged].
  void read(Bytes encodedKey, Goal goal, long deadlineNanos, Consumer<Round> done) {
    Round round =
        new Round(
            goal, deadlineNanos, id -> new LeaderlessMessage.ItemRequest(id, encodedKey), done);
    round.awaitsLocalItem = true;
    round.send();
    items.item(
        encodedKey,
        item -> {
          round.local = item;
          round.awaitsLocalItem = false;
          round.count(List.of(host.self()));
        });
  }

  /// Creates a round without sending its request yet. The request is sent at the round's first
  /// timer tick, or when [Round#send] is called.
  Round open(
      Goal goal,
      long deadlineNanos,
      LongFunction<LeaderlessMessage> request,
      Consumer<Round> done) {
    return new Round(goal, deadlineNanos, request, done);
  }

  /// Consumes a response to a round, even a late one. Returns false for any other message.
  boolean receive(NodeId from, LeaderlessMessage message) {
    long id =
        switch (message) {
          case LeaderlessMessage.ItemResponse response -> response.id();
          case LeaderlessMessage.WriteResponse response -> response.id();
          case LeaderlessMessage.RetryLookupResponse response -> response.id();
          default -> 0;
        };
    if (id < FIRST_ID) {
      return false;
    }
    Round round = rounds.get(id);
    if (round != null) {
      round.responses.put(from, message);
      round.count(List.of(from));
    }
    return true;
  }

  /// Starts a new epoch, and asks the other replicas again in every open round, because a replica
  /// may have lost what it reported in the previous epoch.
  void reconfigure(ReplicaSet.Members members) {
    replicas.reconfigure(members);
    for (Round round : rounds.values()) {
      round.responded.retainAll(List.of(host.self()));
      round.send();
    }
  }

  void close() {
    List.copyOf(rounds.values()).forEach(round -> round.end(Reached.NONE));
  }

  /// A request to the other replicas of the site, and the responses that have arrived.
  final class Round {
    private final long id;
    private final Goal goal;
    private final long deadlineNanos;
    private final long optionalUntilNanos;
    private final LeaderlessMessage request;
    private final Consumer<Round> done;
    private final Set<NodeId> responded = new TreeSet<>();
    private final Map<NodeId, LeaderlessMessage> responses = new TreeMap<>();
    private Item local = Item.NOTHING;
    private boolean awaitsLocalItem;
    private Reached reached = Reached.NONE;
    private Loop.Timer timer;
    private int polls;

    private Round(
        Goal goal,
        long deadlineNanos,
        LongFunction<LeaderlessMessage> request,
        Consumer<Round> done) {
      long now = host.monotonicNanos();
      // IDs start at a random value, because responses to the previous process can still arrive.
      lastId = lastId == 0 ? FIRST_ID + (host.seed() >>> 8) : lastId + 1;
      this.id = lastId;
      this.goal = goal;
      this.deadlineNanos = deadlineNanos;
      this.optionalUntilNanos =
          now
              + Math.min(
                  (deadlineNanos - now) / 2, host.withRoundTrips(OPTIONAL_WAIT_NANOS_MAX, 1));
      this.request = request.apply(id);
      this.done = done;
      this.timer =
          host.loop().schedule(Math.min(now + POLL_NANOS.get(), optionalUntilNanos), this::poll);
      rounds.put(id, this);
    }

    Reached reached() {
      return reached;
    }

    /// Returns the number of nodes that responded, including this one.
    int size() {
      return responded.size();
    }

    Collection<LeaderlessMessage> responses() {
      return responses.values();
    }

    /// Returns the item that this replica had when the read started.
    Item local() {
      return local;
    }

    /// Returns the merged items of all nodes that responded to the read.
    Item merged() {
      Item merged = local;
      for (LeaderlessMessage response : responses()) {
        if (response instanceof LeaderlessMessage.ItemResponse(_, Item item)) {
          merged = merged.merge(item);
        }
      }
      return merged;
    }

    /// Sends the request to the nodes that have not responded.
    void send() {
      if (rounds.containsKey(id)) {
        for (NodeId node : missing()) {
          host.send(node, out -> LeaderlessCodec.write(out.u8(LeaderlessReplica.PLAIN), request));
        }
      }
    }

    /// Counts the given nodes as having responded to the request, and completes it if that makes
    /// enough responses.
    void count(Collection<NodeId> nodes) {
      responded.addAll(nodes);
      if (awaitsLocalItem) {
        return;
      }
      if (isQuorum(responded, goal.wanted())) {
        end(Reached.WANTED);
      } else if (isQuorum(responded, goal.required())
          && (host.monotonicNanos() >= optionalUntilNanos
              || missing().stream().allMatch(host::isUnreachable))) {
        end(Reached.REQUIRED);
      } else if (!request.isLogged() && !reaches(goal.required())) {
        // Nothing was written, so the client can try another node.
        end(Reached.NONE);
      }
    }

    private List<NodeId> missing() {
      List<NodeId> missing = new ArrayList<>(replicas.nearOthers());
      if (!request.isLogged()) {
        missing.addAll(replicas.handoffNodes());
      }
      missing.removeAll(responded);
      return missing;
    }

    private void poll() {
      long now = host.monotonicNanos();
      if (now >= deadlineNanos) {
        end(Reached.NONE);
        return;
      }
      long limitNanos = now < optionalUntilNanos ? optionalUntilNanos : deadlineNanos;
      timer = host.loop().schedule(Math.min(now + POLL_NANOS.get(), limitNanos), this::poll);
      count(List.of());
      if (polls++ % POLLS_PER_RESEND == 0) {
        send();
      }
    }

    private void end(Reached threshold) {
      if (rounds.remove(id) != null) {
        reached = threshold;
        timer.cancel();
        done.accept(this);
      }
    }
  }
}
