package dev.gamut.commands.release;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Collects the license texts and notices of the libraries in a release.
///
/// `NOTICE` assigns each jar to a project. The texts of a project are the license and notice files
/// in its jars, and a file in `tools/launcher/licenses` for what the jars omit. A jar without a
/// project, or a project without a license text, is an error. Each distinct text is printed once.
final class ThirdPartyNotices {
  /// An entry of `NOTICE`: `name; license; home page`, then indented patterns of jar names.
  private static final Pattern ENTRY =
      Pattern.compile("(?m)^([^;\\n]+); ([^;\\n]+); (http.*)\\n((?: {4}.*\\n)+)");

  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i).*(licen[cs]e|notice|copying).*(?<!\\.class|/)");
  private static final String RULE = "=".repeat(80);

  private final Path release;
  private final Path licenses;
  private final StringBuilder out = new StringBuilder();
  private final Map<String, String> titlesByText = new HashMap<>();

  private record Project(String name, String license, String homePage, List<String> patterns) {
    static Project of(MatchResult entry) {
      List<String> patterns = List.of(entry.group(4).strip().split("\\s+"));
      return new Project(entry.group(1), entry.group(2), entry.group(3), patterns);
    }

    boolean owns(Path jar) {
      return patterns.stream()
          .map(pattern -> FileSystems.getDefault().getPathMatcher("glob:" + pattern))
          .anyMatch(pattern -> pattern.matches(jar.getFileName()));
    }

    String fileName() {
      return name.toLowerCase(Locale.ROOT).replace(' ', '-') + ".txt";
    }
  }

  ThirdPartyNotices(Path release, Path licenses) {
    this.release = release;
    this.licenses = licenses;
  }

  /// Returns the notices for these jars. Call it once.
  String render(List<Path> jars) throws IOException {
    out.append("Licenses and notices of the third-party software in this release of Gamut.\n");
    append("Apache License, Version 2.0", Files.readString(release.resolve("LICENSE")));
    List<Path> remaining = new ArrayList<>(jars);
    String notice = Files.readString(release.resolve("NOTICE"));
    for (Project project : ENTRY.matcher(notice).results().map(Project::of).toList()) {
      List<Path> owned = remaining.stream().filter(project::owns).toList();
      remaining.removeAll(owned);
      if (!owned.isEmpty()) {
        appendProject(project, owned);
      }
    }
    appendHeading("Software embedded in Gamut's own jars");
    for (Path jar : remaining) {
      if (!jar.getFileName().toString().startsWith("gamut-")) {
        throw new IOException("NOTICE has no entry for " + jar.getFileName());
      }
    }
    embeddedTexts(remaining).forEach((text, title) -> append(title, text));
    return out.toString();
  }

  private void appendProject(Project project, List<Path> jars) throws IOException {
    appendHeading(project.name() + "\n" + project.license() + "\n" + project.homePage());
    jars.forEach(jar -> out.append("    lib/").append(jar.getFileName()).append('\n'));
    Map<String, String> texts = embeddedTexts(jars);
    Path supplement = licenses.resolve(project.fileName());
    if (Files.exists(supplement)) {
      texts.put(Files.readString(supplement), "License and notices of " + project.name());
    }
    if (texts.isEmpty() && !project.license().equals("Apache-2.0")) {
      throw new IOException(project.name() + " has no license text; add " + supplement);
    }
    texts.forEach((text, title) -> append(title, text));
  }

  /// Returns each distinct license or notice in these jars, with the first place that has it.
  private static Map<String, String> embeddedTexts(List<Path> jars) throws IOException {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Path jar : jars) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : zip.stream().toList()) {
          if (LEGAL_FILE.matcher(entry.getName()).matches()) {
            byte[] content = zip.getInputStream(entry).readAllBytes();
            texts.putIfAbsent(
                new String(content, StandardCharsets.UTF_8),
                entry.getName() + " in " + jar.getFileName());
          }
        }
      }
    }
    return texts;
  }

  private void appendHeading(String heading) {
    out.append('\n').append(RULE).append('\n').append(heading).append('\n');
    out.append(RULE).append("\n\n");
  }

  private void append(String title, String text) {
    String first = titlesByText.putIfAbsent(text.strip().replaceAll("\\s+", " "), title);
    out.append("\n---- ").append(title).append("\n\n");
    out.append(first == null ? text.replace("\r\n", "\n").stripTrailing() : "See above: " + first);
    out.append('\n');
  }
}
