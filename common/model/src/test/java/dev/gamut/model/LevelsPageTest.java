package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Checks that the table of levels in `docs/concepts/consistency.md` matches the code. Run with
/// `-Dpages.write=true` to regenerate it.
final class LevelsPageTest {
  private static final Path PAGE = Path.of("../../docs/concepts/consistency.md");
  private static final String START = "<!-- levels -->\n";
  private static final String END = "<!-- /levels -->";
  private static final Quorums STRICT = Quorums.majorities(3);
  private static final Quorums SLOPPY = new Quorums(2, 2, true, ConflictPolicy.SIBLINGS);
  private static final Quorums CONDITIONAL =
      new Quorums(2, 2, false, ConflictPolicy.SIBLINGS, true);
  private static final List<Level.Kind> LEVELS =
      List.of(
          Level.Kind.LINEARIZABLE,
          Level.Kind.CAUSAL,
          Level.Kind.SESSION,
          Level.Kind.BOUNDED,
          Level.Kind.EVENTUAL,
          Level.Kind.ATOMIC,
          Level.Kind.REGULAR);

  private static String row(String tables, StrategyKind strategy, Quorums quorums) {
    return LEVELS.stream()
        .filter(level -> LevelOffer.of(strategy, quorums, level).isOffered())
        .map(level -> "`" + level.name().toLowerCase(Locale.ROOT) + "`")
        .collect(Collectors.joining(", ", "| " + tables + " | ", " |\n"));
  }

  private static String table() {
    return "| Table | Supported levels |\n|---|---|\n"
        + row("`consensus`, `single-leader`", StrategyKind.CONSENSUS, Quorums.NONE)
        + row("`leaderless`", StrategyKind.LEADERLESS, STRICT)
        + row("`leaderless --sloppy`", StrategyKind.LEADERLESS, SLOPPY)
        + row("`leaderless --conditional-only`", StrategyKind.LEADERLESS, CONDITIONAL)
        + row("`multi-leader`", StrategyKind.MULTI_LEADER, STRICT)
        + row("`local`", StrategyKind.LOCAL, Quorums.NONE);
  }

  @Test
  void aSingleLeaderTableOffersWhatAConsensusTableDoes() {
    for (Level.Kind level : Level.Kind.values()) {
      LevelOffer offer = LevelOffer.of(StrategyKind.SINGLE_LEADER, Quorums.NONE, level);
      assertEquals(LevelOffer.of(StrategyKind.CONSENSUS, Quorums.NONE, level), offer);
    }
  }

  @Test
  void thePageHasWhatTheCodeGives() throws IOException {
    String page = Files.readString(PAGE);
    int from = page.indexOf(START) + START.length();
    String wanted = page.substring(0, from) + table() + page.substring(page.indexOf(END));
    if (Boolean.getBoolean("pages.write")) {
      Files.writeString(PAGE, wanted);
      return;
    }
    assertEquals(wanted, page, "run this test with -Dpages.write=true");
  }
}
