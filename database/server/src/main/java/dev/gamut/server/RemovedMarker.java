package dev.gamut.server;

import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The file `removed`, which marks the data directory of a node that was removed from its cluster.
/// It contains the name of the subdirectory to which the next start moves the node's files. They
/// are never deleted: a node that was declared lost may hold the only copy of some data.
///
/// A removed node that was started with seeds idles instead of exiting, because an orchestrator
/// would restart it, and it would join again before the operator has scaled down.
final class RemovedMarker {
  private static final String NAME = "removed";
  private static final Pattern ARCHIVE = Pattern.compile("removed-[0-9a-f]{16}-n[0-9]+(-[0-9]+)?");

  /// The directory may be shared with files that are not the node's, such as certificates.
  private static final Pattern OF_NODE =
      Pattern.compile(
          "identity|addresses|members|members-now|begin|adding-loops|tls-required|journal-.*|"
              + "store(-.*)?|"
              + Pattern.quote(NodeOptions.IDENTITY_FILE));

  private RemovedMarker() {}

  static void write(NodeConfig config) throws IOException {
    Path data = config.dataDirectory();
    String base = "removed-" + config.clusterName() + "-" + config.nodeId();
    String name = base;
    for (int copy = 2; DurableFile.exists(data.resolve(name)); copy++) {
      name = base + "-" + copy;
    }
    DurableFile.write(data.resolve(NAME), name + "\n");
  }

  /// Moves the files of a removed node aside. An interrupted call can be repeated.
  ///
  /// @return their new directory, or null if the node was not removed
  static @Nullable Path archive(Path data) throws IOException {
    Path marker = data.resolve(NAME);
    if (!DurableFile.exists(marker)) {
      return null;
    }
    String name = Files.readString(marker).strip();
    if (!ARCHIVE.matcher(name).matches()) {
      throw new IOException(marker + " is damaged: empty the data directory of this removed node");
    }
    Path archive = data.resolve(name);
    DurableFile.createFolder(archive);
    List<Path> files;
    try (Stream<Path> entries = Files.list(data)) {
      files = entries.filter(each -> OF_NODE.matcher(nameOf(each)).matches()).toList();
    }
    // The identity file goes last, so that the remaining files never look like another node's.
    Path last = data.resolve(NodeOptions.IDENTITY_FILE);
    for (Path file : files.stream().sorted(Comparator.comparing(last::equals)).toList()) {
      Files.move(file, archive.resolve(nameOf(file)), StandardCopyOption.ATOMIC_MOVE);
    }
    DurableFile.sync(archive);
    DurableFile.sync(data);
    Files.delete(marker);
    DurableFile.sync(data);
    return archive;
  }

  /// Returns whether a data directory contains the archived files of a removed node.
  static boolean hasArchive(Path data) throws IOException {
    try (Stream<Path> entries = Files.list(data)) {
      return entries.anyMatch(each -> ARCHIVE.matcher(nameOf(each)).matches());
    }
  }

  private static String nameOf(Path file) {
    return String.valueOf(file.getFileName());
  }
}
