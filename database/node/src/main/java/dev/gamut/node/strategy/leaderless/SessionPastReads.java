package dev.gamut.node.strategy.leaderless;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.state.HybridClock;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies a key's item from other nodes before a request runs, if this replica lacks writes that
/// the request's session has seen.
///
/// The read asks every node of the partition, in all sites. It is complete when the responses cover
/// the session's mark, or when all nodes have responded. Deletes and add-wins puts normally need no
/// such read, because they can replace the writes in the mark without having them
/// ([SessionRequests#past]). They need it if the session token has overflowed, and so has no mark.
///
/// Under last-writer-wins, a write needs the read if the session's timestamp is in the future.
/// Giving the write an even later timestamp instead would spread the wrong time to every key that
/// the session writes.
///
/// If the other nodes are unreachable, counter resets and reads fail, whereas increments and
/// conditional writes proceed.
///
/// @param resume receives a call once the item is stored
record SessionPastReads(
    ReplicaHost host,
    LeaderlessStateMachine machine,
    HybridClock clock,
    PaxosHost replica,
    PartitionPolls polls,
    Consumer<NodeCall> resume) {
  /// How much a request needs the writes that its session has seen to be copied to this replica.
  private enum Need {
    NONE,
    IF_REACHABLE,
    INSTEAD_OF_STAMP,
    REQUIRED
  }

  /// A session's write, together with the earlier writes of its key that it must replace, which
  /// were read from other nodes. If it is a put to an add-wins table and may be a retry, it
  /// replaces only those. It merely hides any other recent values.
  ///
  /// @param past the key's writes up to the session's timestamp, which include all that the session
  ///   has seen
  record PutWithPast(NodeCall call, Frontier past) implements DelegatingCall {}

  /// Starts to copy the key's item from other nodes if this replica may lack writes that the call's
  /// session has seen. The call is then resumed or rejected. Returns false if it can run at once.
  boolean start(NodeCall call) {
    SessionNeed session = call.sessionNeed();
    PartitionDescriptor partition = replica.terms().descriptor();
    if (session != null
        && hasFutureTimestamp(call, session)
        && call.request().operation() instanceof Operation.Write write) {
      readInsteadOfTimestamp(call, session, write.encodedKey(), partition);
      return true;
    }
    if (session == null || !partition.replicas().contains(host.self())) {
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
    if (lacksWriteQuorum(call)) {
      // The read would only delay the retry on another node.
      call.refuseForNow(
          Result.Reason.QUORUM_NOT_REACHED, "too few replicas are reachable to write");
      return true;
    }
    SessionMark mark = session.mark();
    Read read = new Read(call, key, mark, need, partition);
    boolean isOptional = need == Need.IF_REACHABLE || (mark == null && quorumSuffices(call));
    if (mark == null
        && partition.participants().size() == 1
        && clock.isFuture(session.stamp(), host.now())) {
      // There is no node to ask, but without a read an add-wins put would rely on the timestamp.
      read.finish(true);
      return true;
    }
    return polls.start(call, partition, !isOptional, read);
  }

  private boolean hasFutureTimestamp(NodeCall call, SessionNeed session) {
    return clock.isFuture(session.stamp(), host.now())
        && SessionRequests.needsTimestamp(call, machine.rules().conflict());
  }

  private void readInsteadOfTimestamp(
      NodeCall call, SessionNeed session, Bytes key, PartitionDescriptor partition) {
    Read read = new Read(call, key, session.mark(), Need.INSTEAD_OF_STAMP, partition);
    if (!partition.replicas().contains(host.self()) || partition.isRebuilding(host.self())) {
      read.end(hasSeenOnlyOwnHints(session.mark(), partition));
    } else if (!polls.start(call, partition, false, read)) {
      resume.accept(new PutWithPast(call, Frontier.EMPTY));
    }
  }

  /// Returns whether this handoff node coordinated every write that a session has seen, so that its
  /// clock is already past all their timestamps. The session's mark proves that only if it lists
  /// every such write. It does so only in a table with sloppy quorums that has not replaced another
  /// in a migration.
  private boolean hasSeenOnlyOwnHints(@Nullable SessionMark mark, PartitionDescriptor partition) {
    long origin = partition.originOf(host.self());
    return mark != null
        && machine.table().quorums().sloppy()
        && !machine.isSuccessor()
        && clock.latest().equals(clock.last())
        && mark.dots().stream().allMatch(dot -> ReplicaOrigins.owner(dot.origin()) == origin);
  }

  private boolean lacksWriteQuorum(NodeCall call) {
    LeaderlessCapabilities terms = replica.terms();
    return call.request().operation() instanceof Operation.Write
        && !terms.needsPaxos(call)
        && !FirstAttemptCheck.mayBeRetry(call)
        && FirstAttemptCheck.blocksRetries(call, terms)
        && !replica.rounds().reachesWriters(terms.writeQuorum(call));
  }

  /// Returns whether the call itself reads a quorum, and so sees every write that reached the
  /// table's write quorum without a separate read for the session.
  private boolean quorumSuffices(NodeCall call) {
    return !machine.table().strategy().isOfSites()
        && !machine.table().quorums().sloppy()
        && (call.request().operation() instanceof Operation.Get
            || replica.terms().needsPaxos(call));
  }

  private static Level.Kind level(NodeCall call) {
    return call.request().envelope().level().rungs().getFirst().kind();
  }

  private Need need(NodeCall call, boolean hasOverflowed) {
    Operation operation = call.request().operation();
    if (machine.table().quorums().conditionalOnly()) {
      return Need.NONE;
    }
    if (operation instanceof Operation.Get) {

      return switch (level(call)) {
        case EVENTUAL -> Need.NONE;
        // With a mark, the client sends these reads to a replica that has it.
        case SESSION, CAUSAL -> hasOverflowed ? Need.REQUIRED : Need.NONE;
        case OF_TABLE, BOUNDED, REGULAR, ATOMIC, LINEARIZABLE -> Need.REQUIRED;
      };
    }
    if (operation instanceof Operation.Update || replica.terms().needsPaxos(call)) {
      return Need.IF_REACHABLE;
    }
    ConflictPolicy policy = machine.rules().conflict();
    if (!SessionRequests.replacesPast(operation, policy)
        || !(hasOverflowed || policy == ConflictPolicy.COUNTER)) {
      return Need.NONE;
    }
    return ((Operation.Write) operation).deletes() ? Need.REQUIRED : Need.IF_REACHABLE;
  }

  /// Wraps a conditional write so that its receipt reports the level `eventual`, because its
  /// condition may be evaluated without some writes that the session has seen.
  private static NodeCall withoutPast(NodeCall call) {
    return InternalCall.of(
        call, (result, receipt) -> call.answer(result, receipt == null ? null : eventual(receipt)));
  }

  private static Receipt eventual(Receipt receipt) {
    return new Receipt(
            Level.Kind.EVENTUAL,
            receipt.rung(),
            receipt.servedBy(),
            receipt.partition(),
            receipt.asked(),
            receipt.answered(),
            receipt.standIns(),
            receipt.position(),
            receipt.version())
        .seeing(receipt.seen());
  }

  /// Returns an unconditional write marked as delayed by the time that it has waited on this node,
  /// because another attempt at it may have been executed elsewhere meanwhile. Any other call is
  /// returned unchanged.
  NodeCall delayed(NodeCall call) {
    if (!call.request().operation().isUnconditionalWrite()) {
      return call;
    }
    long waitedNanos = host.monotonicNanos() - call.arrivedNanos();
    // A put retains its arrival time, to which it is backdated.
    Request late =
        call.request().operation() instanceof Operation.Put
            ? call.request().late(1, waitedNanos)
            : call.request().late(waitedNanos);
    return new InternalCall(late, call.deadlineNanos(), call::answer);
  }

  private final class Read implements PartitionPolls.Poll {
    private final NodeCall call;
    private final Bytes key;
    private final @Nullable SessionMark mark;
    private final Need need;
    private final PartitionDescriptor partition;
    private Item found = Item.NOTHING;
    private Item merged = Item.NOTHING;
    private boolean hasEnded;
    private List<NodeId> unanswered = List.of();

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
    }

    @Override
    public LeaderlessMessage request(long id) {
      return new LeaderlessMessage.ItemRequest(id, key);
    }

    @Override
    public void accept(LeaderlessMessage response) {
      if (response instanceof LeaderlessMessage.ItemResponse(_, Item item)) {
        found = found.merge(item);
      }
    }

    @Override
    public boolean isCompleteWithout(List<NodeId> missing) {
      unanswered = List.copyOf(missing);
      return mark != null && mark.dots().stream().allMatch(last -> covers(last, missing));
    }

    private boolean covers(Dot last, List<NodeId> missing) {
      return ReplicaGaps.covers(machine.seen(), last, call)
          || (contextProvesWrites() && found.context().base(last.origin()) >= last.sequence())
          || (!isLost(last)
              && partition.participants().stream()
                  .anyMatch(node -> hasAssigned(node, last) && !missing.contains(node)));
    }

    /// Returns whether, in this table, an item whose causal context has a write's dot is certain to
    /// reflect that write, so that the values which it replaced are gone.
    ///
    /// That holds under last-writer-wins and for counters. Under the other conflict policies, a
    /// session's write removes some values through a separate marker in the item
    /// ([Marker.SessionPast]). A client can supply a context with the write's dot to a replica that
    /// lacks the marker, whose item then has both the dot and those values.
    private boolean contextProvesWrites() {
      return switch (machine.rules().conflict()) {
        case LAST_WRITER_WINS, COUNTER -> true;
        default -> false;
      };
    }

    private boolean hasAssigned(NodeId node, Dot dot) {
      return partition.originOf(node) == ReplicaOrigins.owner(dot.origin());
    }

    /// Returns whether to stop looking for a write that the session has seen, and treat it as
    /// permanently lost. That requires that no node has reported it, and that the replica that
    /// coordinated it has been removed or may have lost data.
    ///
    /// The write may exist after all, because nodes do not report the dots that follow a gap. If
    /// its coordinator is still a replica, this therefore returns true only for a call that is then
    /// rejected (`Need.REQUIRED`), and so can be retried.
    private boolean isLost(Dot last) {
      long origin = last.origin();
      boolean mayBeReverted =
          need == Need.REQUIRED
              && partition.replicas().stream().anyMatch(node -> hasAssigned(node, last));
      boolean isRemoved = partition.peers().former().contains(ReplicaOrigins.owner(origin));
      // A current replica reports its writes to other keys only in the context.
      Item proof =
          isRemoved && !contextProvesWrites() ? new Item(found.siblings(), Frontier.EMPTY) : found;
      return (mayBeReverted || isRemoved)
          && Math.max(machine.applied().last(origin), proof.seen().last(origin)) < last.sequence();
    }

    /// Returns whether the items that other nodes have returned include every write to the key that
    /// the session has seen.
    private boolean hasPast(boolean isComplete) {
      if (mark != null) {
        return isComplete && mark.dots().stream().noneMatch(this::isLost);
      }
      return isComplete
          || (quorumSuffices(call)
              && Collections.disjoint(
                  unanswered, SessionNeed.holders(call.request().envelope().session())));
    }

    @Override
    public void finish(boolean isComplete) {
      // The item is not stored if the disk is full or its timestamp is too far ahead.
      long now = host.monotonicNanos();
      Loop.Timer limit =
          host.loop().schedule(now + Math.max(0, call.deadlineNanos() - now) / 2, () -> end(false));
      Runnable stored =
          () -> {
            limit.cancel();
            end(need == Need.INSTEAD_OF_STAMP ? isComplete : hasPast(isComplete));
          };
      replica.item(
          key,
          local -> {
            merged = local.merge(found);
            if (merged.siblings().equals(local.siblings())) {
              stored.run();
            } else {
              replica.store(key, found, stored);
            }
          });
    }

    private NodeCall withPast(NodeCall resumed, boolean isComplete) {
      SessionNeed session = call.sessionNeed();
      if (session == null
          || !(call.request().operation() instanceof Operation.Put put)
          || !SessionRequests.replacesPast(put, machine.rules().conflict())) {
        return resumed;
      }

      Frontier past = isComplete ? Frontier.EMPTY : Marker.SessionPast.until(session.stamp());
      WriteName name = WriteName.of(call.request().envelope().operation());
      for (Item.Sibling sibling : merged.live()) {
        if (sibling.version().time().compareTo(session.stamp()) <= 0
            && (name.isNone() || !name.equals(sibling.name()))) {
          past = past.with(sibling.dot());
        }
      }
      return new PutWithPast(resumed, past);
    }

    private void end(boolean isComplete) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      if (need == Need.INSTEAD_OF_STAMP) {
        HybridTime timestamp = requireNonNull(call.sessionNeed()).stamp();
        Frontier past = isComplete ? Frontier.EMPTY : Marker.SessionPast.until(timestamp);
        resume.accept(new PutWithPast(delayed(call), past));
      } else if (isComplete || need == Need.IF_REACHABLE) {
        NodeCall resumed = mark == null ? withPast(delayed(call), isComplete) : call;
        resume.accept(
            isComplete || !replica.terms().needsPaxos(call) ? resumed : withoutPast(resumed));
      } else {
        call.answer(Result.Refused.BEHIND_SESSION, null);
      }
    }
  }
}
