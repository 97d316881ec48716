package dev.gamut.redis.data;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import java.util.HashSet;
import java.util.Set;

/// The clock of one attempt to run commands. All times are in milliseconds.
public final class RedisAttemptClock {
  private final long nowMillis;
  private final long stampLeadMillis;
  private final long tableTtlMillis;

  /// Whether all nodes can store a TTL above ten years.
  private boolean allowsLongTtls;

  private final boolean revisesStreams;

  /// The deadlines that commands gave as a TTL.
  private final Set<Long> relativeDeadlines = new HashSet<>();

  /// @param nowMillis since 1970, by the clock of this machine
  /// @param stampLeadMillis how far version stamps, and so expiration times, are ahead of that
  /// @param tableTtlMillis the TTL of new keys in the table; 0 for none
  public RedisAttemptClock(
      long nowMillis, long stampLeadMillis, long tableTtlMillis, ClusterVersion version) {
    this.nowMillis = nowMillis;
    this.stampLeadMillis = stampLeadMillis;
    this.tableTtlMillis = tableTtlMillis;
    this.allowsLongTtls = version.isAtLeast(ClusterVersion.V0_6);
    this.revisesStreams = version.isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns whether all nodes maintain [CollectionHeader#revision].
  boolean revisesStreams() {
    return revisesStreams;
  }

  public long nowMillis() {
    return nowMillis;
  }

  /// Returns the deadline of a TTL that starts now.
  ///
  /// @throws ArithmeticException if it overflows
  public long deadlineAfter(long ttlMillis) {
    long deadline = Math.addExact(nowMillis, ttlMillis);
    relativeDeadlines.add(deadline);
    return deadline;
  }

  /// Returns the current time on the time scale of version stamps.
  public long stampMillis() {
    return nowMillis + stampLeadMillis;
  }

  /// Returns the expiration time to send with a put, or 0 to send only a TTL. A new TTL counts from
  /// the leader's stamp, so that clock skew between nodes cannot shorten a lock's lease.
  long expirationTime(long deadline) {
    return deadline == 0 || relativeDeadlines.contains(deadline)
        ? 0
        : nowMillis + ttlUntil(deadline) + stampLeadMillis;
  }

  /// When an item ends; 0 for never.
  long deadlineOf(Item.Sibling item) {
    // This node may not know yet that the cluster version has risen.
    allowsLongTtls |= item.value().hasLongTtl();
    return item.value().expires() ? item.deadlineMillis() - stampLeadMillis : 0;
  }

  /// When a key ends that is made now without a time of its own; 0 for never.
  long usualDeadline() {
    return tableTtlMillis == 0 ? 0 : deadlineAfter(tableTtlMillis);
  }

  /// As a put says an end.
  long ttlUntil(long deadline) {
    long ttlMax = allowsLongTtls ? Value.STORED_TTL_MILLIS_MAX : Limits.TTL_MILLIS_MAX;
    return deadline == 0 ? Value.FOREVER : Math.clamp(deadline - nowMillis, 1, ttlMax);
  }
}
