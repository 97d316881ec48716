package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that `pom.xml` gives the reason for each library, in a comment directly above its
/// version.
final class LibraryRules {
  /// A version property, and the comment of at least three words that precedes it, if any.
  private static final Pattern VERSION =
      Pattern.compile("(<!--(?:\\s+(?!-->)\\S+){3,} -->\\n *)?<([a-z0-9-]+)\\.version>");

  @Test
  void everyLibraryOfThePomHasItsReason() throws IOException {
    String pom = Files.readString(Sources.ROOT.resolve("pom.xml"));
    List<MatchResult> versions = VERSION.matcher(pom).results().toList();
    assertFalse(versions.isEmpty(), "pom.xml has no version properties");
    assertEquals(
        List.of(),
        versions.stream().filter(each -> each.group(1) == null).map(each -> each.group(2)).toList(),
        "explain why these libraries are used, in a comment above their version in pom.xml");
  }
}
