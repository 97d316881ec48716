package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Quorums;
import dev.gamut.model.Value;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The options of a write: condition, deadline, receipt, quorum and time to live (TTL). Immutable
/// and thread-safe.
///
/// ```java
/// WriteOptions once = WriteOptions.ifAbsent().within(Duration.ofSeconds(1));
/// ```
///
/// @param condition the condition that the item must satisfy when the write is applied
/// @param deadline the time limit of the call, including retries; null for the table handle's
///   deadline (five seconds by default, see [Table#within])
/// @param receipt whether the result includes a receipt
/// @param quorum for a leaderless table, the number of replicas that must store the write durably
///   before it is acknowledged; 0 for the table's write quorum
/// @param ttl the TTL of the written value; zero for no expiration, null for the table's TTL
public record WriteOptions(
    Condition condition,
    @Nullable Duration deadline,
    boolean receipt,
    int quorum,
    @Nullable Duration ttl) {
  /// The options of an unconditional write with the table's deadline, quorum and TTL.
  public static final WriteOptions DEFAULT =
      new WriteOptions(new Condition.Always(), null, false, 0);

  /// Creates write options and validates the quorum and the TTL.
  public WriteOptions {
    Invariant.requireGiven(condition, "condition");
    Quorums.requireOfRequest(quorum);
    if (ttl != null && !ttl.isZero()) {
      var unused = Value.ttlMillis(ttl);
    }
  }

  /// Creates write options that use the table's TTL.
  public WriteOptions(
      Condition condition, @Nullable Duration deadline, boolean receipt, int quorum) {
    this(condition, deadline, receipt, quorum, null);
  }

  /// Returns the deadline of these options, or five seconds if none is set.
  @Override
  public Duration deadline() {
    return deadline == null ? ClientOptions.USUAL_DEADLINE : deadline;
  }

  /// Returns options for a write that is applied only if the key does not exist.
  public static WriteOptions ifAbsent() {
    return DEFAULT.when(new Condition.Absent());
  }

  /// Returns options for a write that is applied only if the key exists.
  public static WriteOptions ifPresent() {
    return DEFAULT.when(new Condition.Present());
  }

  /// Returns options for a write that is applied only if the item still has the given version
  /// (optimistic locking). [Version#NONE] is equivalent to [#ifAbsent].
  public static WriteOptions ifVersion(Version version) {
    Invariant.requireGiven(version, "version");
    return DEFAULT.when(
        version.equals(Version.NONE) ? new Condition.Absent() : new Condition.VersionIs(version));
  }

  /// Returns options for a compare-and-set: the write is applied only if the key has the given
  /// value. Documents are compared as JSON, ignoring whitespace and field order.
  public static WriteOptions ifValue(Value value) {
    return DEFAULT.when(new Condition.ValueIs(value));
  }

  /// Returns options for a write that replaces exactly the values that an earlier read returned. If
  /// the key has been written since, a leaderless table treats the two writes as concurrent and
  /// keeps the other value as a sibling (subject to its conflict policy); other tables reject the
  /// write.
  ///
  /// @param context the result of [ReadResult#context]
  public static WriteOptions seen(Context context) {
    return DEFAULT.when(new Condition.Seen(context));
  }

  /// Returns a copy of these options with the given condition. An existing fencing token is
  /// retained unless `condition` has its own.
  public WriteOptions when(Condition condition) {
    Invariant.requireGiven(condition, "condition");
    return new WriteOptions(fenced(condition), deadline, receipt, quorum, ttl);
  }

  /// Returns a copy of these options that attaches a fencing token to the write. The write fails
  /// with a [GamutException.FencedException] where a later holder of the lock has already written,
  /// so a paused holder cannot overwrite its successor's data. Other conditions still apply.
  ///
  /// Fencing requires a table with totally ordered writes; leaderless tables do not support it.
  ///
  /// @param lock the name of the lock, 1 to 200 characters
  /// @param token the holder's fencing token, which is positive and increases with each new holder
  public WriteOptions fencedBy(String lock, long token) {
    return when(new Condition.Fenced(lock, token, condition.ofItem()));
  }

  /// Returns a copy of these options that attaches the lock's fencing token to the write. See
  /// [#fencedBy(String, long)].
  public WriteOptions fencedBy(HeldLock lock) {
    Invariant.requireGiven(lock, "lock");
    return fencedBy(lock.name(), lock.fencingToken());
  }

  /// A condition of one item, with the fence of these options.
  Condition fenced(Condition other) {
    return condition instanceof Condition.Fenced(String lock, long token, var unused)
            && !(other instanceof Condition.Fenced)
        ? new Condition.Fenced(lock, token, other)
        : other;
  }

  /// Returns a copy of these options with the given deadline, which includes retries.
  public WriteOptions within(Duration deadline) {
    Invariant.requireGiven(deadline, "deadline");
    return new WriteOptions(condition, deadline, receipt, quorum, ttl);
  }

  /// Returns a copy of these options that requests a receipt. See [WriteResult#receipt].
  public WriteOptions withReceipt() {
    return new WriteOptions(condition, deadline, true, quorum, ttl);
  }

  /// Returns a copy of these options with the given write quorum (W). Only leaderless tables accept
  /// this option. If W is lower than the table's write quorum, reads with the table's read quorum
  /// (R) may temporarily miss the write.
  public WriteOptions quorum(int replicas) {
    return new WriteOptions(condition, deadline, receipt, replicas, ttl);
  }

  /// Returns options for an unconditional write with the given TTL. See [#ttl(Duration)].
  public static WriteOptions expiringAfter(Duration ttl) {
    return DEFAULT.ttl(ttl);
  }

  /// Returns a copy of these options with the given time to live (TTL), which overrides the table's
  /// TTL. Each write of a key sets its TTL again.
  ///
  /// @param ttl the time from the write until the value expires; [Duration#ZERO] for no expiration
  public WriteOptions ttl(Duration ttl) {
    Invariant.requireGiven(ttl, "ttl");
    return new WriteOptions(condition, deadline, receipt, quorum, ttl);
  }

  Value kept(Value value) {
    return ttl == null ? value : value.expiringAfter(ttl);
  }

  /// As the core takes them.
  ///
  /// @param usual what a call may take that does not say so
  static WriteTerms terms(WriteOptions options, Duration usual) {
    Invariant.requireGiven(options, "options");
    Duration deadline = options.deadline == null ? usual : options.deadline;
    return new WriteTerms(options.receipt, options.quorum, deadline.toNanos());
  }
}
