package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionMark;
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.strategy.replica.AppliedStateReader;
import dev.gamut.node.strategy.replica.ItemExpiry;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Serves the scans and queries of a leaderless replica, and redirects the requests that a handoff
/// node cannot serve.
///
/// A request skips at most 2,000 tombstones or expired items, and then returns an empty page with
/// the key at which the client continues.
final class LeaderlessScans {
  /// The delay before a retry that is suggested to a client whose request is redirected to a
  /// replica.
  private static final long RETRY_MILLIS = 20;

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final AppliedStateReader reader;
  private final State state;

  /// The replica state that scans depend on.
  ///
  /// @param seen the writes that the replica has applied
  /// @param common the writes that every replica is known to have
  /// @param implicit the writes that session marks need not list, because every replica has them
  /// @param known the dots that stored items omit from their causal contexts, and that readers must
  ///   add back
  /// @param isClosed whether the replica has stopped, in which case its data may be deleted
  record State(
      Supplier<Frontier> seen,
      Supplier<Frontier> common,
      Supplier<Frontier> implicit,
      Supplier<Frontier> known,
      BooleanSupplier isClosed,
      MergeRules rules,
      PartitionBy order) {}

  LeaderlessScans(
      ReplicaHost host, PartitionDescriptor descriptor, LocalIndexes indexes, State state) {
    this.state = state;
    this.host = host;
    this.descriptor = descriptor;
    this.reader =
        new AppliedStateReader(
            host,
            descriptor,
            ItemExpiry.byClock(host),
            indexes,
            null,
            new AppliedStateReader.Applied(() -> 0, state::isClosed, this::shown, this::copied));
  }

  /// Converts a stored item to the form that clients receive: without tombstones, markers and the
  /// values that the conflict policy hides, and with the operation IDs that its context needs.
  Item shown(Bytes encodedKey, Item stored) {
    return withReservedDots(encodedKey, state.rules().shown(stored), stored);
  }

  /// Adds a hash of the key, and the operation IDs of the item's writes, to the causal context that
  /// a read returns. A write with that context then also replaces retries of those writes, which
  /// get other dots if they run across a network partition. Every context gets the IDs, because a
  /// network partition may not have been detected yet.
  Item withReservedDots(Bytes encodedKey, Item shown, Item stored) {
    if (!CausalContexts.hasReservedDots(state.rules(), host)) {
      return shown;
    }
    Frontier names = OperationIdDots.of(stored, state.common().get());
    return shown.fill(names.join(CausalContexts.keyHash(state.order(), encodedKey)));
  }

  /// Converts a stored item to the form that a migration reads. Unlike a client's read, this
  /// includes the concurrent values that add-wins hides, unless a migration worker of release 0.5.0
  /// may receive them.
  private Item copied(Item stored) {
    return state.rules().conflict() == ConflictPolicy.ADD_WINS
            && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? stored.shown()
        : state.rules().shown(stored);
  }

  /// Returns whether only handoff nodes have responded to a read, although a replica is reachable.
  /// Handoff nodes discard the writes that the replicas have, so they must not stand in for a
  /// replica that is merely slow.
  boolean missesReplica(List<NodeId> responded) {
    return !descriptor.replicas().contains(host.self())
        && responded.stream().noneMatch(descriptor.replicas()::contains)
        && reachableReplica().isPresent();
  }

  private Optional<NodeId> reachableReplica() {
    return descriptor.replicas().stream()
        .filter(node -> !host.isUnreachable(node) && !descriptor.isRebuilding(node))
        .findFirst();
  }

  /// Redirects a call that a handoff node cannot serve to a replica.
  void redirectToReplica(NodeCall call) {
    NodeId replica = reachableReplica().orElse(descriptor.replicas().getFirst());
    redirect(
        replica,
        "this node is only a fallback for the partition; send the request to one of its"
            + " replicas: "
            + replica,
        call);
  }

  static void redirect(NodeId replica, String reason, NodeCall call) {
    call.answer(new Result.Refused(Result.Reason.NOT_LEADER, reason, RETRY_MILLIS, replica), null);
  }

  /// Serves a scan from this replica's items alone. Requests for a consistency level or quorum that
  /// needs other replicas have already been rejected.
  void serve(NodeCall call, Operation.Read scan) {
    boolean isBackupRead = scan instanceof Operation.ScanReplica || scan instanceof ReadChangedKeys;
    if (!descriptor.replicas().contains(host.self()) && !isBackupRead) {
      redirectToReplica(call);
    } else {
      reader.serve(
          call,
          scan,
          new AppliedStateReader.Guarantee(
              levelOf(call),
              () -> List.of(host.self()),
              0,
              () -> lastOf(state.seen().get(), state.implicit().get()),
              state.isClosed(),
              state.known().get()));
    }
  }

  /// Returns what a session has seen by reading a page of a scan: the last write of each origin on
  /// this replica, even if earlier ones are missing. A page reflects many writes, including deletes
  /// that it does not show, so they are not listed individually. A replica that lacks one of these
  /// last writes could return older data.
  ///
  /// Writes in `common` are omitted because every replica has them. Otherwise the mark would grow
  /// with each replica move, which adds an origin.
  static SessionMark lastOf(Frontier seen, Frontier common) {
    List<Dot> dots = new ArrayList<>();
    for (int i = 0; i < seen.originCount(); i++) {
      long origin = seen.origin(i);
      long last = Defect.IGNORE_WHAT_SCANS_SHOW.isPlanted() ? seen.base(origin) : seen.last(origin);
      if (last > common.base(origin)) {
        dots.add(new Dot(origin, last));
      }
    }
    return new SessionMark(dots);
  }

  private static Level.Kind levelOf(NodeCall call) {
    Level.Kind requested = call.request().envelope().level().rungs().getFirst().kind();
    return requested == Level.Kind.SESSION ? requested : Level.Kind.EVENTUAL;
  }
}
