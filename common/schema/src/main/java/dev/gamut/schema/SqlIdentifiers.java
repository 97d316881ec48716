package dev.gamut.schema;

/// The rules for the names of columns and struct fields.
public final class SqlIdentifiers {
  private SqlIdentifiers() {}

  /// Returns a name as a quoted SQL identifier.
  public static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /// Returns the form in which Spark compares identifiers: it ignores the case of all letters.
  public static String foldUnicode(String name) {
    StringBuilder folded = new StringBuilder();
    name.codePoints()
        .forEach(
            each -> folded.appendCodePoint(Character.toLowerCase(Character.toUpperCase(each))));
    return folded.toString();
  }

  /// Returns the form in which DuckDB compares identifiers: it ignores the case of ASCII letters.
  public static String fold(String name) {
    char[] letters = name.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      letters[i] = letters[i] < 0x80 ? Character.toLowerCase(letters[i]) : letters[i];
    }
    return new String(letters);
  }
}
