package dev.gamut.node.strategy;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.node.strategy.leaderless.LeaderlessReplica;
import dev.gamut.node.strategy.leaderless.RetryNotices;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftMessage;
import java.util.List;

/// Describes a message between replicas to the simulator, which injects faults at protocol steps.
public sealed interface MessageStep {
  /// A leader replicates the entries that follow `prevIndex`.
  record Append(long prevIndex, List<Appended> entries) implements MessageStep {}

  /// One log entry of an `Append` message.
  ///
  /// @param kind the name of the entry's kind
  /// @param command the encoded command; empty for other kinds of entries
  record Appended(long index, String kind, Bytes command) {}

  /// A follower acknowledges the log up to `matchIndex`.
  record Accepted(long matchIndex) implements MessageStep {}

  /// Any other message, such as `Paxos.Commit`.
  record Named(String name) implements MessageStep {}

  /// Decodes a message of a partition that has a log.
  static MessageStep ofRaft(ByteReader in) throws MalformedException {
    RaftMessage message = RaftCodec.read(in);
    return switch (message) {
      case RaftMessage.AppendEntries append ->
          new Append(append.prevIndex(), append.entries().stream().map(MessageStep::of).toList());
      case RaftMessage.AppendEntriesAccepted accepted -> new Accepted(accepted.matchIndex());
      case RaftMessage.InstallSnapshot chunk -> {
        String part = chunk.last() ? "last" : chunk.chunk() == 0 ? "first" : "middle";
        yield new Named("Raft.InstallSnapshot." + part);
      }
      default -> named("Raft.", message);
    };
  }

  /// Decodes a message of a leaderless or multi-leader partition.
  static MessageStep ofLeaderless(ByteReader in) throws MalformedException {
    return switch (RetryNotices.readChannel(in)) {
      case LeaderlessReplica.PLAIN -> named("Leaderless.", LeaderlessCodec.read(in));
      case LeaderlessReplica.PAXOS -> named("Paxos.", PaxosCodec.read(in));
      case LeaderlessReplica.NOTICES -> new Named("Leaderless.RetryNotice");
      case LeaderlessReplica.HANDOVER -> new Named("Move.handover");
      default -> new Named("Move.message" + in.u8());
    };
  }

  private static Appended of(Entry entry) {
    Bytes command = entry.kind() == Entry.Kind.COMMAND ? entry.payload() : Bytes.EMPTY;
    return new Appended(entry.index(), entry.kind().name(), command);
  }

  private static Named named(String protocol, Object message) {
    return new Named(protocol + message.getClass().getSimpleName());
  }
}
