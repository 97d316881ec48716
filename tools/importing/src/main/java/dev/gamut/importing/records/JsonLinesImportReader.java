package dev.gamut.importing.records;

import dev.gamut.base.Bytes;
import dev.gamut.importing.records.FileEncodingDetector.Lines;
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
final class JsonLinesImportReader implements ImportRecordReader {
  private static final String TOO_LARGE =
      "the object that starts here exceeds " + (ImportRecord.SIZE_MAX >> 20) + " MiB";

  private final Lines lines;
  private final Deque<ImportRecord> unread = new ArrayDeque<>();
  private long count;

  JsonLinesImportReader(InputStream in) {
    lines = new Lines(in);
  }

  @Override
  public @Nullable ImportRecord next() throws IOException {
    ImportRecord first = nextLine();
    if (first == null) {
      return null;
    }
    if (first.text().length() >= ImportRecord.SIZE_MAX) {
      return new ImportRecord(first.line(), first.text(), TOO_LARGE);
    }
    Nesting nesting = new Nesting();
    return nesting.accepts(first.text()) && nesting.isOpen() ? join(first, nesting) : first;
  }

  private ImportRecord join(ImportRecord first, Nesting nesting) throws IOException {
    List<ImportRecord> following = new ArrayList<>();
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    joined.writeBytes(first.text().toByteArray());
    while (nesting.isOpen()) {
      ImportRecord line = nextLine();
      if (line == null) {
        break;
      }
      boolean fits = joined.size() < ImportRecord.SIZE_MAX;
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
    if (record.length() >= ImportRecord.SIZE_MAX) {
      if (nesting.isBroken) {
        unread.addFirst(following.getLast());
      }
      return new ImportRecord(first.line(), record, TOO_LARGE);
    }
    if (!nesting.isOpen() && !nesting.isBroken) {
      return ImportRecord.of(first.line(), record);
    }
    following.reversed().forEach(unread::addFirst);
    return first;
  }

  private @Nullable ImportRecord nextLine() throws IOException {
    if (!unread.isEmpty()) {
      return unread.removeFirst();
    }
    for (Bytes line = lines.next(); line != null; line = lines.next()) {
      count++;
      if (!withoutIndent(line).isEmpty()) {
        return ImportRecord.of(count, line);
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
