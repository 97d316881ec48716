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

/// Which step of its protocol a message between replicas is, for simulations that hold some back.
public enum MessageKind {
  /// The first part of a snapshot under Raft.
  SNAPSHOT_START,
  /// Any other part of what one replica copies to another, or its receipt.
  TRANSFER,
  /// A write to a leaderless replica.
  WRITE,
  /// What Paxos decided.
  DECISION,
  OTHER;

  /// @param message as [ReplicaHost#send] was given it
  public static MessageKind ofRaft(ByteReader message) throws MalformedException {
    return switch (RaftCodec.read(message)) {
      case RaftMessage.InstallSnapshot part -> part.chunk() == 0 ? SNAPSHOT_START : TRANSFER;
      case RaftMessage.InstallSnapshotResponse _ -> TRANSFER;
      default -> OTHER;
    };
  }

  /// @param message as [ReplicaHost#send] was given it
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
