package dev.gamut.cli.local;

import dev.gamut.cli.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The result of stopping local nodes gracefully. Only the parent of a process can read its exit
/// code, so this reads what the nodes log.
///
/// @param problems one message for each node that may have left `async` writes unreplicated
record Shutdown(List<String> problems) {
  /// Exceeds the sum of a node's own limits for draining, also between distant sites.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String EVENT = "writes-unreplicated";

  /// Stops the nodes in parallel, including paused ones, and kills those that exceed the timeout.
  static Shutdown run(
      LocalCluster cluster, List<LocalNode> nodes, Duration timeout, Consumer<String> progress)
      throws IOException, InterruptedException {
    Map<LocalNode, Long> logSizes = new LinkedHashMap<>();
    for (LocalNode node : nodes) {
      logSizes.put(node, node.log().toFile().length());
      Optional<ProcessHandle> process = node.process();
      if (process.isPresent()) {
        LocalCluster.Signal.TERM.send(process.get());
        LocalCluster.Signal.CONT.send(process.get());
      }
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    List<String> problems = new ArrayList<>();
    for (Map.Entry<LocalNode, Long> each : logSizes.entrySet()) {
      LocalNode node = each.getKey();
      while (node.process().isPresent() && System.nanoTime() - deadline < 0) {
        Thread.sleep(20);
      }
      if (node.process().isPresent()) {
        progress.accept(node.name() + " did not exit within " + timeout.toSeconds() + " s");
        cluster.kill(node);
        problems.add(node.name() + " was killed, so writes to async tables may not be replicated");
      } else if (node.hasRun() && readFrom(node.log(), each.getValue()).contains(EVENT)) {
        problems.add(
            node.name() + " stopped with writes to an async table that may not be replicated");
      }
      node.forget();
    }
    return new Shutdown(problems);
  }

  /// Fails the command if acknowledged writes are at risk.
  void requireClean() {
    if (!problems.isEmpty()) {
      throw CommandException.unavailable(
          String.join("; ", problems),
          "When all nodes are running, `gamut losses TABLE` lists any that were lost.");
    }
  }

  private static String readFrom(Path log, long offset) throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      boolean isRotated = Files.size(log) < offset;
      in.skipNBytes(isRotated ? 0 : offset);
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
