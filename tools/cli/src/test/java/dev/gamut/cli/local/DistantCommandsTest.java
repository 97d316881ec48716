package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.Run;
import dev.gamut.cli.TcpClient;
import dev.gamut.server.config.SiteLinksFile;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Commands with default timeouts in a secure cluster whose sites are 800 ms apart. Each command is
/// a new client, and needs three round trips to connect to another site.
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class DistantCommandsTest {
  @Test
  void commandsReachEveryNodeInTime(@TempDir Path folder) throws Exception {
    int port = ScratchCluster.freePorts(6);
    try (ScratchCluster _ =
        ScratchCluster.startSites(
            folder, List.of("a", "b", "c"), port, 256, List.of(), true, true)) {
      succeed(folder, "table create events --strategy single-leader --partitions 3");
      succeed(
          folder,
          "table create carts --strategy multi-leader --conflict last-writer-wins --partitions 1");
      new SiteLinksFile(List.of(link("a", "b"), link("a", "c"), link("b", "c"))).write(folder);
      awaitMeasuredDistance(folder);

      Stream.of(
              "flag set sale on", "conflicts carts", "failover events --to n2", "lock nightly true")
          .forEach(command -> succeed(folder, command));
    }
  }

  private static SiteLinksFile.Link link(String first, String second) {
    return new SiteLinksFile.Link(first, second, 800, false);
  }

  private static void awaitMeasuredDistance(Path folder) throws Exception {
    ConnectionOptions options =
        CommandLine.populateCommand(new ConnectionOptions(), "--data=" + folder, "--site=a");
    for (int attempt = 0; attempt < 30; attempt++) {
      try (TcpClient client = options.open()) {
        if (options.timeoutNanos() >= TimeUnit.SECONDS.toNanos(26)) {
          return;
        }
        assertEquals(3, client.members(options.timeoutNanos()).size());
      }
    }
    throw new AssertionError("the default timeout ignores the distance");
  }

  private static void succeed(Path folder, String command) {
    Stream<String> options = Stream.of("--data", folder.toString(), "--site", "a");
    Run run =
        Run.gamut(Stream.concat(options, Stream.of(command.split(" "))).toArray(String[]::new));
    assertEquals(0, run.exit(), () -> command + ": " + run.err());
    assertFalse(run.err().contains("unreachable"), () -> command + ": " + run.err());
  }
}
