package dev.gamut.server;

import dev.gamut.gateway.http.ProbeServer;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.TlsConfig;
import java.io.IOException;

/// Opens the configured HTTP port for health checks while the process has no running node.
public final class ProbePort {
  private ProbePort() {}

  /// Blocks until the port is open.
  ///
  /// @param mode what the readiness check reports
  public static ProbeServer open(NodeConfig config, String mode) throws IOException {
    TlsConfig tls = config.tls();
    return ProbeServer.open(
        config.listenAddress(config.self().httpPort()),
        tls == null ? null : TlsEndpoint.ofUnidentifiedNode(tls.folder(), tls.acceptPlain()),
        mode);
  }
}
