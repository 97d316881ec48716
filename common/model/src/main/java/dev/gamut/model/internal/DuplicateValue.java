package dev.gamut.model.internal;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A write's violation of a unique index. Replicas store it as the reason of the write's outcome,
/// so the text of [#reason] is part of the log format.
///
/// @param index the name of the index
/// @param existing the key of the document that already has the value
public record DuplicateValue(String index, Key existing) {
  private static final String PART = "((?:[^%'/]++|%[0-9A-F]{2})*+)";
  private static final Pattern REASON =
      Pattern.compile(
          "duplicate value in the unique index '([a-z][a-z0-9_-]*)': key '"
              + PART
              + "(?:/"
              + PART
              + ")?' already has it\\z");

  /// Returns the reason. In the key, all bytes but printable ASCII are percent-encoded, as are `%`,
  /// `'`, `/` and `+`.
  public String reason() {
    String sortKey = existing.sortKey().isEmpty() ? "" : "/" + encode(existing.sortKey());
    return Text.format(
        "duplicate value in the unique index '%s': key '%s%s' already has it",
        index, encode(existing.partitionKey()), sortKey);
  }

  /// Returns the violation with whose [#reason] a message ends, or null if there is none.
  public static @Nullable DuplicateValue parse(String message) {
    Matcher found = REASON.matcher(message);
    return found.find()
        ? new DuplicateValue(
            found.group(1), new Key(decode(found.group(2)), decode(found.group(3))))
        : null;
  }

  private static String encode(Bytes part) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < part.length(); i++) {
      byte next = part.get(i);
      if (next >= ' ' && next <= '~' && "%'/+".indexOf(next) < 0) {
        text.append((char) next);
      } else {
        text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(next));
      }
    }
    return text.toString();
  }

  private static Bytes decode(@Nullable String part) {
    ByteWriter out = new ByteWriter();
    int at = 0;
    while (part != null && at < part.length()) {
      boolean isEscape = part.charAt(at) == '%';
      out.u8(isEscape ? HexFormat.fromHexDigits(part, at + 1, at + 3) : part.charAt(at));
      at += isEscape ? 3 : 1;
    }
    return out.take();
  }
}
