package dev.gamut.gateway.redis;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// A command that is typed as a line, as with `telnet`: words with blanks between them, or in
/// quotes. In double quotes a backslash begins `\n`, `\r`, `\t` or `\xHH`.
final class InlineCommand {
  private static final String UNBALANCED = "unbalanced quotes in request";

  private InlineCommand() {}

  /// @param line a character for each byte
  static List<Bytes> words(String line) throws MalformedException {
    List<Bytes> words = new ArrayList<>();
    ByteWriter word = new ByteWriter(line.length());
    int at = 0;
    while (at < line.length()) {
      char first = line.charAt(at);
      if (Character.isWhitespace(first)) {
        at++;
        continue;
      }
      if (first == '"' || first == '\'') {
        at = quoted(line, at, word);
      } else {
        for (; !isEnd(line, at); at++) {
          word.u8(line.charAt(at));
        }
      }
      // An exact copy, because the memory budget counts only the length of a word.
      words.add(word.toBytes());
      word.clear();
    }
    return words;
  }

  private static boolean isEnd(String line, int at) {
    return at == line.length() || Character.isWhitespace(line.charAt(at));
  }

  /// Returns where the word ends.
  private static int quoted(String line, int from, ByteWriter word) throws MalformedException {
    char quote = line.charAt(from);
    int at = from + 1;
    while (at < line.length() && line.charAt(at) != quote) {
      boolean escapes =
          line.charAt(at) == '\\'
              && at + 1 < line.length()
              && (quote == '"' || line.charAt(at + 1) == quote);
      if (escapes) {
        at = escaped(line, at + 1, word);
      } else {
        word.u8(line.charAt(at++));
      }
    }
    if (at == line.length() || !isEnd(line, at + 1)) {
      throw new MalformedException(UNBALANCED);
    }
    return at + 1;
  }

  private static int escaped(String line, int at, ByteWriter word) {
    char next = line.charAt(at);
    if (next == 'x'
        && at + 2 < line.length()
        && line.substring(at + 1, at + 3).chars().allMatch(HexFormat::isHexDigit)) {
      word.u8(HexFormat.fromHexDigits(line, at + 1, at + 3));
      return at + 3;
    }
    int known = "nrt".indexOf(next);
    word.u8(known < 0 ? next : "\n\r\t".charAt(known));
    return at + 1;
  }
}
