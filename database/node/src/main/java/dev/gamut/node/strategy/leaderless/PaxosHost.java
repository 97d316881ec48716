package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.internal.Marker;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replica services that [PaxosCoordinator] needs.
interface PaxosHost {
  LeaderlessCapabilities terms();

  QuorumRounds rounds();

  /// Returns the markers to attach to a write that replaces all values of an item. They record the
  /// operation IDs of the replaced puts, so that a late retry of one is recognized and does not
  /// restore its value.
  List<Marker> markersReplacing(Item item);

  /// Returns whether every replica is known to have all writes of an item.
  boolean isOnAllReplicas(Item item);

  /// Merges an item into this replica and then runs `done`, unless its timestamp is too far ahead.
  void store(Bytes encodedKey, Item item, Runnable done);

  /// Sends a request to the local acceptor. The response goes to [PaxosCoordinator#received].
  void sendToLocalAcceptor(PaxosMessage request);

  void send(NodeId to, PaxosMessage message);

  /// Reads the local item with its full context.
  void item(Bytes encodedKey, Consumer<Item> answer);

  /// Assigns a new dot and timestamp, or returns null if the timestamp would be too far ahead. The
  /// proposal must be passed to the local acceptor in the same event loop iteration; see
  /// [dev.gamut.replication.leaderless.Leaderless#assignVersion].
  @Nullable Version assignVersion(HybridTime after);

  Version renew(Dot dot, HybridTime after);

  /// Returns the milliseconds until a future timestamp is close enough to this node's clock to be
  /// accepted; zero or less if it already is.
  long aheadMillis(HybridTime timestamp);

  /// Returns the version of an operation's write if this replica has recently applied it, or null.
  @Nullable Version appliedVersion(PaxosOperation attempt);

  /// Returns whether this replica knows a different write with the same operation ID.
  boolean isIdReused(NodeCall call);

  /// Adds the dot of one of this replica's Paxos proposals to its frontier, through the log, once
  /// the proposal's outcome is known. The dot would otherwise remain a gap. Does nothing if the
  /// frontier already has it.
  ///
  /// @param known an item that contains or supersedes the write; [Item#NOTHING] if the write was
  ///   never decided
  void settle(Bytes encodedKey, Dot dot, Item known);

  /// Records the values of an item that lose a conflict, before a proposal supersedes them.
  void recordConflicts(Bytes encodedKey, Item known);

  /// Sends the result of an operation to its client.
  ///
  /// @param answered the replicas that took part in the decision
  void answer(NodeCall call, Result result, List<NodeId> answered, PaxosOperation operation);
}
