package dev.gamut.redis.protocol;

import dev.gamut.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/// The words of a command, read one after the other behind its name.
public final class RedisArguments {
  /// No option is longer.
  private static final int WORD_LENGTH_MAX = 128;

  private final List<Bytes> words;
  private int next = 1;

  public RedisArguments(List<Bytes> words) {
    this.words = words;
  }

  /// In small letters, and cut where it is too long for a name.
  public static String word(Bytes bytes) {
    int length = Math.min(bytes.length(), WORD_LENGTH_MAX);
    return new String(bytes.array(), bytes.offset(), length, StandardCharsets.ISO_8859_1)
        .toLowerCase(Locale.ROOT);
  }

  /// Returns all words, including the name.
  public List<Bytes> words() {
    return words;
  }

  public String command() {
    return word(words.getFirst());
  }

  public int left() {
    return words.size() - next;
  }

  public boolean hasNext() {
    return left() > 0;
  }

  public Bytes next() {
    RedisError.requireSyntax(hasNext());
    return words.get(next++);
  }

  public String nextWord() {
    return word(next());
  }

  /// Whether the next word is this option; then it is read.
  public boolean take(String option) {
    boolean isThere = hasNext() && word(words.get(next)).equals(option);
    next += isThere ? 1 : 0;
    return isThere;
  }

  public long nextInteger() {
    return nextInteger(RedisNumbers.NO_INTEGER);
  }

  public long nextInteger(String otherwise) {
    return RedisNumbers.integer(next(), otherwise);
  }

  public long nextAtLeast(long least, String otherwise) {
    long value = nextInteger(otherwise);
    RedisError.require(value >= least, otherwise);
    return value;
  }

  public List<Bytes> next(long count) {
    RedisError.requireSyntax(count <= left());
    next += (int) count;
    return words.subList(next - (int) count, next);
  }

  public List<Bytes> rest() {
    return next(left());
  }

  public void requirePairs() {
    if (left() % 2 != 0) {
      throw RedisError.arity(command());
    }
  }

  public void end() {
    RedisError.requireSyntax(!hasNext());
  }
}
