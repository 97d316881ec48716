package dev.gamut.importing.records;

import static dev.gamut.base.Text.format;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.gamut.base.Bytes;
import dev.gamut.importing.records.FileEncodingDetector.Lines.Form;
import dev.gamut.importing.records.FileEncodingDetector.Lines.LiteralQuotes;
import dev.gamut.importing.records.FileEncodingDetector.Packing;
import dev.gamut.importing.records.FileEncodingDetector.Recoded;
import dev.gamut.importing.records.ImportRecordReader.JsonValues;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// Reads the records of a file or of standard input, and tracks how much has been read. The input
/// is JSON or CSV, optionally compressed, in any character encoding.
public final class ImportInputFile implements AutoCloseable {
  /// Of the beginning, which shows the form.
  private static final int HEAD_SIZE = 1 << 18;

  /// What a record takes in memory beside its bytes.
  private static final int ENTRY_OVERHEAD = 64;

  private final Path file;
  private final String name;
  private final ImportFileSettings options;
  private final Counted raw;
  private final long size;
  private final ImportRecordReader entries;
  private String keyField;

  /// Records that were looked at before their turn.
  private final Deque<ImportRecord> ahead = new ArrayDeque<>();

  /// Counts the bytes that went through.
  private static final class Counted extends FilterInputStream {
    private long count;

    Counted(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      int read = super.read();
      count += read < 0 ? 0 : 1;
      return read;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int read = super.read(buffer, offset, length);
      count += Math.max(0, read);
      return read;
    }
  }

  /// Text as UTF-8, and how it begins.
  private record Text(InputStream in, Bytes head) {}

  /// @param file `-` for standard input
  /// @param keyField the field that is the key, by which the header of a table is known
  public ImportInputFile(Path file, ImportFileSettings options, String keyField)
      throws IOException {
    this.file = file;
    this.options = options;
    this.keyField = keyField;
    name = name(file);
    size = isStandardInput(file) || isReadOnce(requireReadable(file)) ? 0 : Files.size(file);
    raw = open(file);
    try {
      entries = entries(text(raw));
    } catch (IOException broken) {
      raw.close();
      throw translate(broken);
    } catch (InputException refused) {
      raw.close();
      throw refused;
    }
  }

  /// All of a file that is one text in UTF-8, or in UTF-16 with a byte-order mark: in UTF-8,
  /// without a mark.
  ///
  /// @param file `-` for standard input
  public static byte[] wholeText(Path file, int sizeMax) throws IOException {
    String name = name(file);
    try (InputStream in = open(isStandardInput(file) ? file : requireReadable(file))) {
      byte[] text = text(name, in, StandardCharsets.UTF_8).in().readNBytes(sizeMax + 1);
      if (text.length > sizeMax) {
        throw new InputException(name + " is larger than " + sizeMax + " bytes", "");
      }
      return text;
    } catch (ZipException | EOFException broken) {
      throw damaged(name);
    }
  }

  private static String name(Path file) {
    return isStandardInput(file) ? "standard input" : file.toString();
  }

  private static boolean isStandardInput(Path file) {
    return file.toString().equals("-");
  }

  /// Whether what was read is gone, as from standard input, a pipe, or a shell's `<(…)`.
  public static boolean isReadOnce(Path file) {
    return isStandardInput(file) || (Files.exists(file) && !Files.isRegularFile(file));
  }

  private static Path requireReadable(Path file) {
    if (Files.isDirectory(file)) {
      throw new InputException(file + " is a directory", "Specify a file.");
    }
    if (!Files.isReadable(file)) {
      throw new InputException(
          "file " + file + " does not exist or is not readable", "Specify a JSON or CSV file.");
    }
    return file;
  }

  private static Counted open(Path file) throws IOException {
    return new Counted(isStandardInput(file) ? System.in : Files.newInputStream(file));
  }

  private Text text(InputStream packed) throws IOException {
    return text(name, packed, options.charset());
  }

  private static Text text(String name, InputStream packed, @Nullable Charset asked)
      throws IOException {
    InputStream in = Packing.unpacked(name, packed);
    byte[] head = in.readNBytes(HEAD_SIZE);
    FileEncodingDetector.Found encoding = FileEncodingDetector.of(name, head, asked);
    PushbackInputStream all = new PushbackInputStream(in, HEAD_SIZE);
    all.unread(head, encoding.markLength(), head.length - encoding.markLength());
    if (encoding.charset().equals(StandardCharsets.UTF_8)) {
      int length = head.length - encoding.markLength();
      return new Text(all, Bytes.wrap(head, encoding.markLength(), length));
    }
    PushbackInputStream recoded =
        new PushbackInputStream(new Recoded(all, encoding.charset()), HEAD_SIZE);
    byte[] begin = recoded.readNBytes(HEAD_SIZE);
    recoded.unread(begin);
    return new Text(recoded, Bytes.wrap(begin));
  }

  private ImportRecordReader entries(Text text) throws IOException {
    byte[] head = wholeLines(text.head().toByteArray());
    return switch (options.isTable() ? Form.TABLE : Form.of(head, options.format())) {
      case LINES -> new JsonLinesImportReader(text.in());
      case VALUES -> new JsonValues(name, text.in());
      case TABLE -> table(text.in(), head);
    };
  }

  private ImportRecordReader table(InputStream in, byte[] head) throws IOException {
    CsvHeader header = CsvHeader.find(name, head, options, keyField);
    keyField = header.key();
    char quote = hasLiteralQuotes(head, header) ? Rows.NO_QUOTE : Rows.QUOTE;
    Rows rows = new Rows(name, in, header.delimiter(), quote);
    if (isReadOnce(file)) {
      return new CsvDocumentConverter(name, rows, null, header, options);
    }
    try (InputStream again = open(file)) {
      Rows before = new Rows(name, text(again).in(), header.delimiter(), quote);
      return new CsvDocumentConverter(name, rows, before, header, options);
    }
  }

  /// Of what can be read only once the beginning has to show it.
  private boolean hasLiteralQuotes(byte[] head, CsvHeader header) throws IOException {
    if (isReadOnce(file)) {
      return LiteralQuotes.isIn(new ByteArrayInputStream(head), header);
    }
    try (InputStream again = open(file)) {
      return LiteralQuotes.isIn(text(again).in(), header);
    }
  }

  /// The last line of a head that is not all of the file may be only a part.
  private static byte[] wholeLines(byte[] head) {
    int end = head.length;
    while (head.length == HEAD_SIZE && end > 0 && head[end - 1] != '\n' && head[end - 1] != '\r') {
      end--;
    }
    return end == 0 ? head : Arrays.copyOf(head, end);
  }

  /// The field that is the key, as this file writes it.
  public String keyField() {
    return keyField;
  }

  /// What has to stand above records of this file in a file of their own, which is then read as
  /// this one is. The mark says that they are UTF-8, whatever encoding was asked for.
  public Bytes head() {
    return options.charset() == null
        ? entries.head()
        : Bytes.concat(Bytes.utf8("\ufeff"), entries.head());
  }

  /// A record as a line of such a file.
  public Bytes line(ImportRecord entry) {
    return entries.line(entry);
  }

  /// How the file was understood, if that was a matter of judgement; otherwise empty.
  public String note() {
    return entries.note();
  }

  /// Looks at the first records before their turn: all there are, or so many bytes of them.
  ///
  /// @param look gets every record that was looked at
  /// @return whether these are all
  public boolean lookAhead(long bytesMax, Consumer<ImportRecord> look) throws IOException {
    ahead.forEach(look);
    long bytes = 0;
    while (bytes < bytesMax) {
      ImportRecord entry = read();
      if (entry == null) {
        return true;
      }
      look.accept(entry);
      ahead.add(entry);
      bytes += entry.text().length() + ENTRY_OVERHEAD;
    }
    return false;
  }

  public @Nullable ImportRecord next() throws IOException {
    return ahead.isEmpty() ? read() : ahead.remove();
  }

  private @Nullable ImportRecord read() throws IOException {
    try {
      return entries.next();
    } catch (IOException broken) {
      throw translate(broken);
    }
  }

  private RuntimeException translate(IOException broken) throws IOException {
    if (broken instanceof ZipException || broken instanceof EOFException) {
      return damaged(name);
    }
    throw broken;
  }

  private static InputException damaged(String name) {
    return new InputException(
        name + " is a truncated or corrupt gzip file",
        "Get an intact copy of the file and import it again.");
  }

  /// What part of the file has been read, 0 to 1; negative when its size is not known.
  public double share() {
    return size == 0 ? -1 : Math.min(1, (double) raw.count / size);
  }

  @Override
  public void close() throws IOException {
    raw.close();
  }

  /// The rows of a CSV file, their cells without the spaces around them.
  static final class Rows {
    static final char QUOTE = '"';

    /// Of files whose cells have no quotes around them: a character that no text has.
    static final char NO_QUOTE = '\0';

    private final String name;
    private final Quotes quotes;
    private final CloseableIterator<CsvRecord> records;
    private @Nullable CsvRecord last;

    /// Counts quotes: those around cells and those within quoted ones come in pairs.
    private static final class Quotes extends FilterReader {
      private final char quote;
      private long count;

      Quotes(Reader in, char quote) {
        super(in);
        this.quote = quote;
      }

      @Override
      public int read(char[] buffer, int offset, int length) throws IOException {
        int read = super.read(buffer, offset, length);
        for (int i = offset; i < offset + read; i++) {
          count += buffer[i] == quote ? 1 : 0;
        }
        return read;
      }
    }

    /// @param quote what stands around cells that hold a delimiter or a line break
    Rows(String name, InputStream in, char delimiter, char quote) {
      this.name = name;
      quotes = new Quotes(new InputStreamReader(in, StandardCharsets.UTF_8), quote);
      records =
          CsvReader.builder()
              .fieldSeparator(delimiter)
              .quoteCharacter(quote)
              .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
              .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
              .trimWhitespacesAroundQuotes(true)
              .ofCsvRecord(quotes)
              .iterator();
    }

    @Nullable CsvRecord next() throws IOException {
      try {
        if (records.hasNext()) {
          last = records.next();
          return last;
        }
        if (last != null && quotes.count % 2 == 1) {
          requireClosed(last);
        }
        return null;
      } catch (UncheckedIOException broken) {
        throw broken.getCause();
      } catch (CsvParseException wrong) {
        String cause = wrong.getCause() == null ? "" : ": " + wrong.getCause().getMessage();
        throw new InputException(
            name + " cannot be read as CSV: " + wrong.getMessage() + cause,
            "Correct the line. A quote inside a quoted cell must be doubled.");
      }
    }

    /// A quote that is never closed makes one cell of all that follows.
    private void requireClosed(CsvRecord row) {
      String cell = row.getField(row.getFieldCount() - 1);
      if (cell.indexOf('\n') >= 0 || cell.indexOf('\r') >= 0) {
        throw new InputException(
            format(
                "%s cannot be read as CSV: a quote after line %d is not closed",
                name, row.getStartingLineNumber() - 1),
            "Close the quote, or double it if it is part of the text.");
      }
    }
  }
}
