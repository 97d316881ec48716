package dev.gamut.node.strategy;

import dev.gamut.base.ByteReader;
import dev.gamut.base.MalformedException;
import dev.gamut.node.strategy.leaderless.LeaderlessReplica;
import dev.gamut.node.strategy.leaderless.RetryNotices;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftMessage;

/// Names the type of a message between replicas for the simulator, which may not depend on the
/// protocol classes.
///
/// @param carriesData whether the message transfers log entries, items or a snapshot to a replica
public record MessageType(String name, boolean carriesData) {
  public static MessageType ofRaft(ByteReader message) throws MalformedException {
    return of(RaftCodec.read(message));
  }

  public static MessageType ofLeaderless(ByteReader message) throws MalformedException {
    return switch (RetryNotices.readChannel(message)) {
      case LeaderlessReplica.PLAIN -> of(LeaderlessCodec.read(message));
      case LeaderlessReplica.PAXOS -> of(PaxosCodec.read(message));
      case LeaderlessReplica.NOTICES -> new MessageType("RetryNotice", false);
      case LeaderlessReplica.HANDOVER -> new MessageType("Handover", false);
      default -> new MessageType("Move" + message.u8(), false);
    };
  }

  private static MessageType of(Object message) {
    boolean carriesData =
        message instanceof RaftMessage.AppendEntries
            || message instanceof RaftMessage.InstallSnapshot
            || message instanceof LeaderlessMessage.WriteRequest
            || message instanceof LeaderlessMessage.Repair
            || message instanceof LeaderlessMessage.Fetched
            || message instanceof LeaderlessMessage.FullSyncResponse
            || message instanceof PaxosMessage.Commit;
    return new MessageType(message.getClass().getSimpleName(), carriesData);
  }
}
