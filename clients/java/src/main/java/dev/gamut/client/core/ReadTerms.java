package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.wire.RequestIntent;
import org.jspecify.annotations.Nullable;

/// The parameters of a read, such as its consistency level and timeout.
///
/// @param receiptWanted whether the reply includes a receipt, which describes how it was served
/// @param quorum the number of replicas that must respond; 0 for the table's read quorum. Only
///   leaderless tables accept another value
/// @param timeoutNanos the time limit from submission, including retries
/// @param session the session of the read; null for none
public record ReadTerms(
    Level level,
    boolean receiptWanted,
    int quorum,
    long timeoutNanos,
    @Nullable SessionView session) {
  /// The placeholder settings for operations that read no items.
  public static final ReadTerms NONE = within(Long.MAX_VALUE);

  public ReadTerms {
    Invariant.requireGiven(level, "level");
    Invariant.require(timeoutNanos > 0, "the timeout must be positive: %d ns", timeoutNanos);
    Quorums.requireOfRequest(quorum);
  }

  public ReadTerms(Level level, boolean receiptWanted, int quorum, long timeoutNanos) {
    this(level, receiptWanted, quorum, timeoutNanos, null);
  }

  public ReadTerms(Level level, boolean receiptWanted, long timeoutNanos) {
    this(level, receiptWanted, 0, timeoutNanos);
  }

  /// Returns a copy with another consistency level and timeout, for one of the reads that make up a
  /// call.
  public ReadTerms with(Level part, long nanos) {
    return new ReadTerms(
        Invariant.requireGiven(part, "part"), receiptWanted, quorum, nanos, session);
  }

  /// Returns a copy for a session. A read that specifies no level gets the `session` level.
  public ReadTerms in(SessionView one) {
    Invariant.requireGiven(one, "one");
    Level ofSession = level.equals(Level.OF_TABLE) ? Level.session() : level;
    return with(ofSession, timeoutNanos).with(CallAttributes.of(session).in(one));
  }

  /// Returns whether the application chose this read's consistency level and quorum, or the client
  /// derives them from the table's settings, and for which purpose.
  public RequestIntent intent() {
    return CallAttributes.of(session).intent();
  }

  public ReadTerms withIntent(RequestIntent intent) {
    Invariant.requireGiven(intent, "intent");
    return with(CallAttributes.of(session).with(intent));
  }

  private ReadTerms with(CallAttributes attributes) {
    return new ReadTerms(level, receiptWanted, quorum, timeoutNanos, attributes.component());
  }

  /// Returns a copy with the consistency level and quorum that a table requires to see all
  /// acknowledged writes, if [#intent] requests that; otherwise returns these terms. It is called
  /// for each attempt, because a migration can change the table's strategy between attempts.
  ///
  /// @param isSingleKey false for a scan or query, which Paxos does not serve
  public ReadTerms resolvedFor(TableSpec table, boolean isSingleKey) {
    Invariant.requireGiven(table, "table");
    if (intent() != RequestIntent.ALL_ACKNOWLEDGED) {
      return this;
    }
    boolean isDecided = table.quorums().conditionalOnly();
    if (table.strategy().ordersWrites() || (isDecided && isSingleKey)) {
      return new ReadTerms(Level.linearizable(), receiptWanted, 0, timeoutNanos, session);
    }
    int replicas = table.replicaCount();
    int readers = isDecided ? replicas / 2 + 1 : GuaranteedCopies.regularReaders(table);
    if (!isSingleKey
        && !table.strategy().isOfSites()
        && table.quorums().conflict() != ConflictPolicy.COUNTER) {
      // During a fault, a majority acknowledges a conditional write even if W is higher.
      readers = Math.max(readers, replicas - replicas / 2);
    }
    return new ReadTerms(Level.OF_TABLE, receiptWanted, readers, timeoutNanos, session);
  }

  /// Returns terms for a read that observes every acknowledged write, under any strategy and
  /// whatever the table's default level and read quorum.
  public static ReadTerms allAcknowledged(long timeoutNanos) {
    return within(timeoutNanos).withIntent(RequestIntent.ALL_ACKNOWLEDGED);
  }

  public static ReadTerms within(long timeoutNanos) {
    return new ReadTerms(Level.OF_TABLE, false, 0, timeoutNanos);
  }

  /// Returns whether a follower may serve the read, provided that it has the session's writes.
  public boolean includesSessionLevel() {
    for (Level.Rung rung : level.rungs()) {
      if (rung.kind() == Level.Kind.SESSION || rung.kind() == Level.Kind.BOUNDED) {
        return true;
      }
    }
    return false;
  }
}
