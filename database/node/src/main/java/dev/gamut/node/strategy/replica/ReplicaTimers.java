package dev.gamut.node.strategy.replica;

import dev.gamut.io.Loop;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/// The protocol timers of a replica. Setting a timer cancels the previous one of the same kind.
public final class ReplicaTimers<K extends Enum<K>> {
  private final Loop loop;
  private final Consumer<K> fired;
  private final Map<K, Loop.Timer> timers;

  public ReplicaTimers(Loop loop, Class<K> kinds, Consumer<K> fired) {
    this.loop = loop;
    this.fired = fired;
    this.timers = new EnumMap<>(kinds);
  }

  public void set(K kind, long atNanos) {
    Loop.Timer old = timers.put(kind, loop.schedule(atNanos, () -> fired.accept(kind)));
    if (old != null) {
      old.cancel();
    }
  }

  public void close() {
    timers.values().forEach(Loop.Timer::cancel);
  }
}
