package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Derives the rules of a leaderless partition from its table: the consistency levels that it
/// offers, the quorum of each operation, and the requests that need Paxos.
///
/// @param copies the number of replicas that every acknowledged write is guaranteed to be on
/// @param heldWrite the previous write quorum (W) after it was lowered, for as long as writes must
///   still use it; otherwise 0
record LeaderlessCapabilities(
    TableSpec table,
    PartitionDescriptor descriptor,
    NodeId self,
    int copies,
    IntSupplier heldWrite) {
  /// Returns N, the number of replicas in one site.
  int replicaCount() {
    return descriptor.countInSite(table);
  }

  LevelOffer offer(Level.Kind level) {
    return LevelOffer.of(table.strategy(), table.quorums(), level);
  }

  /// The requirements of a read that does not use Paxos.
  ///
  /// @param level the consistency level that the read's receipt reports
  /// @param quorum the number of replicas to read
  /// @param durable the number of replicas that must store the result before it is returned, as for
  ///   an atomic read; 0 if it needs no write-back
  record ReadPlan(Level.Kind level, int quorum, int durable) {}

  ReadPlan readPlan(NodeCall call) {
    Envelope envelope = call.request().envelope();
    int count = replicaCount();
    Quorums quorums = table.quorums();
    Level.Kind kind = envelope.level().rungs().getFirst().kind();
    // A session whose token has overflowed may have seen any acknowledged write.
    SessionNeed session = call.sessionNeed();
    boolean hasOverflowed = kind == Level.Kind.SESSION && session != null && session.mark() == null;
    boolean isSingleReplicaLevel = kind == Level.Kind.EVENTUAL || kind == Level.Kind.SESSION;
    boolean usesTableQuorum = kind == Level.Kind.OF_TABLE || isSingleReplicaLevel;
    int minimum = usesTableQuorum && !hasOverflowed ? 1 : regularReaders();
    // A handoff node stores only writes that the replicas lack, so it cannot serve a read alone.
    // One replica in addition suffices for these levels, whatever the table's read quorum is.
    boolean isReplica = descriptor.replicas().contains(self);
    int usual = isSingleReplicaLevel ? Math.min(isReplica ? 1 : 2, quorums.read()) : quorums.read();
    int durable = kind == Level.Kind.ATOMIC ? writeQuorum() : 0;
    int wanted = envelope.quorum() == 0 ? usual : envelope.quorum();
    if (kind == Level.Kind.OF_TABLE && quorums.isRegular(wanted, count)) {
      minimum = regularReaders();
    }
    int quorum = Math.max(durable, Math.max(minimum, wanted));
    if (session != null && session.mark() == null && !quorums.sloppy() && quorum >= writeQuorum()) {
      // The session cannot record the result, so every later read quorum must have it.
      durable = writeQuorum();
    }
    boolean isRegular = quorums.isRegular(quorum, count) && quorum >= regularReaders();
    Level.Kind level =
        switch (kind) {
          case ATOMIC, CAUSAL, SESSION -> kind;
          case EVENTUAL, REGULAR, BOUNDED, LINEARIZABLE, OF_TABLE ->
              isRegular ? Level.Kind.REGULAR : Level.Kind.EVENTUAL;
        };
    return new ReadPlan(level, quorum, durable);
  }

  int majority() {
    return replicaCount() / 2 + 1;
  }

  /// Returns how many replicas a read must query in order to see every acknowledged write. Each
  /// such write is on at least `copies` of the N replicas, so this is N + 1 − `copies`.
  private int regularReaders() {
    return replicaCount() + 1 - copies;
  }

  int writeQuorum() {
    return Math.max(table.quorums().write(), heldWrite.getAsInt());
  }

  /// Returns the write quorum of a request: its own, or else the table's.
  int writeQuorum(NodeCall call) {
    int own = call.request().envelope().quorum();
    return own == 0 ? writeQuorum() : own;
  }

  boolean hasRegularReads() {
    return table.quorums().isRegular(table.quorums().read(), replicaCount());
  }

  /// Returns how many replicas a delete without a context must read to find the values that it
  /// replaces. Returns null if this replica suffices, or under last-writer-wins, where the delete's
  /// timestamp determines what it replaces.
  QuorumRounds.@Nullable Goal deleteReaders(NodeCall call, QuorumRounds rounds) {
    Quorums quorums = table.quorums();
    int wanted = hasRegularReads() ? regularReaders() : quorums.read();
    boolean isLocal =
        hasRegularReads()
            ? rounds.isQuorumAlone(wanted)
            : wanted == 1 && descriptor.replicas().contains(self);
    return quorums.conflict() == ConflictPolicy.LAST_WRITER_WINS || isLocal
        ? null
        : new QuorumRounds.Goal(quorums.sloppy() ? 0 : writeQuorum(call), wanted);
  }

  /// Returns how many replicas a Paxos operation must read to see the acknowledged unconditional
  /// writes, which bypass Paxos.
  QuorumRounds.Goal decisionReaders(boolean isRead) {
    Quorums quorums = table.quorums();
    int wanted = quorums.sloppy() || quorums.conditionalOnly() ? 1 : regularReaders();
    return new QuorumRounds.Goal(isRead ? wanted : majority(), wanted);
  }

  /// Returns whether this replica may lack acknowledged unconditional writes that a Paxos operation
  /// must see, so that the operation needs the items of other replicas.
  boolean mayLackWrites(QuorumRounds rounds) {
    Quorums quorums = table.quorums();
    return !quorums.sloppy()
        && !quorums.conditionalOnly()
        && !rounds.isQuorumAlone(regularReaders());
  }

  /// Returns how many replicas must store the result of a Paxos operation before the client
  /// receives it.
  QuorumRounds.Goal decisionCopies(boolean isWrite) {
    Quorums quorums = table.quorums();
    if (quorums.sloppy() || quorums.conditionalOnly()) {
      return new QuorumRounds.Goal(majority(), isWrite ? majority() : 0);
    }
    return new QuorumRounds.Goal(isWrite ? majority() : writeQuorum(), writeQuorum());
  }

  Result.Refused tooFewReaders() {
    return Result.Refused.forNow(
        Result.Reason.QUORUM_NOT_REACHED,
        Text.format(
            "too few replicas responded: %d of %d are needed to see every acknowledged write",
            regularReaders(), replicaCount()));
  }

  /// Returns the consistency level to report in the receipt of a write for which this replica runs
  /// no Paxos round. There are two such cases:
  ///
  /// - An unconditional write is `eventual`, except for a delete that has read enough replicas to
  ///   find all acknowledged values, which is `regular`.
  /// - The retry of a conditional write that an earlier attempt has applied is `linearizable`,
  ///   unless the table's quorums need more than a majority for that. It is then `eventual`,
  ///   because the earlier attempt may have reached only a majority.
  Level.Kind writeLevel(NodeCall call) {
    if (needsPaxos(call)) {
      int needed = Math.max(decisionReaders(false).wanted(), decisionCopies(true).wanted());
      return needed > majority() ? Level.Kind.EVENTUAL : Level.Kind.LINEARIZABLE;
    }
    if (!(call.request().operation() instanceof Operation.Delete(_, Condition.Always()))
        || !hasRegularReads()
        || table.quorums().conflict() == ConflictPolicy.LAST_WRITER_WINS) {
      return Level.Kind.EVENTUAL;
    }
    boolean isComplete =
        regularReaders() <= writeQuorum(call)
            || (call instanceof DeleteViews.ViewedDelete viewed && viewed.isComplete());
    return isComplete ? Level.Kind.REGULAR : Level.Kind.EVENTUAL;
  }

  /// Returns whether a call must go through Paxos.
  boolean needsPaxos(NodeCall call) {
    return RequestRules.isDecided(RequestShape.of(call.request()), table);
  }
}
