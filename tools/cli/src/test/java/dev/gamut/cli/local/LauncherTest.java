package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launcher script with a JVM that prints its properties.
final class LauncherTest {
  @TempDir private Path build = Path.of("replaced");

  @BeforeEach
  void copyLauncher() throws IOException {
    for (String name : List.of("bin/gamut", "lib/tools.sh")) {
      Path copy = build.resolve(name);
      Files.createDirectories(copy.getParent());
      Files.copy(Path.of("..", "launcher").resolve(copy.getFileName()), copy);
    }
    Files.writeString(build.resolve("lib/jvm.options"), "-XshowSettings:properties");
    Files.createDirectory(build.resolve("private files"));
  }

  @Test
  void temporaryFilesAreCreatedInTmpdir() throws IOException, InterruptedException {
    assertEquals(build.resolve("private files").toString(), property("java.io.tmpdir", "sql"));
  }

  @Test
  void onlyDataCommandsHaveTheShortClassPath() throws IOException, InterruptedException {
    for (String line : List.of("get t k", "--data up --output=json put t k v")) {
      assertEquals("data-commands.jar", classPath(line), line);
    }
    for (String line : List.of("status", "table get", "local get", "--version get", " get")) {
      assertEquals("gamut.jar", classPath(line), line);
    }
  }

  @Test
  void dataCommandsUseTheGeneralCacheUntilTheirsIsBuilt() throws IOException, InterruptedException {
    Path caches = Files.createDirectories(Path.of(property("gamut.classes", "get")));

    Files.writeString(caches.resolve("command.aot"), "a damaged cache is ignored");
    assertEquals("gamut.jar", classPath("get"));
    Files.writeString(caches.resolve("data.aot"), "a damaged cache is ignored");
    assertEquals("data-commands.jar", classPath("get"));
  }

  private String classPath(String line) throws IOException, InterruptedException {
    return Path.of(property("java.class.path", line)).getFileName().toString();
  }

  private String property(String name, String line) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("sh", build.resolve("bin/gamut").toString()));
    command.addAll(List.of(line.split(" ")));
    ProcessBuilder launcher = new ProcessBuilder(command);
    launcher.environment().put("GAMUT_JDK", System.getProperty("java.home"));
    launcher.environment().put("GAMUT_SKIP_TRAINING", "1");
    launcher.environment().put("TMPDIR", build.resolve("private files").toString());
    Process process = launcher.redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    Matcher value = Pattern.compile(Pattern.quote(name) + " = (.*)").matcher(printed);
    assertTrue(value.find(), printed);
    return value.group(1);
  }
}
