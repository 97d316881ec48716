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

/// When a message between replicas comes at the worst moment, for simulations that hold some back:
/// a write, once its receiver has it from elsewhere and has dropped it since, because it was
/// superseded or deleted, or once others have, and the receiver has not caught up; a decision,
/// while the next round about its key is half done, or once the acceptor has let go of the key.
///
/// @param store what the receiver's store has under a key at the time; null for nothing
public record OvertakenMessage(
    PartitionDescriptor partition, Function<Bytes, @Nullable Bytes> store) {
  /// Null for a message that waits for nothing.
  ///
  /// @param others the same of the other replicas
  public @Nullable BooleanSupplier event(ByteReader message, List<OvertakenMessage> others)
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

  private BooleanSupplier event(Write write, List<OvertakenMessage> others) {
    return write.dot().sequence() % 2 == 0
        ? () -> hasDropped(write)
        : () -> !hasSeen(write) && others.stream().anyMatch(other -> other.hasCleanedUp(write));
  }

  /// Whether nothing of the key is left, also not that it was deleted.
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
