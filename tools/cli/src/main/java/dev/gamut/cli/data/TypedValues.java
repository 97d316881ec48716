package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.cli.CommandException;
import dev.gamut.importing.records.JsonDocuments;
import dev.gamut.model.Limit;
import dev.gamut.model.Limits;
import dev.gamut.model.TimeToLive;
import dev.gamut.model.Value;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;

/// Values as people type them: as they are, `@FILE` for what is in a file, `-` for what comes in.
public final class TypedValues {
  private static final Bytes MARK = Bytes.utf8("\ufeff");

  private TypedValues() {}

  /// The time to live that an option says.
  public static Duration ttl(String text) {
    return ttl("--ttl", text);
  }

  /// A length of time in the same words.
  static Duration ttl(String option, String text) {
    try {
      return TimeToLive.parse(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(option + ": " + e.getMessage(), "");
    }
  }

  /// What a value is to be.
  enum As {
    /// A document if it begins as a JSON object or array does, which it must be then; otherwise
    /// bytes.
    LOOKS,
    DOCUMENT,
    BYTES
  }

  static Value typed(String text, As as) throws IOException {
    Bytes bytes =
        text.equals("-")
            ? read(System.in, "standard input")
            : text.startsWith("@") ? file(Path.of(text.substring(1))) : Bytes.utf8(text);
    return switch (as) {
      case BYTES -> Value.bytes(bytes);
      case LOOKS ->
          looksLikeDocument(bytes)
              ? document(
                  bytes, "looks like JSON but is not valid", "Use --text to store it unchanged.")
              : Value.bytes(bytes);
      case DOCUMENT ->
          document(bytes, "is not a valid JSON document", "Omit --document to store it unchanged.");
    };
  }

  private static Value document(Bytes typed, String what, String remedy) {
    Bytes bytes = withoutMark(typed);
    String error = JsonDocuments.error(bytes);
    if (error != null) {
      throw CommandException.usage(
          "the value " + what + ": " + error,
          (isWithoutQuotes(bytes)
                  ? "The shell removes double quotes, so enclose the value in single quotes. "
                  : "")
              + remedy);
    }
    return new Value(Value.Kind.DOCUMENT, bytes);
  }

  /// Whether it seems to have had quotes before a shell read it, as in `{name:Atlantis}`.
  private static boolean isWithoutQuotes(Bytes bytes) {
    return bytes.length() < Limits.KEY_SIZE_MAX && bytes.toUtf8().matches("\\{\\s*\\w[^\"]*");
  }

  /// Without the byte-order mark that editors of Windows put before UTF-8.
  private static Bytes withoutMark(Bytes bytes) {
    return bytes.startsWith(MARK) ? bytes.slice(MARK.length(), bytes.length()) : bytes;
  }

  private static boolean looksLikeDocument(Bytes typed) {
    Bytes bytes = withoutMark(typed);
    int first = 0;
    while (first < bytes.length() && " \t\r\n".indexOf(bytes.get(first)) >= 0) {
      first++;
    }
    return first < bytes.length() && (bytes.get(first) == '{' || bytes.get(first) == '[');
  }

  private static Bytes file(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      throw CommandException.usage(
          path + " is a directory", "A value of the form @FILE must refer to a file.");
    }
    try (InputStream in = Files.newInputStream(path)) {
      return read(in, path.toString());
    } catch (NoSuchFileException _) {
      throw CommandException.usage(
          "file not found: " + path, "A value that starts with @ is read from a file.");
    }
  }

  /// No more than one byte above the limit, so that a wrong file is refused before it fills memory.
  private static Bytes read(InputStream in, String name) throws IOException {
    byte[] bytes = in.readNBytes(Limits.VALUE_SIZE_MAX + 1);
    if (bytes.length > Limits.VALUE_SIZE_MAX) {
      throw CommandException.usage(
          Limit.VALUE.exceededBy(name), "Split the value across several keys.");
    }
    return Bytes.wrap(bytes);
  }
}
