package dev.gamut.integration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.testkit.GamutCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Extracts the Java code from the README and the Java tutorial, compiles it and runs it.
/// `.ci/tutorials` also builds the tutorial with its `pom.xml`.
@GamutCluster(nodes = 3, shared = true)
@Timeout(180)
final class TutorialCodeTest {
  private static final Path README = Path.of("../../README.md");
  private static final Path TUTORIAL = Path.of("../../docs/tutorials/java-application.md");
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @Test
  void theExampleOfTheReadmeRuns(EmbeddedCluster cluster, @TempDir Path directory)
      throws Exception {
    String example = String.join("", blocks(README, "java"));
    String source =
        "import dev.gamut.client.*; import dev.gamut.model.Change;"
            + " import dev.gamut.model.TableSpec;"
            + " class Readme { public static void main(String[] args) {\n"
            + example.replace("\"localhost:7400\"", "args[0]")
            + "}}";
    assertFalse(source.contains("localhost"), "the example must use this test's cluster");
    compile(directory, Files.writeString(directory.resolve("Readme.java"), source));
    run(directory, "Readme", cluster);
    String tv = cluster.client().table("stock").get("tv").text().orElseThrow();
    assertEquals("{\"count\":2}", tv.replace(" ", ""));
    assertEquals("Lyon", cluster.client().table("profiles").get("ann").text().orElseThrow());
  }

  @Test
  void theApplicationPrintsWhatTheTutorialShows(EmbeddedCluster cluster, @TempDir Path directory)
      throws Exception {
    compileTutorial(directory);
    List<String> shown =
        blocks(TUTORIAL, "console").getFirst().lines().filter(it -> !it.startsWith("$")).toList();
    assertEquals(shown, run(directory, "Store", cluster));
  }

  @Test
  void theTestOfTheTutorialPasses(Gamut gamut, @TempDir Path directory) throws Exception {
    compileTutorial(directory);
    URL[] classes = {directory.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      Class<?> type = loader.loadClass("StoreTest");
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      List<Method> tests =
          Arrays.stream(type.getDeclaredMethods())
              .filter(method -> method.isAnnotationPresent(Test.class))
              .toList();
      assertFalse(tests.isEmpty());
      for (Method test : tests) {
        test.setAccessible(true);
        test.invoke(constructor.newInstance(), gamut);
      }
    }
  }

  @Test
  void thePagesNameTheCurrentVersion() throws IOException {
    String version =
        Pattern.compile("<revision>(.+)</revision>")
            .matcher(Files.readString(Path.of("../../pom.xml")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    assertTrue(Files.readString(README).contains("dev.gamut:gamut-client:" + version));
    assertTrue(Files.readString(TUTORIAL).contains("<gamut.version>" + version + "<"));
  }

  private static List<String> blocks(Path page, String language) throws IOException {
    return Pattern.compile("(?ms)^ *```" + language + "\n(.*?)\n *```$")
        .matcher(Files.readString(page))
        .results()
        .map(block -> block.group(1).stripIndent() + "\n")
        .toList();
  }

  private static void compileTutorial(Path directory) throws IOException {
    List<String> code = blocks(TUTORIAL, "java");
    assertEquals(2, code.size(), "the application and its test");
    compile(
        directory,
        Files.writeString(directory.resolve("Store.java"), code.get(0)),
        Files.writeString(directory.resolve("StoreTest.java"), code.get(1)));
  }

  private static void compile(Path directory, Path... sources) {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", directory.toString()));
    Arrays.stream(sources).map(Path::toString).forEach(arguments::add);
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertEquals(0, code, errors.toString(UTF_8));
  }

  /// Runs a main class in its own JVM, as the reader does, and returns its standard output.
  private static List<String> run(Path directory, String mainClass, EmbeddedCluster cluster)
      throws IOException, InterruptedException {
    Path out = directory.resolve("out");
    Path err = directory.resolve("err");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                directory + ":" + CLASS_PATH,
                mainClass,
                cluster.addresses().getFirst())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      int code = process.waitFor();
      assertEquals(0, code, Files.readString(err));
      return Files.readAllLines(out);
    } finally {
      process.destroyForcibly();
    }
  }
}
