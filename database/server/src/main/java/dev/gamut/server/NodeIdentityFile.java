package dev.gamut.server;

import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.StoredLoopCount;
import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The identity of a data directory, in the file `identity`. A directory of another
/// cluster or node is refused before anything of it is read: its votes and entries are not ours.
/// Format 3 adds the instance id. A directory has it from cluster version 1 on, so that release
/// 0.5.0 can open the directory until then.
///
///     gamut data 3
///     cluster 0123456789abcdef
///     node n1
///     loops 1
///     instance fedcba9876543210
///
/// | Format | Releases | Adds |
/// |---|---|---|
/// | 1 | 0.1.0 to 0.4.0 | |
/// | 2 | 0.5.0 | See below |
/// | 3 | 0.6.0 | The formats of cluster version 1 |
///
/// Format 2 adds leaderless log records 10 to 12, change feed state 3, the state record `sync`,
/// command formats 7 to 9, catalog formats 10 and 11, archived log entries, migration progress in
/// format 2, and cloned stores.
final class NodeIdentityFile {
  private static final String NAME = StoredLoopCount.FILE;
  private static final String FORMAT_NAME = "gamut data ";

  /// The format of releases up to 0.4.0. Later formats only add records, so nothing is converted.
  private static final int FORMAT_OLDEST = 1;

  private static final int FORMAT_OF_0_5 = 2;
  private static final int FORMAT = 3;
  private static final Pattern INSTANCE = Pattern.compile("instance ([0-9a-f]{16})");
  private static final String RESTORE =
      "restore the entire directory, or empty it and rebuild the node under a new id";

  private NodeIdentityFile() {}

  /// Makes a data directory that is not there, as on a new host. It comes with what says so: after
  /// a crash in between, an empty one would be taken for that of a replaced disk.
  static void makeDirectory(Path directory) throws IOException {
    if (DurableFile.exists(directory)) {
      return;
    }
    Path made = directory.resolveSibling(directory.getFileName() + ".new");
    DurableFile.createFolder(made);
    BootstrapFile.allowOnNewHost(made);
    Files.move(made, directory, StandardCopyOption.ATOMIC_MOVE);
    DurableFile.sync(directory.toAbsolutePath().resolveSibling("."));
  }

  /// Marks an empty directory, or checks what a used one is marked with.
  static void claim(NodeConfig config) throws IOException {
    Path directory = config.dataDirectory();
    makeDirectory(directory);
    DurableFile.closeToOthers(directory);
    Path file = directory.resolve(NAME);
    if (!DurableFile.exists(file)) {
      requireUnused(directory);
      write(config, config.loops(), 0);
      return;
    }
    List<String> found = read(file);
    int loops = StoredLoopCount.read(directory).orElse(config.loops());
    List<String> expected = lines(format(directory, found), config, loops, instance(directory));
    if (found.equals(expected)) {
      return;
    }
    for (int i = 0; i < expected.size(); i++) {
      String line = i < found.size() ? found.get(i) : "nothing";
      if (!line.equals(expected.get(i))) {
        throw new IOException(
            Text.format(
                    "%s is marked '%s', but this node is configured as '%s': it is another"
                        + " node's data",
                    directory, line, expected.get(i))
                + " directory, or the configuration was changed; check dataDirectory and"
                + " node.json");
      }
    }
    throw new IOException(file + " has " + found.size() + " lines, expected " + expected.size());
  }

  /// Returns the number of loops of a claimed directory.
  ///
  /// @throws IOException if it cannot be changed to the configured number
  static int storedLoops(NodeConfig config) throws IOException {
    Path directory = config.dataDirectory();
    int stored = StoredLoopCount.read(directory).orElse(config.loops());
    if (config.loops() % stored != 0) {
      throw new IOException(
          Text.format(
              "%s has %d event loops and cannot be changed to %d: set loops to %s. For any other"
                  + " number, start this node with %2$d, add a node with `gamut node add --loops"
                  + " %3$d`, and then drain and remove this one",
              directory, stored, config.loops(), StoredLoopCount.choices(stored)));
    }
    return stored;
  }

  /// Raises a claimed directory to the format of 0.5.0, so that an older release rejects it instead
  /// of misreading newer records. Call it with the directory locked, before any data is written.
  ///
  /// @throws IOException if the node cannot start with its loops; the format is then unchanged
  static void upgrade(NodeConfig config) throws IOException {
    Path directory = config.dataDirectory();
    if (format(directory, read(directory.resolve(NAME))) < FORMAT_OF_0_5) {
      write(config, storedLoops(config));
    }
  }

  /// Atomically replaces the file with the configured identity and a number of loops.
  static void write(NodeConfig config, int loops) throws IOException {
    write(config, loops, instance(config.dataDirectory()));
  }

  /// Atomically replaces the file. An instance id other than 0 raises it to format 3.
  static void write(NodeConfig config, int loops, long instance) throws IOException {
    int format = instance == 0 ? FORMAT_OF_0_5 : FORMAT;
    String content = String.join("\n", lines(format, config, loops, instance)) + "\n";
    DurableFile.write(config.dataDirectory().resolve(NAME), content);
  }

  /// Returns the instance id of a claimed directory's cluster, or 0 before format 3.
  static long instance(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    List<String> found = read(file);
    if (format(directory, found) < FORMAT) {
      return 0;
    }
    Matcher line = INSTANCE.matcher(found.getLast());
    if (!line.matches()) {
      throw new IOException(file + " is damaged: " + RESTORE);
    }
    return HexFormat.fromHexDigitsToLong(line.group(1));
  }

  private static List<String> read(Path file) throws IOException {
    try {
      return Files.readAllLines(file);
    } catch (MalformedInputException e) {
      throw new IOException(file + " is damaged: " + RESTORE, e);
    }
  }

  private static int format(Path directory, List<String> found) throws IOException {
    String first = found.isEmpty() ? "" : found.getFirst();
    for (int format = FORMAT_OLDEST; format <= FORMAT; format++) {
      if (first.equals(FORMAT_NAME + format)) {
        return format;
      }
    }
    if (!first.startsWith(FORMAT_NAME)) {
      throw new IOException(directory.resolve(NAME) + " is damaged: " + RESTORE);
    }
    throw new IOException(
        Text.format(
                "%s has data format %s, but this version of Gamut supports only formats %d to %d:"
                    + " nothing was",
                directory, first.substring(FORMAT_NAME.length()), FORMAT_OLDEST, FORMAT)
            + " changed; start the version that wrote it, or give this node an empty directory");
  }

  private static void requireUnused(Path directory) throws IOException {
    try (var entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        if (name.startsWith("journal-") || name.startsWith("store")) {
          throw new IOException(
              Text.format(
                      "%s contains %s but no file '%s': it is damaged or was only partly"
                          + " copied; ",
                      directory, name, NAME)
                  + RESTORE);
        }
      }
    }
  }

  private static List<String> lines(int format, NodeConfig config, int loops, long instance) {
    List<String> lines =
        List.of(
            FORMAT_NAME + format,
            "cluster " + config.clusterName(),
            "node " + config.nodeId(),
            "loops " + loops,
            "instance " + HexFormat.of().toHexDigits(instance));
    return format < FORMAT ? lines.subList(0, lines.size() - 1) : lines;
  }
}
