package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.model.Limits;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A command that works on the keys of a database.
///
/// @param arity how many words it has, its name included; negative for at least so many
/// @param needsExecutor whether it is available only in a database with an ordered executor
public record RedisCommand(
    String name, int arity, boolean writes, boolean needsExecutor, Keys keys, Body body) {
  /// Commands with several keys that are also useful if they are not atomic.
  private static final Set<String> DIVISIBLE =
      Set.of("del", "unlink", "exists", "touch", "mget", "mset");

  private static final Set<String> REPLACING = Set.of("set", "setex", "psetex", "mset");

  /// The implementation of a command.
  public interface Body {
    /// @throws RedisError before anything is changed
    Resp run(RedisCommandContext execution, RedisArguments arguments);
  }

  /// Which words are keys.
  ///
  /// @param first 0 for none
  /// @param last negative to count from the end
  /// @param countAt the word that says how many more keys follow it; 0 for none
  public record Keys(int first, int last, int step, int countAt) {
    static final Keys NONE = new Keys(0, 0, 0, 0);
    static final Keys ONE = new Keys(1, 1, 1, 0);
    static final Keys SECOND = new Keys(2, 2, 1, 0);
    static final Keys TWO = new Keys(1, 2, 1, 0);
    static final Keys ALL = new Keys(1, -1, 1, 0);
    static final Keys ALL_BUT_LAST = new Keys(1, -2, 1, 0);
    static final Keys PAIRS = new Keys(1, -1, 2, 0);
    static final Keys COUNTED = new Keys(0, 0, 0, 1);
    static final Keys COUNTED_SECOND = new Keys(0, 0, 0, 2);
    static final Keys ONE_AND_COUNTED = new Keys(1, 1, 1, 2);

    /// Returns the keys among the words. An invalid count names none: the command rejects it.
    public List<Bytes> of(List<Bytes> words) {
      if (this.equals(ONE)) {
        return words.subList(1, 2);
      }
      List<Bytes> keys = new ArrayList<>(1);
      int end = Math.min(last < 0 ? words.size() + last : last, words.size() - 1);
      for (int i = first; first > 0 && i <= end; i += step) {
        keys.add(words.get(i));
      }
      Long count = countAt == 0 ? null : RedisNumbers.integerOrNull(words.get(countAt));
      if (count != null && count > 0 && count < words.size() - countAt) {
        keys.addAll(words.subList(countAt + 1, countAt + 1 + count.intValue()));
      }
      return keys;
    }
  }

  RedisCommand withBody(Body other) {
    return new RedisCommand(name, arity, writes, needsExecutor, keys, other);
  }

  /// Rejects a command with the wrong number of words.
  public static void requireArity(String name, int arity, List<Bytes> words) {
    if (arity < 0 ? words.size() < -arity : words.size() != arity) {
      throw RedisError.arity(name);
    }
  }

  /// Rejects a key that a table cannot store.
  public static void requireValid(Bytes key) {
    RedisError.require(!key.isEmpty(), "a key cannot be empty in Gamut");
    RedisError.require(
        key.length() <= Limits.KEY_SIZE_MAX, "a key is limited to 4,096 bytes in Gamut");
  }

  /// Returns whether the command may run for one key at a time where it cannot be atomic.
  public boolean isDivisible() {
    return DIVISIBLE.contains(name);
  }

  /// Returns whether the command usually needs nothing of what its keys hold.
  public boolean replaces() {
    return REPLACING.contains(name);
  }

  /// Returns whether the command runs a Lua script.
  public boolean isScript() {
    return name.startsWith("eval");
  }

  /// Returns whether the command may wait for another client.
  public boolean mayBlock() {
    return name.startsWith("bl")
        || name.startsWith("br")
        || name.startsWith("bz")
        || name.startsWith("xread");
  }
}
