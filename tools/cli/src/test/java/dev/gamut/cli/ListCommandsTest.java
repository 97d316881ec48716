package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `gamut COMMAND list` against a running node.
final class ListCommandsTest {
  @AutoClose private static final TestNode NODE = new TestNode();

  @Test
  void nodesAreListedWithTheirStatesAndAddresses() {
    Run text = NODE.run("node", "list");
    assertEquals(0, text.exit(), text.err());
    assertTrue(text.out().matches("n1 +serving +" + NODE.address() + ".*\n"), text.out());
    String json = NODE.run("node", "list", "--output", "json").out();
    assertTrue(json.startsWith("{\"nodes\":[{\"name\":\"n1\",\"state\":\"serving\""), json);
  }

  @Test
  void locksAndRestoresAreListed() {
    assertEquals(new Run(0, "no locks are held\n", ""), NODE.run("lock", "list"));
    assertEquals(new Run(0, "no unfinished restores\n", ""), NODE.run("restore", "list"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"status", "hot", "losses", "conflicts", "repair", "watch", "export", "scan"})
  void aCommandThatTakesATableReportsThatItHasNoSuchSubcommand(String command) {
    Run run = NODE.run(command, "list");
    assertEquals(ExitCode.REFUSED.code(), run.exit(), run.err());
    assertTrue(run.err().contains("has no subcommand list"), run.err());
  }
}
