package dev.gamut.importing.records;

/// Reports that an input file cannot be read with the given settings.
public final class InputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String remedy;

  InputException(String message, String remedy) {
    super(message);
    this.remedy = remedy;
  }

  /// Returns what the user can do; empty if there is no advice.
  public String remedy() {
    return remedy;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
