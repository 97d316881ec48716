package dev.gamut.cli.sql;

import dev.gamut.cli.OutputOptions;
import dev.gamut.sql.SqlScript;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.completer.StringsCompleter;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/// Reads queries at a terminal, with line editing and completion.
final class Prompt {
  private static final List<String> WORDS =
      List.of(
          "select",
          "from",
          "where",
          "group by",
          "order by",
          "having",
          "join",
          "using",
          "left join",
          "limit",
          "count(*)",
          "sum(",
          "avg(",
          "min(",
          "max(",
          "distinct",
          "with",
          "union all");

  private Prompt() {}

  static void run(List<String> tables, SqlScript.Handler handler, OutputOptions output)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(WORDS);
    tables.forEach(table -> words.add(table.contains("-") ? "\"" + table + "\"" : table));
    output.progress("tables: " + String.join(", ", tables) + "   (Ctrl-D exits)");
    try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
      LineReader reader =
          LineReaderBuilder.builder()
              .terminal(terminal)
              .completer(new StringsCompleter(words))
              .build();
      while (true) {
        try {
          String line = reader.readLine("gamut> ").strip();
          if (!line.isEmpty()) {
            handler.run(line);
          }
        } catch (UserInterruptException _) {
          // Ctrl-C discards the line.
        } catch (EndOfFileException _) {
          return;
        }
      }
    }
  }
}
