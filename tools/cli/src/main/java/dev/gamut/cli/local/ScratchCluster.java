package dev.gamut.cli.local;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.cli.local.ServeCommand.NodeJvm;
import dev.gamut.cli.local.Startup.Health;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.SiteLinksFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// A cluster with the defaults of `gamut up`, on ports that happen to be free, that ends with the
/// program that started it.
public final class ScratchCluster implements AutoCloseable {
  /// Below the range that connections' own ports are taken from.
  private static final int FIRST_PORT = 10_000;

  private static final int LAST_PORT = 30_000;

  private volatile LocalCluster cluster;
  private final Interruption lastResort = new Interruption(this::killAll);

  private ScratchCluster(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /// Returns when all nodes serve.
  ///
  /// @param folder new or empty
  public static ScratchCluster start(Path folder) throws IOException, InterruptedException {
    return start(folder, UpCommand.NODES, UpCommand.MEMORY_MEBIBYTES);
  }

  /// Starts a single node, which stores one copy of the data.
  public static ScratchCluster startSingle(Path folder) throws IOException, InterruptedException {
    return start(folder, 1, UpCommand.MEMORY_MEBIBYTES);
  }

  /// Starts this many nodes, each with the given memory limit.
  public static ScratchCluster start(Path folder, int nodes, int memoryMebibytes)
      throws IOException, InterruptedException {
    return start(folder, ClusterFile.membersFrom(freePorts(2 * nodes), nodes), memoryMebibytes);
  }

  /// Starts one node in each site, on free ports.
  public static ScratchCluster startSites(Path folder, List<String> sites, int memoryMebibytes)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    new SiteLinksFile(List.of()).write(folder);
    List<MemberAddress> members =
        ClusterFile.membersFrom(freePorts(2 * sites.size()), sites.size());
    ScratchCluster scratch = start(folder, MemberAddress.divide(members, sites), memoryMebibytes);
    scratch.awaitSites();
    return scratch;
  }

  /// Of three nodes in each site.
  ///
  /// @param links what the network between them is like
  static ScratchCluster start(
      Path folder, List<String> sites, SiteLinksFile links, int memoryMebibytes)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    links.write(folder);
    int nodes = UpCommand.NODES * sites.size();
    List<MemberAddress> members = ClusterFile.membersFrom(freePorts(2 * nodes), nodes);
    ScratchCluster scratch = start(folder, MemberAddress.divide(members, sites), memoryMebibytes);
    scratch.awaitSites();
    return scratch;
  }

  /// Of one node in each site, which spare the processor. A folder that has such a cluster starts
  /// that one again, with its data and its own ports.
  ///
  /// @param firstPort of two for each node
  public static ScratchCluster startSites(
      Path folder, List<String> sites, int firstPort, int memoryMebibytes)
      throws IOException, InterruptedException {
    return startSites(folder, sites, firstPort, memoryMebibytes, List.of(), true, false);
  }

  /// Starts one node in each site, and serves Redis clients from `firstPort + 10` upward.
  ///
  /// @param redisDatabases the tables that `SELECT` chooses from; empty for no Redis ports
  /// @param isBrief whether the nodes run without the optimizing compiler. They then warm up with
  ///   less CPU time, but encrypt and copy data much more slowly.
  /// @param isSecure whether the nodes use TLS and access control
  public static ScratchCluster startSites(
      Path folder,
      List<String> sites,
      int firstPort,
      int memoryMebibytes,
      List<String> redisDatabases,
      boolean isBrief,
      boolean isSecure)
      throws IOException, InterruptedException {
    UpCommand.requireOurs(folder);
    NodeJvm jvm = isBrief ? NodeJvm.ofThisProcess().brief() : NodeJvm.ofThisProcess();
    LocalCluster cluster;
    if (ClusterFile.isIn(folder)) {
      cluster = LocalCluster.open(folder, jvm);
      requireAtRest(cluster, sites);
    } else {
      Files.createDirectories(folder);
      List<MemberAddress> members = ClusterFile.membersFrom(firstPort, sites.size());
      List<MemberAddress> divided = MemberAddress.divide(members, sites);
      ClusterFile file = ClusterFile.fresh(divided, UpCommand.LOOPS, memoryMebibytes);
      cluster = LocalCluster.create(folder, file, jvm);
    }
    new SiteLinksFile(List.of()).write(folder);
    if (isSecure) {
      new EncryptionChange(cluster, _ -> {}).prepare(false);
    }
    if (!redisDatabases.isEmpty()) {
      cluster.prepare(new LocalRedis(null, redisDatabases), cluster.nodes());
    }
    ScratchCluster scratch = new ScratchCluster(cluster);
    scratch.startAll();
    scratch.awaitSites();
    return scratch;
  }

  private static void requireAtRest(LocalCluster found, List<String> sites) throws IOException {
    if (!found.file().sites().equals(sites) || found.nodes().size() != sites.size()) {
      throw CommandException.refused(
          found.folder()
              + " contains a cluster that does not have one node in each of the sites "
              + sites,
          "Specify a new directory with --data.");
    }
    for (LocalNode node : found.nodes()) {
      int port = node.member().framePort();
      if (node.state() == LocalNode.State.STOPPED && !areFree(port, 2)) {
        throw CommandException.unavailable(
            "the cluster in " + found.folder() + " needs port " + port + ", which is in use",
            "Stop the process that listens on it, which may be another lab, or specify a"
                + " new directory.");
      }
      if (node.state() != LocalNode.State.STOPPED) {
        throw CommandException.refused(
            node.name() + " of the cluster in " + found.folder() + " is already running",
            "Stop it: gamut local down --data " + found.folder());
      }
    }
  }

  private static ScratchCluster start(Path folder, List<MemberAddress> members, int memoryMebibytes)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    ClusterFile file = ClusterFile.fresh(members, UpCommand.LOOPS, memoryMebibytes);
    ScratchCluster scratch =
        new ScratchCluster(LocalCluster.create(folder, file, NodeJvm.ofThisProcess()));
    scratch.startAll();
    return scratch;
  }

  private void startAll() throws IOException, InterruptedException {
    try {
      cluster.startAll(cluster.nodes(), _ -> {});
    } catch (IOException | InterruptedException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private void awaitSites() throws InterruptedException {
    try {
      cluster.awaitSites();
    } catch (InterruptedException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  /// So many free ports in a row. Each process begins to look elsewhere: what one has found is free
  /// until its nodes have opened it, and while they are down.
  public static int freePorts(int count) throws IOException {
    int rows = (LAST_PORT - FIRST_PORT) / count;
    long begin = ProcessHandle.current().pid();
    for (int i = 0; i < rows; i++) {
      int first = FIRST_PORT + count * (int) ((begin + i) % rows);
      if (areFree(first, count)) {
        return first;
      }
    }
    throw new IOException("cannot find " + count + " consecutive free ports below " + LAST_PORT);
  }

  public static boolean areFree(int first, int count) {
    return IntStream.range(first, first + count).allMatch(Ports::isFree);
  }

  public LocalCluster cluster() {
    return cluster;
  }

  /// Reads the list of nodes again, after another process has added or removed some.
  public void refresh() throws IOException {
    cluster = cluster.reopen();
  }

  /// Waits until a restarted node serves, for as long as it makes progress.
  public void awaitServing(LocalNode node) throws IOException, InterruptedException {
    cluster.awaitServing(List.of(node), _ -> {});
  }

  /// Waits until a restarted node accepts requests. An isolated one cannot finish catching up.
  public void awaitAccepting(LocalNode node) throws IOException, InterruptedException {
    NodeSockets port = LocalTls.sockets(node);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LocalCluster.PATIENCE_SECONDS);
    while (!List.of(Health.SERVING, Health.CATCHING_UP).contains(Health.of(node.member(), port))) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(node.name() + " does not accept requests; see " + node.log());
      }
      Thread.sleep(200);
    }
  }

  public TcpClient connect() {
    return cluster.connect();
  }

  /// The ids of its processes that run.
  public List<Long> processes() {
    List<Long> ids = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      try {
        node.process().ifPresent(process -> ids.add(process.pid()));
      } catch (IOException gone) {
        throw new UncheckedIOException(gone);
      }
    }
    return ids;
  }

  @Override
  public void close() {
    killAll();
    lastResort.close();
  }

  private void killAll() {
    try {
      refresh();
    } catch (IOException | CommandException _) {
      // The directory was deleted or damaged: kill the nodes that are known.
    }
    for (LocalNode node : cluster.nodes()) {
      try {
        cluster.kill(node);
      } catch (IOException _) {
        // Its process file cannot be read: there is nothing to be killed by.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
