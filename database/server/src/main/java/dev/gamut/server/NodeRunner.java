package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.base.Text;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.node.NodeRemovedException;
import dev.gamut.node.environment.ClusterBootstrapPolicy;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.FileDescriptorPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.discovery.Discovery;
import dev.gamut.server.discovery.DiscoveryResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Runs a [NodeProcess] for a set of options, after [Discovery] if the node has no identity yet.
///
/// A drained node that is removed shuts down gracefully, because clients may still be using it.
///
/// A node that discovers its identity does not exit when it is removed, because an orchestrator
/// would restart it, and it would join again before the operator has scaled down. It idles until it
/// is stopped. If it learns of its removal while starting, somebody wants a node under this name
/// again, so it joins as a new one.
final class NodeRunner {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

  private final NodeOptions options;
  private final SiteLinkEmulation links;
  private final FatalHandler halt;
  private final Consumer<Throwable> failStart;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable NodeProcess process;

  /// @param halt ends the process after a failure of the running node
  /// @param failStart ends the process if a later start fails
  NodeRunner(
      NodeOptions options,
      SiteLinkEmulation links,
      FatalHandler halt,
      Consumer<Throwable> failStart) {
    this.options = options;
    this.links = links;
    this.halt = halt;
    this.failStart = failStart;
  }

  /// Blocks until the node listens on all its ports.
  void start() throws IOException {
    if (options.discoversIdentity()) {
      establishIdentity();
    }
    NodeConfig config = options.read();
    StartupLog.start(config);
    ListenAddress.await(config);
    NodeStorage storage = new ValidatedNodeStorage(DirectoryStorage.production(config), options);
    StartupLog.limits(config, FileDescriptorPlan.of(config, storage.journal()));
    AtomicBoolean isRemoved = new AtomicBoolean();
    FatalHandler fatal =
        (where, cause) -> {
          if (isRemoved.get()) {
            return;
          }
          Runnable rest =
              cause instanceof NodeRemovedException ? afterRemoval(config, where, cause) : null;
          if (rest == null) {
            halt.fatal(where, cause);
          } else if (isRemoved.compareAndSet(false, true)) {
            Thread.ofPlatform().name("removed").daemon(false).start(rest);
          }
        };
    NodeProcess created = new NodeProcess(config, storage, links, options.seeds(), fatal);
    process = created;
    created.start();
  }

  private void establishIdentity() throws IOException {
    Path data = options.read().dataDirectory();
    Path archive = RemovedMarker.archive(data);
    if (archive != null) {
      LOG.info(
          LogLine.of(
              "old-data-moved",
              "to",
              archive,
              "help",
              "the node was removed from its cluster; delete this directory if it is not needed"));
    }
    if (options.hasIdentity()) {
      requireAloneIfSingle(data);
      return;
    }
    NodeConfig settings = options.read();
    ListenAddress.await(settings);
    boolean isNewCluster = BootstrapFile.read(data) == ClusterBootstrapPolicy.NEW_CLUSTER;
    boolean wasRemoved = RemovedMarker.hasArchive(data);
    if (options.isSingleNode() && wasRemoved && !isNewCluster) {
      throw new ConfigException(
          "this node was removed from a cluster: replace --single-node with --host and --seeds to"
              + " join it again, or add --new-cluster to create another one");
    }
    DiscoveryResult identity = new Discovery(settings, options, isNewCluster, wasRemoved).run(halt);
    if (options.isSingleNode()) {
      BootstrapFile.allow(data);
    } else if (identity.kind() != DiscoveryResult.Kind.CREATED) {
      BootstrapFile.delete(data);
    }
    identity.write(settings);
    MembershipCheck.recordJoin(data, identity);
    logIdentity(identity);
  }

  private static void logIdentity(DiscoveryResult identity) {
    boolean isRecovered = identity.kind() == DiscoveryResult.Kind.RECOVERED;
    String help =
        "the node rebuilds its data from the other nodes; if its previous data directory still"
            + " exists, delete it";
    LOG.atLevel(isRecovered ? Level.WARN : Level.INFO)
        .log(
            LogLine.of(
                "identity-assigned",
                "node",
                identity.node(),
                "how",
                Text.label(identity.kind()),
                "help",
                isRecovered ? help : null));
  }

  /// With the next empty volume, the flag would create a second cluster.
  private void requireAloneIfSingle(Path data) throws IOException {
    MembershipFile.Content stored = new MembershipFile(data).read();
    boolean isAlone =
        stored == null ? options.read().members().size() == 1 : stored.now().isAlone();
    if (options.isSingleNode() && !isAlone) {
      throw new ConfigException(
          "this node belongs to a cluster of several nodes: replace --single-node with --host and"
              + " --seeds");
    }
  }

  /// Returns what a removed node has left to do, or null if it exits immediately.
  private @Nullable Runnable afterRemoval(NodeConfig config, String where, Throwable cause) {
    NodeProcess running = process;
    if (options.discoversIdentity()) {
      return () -> removed(config);
    }
    if (running == null || !running.isDrained()) {
      return null;
    }
    return () -> {
      try {
        running.leave();
      } finally {
        halt.fatal(where, cause);
      }
    };
  }

  private void removed(NodeConfig config) {
    NodeProcess running = process;
    try {
      boolean wasMember = running != null && running.hasReachedPeer();
      RemovedMarker.write(config);
      if (running != null && running.isDrained()) {
        running.leave();
      } else if (running != null) {
        running.abort();
      }
      String next = wasMember ? "stop it; at its next start, it joins" : "it now joins";
      LOG.info(
          LogLine.of(
              "removed",
              "reason",
              config.nodeId() + " was removed from the cluster",
              "help",
              next + " as a new node"));
      if (wasMember) {
        idle(config);
      } else {
        start();
      }
    } catch (IOException | RuntimeException | Error e) {
      failStart.accept(e);
    }
  }

  private void idle(NodeConfig config) throws IOException {
    try (var _ = ProbePort.open(config, "removed")) {
      stopped.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// See [NodeProcess#hasUnreplicatedWrites].
  boolean hasUnreplicatedWrites() {
    NodeProcess last = process;
    return last != null && last.hasUnreplicatedWrites();
  }

  /// See [NodeProcess#stop].
  void stop() {
    NodeProcess running = process;
    if (running != null) {
      running.stop();
    }
    stopped.countDown();
  }
}
