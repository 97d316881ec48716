package dev.gamut.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.TestMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every command that starts a node runs [Main], which rejects test mode wherever the option comes
/// from. It does so before it reads the configuration, so these tests need none.
@Timeout(60)
final class TestModeRejectionTest {
  private static final String REJECTED = "the node cannot start: test mode allows injected bugs";

  @TempDir private Path directory = Path.of("replaced");

  private ProcessBuilder node(String jvmOption) {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            jvmOption,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "--config",
            directory.resolve("missing.json").toString())
        .redirectErrorStream(true);
  }

  private static void assertExitsWith(String message, ProcessBuilder node)
      throws IOException, InterruptedException {
    Process process = node.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(2, process.waitFor(), output);
    assertTrue(output.contains(message), output);
  }

  @Test
  void theOptionOnTheCommandLineIsRejected() throws IOException, InterruptedException {
    assertExitsWith(REJECTED, node(TestMode.OPTION));
  }

  @Test
  void theOptionInAFileIsRejected() throws IOException, InterruptedException {
    Path options = Files.writeString(directory.resolve("jvm.options"), TestMode.OPTION);
    assertExitsWith(REJECTED, node("@" + options));
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void theOptionInTheEnvironmentIsRejected(String variable)
      throws IOException, InterruptedException {
    ProcessBuilder node = node("-ea");
    node.environment().put(variable, TestMode.OPTION);
    assertExitsWith(REJECTED, node);
  }

  @Test
  void withoutTheOptionTheNodeReadsItsConfiguration() throws IOException, InterruptedException {
    assertExitsWith("missing.json", node("-ea"));
  }
}
