package dev.gamut.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The lexical rules of DuckDB's SQL: quoting, comments, and where a statement ends.
final class SqlText {
  private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$(?:[A-Za-z_]\\w*)?\\$");

  private SqlText() {}

  /// A word, a quoted identifier or string, or one other character.
  ///
  /// @param text without quotes
  record Token(String text, boolean isQuoted, int start, int end) {
    boolean is(String word) {
      return !isQuoted && text.equalsIgnoreCase(word);
    }
  }

  static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  /// Returns the non-empty parts between separators outside parentheses, without the comments and
  /// white space around them.
  static List<String> split(String sql, String separator) {
    List<String> parts = new ArrayList<>();
    int depth = 0;
    int start = -1;
    int end = 0;
    for (Token token : tokens(sql)) {
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      if (depth != 0 || !token.is(separator)) {
        start = start < 0 ? token.start() : start;
        end = token.end();
      } else if (start >= 0) {
        parts.add(sql.substring(start, end));
        start = -1;
      }
    }
    if (start >= 0) {
      parts.add(sql.substring(start, end));
    }
    return parts;
  }

  /// Returns the tokens without comments. An unterminated quote extends to the end of the text.
  static List<Token> tokens(String sql) {
    List<Token> tokens = new ArrayList<>();
    int at = 0;
    while (at < sql.length()) {
      if (isSpace(sql.charAt(at))) {
        at++;
      } else if (sql.startsWith("--", at)) {
        at = indexAfter(sql, "\n", at);
      } else if (sql.startsWith("/*", at)) {
        at = endOfComment(sql, at);
      } else {
        tokens.add(tokenAt(sql, at));
        at = tokens.getLast().end();
      }
    }
    return tokens;
  }

  private static Token tokenAt(String sql, int start) {
    char first = sql.charAt(start);
    if (first == '\'' || first == '"') {
      return quoted(sql, start, start);
    }
    if (sql.regionMatches(true, start, "e'", 0, 2)) {
      return quoted(sql, start, start + 1);
    }
    Matcher tag = DOLLAR_QUOTE.matcher(sql).region(start, sql.length());
    if (tag.lookingAt()) {
      int end = indexAfter(sql, tag.group(), tag.end());
      return new Token(sql.substring(start, end).replace(tag.group(), ""), true, start, end);
    }
    int end = start + 1;
    while (isWordPart(first) && end < sql.length() && isWordPart(sql.charAt(end))) {
      end++;
    }
    return new Token(sql.substring(start, end), false, start, end);
  }

  /// @param open the index of the opening quote; after `start` in a string with backslash escapes
  private static Token quoted(String sql, int start, int open) {
    char quote = sql.charAt(open);
    StringBuilder text = new StringBuilder();
    int at = open + 1;
    while (at < sql.length()) {
      char c = sql.charAt(at++);
      boolean isEscape =
          at < sql.length() && (c == quote ? sql.charAt(at) == quote : c == '\\' && open > start);
      if (c == quote && !isEscape) {
        break;
      }
      text.append(isEscape ? sql.charAt(at++) : c);
    }
    return new Token(text.toString(), true, start, at);
  }

  /// Block comments nest.
  private static int endOfComment(String sql, int start) {
    int depth = 0;
    int at = start;
    do {
      int step = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
      depth += step;
      at += step == 0 ? 1 : 2;
    } while (depth > 0 && at < sql.length());
    return at;
  }

  private static int indexAfter(String sql, String end, int from) {
    int at = sql.indexOf(end, from);
    return at < 0 ? sql.length() : at + end.length();
  }

  /// DuckDB also skips no-break spaces, zero-width spaces and byte order marks.
  private static boolean isSpace(char c) {
    return Character.isWhitespace(c)
        || Character.isSpaceChar(c)
        || (c >= 0x200b && c <= 0x200f)
        || c == 0x2060
        || c == 0xfeff;
  }

  private static boolean isWordPart(char c) {
    return (c >= 0x80 && !isSpace(c)) || c == '_' || c == '$' || Character.isLetterOrDigit(c);
  }
}
