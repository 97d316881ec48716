package dev.gamut.cli.local;

import dev.gamut.cli.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Detects nodes that stop with acknowledged `async` writes that no other replica has confirmed.
/// Only the parent of a process can read its exit code, so this reads what the nodes log.
final class UnreplicatedWrites {
  private static final String EVENT = "writes-unreplicated";

  private final Map<LocalNode, Long> logSizes = new LinkedHashMap<>();

  /// Starts to watch nodes that are about to be stopped.
  UnreplicatedWrites(List<LocalNode> nodes) {
    nodes.forEach(node -> logSizes.put(node, node.log().toFile().length()));
  }

  /// Fails the command if one of the nodes has reported such writes.
  void requireNone() throws IOException {
    List<String> names = new ArrayList<>();
    for (Map.Entry<LocalNode, Long> each : logSizes.entrySet()) {
      if (each.getKey().hasRun()
          && readFrom(each.getKey().log(), each.getValue()).contains(EVENT)) {
        names.add(each.getKey().name());
      }
    }
    if (!names.isEmpty()) {
      throw CommandException.unavailable(
          String.join(", ", names)
              + " stopped with writes to an async table that may not be replicated",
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
