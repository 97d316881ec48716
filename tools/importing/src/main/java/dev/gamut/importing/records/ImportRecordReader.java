package dev.gamut.importing.records;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// Reads the records of a file in order.
interface ImportRecordReader {
  /// Null after the last.
  @Nullable ImportRecord next() throws IOException;

  /// What has to stand above records that are written into a file of their own; empty for nothing.
  default Bytes head() {
    return Bytes.EMPTY;
  }

  /// A record as a line of such a file.
  default Bytes line(ImportRecord entry) {
    return Bytes.concat(entry.text(), Bytes.utf8("\n"));
  }

  /// How the file was understood, if that was a matter of judgement; otherwise empty.
  default String note() {
    return "";
  }

  /// The objects of a JSON array, or objects that follow each other, each over as many lines as it
  /// likes. They are cut out without a look at what is in them, and put on one line.
  static final class JsonValues implements ImportRecordReader {
    private final String name;
    private final InputStream in;
    private long line = 1;
    private int previous;

    /// Whether an array has begun, and not ended.
    private boolean isOpen;

    JsonValues(String name, InputStream in) {
      this.name = name;
      this.in = new BufferedInputStream(in, 1 << 16);
    }

    @Override
    public @Nullable ImportRecord next() throws IOException {
      for (int c = read(); c >= 0; c = read()) {
        switch (c) {
          case ' ', '\t', '\r', '\n', ',' -> {}
          case '{' -> {
            return object();
          }
          case '[' -> {
            if (isOpen) {
              throw notObjects("an array");
            }
            isOpen = true;
          }
          case ']' -> isOpen = false;
          default -> throw notObjects("`" + (char) c + "`");
        }
      }
      if (isOpen) {
        throw cutOff("the JSON array in " + name + " is not closed: the file is truncated");
      }
      return null;
    }

    private InputException notObjects(String found) {
      return new InputException(
          Text.format(
              "%s was read as JSON, but line %d has %s where an object {…} was expected",
              name, line, found),
          "The input must be a JSON array of objects, or one object per line.");
    }

    private static InputException cutOff(String message) {
      return new InputException(message, "Download or generate the file again.");
    }

    private ImportRecord object() throws IOException {
      ByteArrayOutputStream object = new ByteArrayOutputStream(256);
      object.write('{');
      long begin = line;
      int depth = 1;
      boolean isText = false;
      boolean isLineStart = false;
      while (depth > 0) {
        int c = read();
        if (c < 0) {
          throw cutOff(
              Text.format("%s is truncated in the object that starts in line %d", name, begin));
        }
        if (isText) {
          isText = c != '"';
          if (c == '\\') {
            write(object, c);
            c = read();
          }
        } else {
          isLineStart = c == '\r' || c == '\n' || (isLineStart && (c == ' ' || c == '\t'));
          isText = c == '"';
          depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
        }
        if (isText || !isLineStart) {
          write(object, c);
        }
      }
      return ImportRecord.of(begin, Bytes.wrap(object.toByteArray()));
    }

    private static void write(ByteArrayOutputStream object, int c) {
      if (object.size() < ImportRecord.SIZE_MAX) {
        object.write(c);
      }
    }

    private int read() throws IOException {
      int c = in.read();
      line += (c == '\n' && previous != '\r') || c == '\r' ? 1 : 0;
      previous = c;
      return c;
    }
  }
}
