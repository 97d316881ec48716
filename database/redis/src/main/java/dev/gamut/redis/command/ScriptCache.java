package dev.gamut.redis.command;

import dev.gamut.redis.lua.LuaScript;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The scripts that a node knows by their SHA-1 digest. Thread-safe.
///
/// Two nodes merge their caches when they connect, so that scripts survive a rolling restart. Loads
/// and flushes have times of a hybrid logical clock, in microseconds, and a script is retained only
/// if it was loaded after the last flush. A node that has missed a flush therefore cannot undo it.
public final class ScriptCache {
  private static final int TOTAL_SIZE_MAX = 2 << 20;

  /// The most recently used is last.
  private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  private long totalSize;
  private long nowMicros;
  private long flushedMicros;

  /// A script, and when it was last loaded.
  public record Entry(LuaScript script, long loadedMicros) {}

  /// The contents of a cache, least recently used first, and the time of its last flush.
  public record Snapshot(List<Entry> entries, long flushedMicros) {}

  ScriptCache() {}

  /// Advances the clock, unless it is already later.
  public synchronized void advanceTo(long micros) {
    nowMicros = Math.max(nowMicros, micros);
  }

  synchronized @Nullable LuaScript find(String name) {
    Entry entry = entries.get(name);
    return entry == null ? null : entry.script();
  }

  synchronized void add(LuaScript script) {
    merge(script, nowMicros + 1);
  }

  synchronized void flush() {
    mergeFlush(nowMicros + 1);
  }

  /// Returns what a peer merges: first the entries, and then the flush.
  public synchronized Snapshot snapshot() {
    return new Snapshot(List.copyOf(entries.values()), flushedMicros);
  }

  /// Adds a script, unless the cache was flushed after it was loaded.
  public synchronized void merge(LuaScript script, long loadedMicros) {
    advanceTo(loadedMicros);
    Entry own = entries.get(script.name());
    if (loadedMicros > (own == null ? flushedMicros : own.loadedMicros())) {
      entries.put(script.name(), new Entry(script, loadedMicros));
      totalSize += own == null ? LuaScriptCommands.sizeOf(script) : 0;
      while (totalSize > TOTAL_SIZE_MAX) {
        totalSize -= LuaScriptCommands.sizeOf(entries.pollFirstEntry().getValue().script());
      }
    }
  }

  /// Removes the scripts that were loaded before a flush.
  public synchronized void mergeFlush(long micros) {
    advanceTo(micros);
    flushedMicros = Math.max(flushedMicros, micros);
    entries.values().removeIf(each -> each.loadedMicros() <= flushedMicros);
    totalSize =
        entries.values().stream().mapToLong(each -> LuaScriptCommands.sizeOf(each.script())).sum();
  }
}
