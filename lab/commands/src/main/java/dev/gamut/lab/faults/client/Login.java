package dev.gamut.lab.faults.client;

import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.world.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/// The credentials of the test's user on a secure cluster.
///
/// @param directory contains the CA certificates and the token
public record Login(Path directory, SSLContext tls, String token) {
  /// Reads what `gamut user create --save` wrote.
  public static Login read(Path directory) throws IOException {
    String token = Files.readString(directory.resolve(Credentials.TOKEN)).strip();
    return new Login(directory, NodeSockets.context(directory), token);
  }
}
