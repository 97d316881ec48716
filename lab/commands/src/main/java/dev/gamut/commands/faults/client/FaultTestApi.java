package dev.gamut.commands.faults.client;

import java.time.Duration;

/// One of the interfaces through which applications reach the cluster. Thread-safe. Each call makes
/// one attempt, and reports a failure in its response.
public interface FaultTestApi {
  /// The time limit that each attempt sends to the cluster.
  Duration TIMEOUT = Duration.ofSeconds(5);

  /// How long a client waits for a node that does not respond at all, such as a paused one.
  Duration SOCKET_TIMEOUT = TIMEOUT.plusSeconds(1);

  String name();

  FaultTestResponse write(Request request) throws InterruptedException;

  /// Whether the request is applied at most once if it is passed to [#write] several times.
  boolean isIdempotent(Request request);

  /// Reads the latest value of a key.
  FaultTestResponse read(String table, String key) throws InterruptedException;
}
