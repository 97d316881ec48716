package dev.gamut.wire;

/// The interface through which an application reaches the cluster.
///
/// The ordinals are part of the wire format, see [TableUse].
public enum ClientApi {
  JAVA("the Java client"),
  COMMAND_LINE("the command line"),
  GATEWAY("HTTP or gRPC"),
  REDIS("the Redis port"),

  /// Background work of a node, such as building an index.
  NODE("a node"),

  /// A command that measures latency, and whose requests must not be taken for an application's.
  PROBE("a latency measurement");

  private final String description;

  ClientApi(String description) {
    this.description = description;
  }

  /// Returns a noun phrase for messages.
  public String description() {
    return description;
  }
}
