package dev.gamut.server;

import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.node.environment.ClusterBootstrapPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file `begin`, which indicates that a data directory without a journal may belong to a new
/// cluster. It is deleted once the node has served, so an empty directory without it is that of a
/// replaced disk. Such a node waits for its peers even if it is configured with one or two nodes.
///
///     gamut begin 1
///     new-cluster
///
/// `gamut up`, `gamut serve --new-cluster` and embedded nodes write `new-cluster`. A node that had
/// to create its data directory writes `new-host`, and first listens for 8 seconds for connections
/// from an existing cluster.
public final class BootstrapFile {
  private static final String NAME = "begin";
  private static final String HEAD = "gamut begin 1";
  private static final String NEW_CLUSTER = "new-cluster";
  private static final String NEW_HOST = "new-host";

  private BootstrapFile() {}

  /// Lets the node of a data directory, which need not be there yet, begin a new cluster.
  public static void allow(Path dataDirectory) throws IOException {
    DurableFile.createFolder(dataDirectory);
    write(dataDirectory, NEW_CLUSTER);
  }

  /// Whether the node of a data directory has been a member of a cluster.
  public static boolean isOfMember(Path dataDirectory) throws IOException {
    return new MembershipFile(dataDirectory).exists();
  }

  /// The node has made its data directory.
  static void allowOnNewHost(Path dataDirectory) throws IOException {
    write(dataDirectory, NEW_HOST);
  }

  private static void write(Path dataDirectory, String why) throws IOException {
    DurableFile.write(dataDirectory.resolve(NAME), HEAD + "\n" + why + "\n");
  }

  static ClusterBootstrapPolicy read(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(NAME);
    if (!DurableFile.exists(file)) {
      return ClusterBootstrapPolicy.NEW_DISK;
    }
    return Files.readAllLines(file).contains(NEW_CLUSTER)
        ? ClusterBootstrapPolicy.NEW_CLUSTER
        : ClusterBootstrapPolicy.NEW_HOST;
  }

  /// The node has served.
  static void delete(Path dataDirectory) throws IOException {
    Files.deleteIfExists(dataDirectory.resolve(NAME));
  }
}
