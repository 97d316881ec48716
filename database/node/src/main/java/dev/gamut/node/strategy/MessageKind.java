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

/// Classifies a message between replicas by protocol step, so that a simulation can delay it.
public enum MessageKind {
  /// The first chunk of a Raft snapshot.
  SNAPSHOT_START,
  /// Any other part of a bulk transfer between replicas, or its acknowledgment.
  TRANSFER,
  /// A write to a leaderless replica.
  WRITE,
  /// A Paxos commit.
  DECISION,
  OTHER;

  /// Classifies a Raft message, as passed to [ReplicaHost#send].
  public static MessageKind ofRaft(ByteReader message) throws MalformedException {
    return switch (RaftCodec.read(message)) {
      case RaftMessage.InstallSnapshot part -> part.chunk() == 0 ? SNAPSHOT_START : TRANSFER;
      case RaftMessage.InstallSnapshotResponse _ -> TRANSFER;
      default -> OTHER;
    };
  }

  /// Classifies a message between leaderless replicas, as passed to [ReplicaHost#send].
  public static MessageKind ofLeaderless(ByteReader message) throws MalformedException {
    return switch (RetryNotices.readChannel(message)) {
      case LeaderlessReplica.PLAIN ->
          switch (LeaderlessCodec.read(message)) {
            case LeaderlessMessage.WriteRequest _ -> WRITE;
            case LeaderlessMessage.Fetched _, LeaderlessMessage.FullSyncResponse _ -> TRANSFER;
            default -> OTHER;
          };
      case LeaderlessReplica.PAXOS ->
          PaxosCodec.read(message) instanceof PaxosMessage.Commit ? DECISION : OTHER;
      case LeaderlessReplica.MOVING, LeaderlessReplica.NOTICES -> TRANSFER;
      default -> OTHER;
    };
  }
}
