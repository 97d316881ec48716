package dev.gamut.sql;

import dev.gamut.base.Text;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/// Reads the SQL statements of a script from a pipe or a file.
public final class SqlScript {
  /// Stands for bytes that cannot be decoded. It is a noncharacter, so no text contains it.
  private static final String MALFORMED = Character.toString(0xffff);

  private SqlScript() {}

  /// Runs SQL text, which may contain several statements.
  public interface Handler {
    void run(String sql) throws IOException, InterruptedException;
  }

  /// Passes the statements to `handler` as they arrive. A statement ends with a line that ends in a
  /// semicolon, or with the input.
  public static void run(InputStream script, Handler handler)
      throws IOException, InterruptedException {
    StringBuilder query = new StringBuilder();
    BufferedReader in = open(script);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      query.append(line).append('\n');
      if (line.contains(";") && endsStatement(query.toString())) {
        handler.run(requireDecoded(query.toString()));
        query.setLength(0);
      }
    }
    if (!query.toString().isBlank()) {
      handler.run(requireDecoded(query.toString()));
    }
  }

  /// A script is in UTF-8, or in UTF-16 with a byte order mark, as PowerShell writes it.
  private static BufferedReader open(InputStream script) throws IOException {
    PushbackInputStream in = new PushbackInputStream(script, 2);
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
        throw QueryException.usage(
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
