package dev.gamut.cli.local;

import dev.gamut.base.NodeId;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.certificate.CertificateFolder;
import dev.gamut.cli.certificate.Holder;
import dev.gamut.cli.local.LocalCluster.FolderLock;
import dev.gamut.client.core.Call;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Nodes that join a local cluster and leave it: in the catalog, which grants their ids, and in
/// `cluster.json`. Whatever is interrupted goes on when it is repeated: the address of a node that
/// joins is in the file `joining` before the catalog hears of it. Other members that the catalog
/// has on this machine were added with `gamut node add`, and are not of this folder.
public final class LocalMembers {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int PORT_MAX = 65_534;
  private static final String HOST = "127.0.0.1";
  static final String JOINING = "joining";

  /// In the folder of a new node: the name of the one in whose place it is.
  private static final String REPLACES = "replaces";

  /// How long a node that was removed may take to hear of it and to end.
  private static final long END_SECONDS = 5;

  private final Consumer<String> progress;
  private LocalCluster cluster;

  /// @param progress what whoever waits is told
  public LocalMembers(LocalCluster cluster, Consumer<String> progress) {
    this.cluster = cluster;
    this.progress = progress;
  }

  /// Adds nodes until there are so many, and returns those that are new, which are yet to be
  /// started. The cluster must be able to change its catalog.
  ///
  /// @param sites of which each new node gets the one that has fewest; empty for those there are
  List<LocalNode> grow(int count, List<String> sites) throws IOException, InterruptedException {
    List<String> places = sites.isEmpty() ? cluster.file().sites() : sites;
    List<NodeId> before = ids();
    try (TcpClient client = cluster.connect()) {
      while (cluster.nodes().size() < count) {
        add(client, smallest(places));
      }
    }
    certify(cluster, progress);
    return cluster.nodes().stream().filter(node -> !before.contains(node.member().id())).toList();
  }

  /// The cluster with the nodes that it has now.
  LocalCluster cluster() {
    return cluster;
  }

  private List<NodeId> ids() {
    return cluster.file().members().stream().map(MemberAddress::id).toList();
  }

  /// A node as configurations name it.
  ///
  /// @throws IllegalArgumentException when its address is none
  public static MemberAddress member(Member of) {
    int port = port(of.address());
    int httpPort = of.httpAddress().isEmpty() ? port + 1 : port(of.httpAddress());
    String host = of.address().substring(0, Math.max(0, of.address().lastIndexOf(':')));
    return new MemberAddress(of.id(), host, port, httpPort, of.site());
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  private void add(TcpClient client, String site) throws IOException, InterruptedException {
    Path joining = cluster.folder().resolve(JOINING);
    Catalog catalog = client.catalog(TIMEOUT_NANOS);
    int port =
        Files.exists(joining)
            ? Integer.parseInt(Files.readString(joining).strip())
            : nextPort(cluster.file().members(), catalog);
    DurableFile.write(joining, port + "\n");
    String address = HOST + ":" + port;
    try {
      client.change(
          new Call.Change(
              CatalogChange.AddMember.to(catalog, address, HOST + ":" + (port + 1), site),
              TIMEOUT_NANOS));
    } catch (CommandException failure) {
      if (failure.exit() != ExitCode.UNKNOWN) {
        Files.delete(joining);
      }
      throw failure;
    }
    List<MemberAddress> members = new ArrayList<>(cluster.file().members());
    client.catalog(TIMEOUT_NANOS).members().stream()
        .filter(each -> each.address().equals(address) && !ids().contains(each.id()))
        .forEach(each -> members.add(member(each)));
    cluster = cluster.with(members);
    Files.delete(joining);
  }

  /// The first of two that are free, behind those of the other nodes of this folder. A member from
  /// elsewhere keeps its ports while it does not run.
  static int nextPort(List<MemberAddress> local, Catalog catalog) {
    int port = 0;
    for (MemberAddress member : local) {
      port = Math.max(port, Math.max(member.framePort(), member.httpPort()) + 1);
    }
    Set<Integer> taken = new HashSet<>();
    for (dev.gamut.model.Member each : catalog.members()) {
      if (!each.address().isEmpty()) {
        taken.add(member(each).framePort());
        taken.add(member(each).httpPort());
      }
    }
    while (port <= PORT_MAX && !(isFree(port, taken) && isFree(port + 1, taken))) {
      port += 2;
    }
    if (port > PORT_MAX) {
      throw CommandException.unavailable(
          "no two free ports were found above those of the cluster's nodes",
          "Stop the processes that use them; `ss -ltnp` lists them.");
    }
    return port;
  }

  private static boolean isFree(int port, Set<Integer> taken) {
    return !taken.contains(port) && Ports.isFree(port);
  }

  private String smallest(List<String> sites) {
    return sites.stream()
        .min(
            Comparator.comparingLong(
                site ->
                    cluster.file().members().stream()
                        .filter(member -> member.site().equals(site))
                        .count()))
        .orElse("");
  }

  /// Makes the certificates of nodes that have joined since the others were made.
  static void certify(LocalCluster cluster, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path folder = cluster.folder().resolve(CertificateFolder.NAME);
    if (!Files.exists(folder)) {
      return;
    }
    List<Holder> missing = new ArrayList<>();
    for (MemberAddress member : cluster.file().members()) {
      if (!Files.exists(folder.resolve(member.id().toString()))) {
        missing.add(Holder.node(member.id(), member.host()));
      }
    }
    if (!missing.isEmpty()) {
      progress.accept("creating certificates");
      new CertificateFolder(folder).renew(missing, CertificateFolder.DAYS);
    }
  }

  /// Starts a node in the place of one that is lost, or goes on with the one that was started.
  public LocalNode replace(LocalNode lost) throws IOException, InterruptedException {
    try (FolderLock _ = FolderLock.take(cluster.folder())) {
      LocalNode replacing = replacement(cluster, lost);
      if (replacing == null) {
        String site = lost.member().site();
        List<String> places = site.isEmpty() ? List.of() : List.of(site);
        replacing = grow(cluster.nodes().size() + 1, places).getLast();
        Files.createDirectories(replacing.folder());
        Files.writeString(replacing.folder().resolve(REPLACES), lost.name());
      }
      if (replacing.state() == LocalNode.State.STOPPED) {
        cluster.startAll(List.of(replacing), progress);
      }
      return replacing;
    }
  }

  /// The node that was started in the place of one that is lost; null if none was.
  static @Nullable LocalNode replacement(LocalCluster cluster, LocalNode lost) throws IOException {
    for (LocalNode node : cluster.nodes()) {
      Path replaces = node.folder().resolve(REPLACES);
      if (Files.exists(replaces) && Files.readString(replaces).strip().equals(lost.name())) {
        return node;
      }
    }
    return null;
  }

  /// Ends a node that the catalog has no more, and removes what is left of it. It ends by itself
  /// once it hears that.
  public void forget(LocalNode removed) throws IOException, InterruptedException {
    try (FolderLock _ = FolderLock.take(cluster.folder())) {
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_SECONDS);
      while (removed.state() == LocalNode.State.RUNNING && System.nanoTime() - deadline < 0) {
        Thread.sleep(20);
      }
      Shutdown _ = cluster.end(List.of(removed), progress);
      Folders.delete(removed.folder());
      Folders.delete(cluster.folder().resolve(CertificateFolder.NAME).resolve(removed.name()));
      List<MemberAddress> members = new ArrayList<>(cluster.file().members());
      members.remove(removed.member());
      cluster = cluster.with(members);
    }
  }
}
