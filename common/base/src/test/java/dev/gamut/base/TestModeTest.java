package dev.gamut.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Starts child JVMs, because the JVM that runs the tests is always in test mode.
@Timeout(60)
final class TestModeTest {
  private static final String REJECTED =
      "injecting a bug requires a JVM that was started with -Dgamut.testMode=true; enabled: false";

  /// Tries to inject a bug, and prints the result. An argument makes it set the property first.
  static final class Application {
    private Application() {}

    public static void main(String[] arguments) {
      if (arguments.length > 0) {
        System.setProperty("gamut.testMode", "true");
      }
      try {
        Defect.plant(Set.of(Defect.SKIP_SYNC));
      } catch (IllegalStateException e) {
        System.out.print(e.getMessage() + "; ");
      }
      System.out.print("enabled: " + Defect.SKIP_SYNC.isPlanted());
    }
  }

  private static String run(List<String> options, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(Application.class.getName());
    command.addAll(List.of(arguments));
    Process child =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(child.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, child.waitFor(), output);
    return output;
  }

  @Test
  void theStartupOptionAllowsInjectedBugs() throws IOException, InterruptedException {
    assertEquals("enabled: true", run(List.of(TestMode.OPTION)));
  }

  @Test
  void anOrdinaryJvmRejectsThem() throws IOException, InterruptedException {
    assertEquals(REJECTED, run(List.of()));
  }

  @Test
  void settingThePropertyAfterStartupHasNoEffect() throws IOException, InterruptedException {
    assertEquals(REJECTED, run(List.of(), "set"));
  }

  @Test
  void theOptionHasNoEffectAsAnArgumentOfTheApplication() throws IOException, InterruptedException {
    assertEquals(REJECTED, run(List.of(), TestMode.OPTION));
  }

  @Test
  void anOrdinaryJvmDoesNotNeedTheManagementModule() throws IOException, InterruptedException {
    assertEquals(REJECTED, run(List.of("--limit-modules", "java.base")));
  }
}
