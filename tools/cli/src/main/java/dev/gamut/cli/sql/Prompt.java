package dev.gamut.cli.sql;

import dev.gamut.sql.SqlText;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.OutputOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.completer.StringsCompleter;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/// Queries one after the other: asked for at a terminal, or read up to each semicolon.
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

  /// Stands for bytes that cannot be decoded. It is a noncharacter, so no text contains it.
  private static final String MALFORMED = Character.toString(0xffff);

  private Prompt() {}

  /// Answers a query.
  interface Answer {
    void to(String query) throws IOException, InterruptedException;
  }

  static void run(List<String> tables, Answer answer, OutputOptions output)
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
            answer.to(line);
          }
        } catch (UserInterruptException _) {
          // Ctrl-C gives up the line.
        } catch (EndOfFileException _) {
          return;
        }
      }
    }
  }

  /// Answers what comes from a pipe or a file.
  static void readAll(Answer answer) throws IOException, InterruptedException {
    StringBuilder query = new StringBuilder();
    BufferedReader in = openScript();
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      query.append(line).append('\n');
      if (line.contains(";") && endsStatement(query.toString())) {
        answer.to(requireDecoded(query.toString()));
        query.setLength(0);
      }
    }
    if (!query.toString().isBlank()) {
      answer.to(requireDecoded(query.toString()));
    }
  }

  /// A script is in UTF-8, or in UTF-16 with a byte order mark, as PowerShell writes it.
  private static BufferedReader openScript() throws IOException {
    PushbackInputStream in = new PushbackInputStream(System.in, 2);
    byte[] start = in.readNBytes(2);
    in.unread(start);
    boolean isUtf16 = List.of("fffe", "feff").contains(HexFormat.of().formatHex(start));
    CharsetDecoder decoder =
        (isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(MALFORMED);
    return new BufferedReader(new InputStreamReader(in, decoder));
  }

  /// A string in another encoding would match no row. Comments may be in any encoding.
  private static String requireDecoded(String sql) {
    for (SqlText.Token token : SqlText.tokens(sql)) {
      if (token.text().contains(MALFORMED) || token.text().contains("\0")) {
        throw CommandException.usage(
            "the script is not UTF-8 at " + Text.visible(token.text().replace(MALFORMED, "?")),
            "Save the file as UTF-8, or convert it with iconv.");
      }
    }
    return sql;
  }

  private static boolean endsStatement(String sql) {
    // The added word is a token of its own unless a quote or a block comment is still open.
    List<SqlText.Token> tokens = SqlText.tokens(sql + "end");
    return tokens.size() > 1 && tokens.getLast().is("end") && tokens.get(tokens.size() - 2).is(";");
  }
}
