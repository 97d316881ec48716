package dev.gamut.commands.faults;

import dev.gamut.base.Text;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.server.config.SiteLinksFile;
import dev.gamut.server.config.SiteLinksFile.Link;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Sets the latency between the sites of a test cluster, and injects one fault at a time. It
/// records the faults, from which the checker derives the requests that had to succeed.
final class ContractFaults implements AutoCloseable {
  /// The round trips between three sites: one distant site, and three unequal distances.
  private static final List<List<Integer>> ROUND_TRIP_MILLIS =
      List.of(List.of(400, 400, 0), List.of(40, 160, 200), List.of(100, 700, 800));

  private enum Kind {
    KILL,
    PAUSE,
    CUT_LINK,
    ISOLATE,
    ISOLATE_AND_RESTART
  }

  private final FaultTestCluster cluster;
  private final RandomGenerator random;
  private final Consumer<String> progress;
  private final SiteLinksFile links;
  private final List<ContractFault> faults = new ArrayList<>();
  private final CountDownLatch ending = new CountDownLatch(1);
  private final FutureTask<List<ContractFault>> task = new FutureTask<>(this::injectAll);
  private final ExecutorService thread = Executors.newSingleThreadExecutor();

  /// @param topology selects the round trips; consecutive numbers cover all of them
  ContractFaults(
      FaultTestCluster cluster, int topology, RandomGenerator random, Consumer<String> progress)
      throws IOException {
    this.cluster = cluster;
    this.random = random;
    this.progress = progress;
    List<String> sites = new ArrayList<>(cluster.local().file().sites());
    Collections.shuffle(sites, random);
    List<Integer> millis = ROUND_TRIP_MILLIS.get(Math.floorMod(topology, ROUND_TRIP_MILLIS.size()));
    links =
        new SiteLinksFile(
            List.of(
                new Link(sites.get(0), sites.get(1), millis.get(0), false),
                new Link(sites.get(0), sites.get(2), millis.get(1), false),
                new Link(sites.get(1), sites.get(2), millis.get(2), false)));
    links.write(cluster.local().folder());
    for (Link link : links.links()) {
      progress.accept(
          Text.format(
              "round trip %s-%s: %d ms", link.first(), link.second(), link.roundTripMillis()));
    }
  }

  /// Returns the time that guarantee 30 allows a request.
  Duration deadline() {
    long longest = links.links().stream().mapToLong(Link::roundTripMillis).max().orElseThrow();
    return Duration.ofSeconds(5).plusMillis(20 * longest);
  }

  /// Starts the faults, unless they have started.
  void start() {
    thread.execute(task);
  }

  /// Ends the current fault, and returns all faults when every node serves again.
  List<ContractFault> end() {
    ending.countDown();
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot inject or end a fault: " + e.getCause(), e);
    } catch (InterruptedException _) {
      throw new CancellationException();
    }
  }

  private List<ContractFault> injectAll() throws IOException, InterruptedException {
    List<Kind> kinds = Arrays.asList(Kind.values());
    Collections.shuffle(kinds, random);
    for (int i = 0; !ending.await(random.nextInt(5, 15), TimeUnit.SECONDS); i++) {
      Kind kind = kinds.get(i % kinds.size());
      boolean restarts = kind == Kind.KILL || kind == Kind.ISOLATE_AND_RESTART;
      inject(kind, restarts ? cluster.restartableNode(random) : cluster.anyNode(random));
    }
    return faults;
  }

  private void inject(Kind kind, LocalNode node) throws IOException, InterruptedException {
    List<LocalNode> others =
        cluster.local().nodes().stream().filter(each -> !each.name().equals(node.name())).toList();
    cluster.requireNodesRunning();
    progress.accept(
        Text.format(
            "%s %s, at load average %.1f",
            Text.label(kind),
            node.name(),
            ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()));
    long from = System.nanoTime();
    switch (kind) {
      case KILL -> {
        cluster.local().kill(node);
        hold();
        restart(node, from);
      }
      case PAUSE -> {
        cluster.local().pause(node);
        hold();
        cluster.local().resume(node);
        record(from, List.of(node.name()), List.of());
      }
      case CUT_LINK -> cut(node, List.of(others.get(random.nextInt(others.size()))), false);
      case ISOLATE -> cut(node, others, false);
      case ISOLATE_AND_RESTART -> cut(node, others, true);
    }
  }

  private void cut(LocalNode node, List<LocalNode> peers, boolean restarts)
      throws IOException, InterruptedException {
    SiteLinksFile cut = links;
    for (LocalNode peer : peers) {
      cut = cut.with(links.between(node.member().site(), peer.member().site()).withCut(true));
    }
    long from = System.nanoTime();
    cut.write(cluster.local().folder());
    Thread.sleep(SiteLinksFile.NOTICED_MILLIS_MAX);
    if (restarts) {
      cluster.local().kill(node);
      restart(node, from);
    }
    hold();
    links.write(cluster.local().folder());
    Thread.sleep(SiteLinksFile.NOTICED_MILLIS_MAX);
    record(from, List.of(), peers.stream().map(peer -> List.of(node.name(), peer.name())).toList());
  }

  private void restart(LocalNode node, long downSinceNanos)
      throws IOException, InterruptedException {
    cluster.local().start(node);
    cluster.awaitAccepting(node);
    record(downSinceNanos, List.of(node.name()), List.of());
  }

  /// Outlasts the ten seconds after which the remaining quorums must serve again.
  private void hold() throws InterruptedException {
    boolean _ = ending.await(random.nextInt(15, 35), TimeUnit.SECONDS);
  }

  private void record(long fromNanos, List<String> down, List<List<String>> cuts) {
    faults.add(
        new ContractFault(ContractFault.Kind.NETWORK, fromNanos, System.nanoTime(), down, cuts));
  }

  @Override
  public void close() {
    thread.shutdownNow();
    thread.close();
  }
}
