package dev.gamut.mutation;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The lines that a Git diff adds or modifies.
final class ChangedLines {
  private static final String FILE_PREFIX = "+++ b/";
  private static final Pattern HUNK = Pattern.compile("@@ \\S+ \\+(\\d+)(?:,(\\d+))? @@");

  private final Map<Path, BitSet> lines = new HashMap<>();

  /// Parses a unified diff that has no context lines.
  ChangedLines(Path checkout, String diff) {
    BitSet current = new BitSet();
    for (String line : diff.lines().toList()) {
      Matcher hunk = HUNK.matcher(line);
      if (line.startsWith(FILE_PREFIX)) {
        current = new BitSet();
        lines.put(checkout.resolve(line.substring(FILE_PREFIX.length())), current);
      } else if (hunk.lookingAt()) {
        int first = Integer.parseInt(hunk.group(1));
        current.set(first, first + (hunk.group(2) == null ? 1 : Integer.parseInt(hunk.group(2))));
      }
    }
  }

  /// Returns the numbers of the changed lines, counted from 1.
  BitSet of(SourceFile source) {
    return lines.getOrDefault(source.path(), new BitSet());
  }
}
