package dev.gamut.redis.lua;

import dev.gamut.redis.protocol.AttemptAborted;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/// Matches a Lua 5.1 pattern by backtracking, within a budget of steps. LuaJ's own matcher cannot
/// be interrupted, and some patterns take exponential time.
final class LuaPattern {
  private static final int STEPS_MAX = 50_000_000;
  private static final int CAPTURES_MAX = 32;
  private static final int DEPTH_MAX = 200;

  /// Special lengths of a capture.
  private static final int OPEN = -1;

  private static final int POSITION = -2;

  private final LuaString text;
  private final LuaString pattern;
  private final int[] starts = new int[CAPTURES_MAX];
  private final int[] lengths = new int[CAPTURES_MAX];
  private int captures;
  private int steps;
  private int depth;

  LuaPattern(LuaString text, LuaString pattern) {
    this.text = text;
    this.pattern = pattern;
  }

  boolean isAnchored() {
    return symbol(0) == '^';
  }

  /// Returns where a match that starts at an offset ends, or -1.
  ///
  /// @param patternOffset 1 to skip an anchor
  int matchAt(int offset, int patternOffset) {
    captures = 0;
    return match(offset, patternOffset);
  }

  /// Returns the captures of the last match, or the whole match if there are none.
  LuaValue[] captures(int start, int end) {
    return IntStream.range(0, Math.max(1, captures))
        .mapToObj(i -> capture(i, start, end))
        .toArray(LuaValue[]::new);
  }

  boolean hasCaptures() {
    return captures > 0;
  }

  LuaValue capture(int index, int start, int end) {
    if (index >= captures) {
      if (index > 0) {
        throw new LuaError("invalid capture index");
      }
      return text.substring(start, end);
    }
    return switch (lengths[index]) {
      case OPEN -> throw new LuaError("unfinished capture");
      case POSITION -> LuaValue.valueOf(starts[index] + 1);
      default -> text.substring(starts[index], starts[index] + lengths[index]);
    };
  }

  void step() {
    if (++steps > STEPS_MAX) {
      throw new AttemptAborted("took more than 50 million steps to match a pattern");
    }
  }

  /// Returns a byte of the pattern, or -1 beyond its end.
  private int symbol(int index) {
    return index < pattern.length() ? pattern.luaByte(index) : -1;
  }

  private int match(int offset, int item) {
    if (++depth > DEPTH_MAX) {
      throw new LuaError("pattern too complex");
    }
    int end = matchItems(offset, item);
    depth--;
    return end;
  }

  private int matchItems(int from, int firstItem) {
    int offset = from;
    for (int item = firstItem; offset >= 0; ) {
      step();
      int symbol = symbol(item);
      int second = symbol(item + 1);
      if (symbol < 0 || (symbol == '$' && second < 0)) {
        return symbol < 0 || offset == text.length() ? offset : -1;
      }
      if (symbol == '(' || symbol == ')') {
        return symbol == '(' ? open(offset, item) : close(offset, item);
      }
      if (symbol == '%' && second == 'b') {
        offset = balanced(offset, item + 2);
        item += 4;
      } else if (symbol == '%' && second == 'f') {
        offset = frontier(offset, item + 2);
        item = classEnd(item + 2);
      } else if (symbol == '%' && second >= '0' && second <= '9') {
        offset = repeated(offset, second - '1');
        item += 2;
      } else {
        int end = classEnd(item);
        if ("?*+-".indexOf(symbol(end)) >= 0) {
          return quantified(offset, item, end);
        }
        offset = accepts(offset, item, end) ? offset + 1 : -1;
        item = end;
      }
    }
    return -1;
  }

  private int quantified(int offset, int item, int end) {
    int quantifier = symbol(end);
    if (quantifier == '-') {
      for (int next = offset; ; next++) {
        int found = match(next, end + 1);
        if (found >= 0 || !accepts(next, item, end)) {
          return found;
        }
      }
    }
    int count = 0;
    while ((quantifier != '?' || count == 0) && accepts(offset + count, item, end)) {
      count++;
    }
    for (; count >= (quantifier == '+' ? 1 : 0); count--) {
      int found = match(offset + count, end + 1);
      if (found >= 0) {
        return found;
      }
    }
    return -1;
  }

  private int open(int offset, int item) {
    if (captures == CAPTURES_MAX) {
      throw new LuaError("too many captures");
    }
    boolean isPosition = symbol(item + 1) == ')';
    starts[captures] = offset;
    lengths[captures++] = isPosition ? POSITION : OPEN;
    int end = match(offset, item + (isPosition ? 2 : 1));
    captures -= end < 0 ? 1 : 0;
    return end;
  }

  private int close(int offset, int item) {
    int index = captures - 1;
    while (index >= 0 && lengths[index] != OPEN) {
      index--;
    }
    if (index < 0) {
      throw new LuaError("invalid pattern capture");
    }
    lengths[index] = offset - starts[index];
    int end = match(offset, item + 1);
    if (end < 0) {
      lengths[index] = OPEN;
    }
    return end;
  }

  private int balanced(int offset, int item) {
    if (symbol(item + 1) < 0) {
      throw new LuaError("unbalanced pattern");
    }
    if (offset >= text.length() || text.luaByte(offset) != symbol(item)) {
      return -1;
    }
    int open = 1;
    for (int next = offset + 1; next < text.length(); next++) {
      step();
      open +=
          text.luaByte(next) == symbol(item + 1) ? -1 : text.luaByte(next) == symbol(item) ? 1 : 0;
      if (open == 0) {
        return next + 1;
      }
    }
    return -1;
  }

  private int frontier(int offset, int item) {
    if (symbol(item) != '[') {
      throw new LuaError("a frontier pattern must be followed by '['");
    }
    int end = classEnd(item);
    int before = offset == 0 ? 0 : text.luaByte(offset - 1);
    int next = offset == text.length() ? 0 : text.luaByte(offset);
    return !isInSet(before, item, end) && isInSet(next, item, end) ? offset : -1;
  }

  private int repeated(int offset, int index) {
    if (index < 0 || index >= captures || lengths[index] == OPEN) {
      throw new LuaError("invalid capture index");
    }
    int length = lengths[index];
    steps += Math.max(0, length) / 16;
    return length >= 0
            && length <= text.length() - offset
            && LuaString.equals(text, starts[index], text, offset, length)
        ? offset + length
        : -1;
  }

  /// Returns the end of the character class that starts at an index.
  private int classEnd(int item) {
    if (symbol(item) == '%') {
      if (symbol(item + 1) < 0) {
        throw new LuaError("malformed pattern (ends with '%')");
      }
      return item + 2;
    }
    if (symbol(item) != '[') {
      return item + 1;
    }
    int next = symbol(item + 1) == '^' ? item + 2 : item + 1;
    do {
      step();
      if (symbol(next) < 0) {
        throw new LuaError("malformed pattern (missing ']')");
      }
      next += symbol(next) == '%' ? 2 : 1;
    } while (symbol(next) != ']');
    return next + 1;
  }

  private boolean accepts(int offset, int item, int end) {
    step();
    if (offset >= text.length()) {
      return false;
    }
    int next = text.luaByte(offset);
    return switch (symbol(item)) {
      case '.' -> true;
      case '%' -> isInClass(next, symbol(item + 1));
      case '[' -> isInSet(next, item, end);
      default -> symbol(item) == next;
    };
  }

  private boolean isInSet(int character, int item, int end) {
    boolean isNegated = symbol(item + 1) == '^';
    for (int next = item + (isNegated ? 2 : 1); next < end - 1; next++) {
      step();
      boolean isIn;
      if (symbol(next) == '%') {
        isIn = isInClass(character, symbol(++next));
      } else if (symbol(next + 1) == '-' && next + 2 < end - 1) {
        isIn = symbol(next) <= character && character <= symbol(next + 2);
        next += 2;
      } else {
        isIn = symbol(next) == character;
      }
      if (isIn) {
        return !isNegated;
      }
    }
    return isNegated;
  }

  private static boolean isInClass(int character, int name) {
    boolean isUpper = name >= 'A' && name <= 'Z';
    int lower = isUpper ? name + ('a' - 'A') : name;
    if ("acdlpsuwxz".indexOf(lower) < 0) {
      return character == name;
    }
    boolean isIn =
        character < 0x80
            && switch (lower) {
              case 'a' -> Character.isLetter(character);
              case 'c' -> Character.isISOControl(character);
              case 'd' -> Character.isDigit(character);
              case 'l' -> Character.isLowerCase(character);
              case 'p' ->
                  character > ' ' && character < 0x7f && !Character.isLetterOrDigit(character);
              case 's' -> character == ' ' || (character >= '\t' && character <= '\r');
              case 'u' -> Character.isUpperCase(character);
              case 'w' -> Character.isLetterOrDigit(character);
              case 'x' -> HexFormat.isHexDigit(character);
              default -> character == 0;
            };
    return isIn != isUpper;
  }
}
