package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.state.Acceptor;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.AcceptorState;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Determines the worst moment at which a simulation can deliver a delayed message between
/// replicas.
///
/// For a write, that is when the receiver has obtained it from elsewhere and then superseded or
/// deleted it, or when another replica has collected the key and the receiver has not seen the
/// write. For a Paxos commit, it is while a later round of its key is undecided, or after the
/// acceptor has dropped the key's state.
///
/// @param store returns the current value of a key in the receiver's store, or null
public record WorstCaseMessageDelay(
    PartitionDescriptor partition, Function<Bytes, @Nullable Bytes> store) {
  /// Returns the condition under which to deliver a message, or null if the message has none.
  ///
  /// @param others the instances for the other replicas
  public @Nullable BooleanSupplier event(ByteReader message, List<WorstCaseMessageDelay> others)
      throws MalformedException {
    return switch (message.u8()) {
      case LeaderlessReplica.PLAIN ->
          LeaderlessCodec.read(message) instanceof LeaderlessMessage.WriteRequest(_, Write write)
              ? event(write, others)
              : null;
      case LeaderlessReplica.PAXOS ->
          PaxosCodec.read(message) instanceof PaxosMessage.Commit commit
              ? () -> isOvertaken(commit.key(), commit.ballot())
              : null;
      default -> null;
    };
  }

  private BooleanSupplier event(Write write, List<WorstCaseMessageDelay> others) {
    return write.dot().sequence() % 2 == 0
        ? () -> hasDropped(write)
        : () -> !hasSeen(write) && others.stream().anyMatch(other -> other.hasCleanedUp(write));
  }

  /// Returns whether the replica has seen the write and stores nothing for its key, not even a
  /// tombstone.
  private boolean hasCleanedUp(Write write) {
    Bytes key = StoreKeys.item(partition.table(), write.encodedKey());
    return hasSeen(write) && store.apply(key) == null;
  }

  private boolean hasSeen(Write write) {
    Bytes seen = store.apply(LeaderlessStateMachine.seenKey(partition));
    return seen != null && frontier(seen).covers(write.dot());
  }

  private boolean hasDropped(Write write) {
    if (!hasSeen(write)) {
      return false;
    }
    Bytes item = store.apply(StoreKeys.item(partition.table(), write.encodedKey()));
    return item == null || item(item).sibling(write.dot()) == null;
  }

  private boolean isOvertaken(Bytes key, Ballot ballot) {
    Bytes found = store.apply(StoreKeys.acceptor(partition, key));
    if (found == null) {
      return store.apply(StoreKeys.floor(partition)) != null;
    }
    AcceptorState state = Acceptor.decode(found);
    return state.isInDoubt() && state.accepted().compareTo(ballot) > 0;
  }

  private static Frontier frontier(Bytes found) {
    try {
      return Frontier.read(new ByteReader(found));
    } catch (MalformedException e) {
      throw new IllegalStateException("what was seen cannot be read", e);
    }
  }

  private static Item item(Bytes found) {
    try {
      return Item.decode(found);
    } catch (MalformedException e) {
      throw new IllegalStateException("an item cannot be read", e);
    }
  }
}
