package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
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

  @Test
  void aVerbBeforeTheTableIsIgnoredUnlessATableHasThatName() {
    NODE.client().createTable(TableSpec.singleLeader("events").with(Acknowledgement.ASYNC));
    assertEquals(NODE.run("losses", "events"), NODE.run("losses", "list", "events"));
    assertEquals(NODE.run("conflicts", "events"), NODE.run("conflicts", "show", "events"));

    NODE.client().createTable(TableSpec.consensus("show"));
    assertEquals(NODE.run("losses", "show"), NODE.run("losses", "show", "events"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"reject", "refuse"})
  void bothSpellingsOfRejectAreAccepted(String word) {
    NODE.client().createTable(TableSpec.singleLeader(word));
    Run run = NODE.run("table", "alter", word, "--when-too-few", word, "--siblings", word);
    assertEquals(0, run.exit(), run.err());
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
