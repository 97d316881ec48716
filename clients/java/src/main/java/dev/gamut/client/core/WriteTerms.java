package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.model.Filter;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Returning;
import org.jspecify.annotations.Nullable;

/// The parameters of a write, such as its quorum and timeout.
///
/// @param receiptWanted whether the reply includes a receipt, which describes how it was served
/// @param quorum the number of replicas that must store it durably before it is acknowledged; 0 for
///   the table's write quorum. Only leaderless tables accept another value
/// @param timeoutNanos the time limit from submission, including retries
/// @param session the session of the write; null for none
public record WriteTerms(
    boolean receiptWanted, int quorum, long timeoutNanos, @Nullable SessionView session) {
  public WriteTerms {
    Invariant.require(timeoutNanos > 0, "the timeout must be positive: %d ns", timeoutNanos);
    Quorums.requireOfRequest(quorum);
  }

  public WriteTerms(boolean receiptWanted, int quorum, long timeoutNanos) {
    this(receiptWanted, quorum, timeoutNanos, null);
  }

  /// Returns a copy for a session.
  public WriteTerms in(SessionView one) {
    Invariant.requireGiven(one, "one");
    return with(CallAttributes.of(session).in(one));
  }

  /// Returns when the value of a put expires, see [dev.gamut.wire.Operation.Put]; 0 if its time to
  /// live decides. Nodes of release 0.4.0 and earlier accept only 0.
  public long expiresAtMillis() {
    return CallAttributes.of(session).expiresAtMillis();
  }

  /// Returns a copy for a put whose value expires at the given time.
  public WriteTerms expiringAt(long millis) {
    return with(CallAttributes.of(session).expiringAt(millis));
  }

  /// Returns whether the application chose this write's quorum and condition, or the client derives
  /// them from the table's settings, and for which purpose.
  public RequestIntent intent() {
    return CallAttributes.of(session).intent();
  }

  public WriteTerms withIntent(RequestIntent intent) {
    Invariant.requireGiven(intent, "intent");
    return with(CallAttributes.of(session).with(intent));
  }

  /// Returns the filter that the item must match for the write to be applied, or null for none. In
  /// a transaction, the terms of each part's write specify it.
  public @Nullable Filter fields() {
    return CallAttributes.of(session).fields();
  }

  /// Returns a copy with the given [#fields].
  public WriteTerms ifFields(@Nullable Filter fields) {
    return with(CallAttributes.of(session).ifFields(fields));
  }

  /// Returns the state of its item that the write returns. Unless it is [Returning#NOTHING], decode
  /// the outcome of an applied write with [dev.gamut.wire.ReturnedItem#of].
  public Returning returning() {
    return CallAttributes.of(session).returning();
  }

  /// Returns a copy with the given [#returning()].
  public WriteTerms returning(Returning returning) {
    Invariant.requireGiven(returning, "returning");
    return with(CallAttributes.of(session).with(returning));
  }

  private WriteTerms with(CallAttributes attributes) {
    return new WriteTerms(receiptWanted, quorum, timeoutNanos, attributes.component());
  }

  public static WriteTerms within(long timeoutNanos) {
    return new WriteTerms(false, 0, timeoutNanos);
  }

  /// Converts these terms to `ReadTerms`, the type in which every pending operation holds its
  /// settings. A write specifies no consistency level.
  public ReadTerms inRequest() {
    return new ReadTerms(Level.OF_TABLE, receiptWanted, quorum, timeoutNanos, session);
  }
}
