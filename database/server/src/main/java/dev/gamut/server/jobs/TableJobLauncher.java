package dev.gamut.server.jobs;

import dev.gamut.client.Gamut;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayClient.Principal;
import dev.gamut.jobs.runner.JobRunner;
import dev.gamut.model.Priority;
import dev.gamut.server.ServerNode;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;

/// Keeps global indexes and copies tables with a client of this node, from when there is something
/// to do.
public final class TableJobLauncher implements AutoCloseable {
  private static final long LOOK_MILLIS = 500;

  private final ServerNode node;
  private final Thread thread;

  private TableJobLauncher(ServerNode node) {
    this.node = node;
    this.thread = Thread.ofVirtual().name("indexes").unstarted(this::run);
  }

  public static TableJobLauncher start(ServerNode node) {
    TableJobLauncher keeper = new TableJobLauncher(node);
    keeper.thread.start();
    return keeper;
  }

  private void run() {
    try {
      while (!node.hasTableWork()) {
        Thread.sleep(LOOK_MILLIS);
      }
      String owner = "node " + node.config().nodeId();
      ClientWorld world = GatewayClient.openWorld(node);
      try (Gamut gamut = GatewayClient.connect(node, world, Priority.BACKGROUND, ClientApi.NODE);
          JobRunner jobs = JobRunner.start(gamut, world, Principal.NODE, owner)) {
        while (true) {
          node.awaitIndexBuild();
          jobs.refresh();
        }
      }
    } catch (InterruptedException e) {
      // It was closed.
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    boolean wasInterrupted = false;
    try {
      thread.join();
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
