package dev.gamut.redis.protocol;

import dev.gamut.base.Bytes;
import dev.gamut.model.Limits;

/// A pattern of keys: `*` for any bytes, `?` for one, `[a-c]` and `[^a]` for one of some, and a
/// backslash before what is meant as it is. Matching takes pattern times text at the most.
public record RedisGlobPattern(Bytes pattern) {
  public static final RedisGlobPattern ALL = new RedisGlobPattern(Bytes.utf8("*"));

  private static final int LENGTH_MAX = Limits.KEY_SIZE_MAX;

  public RedisGlobPattern {
    RedisError.require(pattern.length() <= LENGTH_MAX, "a pattern is limited to 4,096 bytes");
  }

  /// What all keys that match begin with.
  public Bytes prefix() {
    int end = 0;
    while (end < pattern.length() && "*?[\\".indexOf(pattern.get(end)) < 0) {
      end++;
    }
    return pattern.slice(0, end);
  }

  public boolean matches(Bytes text) {
    int at = 0;
    int behindStar = -1;
    int starEnd = 0;
    for (int i = 0; i < text.length(); ) {
      if (is(at, '*')) {
        behindStar = ++at;
        starEnd = i;
        continue;
      }
      int next = at < pattern.length() ? step(at, text.get(i) & 0xff) : -1;
      if (next >= 0) {
        at = next;
        i++;
      } else if (behindStar >= 0) {
        at = behindStar;
        i = ++starEnd;
      } else {
        return false;
      }
    }
    while (is(at, '*')) {
      at++;
    }
    return at == pattern.length();
  }

  private boolean is(int at, char special) {
    return at < pattern.length() && pattern.get(at) == special;
  }

  private int unsigned(int at) {
    return pattern.get(at) & 0xff;
  }

  /// Where the pattern goes on if it takes a byte; -1 if it does not.
  private int step(int at, int taken) {
    if (is(at, '[')) {
      return stepClass(at + 1, taken);
    }
    int literal = is(at, '\\') && at + 1 < pattern.length() ? at + 1 : at;
    return is(at, '?') || unsigned(literal) == taken ? literal + 1 : -1;
  }

  private int stepClass(int from, int taken) {
    boolean isNegated = is(from, '^');
    boolean isIn = false;
    int at = isNegated ? from + 1 : from;
    for (; at < pattern.length() && !is(at, ']'); at++) {
      if (is(at, '\\') && at + 1 < pattern.length()) {
        isIn |= unsigned(++at) == taken;
      } else if (is(at + 1, '-') && at + 2 < pattern.length()) {
        int one = unsigned(at);
        at += 2;
        isIn |= taken >= Math.min(one, unsigned(at)) && taken <= Math.max(one, unsigned(at));
      } else {
        isIn |= unsigned(at) == taken;
      }
    }
    return isIn != isNegated ? Math.min(at + 1, pattern.length()) : -1;
  }
}
