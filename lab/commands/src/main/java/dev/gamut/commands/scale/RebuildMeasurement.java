package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.client.ReadOptions;
import dev.gamut.model.Level;
import dev.gamut.model.StrategyKind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Wipes a node and lets it rebuild while clients write, nodes pause and leaders change. Then stops
/// the other nodes and verifies that the rebuilt node alone has every acknowledged item.
final class RebuildMeasurement {
  private static final Duration FAULT_INTERVAL = Duration.ofSeconds(15);
  private static final Duration PAUSE = Duration.ofSeconds(4);
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(200);
  private static final int WRITE_ITEMS = 200;
  private static final Duration TIMEOUT = Duration.ofHours(2);

  /// An item's key, version and framing add about a fifth to its value. Any more than this limit
  /// means that transfers started again.
  private static final double TRANSFER_RATIO_MAX = 1.6;

  /// Traffic that does not depend on the size of the tables, such as heartbeats and the catalog.
  private static final double FIXED_TRANSFER_BYTES = 32 << 20;

  private final ScaleTestCluster testbed;
  private final LocalCluster local;
  private final Map<String, StrategyKind> tables;
  private final LocalNode wiped;
  private volatile int items;
  private volatile boolean isWriting = true;
  private int faults;

  /// @param items the number of items in each table
  RebuildMeasurement(ScaleTestCluster testbed, Map<String, StrategyKind> tables, int items) {
    this.testbed = testbed;
    this.tables = tables;
    this.items = items;
    local = testbed.cluster().cluster();
    wiped = local.nodes().getLast();
  }

  /// Leaves only the rebuilt node running.
  ///
  /// @return the highest resident memory of a node, in MiB
  double run() throws IOException, InterruptedException {
    ScaleTestReport report = testbed.report();
    report.progress("wiping " + wiped.name());
    long began = System.nanoTime();
    local.wipe(wiped);
    FutureTask<Boolean> writes = start("scale-writes", this::write);
    FutureTask<Boolean> serving = start("scale-startup", this::awaitServing);
    try {
      injectFaultsUntil(serving, began + TIMEOUT.toNanos());
      await(serving);
      report.add("cluster", "rebuild: duration", (System.nanoTime() - began) / 1e9, "s");
      isWriting = false;
      await(writes);
    } finally {
      writes.cancel(true);
      serving.cancel(true);
    }
    testbed.usage().awaitIdle();
    report.add("cluster", "rebuild: pauses and leader changes", faults, "");
    double valueBytes = (double) ScaleTestDataset.VALUE_BYTES_MEAN * items * tables.size();
    double ratio = receivedBytes() / valueBytes;
    double limit = TRANSFER_RATIO_MAX + FIXED_TRANSFER_BYTES / valueBytes;
    report.require("cluster", "rebuild: bytes received per value byte", ratio, "", limit);
    double peakMebibytes = testbed.usage().peakMebibytes();
    verifyAlone();
    return peakMebibytes;
  }

  private boolean awaitServing() throws IOException, InterruptedException {
    testbed.cluster().awaitServing(wiped);
    return true;
  }

  private boolean write() throws IOException, InterruptedException {
    while (isWriting) {
      int end = items + WRITE_ITEMS;
      for (String table : tables.keySet()) {
        testbed.writer(table).put(end - WRITE_ITEMS, end);
      }
      items = end;
      Thread.sleep(WRITE_INTERVAL);
    }
    return true;
  }

  private void injectFaultsUntil(FutureTask<Boolean> serving, long deadline)
      throws IOException, InterruptedException {
    long next = System.nanoTime() + FAULT_INTERVAL.toNanos() / 2;
    while (!serving.isDone()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(wiped.name() + " was not rebuilt within two hours");
      }
      if (System.nanoTime() - next > 0) {
        injectFault();
        next = System.nanoTime() + FAULT_INTERVAL.toNanos();
      }
      Thread.sleep(100);
    }
  }

  /// Pauses the receiver, moves the leaders, and pauses a sender, in turn.
  private void injectFault() throws IOException, InterruptedException {
    LocalNode sender = local.nodes().get(faults / 3 % 2);
    switch (faults % 3) {
      case 0 -> pause(wiped);
      case 1 -> moveLeaders(sender);
      default -> pause(sender);
    }
    faults++;
  }

  private void pause(LocalNode node) throws IOException, InterruptedException {
    testbed.report().progress("pausing " + node.name());
    local.pause(node);
    Thread.sleep(PAUSE);
    local.resume(node);
  }

  private void moveLeaders(LocalNode node) throws IOException, InterruptedException {
    for (Map.Entry<String, StrategyKind> table : tables.entrySet()) {
      if (!table.getValue().hasQuorums()) {
        testbed.report().progress("moving the leaders of " + table.getKey() + " to " + node.name());
        testbed.run("failover", table.getKey(), "--to", node.name());
      }
    }
  }

  private double receivedBytes() throws IOException, InterruptedException {
    URI metrics =
        URI.create(
            Text.format("http://%s:%d/metrics", wiped.member().host(), wiped.member().httpPort()));
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofLines())
          .body()
          .filter(line -> line.startsWith("gamut_peer_received_bytes_total"))
          .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
          .reduce(Double::sum)
          .orElseThrow(() -> new IOException(metrics + " does not report the bytes received"));
    }
  }

  private void verifyAlone() throws IOException, InterruptedException {
    List<LocalNode> nodes = local.nodes();
    for (LocalNode node : nodes.subList(0, nodes.size() - 1)) {
      local.kill(node);
    }
    for (String table : tables.keySet()) {
      testbed.verify(table, items, ReadOptions.DEFAULT.at(Level.parse("eventual")));
    }
  }

  private static FutureTask<Boolean> start(String name, Callable<Boolean> work) {
    FutureTask<Boolean> task = new FutureTask<>(work);
    Thread.ofPlatform().name(name).daemon().start(task);
    return task;
  }

  private static void await(FutureTask<Boolean> task) throws IOException, InterruptedException {
    try {
      task.get();
    } catch (ExecutionException failure) {
      throw new IOException(failure.getMessage(), failure);
    }
  }
}
