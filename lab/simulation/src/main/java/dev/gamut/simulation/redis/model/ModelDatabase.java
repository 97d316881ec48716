package dev.gamut.simulation.redis.model;

import dev.gamut.redis.protocol.Resp;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys of one client as Redis 7.0 would have them. It shares no code with Gamut's commands.
public final class ModelDatabase {
  final NavigableMap<String, ModelValue> values = new TreeMap<>();

  /// The time does not advance, see [RedisReplyMatcher#SLACK_MILLIS].
  final long nowMillis;

  /// The keys that were written since [#watch], and the streams whose groups may have been.
  final Set<String> touched = new HashSet<>();

  final Set<String> regrouped = new HashSet<>();
  boolean isUndetermined;

  /// The watched keys with their values at that time.
  private final Map<String, String> watched = new TreeMap<>();

  /// What has happened to a watched key.
  public enum KeyChange {
    NONE,
    /// Only consumer groups were used.
    GROUPS,
    /// A missing key or a stream was written, and is as before.
    REVERTED,
    WRITTEN;

    public boolean isWrite() {
      return this == REVERTED || this == WRITTEN;
    }
  }

  public ModelDatabase(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  /// Applies a command, and returns how its reply differs from the expected one, or null.
  public @Nullable String apply(List<String> words, Resp reply) {
    Object actual = RedisReplyMatcher.decode(reply);
    Object expected = run(words, actual);
    return RedisReplyMatcher.matches(expected, actual)
        ? null
        : words
            + " returned "
            + (reply instanceof Resp.Fault ? reply : actual)
            + " instead of "
            + expected;
  }

  /// Applies a command whose reply was lost.
  public void applyUnobserved(List<String> words) {
    var _ = run(words, null);
  }

  /// Returns whether a command with a random effect, such as `SPOP`, has lost its reply.
  public boolean isUndetermined() {
    return isUndetermined;
  }

  Object run(List<String> words, @Nullable Object actual) {
    Object expected;
    try {
      expected = CommandModels.ALL.run(new ModelCommandInvocation(this, words, actual));
    } catch (ModelCommandInvocation.Rejected e) {
      expected = new RedisReplyMatcher.ErrorCode(String.valueOf(e.getMessage()));
    }
    values.values().removeIf(ModelValue::isEmptyCollection);
    watched.keySet().stream().filter(this::differs).forEach(touched::add);
    return expected;
  }

  private boolean differs(String key) {
    return !String.valueOf(values.get(key)).equals(watched.get(key));
  }

  /// Replaces the watched keys.
  public void watch(List<String> keys) {
    watched.clear();
    touched.clear();
    regrouped.clear();
    keys.forEach(key -> watched.put(key, String.valueOf(values.get(key))));
  }

  /// Stops watching, and returns the greatest change of a watched key.
  public KeyChange endWatch() {
    KeyChange change =
        watched.keySet().stream()
            .map(this::changeOf)
            .max(Comparator.naturalOrder())
            .orElse(KeyChange.NONE);
    watched.clear();
    return change;
  }

  private KeyChange changeOf(String key) {
    ModelValue value = values.get(key);
    if (!touched.contains(key)) {
      return regrouped.contains(key) ? KeyChange.GROUPS : KeyChange.NONE;
    }
    return (value == null || value.type.equals("stream")) && !differs(key)
        ? KeyChange.REVERTED
        : KeyChange.WRITTEN;
  }
}
