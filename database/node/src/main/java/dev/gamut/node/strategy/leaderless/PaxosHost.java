package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Marker;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The services of its replica that [PaxosCoordinator] needs.
interface PaxosHost {
  LeaderlessCapabilities terms();

  QuorumRounds rounds();

  /// Returns the markers of a write that replaces everything in an item.
  List<Marker> markersReplacing(Item item);

  /// Returns whether every replica is known to have all writes of an item.
  boolean isOnAllReplicas(Item item);

  /// Merges an item into this replica and then runs `done`, unless its timestamp is too far ahead.
  void store(Bytes encodedKey, Item item, Runnable done);

  /// Asks the acceptor of this replica; [PaxosCoordinator#received] hears its answer.
  void ask(PaxosMessage question);

  void send(NodeId to, PaxosMessage message);

  /// The item held here, with all that was seen.
  void item(Bytes encodedKey, Consumer<Item> answer);

  /// A new dot, and a stamp for it; null when the clock is not believed. Its proposal is asked here
  /// in this turn: see [dev.gamut.replication.leaderless.Leaderless#give].
  @Nullable Version give(HybridTime after);

  Version renew(Dot dot, HybridTime after);

  /// Returns how long it is until this replica may adopt a timestamp; not positive if it may now.
  long aheadMillis(HybridTime timestamp);

  /// The version of an attempt's write, if this replica has applied it of late.
  @Nullable Version decided(PaxosOperation attempt);

  /// Whether the id of a write is another one's, as far as this replica knows.
  boolean isIdReused(NodeCall call);

  /// Logs that a dot of this replica is seen, unless it already is.
  ///
  /// @param known an item that contains or supersedes the write; [Item#NOTHING] if the write was
  ///   never decided
  void settle(Bytes encodedKey, Dot dot, Item known);

  /// Notes what is lost of all that is known of a key, because it is about to be superseded.
  void keep(Bytes encodedKey, Item known);

  /// Answers a caller with what was decided.
  ///
  /// @param answered the replicas that took part in that
  void answer(NodeCall call, Result result, List<NodeId> answered, PaxosOperation operation);
}
