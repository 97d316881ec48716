package dev.gamut.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class DataClassPathTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final Pattern LAUNCHER_CASE =
      Pattern.compile("case \\$follows_other_words\\$name in\\s+([a-z |]+)\\)");
  private static final Pattern MODULE_CLASSES =
      Pattern.compile(".*/([^/]+)/target(/fast)?/classes");

  @Test
  void noCodeThatADataCommandCanReachNeedsAnotherJar() throws IOException {
    Matcher names = LAUNCHER_CASE.matcher(Files.readString(Path.of("..", "launcher", "gamut")));
    assertTrue(names.find());

    Map<String, String> missing = missingClasses(List.of(names.group(1).split(" \\| ")));

    assertEquals("", String.join("\n", missing.values()));
  }

  @Test
  void theAnalysisFindsTheClassesThatAnotherCommandLacks() throws IOException {
    assertFalse(missingClasses(List.of("sql")).isEmpty());
  }

  /// Covers what the libraries load, which the analysis does not follow.
  @Test
  @Tag("slow")
  void theCommandsRunWithAndWithoutTls() throws IOException, InterruptedException {
    List<String> command =
        java(String.join(File.pathSeparator, shortClassPath()), DataTraining.class);
    command.addAll(java(CLASS_PATH, Main.class));

    Process training = new ProcessBuilder(command).redirectErrorStream(true).start();

    String printed = new String(training.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, training.waitFor(), printed);
  }

  @Test
  void theTrainingEndsIfItsNodeDoesNotStart() throws IOException, InterruptedException {
    List<String> command = java(CLASS_PATH, DataTraining.class);
    command.add("false");

    Process training =
        new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try {
      assertTrue(training.waitFor(Duration.ofSeconds(60)), "the training has not ended");
      assertEquals(1, training.exitValue());
    } finally {
      training.destroyForcibly();
    }
  }

  private static List<String> java(String classPath, Class<?> main) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String options = "@" + Path.of("..", "launcher", "jvm.options");
    return new ArrayList<>(
        List.of(java, options, "-XX:TieredStopAtLevel=1", "-cp", classPath, main.getName()));
  }

  private static Map<String, String> missingClasses(List<String> commands) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : shortClassPath()) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      ReachableCode code = new ReachableCode(loader);
      code.enter(Main.class, "main");
      code.enter(LogSetup.class, "<init>");
      commands.forEach(name -> enterCommand(code, requireNonNull(Commands.all().get(name))));
      return code.missingClasses();
    }
  }

  private static void enterCommand(ReachableCode code, Class<?> command) {
    code.enter(command, "<init>");
    Commands.subcommandsOf(command).values().forEach(each -> enterCommand(code, each));
  }

  private static List<String> shortClassPath() {
    return List.of(CLASS_PATH.split(File.pathSeparator)).stream()
        .filter(entry -> DataClassPath.includes(jarName(entry)))
        .toList();
  }

  /// Returns the name that an entry has in a release. Maven may supply a module as a directory.
  private static String jarName(String entry) {
    Matcher module = MODULE_CLASSES.matcher(entry);
    if (!module.matches()) {
      return Path.of(entry).getFileName().toString();
    }
    return "gamut-" + (module.group(1).equals("java") ? "client" : module.group(1)) + "-0.jar";
  }
}
