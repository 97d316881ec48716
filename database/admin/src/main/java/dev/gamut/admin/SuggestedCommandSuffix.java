package dev.gamut.admin;

import java.nio.file.Files;
import java.nio.file.Path;

/// Builds the suffix with which a suggested command finds its cluster: ` --data DIR` or nothing for
/// a local cluster of `gamut up`, and ` --server ADDRESS` for any other.
public final class SuggestedCommandSuffix {
  private static final String SERVER = " --server ";

  private SuggestedCommandSuffix() {}

  /// Returns the suffix for a cluster with these comma-separated addresses.
  public static String ofServers(String addresses) {
    return SERVER + quoted(addresses);
  }

  /// Returns the suffix for the cluster of a node. A local cluster has `cluster.json` in its
  /// directory, which is `.gamut` by default, and the data of its first node in `n1/data`.
  public static String ofNode(Path dataDirectory, String address) {
    Path node = dataDirectory.toAbsolutePath().normalize().getParent();
    Path cluster = node == null ? null : node.getParent();
    if (cluster == null || !Files.exists(cluster.resolve("cluster.json"))) {
      return ofServers(address);
    }
    return cluster.endsWith(".gamut") ? "" : " --data " + quoted(cluster.toString());
  }

  /// Returns whether commands such as `gamut start` and `gamut logs` accept a suffix.
  static boolean isLocal(String option) {
    return !option.startsWith(SERVER);
  }

  /// Returns an argument as a shell needs it.
  public static String quoted(String argument) {
    return argument.matches("[\\w./+@%:,-]+")
        ? argument
        : "'" + argument.replace("'", "'\\''") + "'";
  }
}
