package dev.gamut.gateway.redis;

import dev.gamut.redis.protocol.Resp;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// The activity of a node's Redis port, for its metrics. Thread-safe.
public final class RedisCounters {
  /// The error codes that are counted separately. Scripts can make up others.
  private static final List<String> CODES = List.of("TRYAGAIN", "UNKNOWN", "NOAUTH", "NOPERM");

  private static final String OTHER = "other";

  final AtomicInteger connections = new AtomicInteger();

  /// The connections whose command waits for another client.
  final AtomicInteger blocked = new AtomicInteger();

  final AtomicInteger subscribers = new AtomicInteger();
  final LongAdder evictions = new LongAdder();
  private final RedisOrigins origins = new RedisOrigins();
  private final LongAdder commands = new LongAdder();
  private final Map<String, LongAdder> errors = new TreeMap<>();

  /// The values at one time.
  ///
  /// @param errors by error code
  public record Snapshot(
      int connections,
      int blocked,
      int subscribers,
      long commands,
      long evictions,
      Map<String, Long> errors) {}

  public RedisCounters() {
    CODES.forEach(code -> errors.put(code, new LongAdder()));
    errors.put(OTHER, new LongAdder());
  }

  void replied(Resp reply) {
    commands.increment();
    if (reply instanceof Resp.Fault(String text)) {
      String code = CODES.stream().filter(text::startsWith).findFirst().orElse(OTHER);
      Objects.requireNonNull(errors.get(code)).increment();
    }
  }

  /// Returns the recent commands by table, for the node's status.
  public RedisOrigins origins() {
    return origins;
  }

  /// Returns the current values.
  public Snapshot snapshot() {
    Map<String, Long> byCode = new TreeMap<>();
    errors.forEach((code, count) -> byCode.put(code, count.sum()));
    return new Snapshot(
        connections.get(),
        blocked.get(),
        subscribers.get(),
        commands.sum(),
        evictions.sum(),
        byCode);
  }
}
