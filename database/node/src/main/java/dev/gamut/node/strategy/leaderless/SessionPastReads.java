package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.leaderless.message.LeaderlessCodec;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies a key's item from other nodes before a request runs, if this replica lacks writes that
/// the request's session has seen.
///
/// The read asks every node of the partition, in all sites. It is complete when the responses cover
/// the session's mark, or when all nodes have responded. Deletes and add-wins puts need it only
/// after a token overflow, because they can carry the mark instead; see [SessionRequests#past].
final class SessionPastReads {
  /// Separates these ids from those of the protocol and of [QuorumRounds].
  private static final long FIRST_ID = 1L << 61;

  private static final long RESEND_NANOS = 200_000_000;

  /// Limits the wait for a replica that does not respond although its node is reachable.
  private static final long WAIT_NANOS_MAX = 3_000_000_000L;

  private final ReplicaHost host;
  private final LeaderlessStateMachine machine;
  private final PaxosHost replica;
  private final Consumer<NodeCall> resume;
  private final Map<Long, Read> reads = new LinkedHashMap<>();
  private @Nullable NodeCall resuming;
  private long lastId;

  /// How much a request depends on the session's past.
  private enum Need {
    NONE,
    IF_REACHABLE,
    REQUIRED
  }

  /// @param resume runs a deferred call again
  SessionPastReads(
      ReplicaHost host,
      LeaderlessStateMachine machine,
      PaxosHost replica,
      Consumer<NodeCall> resume) {
    this.host = host;
    this.machine = machine;
    this.replica = replica;
    this.resume = resume;
  }

  /// Starts a read if the call needs one, and returns whether the call must wait for it.
  boolean defers(NodeCall call) {
    SessionNeed session = call.sessionNeed();
    PartitionDescriptor partition = replica.terms().descriptor();
    if (session == null || call.equals(resuming) || !partition.replicas().contains(host.self())) {
      return false;
    }
    Operation operation = call.request().operation();
    Bytes key =
        switch (operation) {
          case Operation.Get get -> get.encodedKey();
          case Operation.Write write -> write.encodedKey();
          default -> null;
        };
    Need need = key == null ? Need.NONE : need(call, session.mark() == null);
    if (key == null || need == Need.NONE || partition.isRebuilding(host.self())) {
      return false;
    }
    Read read = new Read(call, key, session.mark(), need, partition);
    if (read.isComplete()) {
      return false;
    }
    read.start();
    return true;
  }

  private Need need(NodeCall call, boolean hasOverflowed) {
    Operation operation = call.request().operation();
    if (machine.table().quorums().conditionalOnly()) {
      return Need.NONE;
    }
    if (operation instanceof Operation.Get) {
      Level.Kind level = call.request().envelope().level().rungs().getFirst().kind();
      return switch (level) {
        case EVENTUAL -> Need.NONE;
        // With a mark, the client sends these reads to a replica that has it.
        case SESSION, CAUSAL -> hasOverflowed ? Need.IF_REACHABLE : Need.NONE;
        case OF_TABLE, BOUNDED, REGULAR, ATOMIC, LINEARIZABLE ->
            hasOverflowed ? Need.IF_REACHABLE : Need.REQUIRED;
      };
    }
    if (operation instanceof Operation.Update || replica.terms().isDecided(call)) {
      return Need.IF_REACHABLE;
    }
    ConflictPolicy policy = machine.rules().conflict();
    if (!SessionRequests.replacesPast(operation, policy)
        || !(hasOverflowed || policy == ConflictPolicy.COUNTER)) {
      return Need.NONE;
    }
    return operation instanceof Operation.Delete ? Need.REQUIRED : Need.IF_REACHABLE;
  }

  /// Consumes a response to a read, even a late one. Returns false for any other message.
  boolean receive(NodeId from, LeaderlessMessage message) {
    if (!(message instanceof LeaderlessMessage.ItemResponse(long id, Item item)) || id < FIRST_ID) {
      return false;
    }
    Read read = reads.get(id);
    if (read != null && !read.isStoring && read.missing.remove(from)) {
      read.found = read.found.merge(item);
      read.check();
    }
    return true;
  }

  /// Runs the deferred calls again, because the replica has stopped or entered another epoch.
  void restart() {
    for (Read read : List.copyOf(reads.values())) {
      reads.remove(read.id);
      resume.accept(read.call);
    }
  }

  private final class Read {
    private final NodeCall call;
    private final Bytes key;
    private final @Nullable SessionMark mark;
    private final Need need;
    private final PartitionDescriptor partition;
    private final List<NodeId> missing;
    private final long untilNanos;
    private Item found = Item.NOTHING;
    private boolean isStoring;
    private long id;

    Read(
        NodeCall call,
        Bytes key,
        @Nullable SessionMark mark,
        Need need,
        PartitionDescriptor partition) {
      this.call = call;
      this.key = key;
      this.mark = mark;
      this.need = need;
      this.partition = partition;
      this.missing = new ArrayList<>(partition.participants());
      missing.remove(host.self());
      long now = host.monotonicNanos();
      long remaining = call.deadlineNanos() - now;
      untilNanos =
          now
              + (need == Need.REQUIRED
                  ? remaining * 3 / 4
                  : Math.min(remaining / 2, WAIT_NANOS_MAX));
    }

    void start() {
      // Responses to the previous process can still arrive.
      lastId = lastId == 0 ? FIRST_ID + (host.seed() >>> 8) : lastId + 1;
      id = lastId;
      reads.put(id, this);
      poll();
    }

    boolean isComplete() {
      return missing.isEmpty() || (mark != null && mark.dots().stream().allMatch(this::covers));
    }

    private boolean covers(Dot last) {
      long origin = last.origin();
      return Math.max(machine.seen().base(origin), found.context().base(origin)) >= last.sequence()
          || partition.participants().stream()
              .anyMatch(node -> partition.originOf(node) == origin && !missing.contains(node));
    }

    private void poll() {
      long now = host.monotonicNanos();
      if (!reads.containsKey(id)) {
        return;
      }
      if (isStoring && now >= untilNanos) {
        end(false);
        return;
      }
      check();
      if (!isStoring) {
        LeaderlessMessage request = new LeaderlessMessage.ItemRequest(id, key);
        for (NodeId node : missing) {
          host.send(node, out -> LeaderlessCodec.write(out.u8(LeaderlessReplica.PLAIN), request));
        }
      }
      long nextNanos = now + RESEND_NANOS;
      var _ =
          host.loop()
              .schedule(now < untilNanos ? Math.min(nextNanos, untilNanos) : nextNanos, this::poll);
    }

    void check() {
      boolean isComplete = isComplete();
      boolean isOver =
          host.monotonicNanos() >= untilNanos || missing.stream().allMatch(host::isUnreachable);
      if (!isStoring && (isComplete || isOver)) {
        isStoring = true;
        replica.item(key, local -> store(local, isComplete));
      }
    }

    private void store(Item local, boolean isComplete) {
      if (local.merge(found).siblings().equals(local.siblings())) {
        end(isComplete);
      } else if (reads.containsKey(id)) {
        replica.store(key, found, () -> end(isComplete));
      }
    }

    private void end(boolean isComplete) {
      if (reads.remove(id) == null) {
        return;
      }
      if (isComplete || need == Need.IF_REACHABLE) {
        resuming = call;
        resume.accept(call);
        resuming = null;
      } else {
        call.refuseForNow(
            Result.Reason.QUORUM_NOT_REACHED,
            "writes that the session has seen may be on unreachable nodes: retry later, or send"
                + " the request without the session");
      }
    }
  }
}
