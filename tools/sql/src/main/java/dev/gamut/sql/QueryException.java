package dev.gamut.sql;

/// An expected failure of a SQL statement, with its remedy.
public final class QueryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The class of a failure.
  public enum Kind {
    /// The statement refers to a table that does not exist, or reads too much data.
    REFUSED,
    /// The statement or an argument is invalid.
    USAGE,
    /// DuckDB or the data is unavailable.
    UNAVAILABLE
  }

  private final Kind kind;
  private final String remedy;

  private QueryException(Kind kind, String message, String remedy) {
    super(message);
    this.kind = kind;
    this.remedy = remedy;
  }

  static QueryException refused(String message, String remedy) {
    return new QueryException(Kind.REFUSED, message, remedy);
  }

  static QueryException usage(String message, String remedy) {
    return new QueryException(Kind.USAGE, message, remedy);
  }

  static QueryException unavailable(String message, String remedy) {
    return new QueryException(Kind.UNAVAILABLE, message, remedy);
  }

  public Kind kind() {
    return kind;
  }

  /// Returns what the user can do; empty if there is no advice.
  public String remedy() {
    return remedy;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
