package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `gamut lab bench peers` rejects options that it cannot measure, before it starts a cluster.
final class PeersOptionsTest {
  @TempDir private Path folder = Path.of("replaced");

  private void assertRejected(String options, String message) {
    Stream<String> command = Stream.of(("lab bench peers " + options).split(" ", -1));
    Run run =
        Run.gamut(
            Stream.concat(command, Stream.of("--data", folder.toString())).toArray(String[]::new));
    assertEquals(ExitCode.USAGE.code(), run.exit(), run.err());
    assertTrue(run.err().contains(message), run.err());
  }

  @Test
  void tableOptionsMustApplyToTheTable() {
    assertRejected("--change-values new", "--table change-feed");
    assertRejected("--against cassandra --reads lease", "leaderless");
    assertRejected("--reads leases", "--reads");
    assertRejected("--partitions 8,1000000", "partition");
    assertRejected("--partitions 8,0", "--partitions");
    assertRejected("--partitions 8,1 --work lock", "--work");
    assertRejected("--api http --work transaction", "--work");
  }

  @Test
  void halfTheRateNeedsThePeersThroughput() {
    assertRejected("--half-rate-seconds 5 --only gamut", "throughput of etcd");
    assertRejected("--half-rate-seconds 5 --rate 100", "closed loop");
    assertRejected("--half-rate-seconds 5 --against redis", "not supported");
    assertRejected("--half-rate-seconds -1", "from 1 to 3600");
  }

  @Test
  void coldRoundsNeedAWarmClient() {
    assertRejected("--cold-rounds 1 --work get", "Add put");
    assertRejected("--cold-rounds 1 --against cassandra", "not supported");
    assertRejected("--cold-rounds -1", "negative");
  }

  @Test
  void aFixedWarmUpHasNoLimit() {
    assertRejected("--warm-up-seconds 5 --max-warm-up-seconds 20", "fixed warm-up");
  }
}
