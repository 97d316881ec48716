package dev.gamut.gateway;

import dev.gamut.base.NodeId;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// The part of a node's configuration that its gateways use.
///
/// @param cluster the cluster's identifier on the wire
/// @param site the node's site; empty if it has none
/// @param frameAddresses the native addresses of the configured nodes, with this node's first
/// @param hosts the host names or addresses of the configured nodes
/// @param listenHost the host name or address that the ports are bound to
/// @param workers the number of threads of each port
/// @param heapBytes the size of the heap in the node's memory plan
/// @param redisCacheBytes the part of the heap in which Redis executors cache items
public record GatewayConfig(
    UUID cluster,
    NodeId nodeId,
    String site,
    List<String> frameAddresses,
    List<String> hosts,
    String listenHost,
    int httpPort,
    AllowedOrigins allowedOrigins,
    Path dataDirectory,
    int workers,
    int httpConnectionsMax,
    int redisConnectionsMax,
    long heapBytes,
    long redisCacheBytes) {
  public GatewayConfig {
    frameAddresses = List.copyOf(frameAddresses);
    hosts = List.copyOf(hosts);
  }

  /// Returns this node's native address.
  public String frameAddress() {
    return frameAddresses.getFirst();
  }

  /// Resolves the address that one of the node's ports is bound to.
  public InetSocketAddress listenAddress(int port) {
    return new InetSocketAddress(listenHost, port);
  }
}
