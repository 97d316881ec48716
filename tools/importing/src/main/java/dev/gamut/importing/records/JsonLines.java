package dev.gamut.importing.records;

import dev.gamut.base.Bytes;
import dev.gamut.importing.records.Encodings.Lines;
import dev.gamut.model.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads JSON Lines, skipping blank lines.
///
/// A line that leaves an object open is joined with the following lines if they complete it.
/// Otherwise it is a malformed record of its own, and the following lines are read separately, so
/// that one truncated line does not cost the records after it.
final class JsonLines implements FileEntries {
  private static final String TOO_LARGE =
      "the object that starts here exceeds " + (FileEntry.SIZE_MAX >> 20) + " MiB";

  private final Lines lines;
  private final Deque<FileEntry> unread = new ArrayDeque<>();
  private long count;

  JsonLines(InputStream in) {
    lines = new Lines(in);
  }

  @Override
  public @Nullable FileEntry next() throws IOException {
    FileEntry first = nextLine();
    if (first == null) {
      return null;
    }
    if (first.text().length() >= FileEntry.SIZE_MAX) {
      return new FileEntry(first.line(), first.text(), TOO_LARGE);
    }
    Nesting nesting = new Nesting();
    return nesting.accepts(first.text()) && nesting.isOpen() ? join(first, nesting) : first;
  }

  private FileEntry join(FileEntry first, Nesting nesting) throws IOException {
    List<FileEntry> following = new ArrayList<>();
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    joined.writeBytes(first.text().toByteArray());
    while (nesting.isOpen()) {
      FileEntry line = nextLine();
      if (line == null) {
        break;
      }
      boolean fits = joined.size() < FileEntry.SIZE_MAX;
      if (!nesting.accepts(line.text())) {
        following.add(line);
        break;
      }
      if (fits) {
        following.add(line);
        joined.writeBytes(withoutIndent(line.text()).toByteArray());
      }
    }
    Bytes record = Bytes.wrap(joined.toByteArray());
    if (record.length() >= FileEntry.SIZE_MAX) {
      if (nesting.isBroken) {
        unread.addFirst(following.getLast());
      }
      return new FileEntry(first.line(), record, TOO_LARGE);
    }
    if (!nesting.isOpen() && !nesting.isBroken) {
      return FileEntry.of(first.line(), record);
    }
    following.reversed().forEach(unread::addFirst);
    return first;
  }

  private @Nullable FileEntry nextLine() throws IOException {
    if (!unread.isEmpty()) {
      return unread.removeFirst();
    }
    for (Bytes line = lines.next(); line != null; line = lines.next()) {
      count++;
      if (!withoutIndent(line).isEmpty()) {
        return FileEntry.of(count, line);
      }
    }
    return null;
  }

  private static Bytes withoutIndent(Bytes line) {
    int start = 0;
    while (start < line.length() && (line.get(start) == ' ' || line.get(start) == '\t')) {
      start++;
    }
    return line.slice(start, line.length());
  }

  /// Follows the brackets of one object through its lines.
  private static final class Nesting {
    private int depth;
    private boolean isBroken;

    /// The last byte outside strings that is not white space; 0 before the first.
    private int last;

    boolean isOpen() {
      return depth > 0;
    }

    /// Returns whether the object can continue with this line.
    boolean accepts(Bytes line) {
      Bytes text = withoutIndent(line);
      int first = text.get(0);
      boolean expectsValue = last == '{' || last == '[' || last == ',' || last == ':';
      isBroken = last == 0 ? first != '{' : !expectsValue && ",:]}".indexOf(first) < 0;
      boolean isInString = false;
      for (int i = 0; i < text.length() && !isBroken; i++) {
        int each = text.get(i);
        if (isInString) {
          isInString = each != '"';
          i += each == '\\' ? 1 : 0;
        } else if (each != ' ' && each != '\t') {
          isInString = each == '"';
          depth += each == '{' || each == '[' ? 1 : each == '}' || each == ']' ? -1 : 0;
          last = each;
        }
      }
      isBroken |= isInString || depth > Limits.DOCUMENT_DEPTH_MAX;
      return !isBroken;
    }
  }
}
