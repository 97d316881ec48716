package dev.gamut.commands.faults.client;

import org.jspecify.annotations.Nullable;

/// The ports on which one node serves applications.
///
/// @param httpPort also serves gRPC
public record NodeClientPorts(String host, int httpPort, int redisPort) {
  String httpUrl(@Nullable FaultTestCredentials login) {
    return (login == null ? "http://" : "https://") + host + ":" + httpPort;
  }
}
