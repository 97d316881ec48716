package dev.gamut.node;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.OperationId;
import dev.gamut.model.Priority;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Proposes the catalog changes that nodes originate, through the catalog leader, and reads the
/// catalog's current version. A proposal may be lost or duplicated: the caller retries until the
/// catalog has changed, and the catalog applies only the first of equal changes. Runs on the first
/// loop.
final class CatalogProposals {
  /// The reserved partition ID that marks a message between nodes as a catalog change that is
  /// proposed to the catalog leader.
  static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE);

  private static final long TIMEOUT_NANOS = 1_000_000_000L;
  private static final long POLL_NANOS = 20_000_000L;

  private static final RarePath PROPOSAL_LOST = new RarePath("catalog.proposal-lost");
  private static final RarePath PROPOSAL_DUPLICATED = new RarePath("catalog.proposal-duplicated");
  private static final RarePath VERSION_READ_FAILED = new RarePath("catalog.version-read-failed");

  private final NodeId self;
  private final Supplier<Catalog> catalog;
  private final Shard first;

  CatalogProposals(NodeId self, Supplier<Catalog> catalog, Shard first) {
    this.self = self;
    this.catalog = catalog;
    this.first = first;
  }

  /// Returns whether this node is the catalog leader.
  boolean isLeader() {
    Replica replica = first.replicas().get(PartitionId.CATALOG);
    return replica != null && self.equals(replica.status().leader());
  }

  /// Returns whether this node leads the catalog and has applied its whole log.
  boolean isIdleLeader() {
    Replica replica = first.replicas().get(PartitionId.CATALOG);
    return replica != null && isLeader() && replica.status().applied() == replica.status().last();
  }

  /// Returns whether this node knows of a catalog leader.
  boolean hasLeader() {
    Replica replica = first.replicas().get(PartitionId.CATALOG);
    return replica != null && replica.status().leader() != null;
  }

  void submit(CatalogChange.OfNodes change) {
    Replica catalog = first.replicas().get(PartitionId.CATALOG);
    NodeId leader = catalog == null ? null : catalog.status().leader();
    if (catalog == null || leader == null || PROPOSAL_LOST.isTaken()) {
      return;
    }
    if (leader.equals(self)) {
      if (first.releases().check(change) == null) {
        propose(change);
      }
    } else {
      first.send(leader, CHANNEL, 0, change::write);
    }
    if (PROPOSAL_DUPLICATED.isTaken()) {
      submit(change);
    }
  }

  /// Proposes a change to this node's catalog replica, without checking that all nodes support it.
  /// Only the catalog leader calls this.
  void propose(CatalogChange.OfNodes change) {
    Replica replica = first.replicas().get(PartitionId.CATALOG);
    if (replica != null) {
      Envelope envelope =
          Envelope.own(
              Priority.CONTROL,
              first.time().withRoundTrips(TIMEOUT_NANOS, 6),
              PartitionId.CATALOG,
              0);
      long deadline = first.monotonicNanos() + first.time().withRoundTrips(TIMEOUT_NANOS, 6);
      // The result is ignored, because callers observe the catalog instead.
      replica.handle(new InternalCall(new Request(envelope, change), deadline, (_, _) -> {}));
    }
  }

  /// Checks that this node's catalog is current: reads the leader's catalog version, and waits
  /// until this node has applied it. Without the wait, the check would always fail while the
  /// catalog changes once per round trip.
  ///
  /// @param callback receives whether the applied catalog was the newest at some time since this
  ///   call
  void checkNewest(Consumer<Boolean> callback) {
    long deadlineNanos = first.monotonicNanos() + first.time().withRoundTrips(TIMEOUT_NANOS, 6);
    readVersion(
        newest ->
            newest.ifPresentOrElse(
                version -> awaitVersion(version, deadlineNanos, callback),
                () -> callback.accept(false)));
  }

  private void awaitVersion(long version, long deadlineNanos, Consumer<Boolean> callback) {
    boolean isApplied = catalog.get().version() >= version;
    long now = first.monotonicNanos();
    if (isApplied || now >= deadlineNanos) {
      callback.accept(isApplied);
    } else {
      first.loop().schedule(now + POLL_NANOS, () -> awaitVersion(version, deadlineNanos, callback));
    }
  }

  /// Reads the version of the catalog linearizably; the answer is empty if the read fails.
  void readVersion(Consumer<OptionalLong> callback) {
    long known = catalog.get().version();
    queryLeader(
        known,
        result ->
            callback.accept(
                result instanceof Result.CatalogResult(Bytes newest)
                        && !VERSION_READ_FAILED.isTaken()
                    ? versionOf(newest, known)
                    : OptionalLong.empty()));
  }

  /// Finds out whether a linearizable read of the catalog succeeds from this node.
  void checkQuorum(Consumer<Boolean> callback) {
    queryLeader(
        catalog.get().version(), result -> callback.accept(result instanceof Result.CatalogResult));
  }

  private void queryLeader(long version, Consumer<Result> callback) {
    OperationId none = OperationId.NONE;
    Envelope envelope =
        Envelope.own(
            Priority.CONTROL,
            first.time().withRoundTrips(TIMEOUT_NANOS, 6),
            PartitionId.CATALOG,
            0,
            none,
            true);
    Operation read = new Operation.NewestCatalog(version);
    first.route(
        new InternalCall(
            new Request(envelope, read),
            first.monotonicNanos() + first.time().withRoundTrips(TIMEOUT_NANOS, 6),
            (result, _) -> first.run(() -> callback.accept(result))));
  }

  /// Returns the version of the catalog that the catalog leader has sent (`encoded`), or empty if
  /// it is malformed. The leader sends no bytes if it has the version that the request specified
  /// (`known`), so that version is returned. It always sends its catalog if `known` is 0.
  private static OptionalLong versionOf(Bytes encoded, long known) {
    try {
      return OptionalLong.of(encoded.isEmpty() ? known : Catalog.decode(encoded).version());
    } catch (MalformedException _) {
      return OptionalLong.empty();
    }
  }

  void receive(NodeId from, Bytes body) {
    try {
      ByteReader in = new ByteReader(body);
      Operation change = Operation.read(in);
      in.finish();
      if (!(change instanceof CatalogChange.OfNodes suggested)) {
        throw new MalformedException("nodes suggest no such change");
      }
      if (isLeader()) {
        submit(suggested);
      }
    } catch (MalformedException e) {
      first.event(LogLine.of("suggestion-dropped", "from", from, "reason", e.getMessage()));
    }
  }
}
