package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.gamut.base.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The script in a real shell.
final class CompletionTest {
  private static final Path BASH = Path.of("/bin/bash");

  @TempDir private Path folder = Path.of("replaced");

  private String complete(String... words) throws IOException, InterruptedException {
    Path script = folder.resolve("completion");
    Files.writeString(script, Run.gamut("completion", "bash").out());
    String test =
        Text.format(
            "source '%s'; COMP_WORDS=(gamut %s); COMP_CWORD=%d; _gamut; echo \"${COMPREPLY[*]}\"",
            script, String.join(" ", words), words.length);
    ProcessBuilder bash = new ProcessBuilder(BASH.toString(), "-c", test);
    bash.environment().put("GAMUT_DATA", folder.toString());
    Process process = bash.redirectErrorStream(true).start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return out.strip();
  }

  @Test
  void commandsOptionsValuesAndNodesAreCompleted() throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(BASH));
    Files.writeString(folder.resolve("cluster.json"), "{\"nodes\":[{\"id\":1},{\"id\":2}]}");
    assertEquals("status", complete("st"));
    assertEquals("status", complete("--output", "json", "st"));
    assertEquals("start stop", complete("local", "st"));
    assertEquals("n1 n2", complete("local", "kill", "''"));
    assertEquals("local lock", complete("loc"));
    assertEquals("list release", complete("lock", "''"));
    assertEquals("--token", complete("lock", "release", "--to"));
    assertEquals("list abandon undo", complete("restore", "''"));
    assertEquals("--quiet", complete("repair", "status", "--q"));
    assertEquals("create", complete("table", "c"));
    assertEquals("--level", complete("get", "cities", "--le"));
    assertEquals("text json", complete("put", "--output", "''"));
    assertEquals("n1 n2", complete("kill", "''"));
    assertEquals("n1 n2", complete("table", "rebuild", "carts", "--node", "''"));
    Files.writeString(
        folder.resolve("cluster.json"),
        """
        {"nodes":[{"id":1,"site":"us-1"},{"id":2,"site":"eu"},{"id":3,"site":"eu"}]}\
        """);
    assertEquals("eu us-1", complete("cut", "''"));
    assertEquals("eu us-1", complete("heal", "us-1", "''"));
  }
}
