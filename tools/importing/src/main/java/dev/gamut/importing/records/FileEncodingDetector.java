package dev.gamut.importing.records;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Detects the character encoding and compression of a file. Byte order marks and the zero bytes of
/// UTF-16 identify an encoding. Code pages cannot be detected, so other text that is not UTF-8 is
/// rejected unless the user specifies its encoding.
final class FileEncodingDetector {
  private static final Charset WINDOWS = Charset.forName("windows-1252");

  private FileEncodingDetector() {}

  /// @param markLength bytes of the byte-order mark
  record Found(Charset charset, int markLength) {}

  /// @param asked null to find out; a mark in the file knows better
  static Found of(String name, byte[] head, @Nullable Charset asked) {
    Found marked = marked(head);
    if (marked != null) {
      return marked;
    }
    if (asked != null) {
      return new Found(asked, 0);
    }
    Charset wide = withoutMark(head);
    if (wide == null) {
      requireUtf8(name, head);
    }
    return new Found(wide == null ? StandardCharsets.UTF_8 : wide, 0);
  }

  private static @Nullable Found marked(byte[] head) {
    if (begins(head, 0xef, 0xbb, 0xbf)) {
      return new Found(StandardCharsets.UTF_8, 3);
    }
    if (begins(head, 0xff, 0xfe, 0, 0)) {
      return new Found(StandardCharsets.UTF_32LE, 4);
    }
    if (begins(head, 0, 0, 0xfe, 0xff)) {
      return new Found(StandardCharsets.UTF_32BE, 4);
    }
    if (begins(head, 0xff, 0xfe)) {
      return new Found(StandardCharsets.UTF_16LE, 2);
    }
    return begins(head, 0xfe, 0xff) ? new Found(StandardCharsets.UTF_16BE, 2) : null;
  }

  static boolean begins(byte[] head, int... bytes) {
    for (int i = 0; i < bytes.length; i++) {
      if (i >= head.length || (head[i] & 0xff) != bytes[i]) {
        return false;
      }
    }
    return true;
  }

  /// The first characters of every format are ASCII, and half of their bytes zero in UTF-16.
  private static @Nullable Charset withoutMark(byte[] head) {
    if (head.length < 4 || (head[0] == 0) == (head[1] == 0) || (head[2] == 0) == (head[3] == 0)) {
      return null;
    }
    return head[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
  }

  /// One damaged line is a matter of that line. But where no letter beyond ASCII is UTF-8, all of
  /// the file is in another encoding.
  private static void requireUtf8(String name, byte[] head) {
    int number = 0;
    int wrong = 0;
    String text = "";
    for (int begin = 0; begin < head.length; ) {
      int end = begin;
      boolean isAscii = true;
      while (end < head.length && head[end] != '\n' && head[end] != '\r') {
        isAscii &= head[end++] >= 0;
      }
      number++;
      boolean isWhole = end < head.length;
      if (!isAscii && isWhole && isUtf8(head, begin, end)) {
        return;
      }
      if (!isAscii && isWhole && wrong == 0) {
        wrong = number;
        text = new String(head, begin, end - begin, WINDOWS);
      }
      begin = end + (end + 1 < head.length && head[end] == '\r' && head[end + 1] == '\n' ? 2 : 1);
    }
    if (wrong > 0) {
      throw new InputException(
          Text.format(
              "%s is not valid UTF-8. Decoded as windows-1252, line %d reads: %s",
              name, wrong, text.length() > 120 ? text.substring(0, 120) + "…" : text),
          "If that is correct, add --encoding windows-1252. Otherwise specify another encoding,"
              + " or save the file as UTF-8.");
    }
  }

  static boolean isUtf8(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] < 0) {
        return isDecodable(bytes, i, to);
      }
    }
    return true;
  }

  private static boolean isDecodable(byte[] bytes, int from, int to) {
    try {
      var _ = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, from, to - from));
      return true;
    } catch (CharacterCodingException _) {
      return false;
    }
  }

  /// Text in another encoding, as UTF-8. What is wrong in it becomes U+FFFD.
  static final class Recoded extends InputStream {
    private final Reader in;
    private final char[] read = new char[1 << 14];
    private byte[] buffer = new byte[0];
    private int at;

    Recoded(InputStream in, Charset from) {
      this.in = new InputStreamReader(in, from);
    }

    private boolean fill() throws IOException {
      int length = in.read(read, 0, read.length - 1);
      if (length > 0 && Character.isHighSurrogate(read[length - 1])) {
        int second = in.read();
        if (second >= 0) {
          read[length++] = (char) second;
        }
      }
      at = 0;
      buffer = new String(read, 0, Math.max(0, length)).getBytes(StandardCharsets.UTF_8);
      return length > 0;
    }

    @Override
    public int read() throws IOException {
      return at < buffer.length || fill() ? buffer[at++] & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (at == buffer.length && !fill()) {
        return -1;
      }
      int count = Math.min(length, buffer.length - at);
      System.arraycopy(buffer, at, target, offset, count);
      at += count;
      return count;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  /// What a file is by its first bytes, however it is called: gzip is unpacked, and what is no text
  /// at all is refused with its name and a way on.
  static final class Packing {
    private static final int BUFFER_SIZE = 1 << 16;
    private static final int MAGIC_SIZE = 16;

    private Packing() {}

    static InputStream unpacked(String name, InputStream in) throws IOException {
      PushbackInputStream peeked = new PushbackInputStream(in, MAGIC_SIZE);
      byte[] magic = peeked.readNBytes(MAGIC_SIZE);
      peeked.unread(magic);
      if (FileEncodingDetector.begins(magic, 0x1f, 0x8b)) {
        return new GZIPInputStream(peeked, BUFFER_SIZE);
      }
      requireText(name, magic);
      return peeked;
    }

    private static void requireText(String name, byte[] magic) {
      String begin = new String(magic, StandardCharsets.ISO_8859_1);
      if (begin.startsWith("PK\3\4") || begin.startsWith("\u00d0\u00cf\u0011\u00e0")) {
        throw refused(name, "an Excel workbook or a zip file", "Save the sheet as `CSV UTF-8`.");
      }
      if (begin.startsWith("(\u00b5/\u00fd")) {
        throw packed(name, "zstd");
      }
      if (begin.startsWith("\u00fd7zXZ")) {
        throw packed(name, "xz");
      }
      if (begin.startsWith("BZh")) {
        throw packed(name, "bzip2");
      }
      if (begin.startsWith("PAR1") || begin.startsWith("SQLite format 3")) {
        throw refused(name, "a database file, not text", "Export it as CSV or JSON Lines.");
      }
    }

    private static InputException packed(String name, String tool) {
      return refused(
          name,
          "compressed with " + tool,
          Text.format("Decompress it in a pipeline: %s -dc %s | gamut import TABLE -", tool, name));
    }

    private static InputException refused(String name, String what, String remedy) {
      return new InputException(name + " is " + what, remedy);
    }
  }

  /// The lines of a file, one at a time, as bytes; they end with a line feed, a carriage return or
  /// both. A line longer than any value may be is cut, so that a file without line breaks needs no
  /// more memory than others.
  static final class Lines implements AutoCloseable {
    static final int SIZE_MAX = 8 << 20;
    private static final int BUFFER_SIZE = 256 << 10;

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_SIZE];
    private int at;
    private int end;

    /// Whether the last line ended with a carriage return, whose line feed may be still to come.
    private boolean isReturned;

    Lines(InputStream in) {
      this.in = in;
    }

    /// The next line without its end; null after the last.
    @Nullable Bytes next() throws IOException {
      if (isReturned && (at < end || fill()) && buffer[at] == '\n') {
        at++;
      }
      isReturned = false;
      ByteArrayOutputStream line = new ByteArrayOutputStream(256);
      boolean any = false;
      while (at < end || fill()) {
        any = true;
        int lineEnd = at;
        while (lineEnd < end && buffer[lineEnd] != '\n' && buffer[lineEnd] != '\r') {
          lineEnd++;
        }
        line.write(buffer, at, Math.min(lineEnd - at, SIZE_MAX - line.size()));
        at = lineEnd;
        if (lineEnd < end) {
          isReturned = buffer[at++] == '\r';
          break;
        }
      }
      return any ? Bytes.wrap(line.toByteArray()) : null;
    }

    private boolean fill() throws IOException {
      at = 0;
      end = Math.max(0, in.read(buffer, 0, buffer.length));
      return end > 0;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }

    /// Where the records of a text begin and end.
    enum Form {
      /// A JSON value a line.
      LINES,
      /// A JSON array, or values over several lines.
      VALUES,
      TABLE;

      /// What begins with a bracket and is no JSON: `[Sheet 1]` above a table, and ids in braces.
      private static final Pattern TITLE =
          Pattern.compile("\\s*(\\[\\p{L}(?!rue|alse|ull)|\\{[0-9a-fA-F]{8}-)");

      /// @param head the beginning of the text, whole lines
      static Form of(byte[] head, ImportFileSettings.@Nullable Format asked) throws IOException {
        Lines lines = new Lines(new ByteArrayInputStream(head));
        Bytes first = nextFilled(lines);
        if (first == null) {
          return LINES;
        }
        int begin = TITLE.matcher(first.toUtf8()).lookingAt() ? 0 : firstCharacter(first);
        if (begin == '[') {
          return VALUES;
        }
        Bytes second = nextFilled(lines);
        if (begin == '{') {
          boolean isWhole = JsonDocuments.error(first) == null;
          boolean mayBeLines = isWhole || second == null || firstCharacter(second) == '{';
          return mayBeLines && !isFirstObjectContinued(head) ? LINES : VALUES;
        }
        // A remark or a broken line may stand above JSON.
        if (second != null && List.of("[", "{").contains(second.toUtf8().strip())) {
          return VALUES;
        }
        for (Bytes line = second; line != null; line = nextFilled(lines)) {
          if (firstCharacter(line) == '{' && JsonDocuments.error(line) == null) {
            return LINES;
          }
        }
        return asked == ImportFileSettings.Format.json ? LINES : TABLE;
      }

      /// Returns whether a line break does not separate the first object from the next: it is
      /// followed by a comma, as in an array without its brackets, or by an object on its last
      /// line.
      private static boolean isFirstObjectContinued(byte[] head) {
        int next = JsonDocuments.endOfFirstValue(Bytes.wrap(head));
        if (next < 0) {
          return false;
        }
        boolean isSameLine = true;
        for (; next < head.length && " \t\r\n".indexOf(head[next]) >= 0; next++) {
          isSameLine &= head[next] != '\r' && head[next] != '\n';
        }
        return next < head.length && (head[next] == ',' || (head[next] == '{' && isSameLine));
      }

      private static @Nullable Bytes nextFilled(Lines lines) throws IOException {
        Bytes line = lines.next();
        while (line != null && firstCharacter(line) < 0) {
          line = lines.next();
        }
        return line;
      }

      /// Negative for a blank line.
      private static int firstCharacter(Bytes line) {
        for (int i = 0; i < line.length(); i++) {
          if (line.get(i) != ' ' && line.get(i) != '\t') {
            return line.get(i) & 0xff;
          }
        }
        return -1;
      }
    }

    /// Files with tabs between columns come in two kinds. Spreadsheets put quotes around some
    /// cells, as in CSV; most other programs write text as it is, and there a quote is a character
    /// like others. Reading the second kind as the first makes one cell of several lines where a
    /// text begins with a quote.
    ///
    /// It is of the second kind when each line has all the cells, so that none goes on in the next,
    /// and some cell begins with a quote and does not end with its pair.
    static final class LiteralQuotes {
      private LiteralQuotes() {}

      static boolean isIn(InputStream text, CsvHeader header) throws IOException {
        if (header.delimiter() != '\t') {
          return false;
        }
        Lines lines = new Lines(text);
        boolean isFound = false;
        long number = 0;
        for (Bytes line = lines.next(); line != null; line = lines.next()) {
          if (++number > header.line() && !line.isEmpty()) {
            int cells = 0;
            int begin = 0;
            for (int i = 0; i <= line.length(); i++) {
              if (i == line.length() || line.get(i) == '\t') {
                isFound |= isOpen(line, begin, i);
                begin = i + 1;
                cells++;
              }
            }
            if (cells != header.names().size()) {
              return false;
            }
          }
        }
        return isFound;
      }

      /// Whether a cell begins with a quote, and what follows is not what CSV has there.
      private static boolean isOpen(Bytes line, int begin, int end) {
        if (begin == end || line.get(begin) != '"') {
          return false;
        }
        int i = begin + 1;
        while (i < end) {
          if (line.get(i) != '"') {
            i++;
          } else if (i + 1 < end && line.get(i + 1) == '"') {
            i += 2;
          } else {
            return i + 1 < end;
          }
        }
        return true;
      }
    }
  }
}
