package dev.gamut.checker.history;

import dev.gamut.checker.history.HistoryAssembler.Event;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads a history from text, in whichever [HistoryFormat] it is. Reads all or nothing.
public final class HistoryReader {
  private final HistoryAssembler assembler;

  private HistoryReader(boolean independent) {
    this.assembler = new HistoryAssembler(independent);
  }

  /// Reads a history in whichever format it is.
  ///
  /// @param independent whether values are Jepsen's independent tuples `[key value]`
  public static History read(String text, boolean independent) throws HistoryFormatException {
    return read(text, detect(text), independent);
  }

  /// The format that a text is in, by how it looks.
  public static HistoryFormat detect(String text) throws HistoryFormatException {
    if (text.isBlank()) {
      throw new HistoryFormatException(0, "not a valid history: the file is empty");
    }
    HistoryFormat format = HistoryFormat.of(text);
    if (format == null) {
      throw new HistoryFormatException(
          1,
          "not a valid history: expected Jepsen's history.edn, its log lines (INFO"
              + "  jepsen.util - process :type :f value), or one JSON object per line");
    }
    return format;
  }

  /// @param independent whether values are Jepsen's independent tuples `[key value]`
  public static History read(String text, HistoryFormat format, boolean independent)
      throws HistoryFormatException {
    HistoryReader reader = new HistoryReader(independent);
    switch (format) {
      case EDN -> reader.readEdn(text);
      case LOG -> reader.readLog(text);
      case JSON_LINES -> new JsonHistoryReader(reader.assembler).read(text);
    }
    History history = reader.assembler.history();
    if (history.operations().isEmpty()) {
      throw new HistoryFormatException(
          0, "not a valid history: it has no client operations (with a numeric process)");
    }
    return history;
  }

  /// A single value in EDN's notation.
  public static @Nullable Object value(String text) throws HistoryFormatException {
    EdnReader edn = new EdnReader(text, 1);
    Object value = edn.read();
    if (value instanceof EdnReader.End || !(edn.read() instanceof EdnReader.End)) {
      throw new HistoryFormatException(0, "\"" + text + "\" is not a single EDN value");
    }
    return value;
  }

  private void readEdn(String text) throws HistoryFormatException {
    EdnReader edn = new EdnReader(text, 1);
    if (edn.take('[')) {
      readEdnEvents(edn, ']');
    } else if (edn.take('(')) {
      readEdnEvents(edn, ')');
    }
    while (readEdnEvent(edn)) {
      // One map after another.
    }
  }

  private void readEdnEvents(EdnReader edn, char close) throws HistoryFormatException {
    while (!edn.take(close)) {
      if (!readEdnEvent(edn)) {
        throw edn.fault("the file ends before the " + close + " of the history");
      }
    }
  }

  private boolean readEdnEvent(EdnReader edn) throws HistoryFormatException {
    int line = edn.nextLine();
    Object form = edn.read();
    if (form instanceof EdnReader.End) {
      return false;
    }
    if (!(form instanceof Map<?, ?> map)) {
      throw new HistoryFormatException(
          line, "expected an operation (a map), but found " + HistoryValueText.show(form));
    }
    assembler.add(line, map, EdnKeyword::new);
    return true;
  }

  private void readLog(String text) throws HistoryFormatException {
    int line = 0;
    for (int from = 0; from < text.length(); ) {
      int end = text.indexOf('\n', from);
      end = end < 0 ? text.length() : end;
      line++;
      readLogLine(line, text.substring(from, end));
      from = end + 1;
    }
  }

  /// Lines of other loggers, and of processes that are no clients, are not part of the history.
  private void readLogLine(int line, String text) throws HistoryFormatException {
    int logger = text.indexOf(HistoryFormat.LOGGER);
    if (logger < 0) {
      return;
    }
    String rest = text.substring(logger + HistoryFormat.LOGGER.length()).strip();
    rest = rest.startsWith("-") ? rest.substring(1) : rest;
    EdnReader edn = new EdnReader(rest, line);
    if (!rest.isBlank() && edn.read() instanceof Long process) {
      if (edn.read() instanceof EdnKeyword type) {
        String function = HistoryAssembler.word(line, edn.read(), new EdnKeyword("f"));
        Object value = edn.read();
        Object error = value instanceof EdnReader.End ? null : edn.read();
        assembler.add(
            new Event(
                line,
                HistoryAssembler.process(line, process),
                type.name(),
                function,
                value instanceof EdnReader.End ? UnrecordedValue.UNSAID : value,
                null,
                null,
                error instanceof EdnReader.End ? null : error,
                0));
      }
    }
  }
}
