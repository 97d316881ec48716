package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.architecture.Sources.Source;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the documentation stays within its word budgets and describes the current code.
/// Words are counted as `wc -w` counts them.
final class ManualRules {
  private static final int MANUAL_WORDS_MAX = 90_000;
  private static final int GUIDE_WORDS_MAX = 1_200;
  private static final int CHANGELOG_SECTION_WORDS_LIMIT = 1_500;
  private static final String UPGRADE_PAGE = "docs/how-to/operate/upgrade.md";

  /// The name of a class, with what may follow it.
  private static final Pattern CLASS =
      Pattern.compile("`([A-Z][a-z0-9]+(?:[A-Z][a-z0-9]*)+)(?:[.#(][^`]*)?`");

  private static final Pattern WORD = Pattern.compile("[A-Za-z][A-Za-z0-9]+");
  private static final Pattern PACKAGE =
      Pattern.compile("(.*/src/main/java/dev/gamut/.+/)[^/]+\\.java");
  private static final Pattern CONSTANT = Pattern.compile("  [A-Z][A-Z_0-9]*[(,;].*");
  private static final Pattern NON_BLANK = Pattern.compile("(?U)\\S+");
  private static final Pattern RELEASE =
      Pattern.compile("(?<![\\d.])\\d+\\.\\d+\\.\\d+(?!\\.?\\d)");
  private static final Pattern REVISION = Pattern.compile("<revision>([^<]+)</revision>");

  /// A fenced code block or an inline code span.
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```|`[^`]+`");

  private final List<Source> sources = Sources.all();

  @Test
  void everyClassOfTheManualExists() {
    Set<String> known = new HashSet<>();
    sources.stream()
        .filter(source -> !source.path().endsWith(".md"))
        .flatMap(source -> source.lines().stream())
        .forEach(line -> WORD.matcher(line).results().map(MatchResult::group).forEach(known::add));
    Set<String> unknown = new TreeSet<>();
    for (Source page : sources) {
      if (page.path().startsWith("docs/")) {
        for (String line : page.lines()) {
          CLASS
              .matcher(line)
              .results()
              .map(found -> found.group(1))
              .filter(name -> !known.contains(name))
              .forEach(name -> unknown.add(page.path() + ": " + name));
        }
      }
    }
    assertEquals(Set.of(), unknown);
  }

  @Test
  void everyPackageHasAComment() {
    Set<String> missing = new TreeSet<>();
    for (Source source : sources) {
      Matcher found = PACKAGE.matcher(source.path());
      if (found.matches() && !source.path().startsWith("examples/")) {
        missing.add(found.group(1) + "package-info.java");
      }
    }
    assertFalse(missing.isEmpty(), "found no packages");
    sources.stream()
        .filter(source -> source.lines().stream().anyMatch(line -> line.startsWith("/// ")))
        .forEach(source -> missing.remove(source.path()));
    assertEquals(Set.of(), missing, "describe each package in a /// comment in these files");
  }

  @ParameterizedTest
  @ValueSource(strings = {"workload/Workload.java", "event/FaultKind.java"})
  void everyWorkloadAndFaultOfTheSimulatorHasAComment(String file) {
    List<String> lines =
        source("lab/simulation/src/main/java/dev/gamut/simulation/" + file).lines();
    List<Integer> constants =
        IntStream.range(0, lines.size())
            .filter(i -> CONSTANT.matcher(lines.get(i)).matches())
            .boxed()
            .toList();
    assertFalse(constants.isEmpty(), "found no constants");
    assertEquals(
        List.of(),
        constants.stream().filter(i -> !lines.get(i - 1).contains("///")).map(lines::get).toList());
  }

  @Test
  void theManualIsWithinItsBudget() {
    long words = pages("docs/").mapToLong(page -> words(text(page))).sum();
    assertTrue(
        words <= MANUAL_WORDS_MAX,
        "docs/ has " + words + " words; the limit is " + MANUAL_WORDS_MAX);
  }

  @Test
  void everyGuideAndTutorialIsWithinItsBudget() {
    List<String> tooLong =
        Stream.concat(pages("docs/how-to/"), pages("docs/tutorials/"))
            .filter(page -> words(text(page)) > GUIDE_WORDS_MAX)
            .map(page -> page.path() + ": " + words(text(page)))
            .toList();
    assertEquals(List.of(), tooLong, "a page may have " + GUIDE_WORDS_MAX + " words");
  }

  @Test
  void everyChangelogSectionIsWithinItsBudget() {
    List<String> tooLong =
        changelogSections().stream()
            .filter(section -> words(section) >= CHANGELOG_SECTION_WORDS_LIMIT)
            .map(section -> heading(section) + ": " + words(section))
            .toList();
    assertEquals(
        List.of(),
        tooLong,
        "a section must stay under " + CHANGELOG_SECTION_WORDS_LIMIT + " words");
  }

  /// The first section of the changelog is the release in development, and the others are older.
  /// Install commands and dependency snippets need the build's own version, so code may contain it.
  @Test
  void onlyTheUpgradePageMentionsOlderReleases() {
    List<String> older =
        changelogSections().stream().skip(1).flatMap(each -> releases(heading(each))).toList();
    assertFalse(older.isEmpty(), "found no releases in CHANGELOG.md");
    String built =
        REVISION.matcher(text(source("pom.xml"))).results().findFirst().orElseThrow().group(1);
    Set<String> mentions = new TreeSet<>();
    for (Source page : Stream.concat(Stream.of(source("README.md")), pages("docs/")).toList()) {
      if (!page.path().equals(UPGRADE_PAGE)) {
        String prose = CODE.matcher(text(page)).replaceAll(" ");
        Stream.concat(releases(prose), releases(text(page)).filter(each -> !each.equals(built)))
            .filter(older::contains)
            .forEach(release -> mentions.add(page.path() + ": " + release));
      }
    }
    assertEquals(Set.of(), mentions, "describe older releases in " + UPGRADE_PAGE);
  }

  private List<String> changelogSections() {
    return Pattern.compile("(?m)^(?=## )")
        .splitAsStream(text(source("CHANGELOG.md")))
        .filter(section -> section.startsWith("## "))
        .toList();
  }

  private Source source(String path) {
    return sources.stream().filter(source -> source.path().equals(path)).findFirst().orElseThrow();
  }

  private Stream<Source> pages(String directory) {
    List<Source> pages =
        sources.stream()
            .filter(source -> source.path().startsWith(directory) && source.path().endsWith(".md"))
            .toList();
    assertFalse(pages.isEmpty(), directory + " has no pages");
    return pages.stream();
  }

  private static String heading(String section) {
    return section.lines().findFirst().orElseThrow();
  }

  private static Stream<String> releases(String text) {
    return RELEASE.matcher(text).results().map(MatchResult::group);
  }

  private static String text(Source source) {
    return String.join("\n", source.lines());
  }

  private static long words(String text) {
    return NON_BLANK.matcher(text).results().count();
  }
}
