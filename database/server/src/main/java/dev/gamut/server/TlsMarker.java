package dev.gamut.server;

import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.config.ServeSetting;
import dev.gamut.server.config.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The empty file `tls-required`, which marks the data directory of a node that last started with
/// `--tls` and without `acceptPlain`. It keeps an omitted option from giving everyone access to the
/// data. Removing `tls` from a configuration file is deliberate, and works as in release 0.4.0.
final class TlsMarker {
  private static final String NAME = "tls-required";

  private TlsMarker() {}

  /// Updates the marker for a starting node. Call it with the directory locked.
  ///
  /// @throws ConfigException if the directory is marked, and the node has no TLS settings
  static void claim(NodeOptions options, NodeConfig config) throws IOException {
    Path directory = config.dataDirectory();
    Path marker = directory.resolve(NAME);
    TlsConfig tls = config.tls();
    boolean isMarked = DurableFile.exists(marker);
    if (tls == null && isMarked) {
      throw new ConfigException(
          Text.format(
              "%s belongs to a secure cluster, but TLS is not configured: specify --tls, or 'tls'"
                  + " in node.json. To give everyone full access to the data instead, delete %s",
              directory, marker));
    }
    boolean isRequired = options.has(ServeSetting.TLS) && tls != null && !tls.acceptPlain();
    if (isRequired && !isMarked) {
      DurableFile.write(marker, "");
    } else if (!isRequired && isMarked) {
      Files.delete(marker);
      DurableFile.sync(directory);
    }
  }
}
