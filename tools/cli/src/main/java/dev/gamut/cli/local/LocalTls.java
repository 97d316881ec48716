package dev.gamut.cli.local;

import dev.gamut.cli.certificate.CertificateFolder;
import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.io.Credentials;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How the nodes of a local cluster encrypt their connections: with the certificates in its folder,
/// as their configurations say.
final class LocalTls {
  private LocalTls() {}

  static TlsConfig of(LocalNode node, boolean acceptPlain) {
    Path certificates = node.folder().resolveSibling(CertificateFolder.NAME);
    return new TlsConfig(certificates.resolve(node.name()), acceptPlain);
  }

  /// What a node was told last; null for connections that are not encrypted. One whose folder was
  /// emptied does as the others. The certificates are found again in a folder that was moved or
  /// copied.
  static @Nullable TlsConfig of(LocalNode node, List<LocalNode> all) throws IOException {
    List<LocalNode> known = new ArrayList<>(List.of(node));
    known.addAll(all);
    for (LocalNode each : known) {
      if (Files.exists(each.config())) {
        TlsConfig tls = NodeConfigFile.read(each.config()).tls();
        boolean isOurs =
            tls != null && tls.folder().endsWith(Path.of(CertificateFolder.NAME, each.name()));
        return tls == null || (!isOurs && each.equals(node)) ? tls : of(node, tls.acceptPlain());
      }
    }
    return null;
  }

  /// Whether it takes encrypted connections only.
  static boolean isStrict(LocalNode node) throws IOException {
    TlsConfig tls = of(node, List.of());
    return tls != null && !tls.acceptPlain();
  }

  /// How its ports are asked.
  static NodeSockets sockets(LocalNode node) throws IOException {
    TlsConfig tls = of(node, List.of());
    return tls == null || tls.acceptPlain() ? NodeSockets.PLAIN : NodeSockets.of(tls.folder());
  }

  /// The administrator's, once all nodes take encrypted connections; null before.
  static @Nullable Credentials credentials(Path cluster, List<LocalNode> all) throws IOException {
    Path administrator = cluster.resolve(CertificateFolder.NAME).resolve("admin");
    if (!Files.exists(administrator)) {
      return null;
    }
    for (LocalNode node : all) {
      if (of(node, all) == null) {
        return null;
      }
    }
    return Credentials.in(administrator.toString());
  }
}
