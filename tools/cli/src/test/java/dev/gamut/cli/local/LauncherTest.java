package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launcher script with a JVM that prints its properties.
final class LauncherTest {
  @Test
  void temporaryFilesAreCreatedInTmpdir(@TempDir Path build)
      throws IOException, InterruptedException {
    for (String name : List.of("bin/gamut", "lib/tools.sh")) {
      Path copy = build.resolve(name);
      Files.createDirectories(copy.getParent());
      Files.copy(Path.of("..", "launcher").resolve(copy.getFileName()), copy);
    }
    Files.writeString(build.resolve("lib/jvm.options"), "-XshowSettings:properties");
    Path temporary = Files.createDirectory(build.resolve("private files"));
    ProcessBuilder launcher =
        new ProcessBuilder("sh", build.resolve("bin/gamut").toString(), "sql");
    launcher.environment().put("GAMUT_JDK", System.getProperty("java.home"));
    launcher.environment().put("GAMUT_SKIP_TRAINING", "1");
    launcher.environment().put("TMPDIR", temporary.toString());
    Process process = launcher.redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    assertTrue(printed.contains("java.io.tmpdir = " + temporary), printed);
  }
}
