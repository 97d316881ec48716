package dev.gamut.gateway;

import dev.gamut.base.NodeId;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.io.Connection;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.network.NettyDialer;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.model.Catalog;
import dev.gamut.node.RedisPeerChannel;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.node.request.RequestAuthorizer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The node that a gateway runs in.
///
/// Any thread may call these methods, and none of them waits for the node. The futures complete on
/// one of the node's event loops, so their callbacks must not block.
public interface GatewayHost {
  /// Returns the settings of the gateways, which do not change while the node runs.
  GatewayConfig gatewayConfig();

  /// Returns the memory limit that the requests of all gateways share.
  RequestMemoryLimiter gatewayMemory();

  /// Returns the data directory, or null for an in-memory node.
  @Nullable Path directory();

  /// Returns the node's certificates, or null if its connections are not encrypted.
  @Nullable TlsEndpoint tls();

  /// Returns the simulated conditions of the links to other sites.
  SiteLinkEmulation links();

  /// Returns the handler that stops the node after a bug on an event loop.
  FatalHandler fatalHandler();

  /// Returns the latest catalog that the node has applied.
  Catalog catalog();

  /// Returns the users and privileges that the node has applied.
  RequestAuthorizer access();

  /// Returns whether [#access] may lack users that were created before this node started. Call it
  /// before [#access], which may gain them in between.
  boolean mayLackUsers();

  /// Returns whether the cluster has declared this node lost, so that [#access] and [#catalog] are
  /// no longer updated and must not be acted on.
  boolean isLost();

  /// Returns whether the node is leaving its cluster or has left it, and has no replica.
  boolean isDrained();

  /// Returns by how much write timestamps are ahead of this machine's clock. A timestamp is the
  /// latest possible time according to the clocks of most nodes.
  CompletableFuture<Long> stampLeadMillis();

  /// Returns the channel to the gateways of the other nodes.
  RedisPeerChannel gateways();

  /// Returns whether the node has an open connection to a peer.
  boolean isConnectedTo(NodeId peer);

  /// Returns the dialer of a client inside the node, which uses `sockets` for other nodes.
  Connection.Dialer internalDialer(NettyDialer sockets);

  /// Returns the mode that the health checks report, such as `serving`.
  CompletableFuture<String> modeSoon();

  /// Returns whether the node can reach a quorum.
  CompletableFuture<Boolean> checkQuorum();

  /// Completes when every event loop has run a task.
  CompletableFuture<Void> pingLoops();

  /// Gathers the state and the counters of all event loops.
  CompletableFuture<NodeMetrics> nodeMetrics();

  /// Opens the source of `/metrics`, which the caller must close.
  MetricsExporter openMetrics(ConsumerLagCache consumerLag);

  /// Reports that a circuit breaker of a gateway's client has changed its state.
  void breakerChanged(ChannelStatus status);
}
