package dev.gamut.cli.local;

import dev.gamut.base.NameSuggestions;
import dev.gamut.base.NodeId;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.local.ServeCommand.NodeJvm;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.gateway.redis.RedisConfig;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.RealClientWorld;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.Priority;
import dev.gamut.server.BootstrapFile;
import dev.gamut.server.SiteLinksFileWatcher;
import dev.gamut.server.config.LogConfig;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.ProcessConfig;
import dev.gamut.server.config.TlsConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A cluster of node processes on this machine, in one folder:
///
///     DIR/cluster.json      its id, and where each node is reached
///     DIR/links.json        what the network between its sites is made to be like
///     DIR/lock              held by a command that starts or ends nodes
///     DIR/joining           the port of a node that is being added
///     DIR/n1/node.json      what node 1 is told
///     DIR/n1/pid            which process it is
///     DIR/n1/log/node.log   what it logs; older parts beside it, packed
///     DIR/n1/log/output     what its process says past that
///     DIR/n1/data           its journal and store
public final class LocalCluster {

  /// How long a node that starts may make no progress.
  static final long PATIENCE_SECONDS = 60;

  private static final long SITES_SECONDS_MAX = 10;
  private static final long CATALOG_NANOS_MAX = 1_000_000_000L;

  private final Path folder;
  private final ClusterFile file;
  private final NodeJvm jvm;
  private final List<LocalNode> nodes;

  /// For the next start of these nodes; others keep what they have.
  private Map<NodeId, RedisConfig> redis = Map.of();

  private LocalCluster(Path folder, ClusterFile file, NodeJvm jvm) {
    this.folder = folder;
    this.file = file;
    this.jvm = jvm;
    nodes = file.members().stream().map(member -> new LocalNode(folder, member)).toList();
  }

  public static LocalCluster open(Path folder) throws IOException {
    return open(folder, NodeJvm.ofThisProcess());
  }

  static LocalCluster open(Path folder, NodeJvm jvm) throws IOException {
    if (!ClusterFile.isIn(folder)) {
      throw CommandException.refused(
          "no local cluster found in " + folder,
          "Start one with `gamut local up`, or specify its directory with --data.");
    }
    return new LocalCluster(folder, ClusterFile.read(folder), jvm);
  }

  /// Returns the cluster with the nodes that `cluster.json` lists now.
  LocalCluster reopen() throws IOException {
    return open(folder, jvm);
  }

  /// Makes the folder a cluster, of nodes that have never run.
  static LocalCluster create(Path folder, ClusterFile file, NodeJvm jvm) throws IOException {
    file.write(folder);
    return new LocalCluster(folder, file, jvm);
  }

  /// The same cluster, whose nodes get these loops and this memory from their next start on.
  LocalCluster withSize(int loops, int mebibytes) throws IOException {
    ClusterFile changed = new ClusterFile(file.clusterName(), file.members(), loops, mebibytes);
    return changed.equals(file) ? this : create(folder, changed, jvm);
  }

  /// The same cluster, whose nodes are in these sites from their next start on.
  LocalCluster with(List<MemberAddress> members) throws IOException {
    return create(folder, file.with(members), jvm);
  }

  /// The names of those that run with another memory than they would be started with now.
  List<String> nodesOfOtherMemory() throws IOException {
    return running(config -> config.memoryMebibytes() != file.memoryMebibytes());
  }

  /// The names of those that run with other sites than they would be started with now, of their own
  /// or of others.
  List<String> nodesOfOtherSites() throws IOException {
    return running(config -> !sites(config.members()).containsAll(sites(file.members())));
  }

  private static Set<String> sites(List<MemberAddress> members) {
    return members.stream()
        .filter(member -> !member.site().isEmpty())
        .map(member -> member.frameAddress() + " " + member.site())
        .collect(Collectors.toSet());
  }

  private List<String> running(Predicate<NodeConfig> condition) throws IOException {
    List<String> names = new ArrayList<>();
    for (LocalNode node : nodes) {
      if (node.state() != LocalNode.State.STOPPED
          && condition.test(NodeConfigFile.read(node.config()))) {
        names.add(node.name());
      }
    }
    return names;
  }

  /// Waits until the catalog says of each node in which site it is, which the nodes tell it once
  /// they run: before that, no table can have replicas in each site. A cluster that cannot change
  /// its catalog now, because too few nodes run, is not waited for.
  void awaitSites() throws InterruptedException {
    Set<String> wanted = new HashSet<>();
    file.members().forEach(member -> wanted.add(member.id() + member.site()));
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SITES_SECONDS_MAX);
    try (TcpClient client = connect()) {
      while (System.nanoTime() - deadline < 0) {
        if (client.ask(new Call.GetCatalog(CATALOG_NANOS_MAX)) instanceof Reply.CatalogIs(var it)
            && it.members().stream()
                .allMatch(member -> wanted.contains(member.id() + member.site()))) {
          return;
        }
        Thread.sleep(20);
      }
    }
  }

  public Path folder() {
    return folder;
  }

  public ClusterFile file() {
    return file;
  }

  public List<LocalNode> nodes() {
    return nodes;
  }

  /// The node of that name, `n2` or `2`.
  public LocalNode node(String name) {
    String full = name.matches("[0-9]+") ? "n" + name : name;
    List<String> names = nodes.stream().map(LocalNode::name).toList();
    return nodes.stream()
        .filter(node -> node.name().equals(full))
        .findFirst()
        .orElseThrow(
            () ->
                CommandException.refused(
                    "node " + name + " does not exist" + NameSuggestions.hint(name, names),
                    "The nodes of this cluster are " + String.join(", ", names) + "."));
  }

  /// A client of this cluster, and of no other that may have its ports by now.
  public TcpClient connect() {
    return connect(Priority.INTERACTIVE);
  }

  /// @param priority of all that is asked
  public TcpClient connect(Priority priority) {
    return connect(priority, "", credentials());
  }

  /// @param site whose client it is: the others are as far from it, or as cut off, as from its
  ///   nodes. Empty for none
  /// @param credentials null for connections that are not encrypted
  public TcpClient connect(Priority priority, String site, @Nullable Credentials credentials) {
    return TcpClient.of(
        config(priority).withSite(site),
        NodeConfig.clusterUuid(file.clusterId()),
        site.isEmpty()
            ? SiteLinkEmulation.NONE
            : SiteLinksFileWatcher.start(folder, site, file.members()),
        credentials);
  }

  /// Those of its administrator; null while not all of its nodes take encrypted connections.
  public @Nullable Credentials credentials() {
    try {
      return LocalTls.credentials(folder, nodes);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /// A client as programs have it, in a site of this cluster: it is cut off with the site.
  public Gamut connect(ClientOptions options, String site) {
    return Gamut.connect(
        options.inSite(site),
        RealClientWorld.open(
            NodeConfig.clusterUuid(file.clusterId()),
            SiteLinksFileWatcher.start(folder, site, file.members())));
  }

  private ClientConfig config(Priority priority) {
    return ClientConfig.of(nodes.stream().map(node -> node.member().frameAddress()).toList())
        .withPriority(priority);
  }

  /// Has nodes that do not run listen for Redis clients from their next start on.
  void prepare(LocalRedis wanted, List<LocalNode> starting) throws IOException {
    redis = wanted.plan(this, starting);
  }

  /// Starts the process of one node, which serves some seconds later.
  public void start(LocalNode node) throws IOException {
    Ports.requireFree(List.of(node.member()));
    if (isNew(node)) {
      BootstrapFile.allow(node.data());
    }
    if (!redis.containsKey(node.member().id()) && LocalRedis.isOffered(nodes)) {
      // It is new, or another program may have its port by now.
      prepare(new LocalRedis(null, List.of()), List.of(node));
    }
    configure(node, LocalTls.of(node, nodes));
    List<String> command =
        jvm.inLocalCluster(file, Runtime.getRuntime().availableProcessors())
            .command(node.config(), MemoryPlan.of(file.memoryMebibytes(), file.loops()));
    if (!file.sites().isEmpty()) {
      command.addAll(List.of("--links", folder.toString()));
    }
    node.start(command);
  }

  /// Whether an empty data folder is no replaced disk: the node has never run, or no node of the
  /// cluster has anything.
  private boolean isNew(LocalNode node) throws IOException {
    boolean hasMember = false;
    for (LocalNode each : nodes) {
      hasMember |= BootstrapFile.isOfMember(each.data());
    }
    return !DurableFile.exists(node.config()) || !hasMember;
  }

  /// Writes what a node is told at its next start. What an operator has changed there stays: the
  /// bounds of the log, the web pages that are allowed, and the [ProcessConfig].
  ///
  /// @param tls null for connections that are not encrypted
  void configure(LocalNode node, @Nullable TlsConfig tls) throws IOException {
    Files.createDirectories(node.data());
    NodeConfig known = Files.exists(node.config()) ? NodeConfigFile.read(node.config()) : null;
    NodeConfigFile.write(
        node.config(),
        new NodeConfig(
            file.clusterId(),
            node.member().id(),
            file.members(),
            node.data(),
            file.loops(),
            file.memoryMebibytes(),
            logOf(node, known),
            known == null ? AllowedOrigins.NONE : known.allowedOrigins(),
            tls,
            redis.getOrDefault(node.member().id(), known == null ? null : known.redis()),
            known == null ? ProcessConfig.DEFAULT : known.process()));
  }

  /// In which an operator may have changed the bounds. Earlier releases wrote the whole path, which
  /// does not follow a folder that is moved or copied.
  private static LogConfig logOf(LocalNode node, @Nullable NodeConfig config) {
    LogConfig known = config == null ? null : config.log();
    if (known == null) {
      return LogConfig.of(node.log());
    }
    return known.file().endsWith(Path.of(node.name(), "log", "node.log"))
        ? new LogConfig(node.log(), known.fileMebibytesMax(), known.filesMax())
        : known;
  }

  /// Starts these side by side, and returns when all of them serve. Starts none of them when a port
  /// of one is taken.
  void startAll(List<LocalNode> starting, Consumer<String> progress)
      throws IOException, InterruptedException {
    beginAll(starting, progress);
    awaitServing(starting, progress);
  }

  void beginAll(List<LocalNode> starting, Consumer<String> progress)
      throws IOException, InterruptedException {
    Ports.requireFree(starting.stream().map(LocalNode::member).toList());
    for (LocalNode node : starting) {
      progress.accept("starting " + node.name());
      start(node);
    }
  }

  void awaitServing(List<LocalNode> starting, Consumer<String> progress)
      throws IOException, InterruptedException {
    new Startup(starting, PATIENCE_SECONDS, progress).await();
  }

  /// Ends and starts one after the other; goes on when the one before serves.
  void restart(List<LocalNode> restarting, Consumer<String> progress)
      throws IOException, InterruptedException {
    for (LocalNode node : restarting) {
      Shutdown shutdown = end(List.of(node), progress);
      startAll(List.of(node), progress);
      shutdown.requireClean();
    }
  }

  /// Waits until all of these serve.
  ///
  /// @param patienceSeconds how long a node may make no progress
  void awaitServing(List<LocalNode> starting, long patienceSeconds)
      throws IOException, InterruptedException {
    new Startup(starting, patienceSeconds, _ -> {}).await();
  }

  /// Stops nodes gracefully.
  Shutdown end(List<LocalNode> ending, Consumer<String> progress)
      throws IOException, InterruptedException {
    return Shutdown.run(this, ending, Shutdown.TIMEOUT, progress);
  }

  /// Freezes it; returns when it stands still, which is a moment after the signal.
  public void pause(LocalNode node) throws IOException, InterruptedException {
    Optional<ProcessHandle> process = node.process();
    if (process.isPresent() && node.state() == LocalNode.State.RUNNING) {
      node.notePause();
      Signal.STOP.send(process.get());
      while (node.state() == LocalNode.State.RUNNING) {
        Thread.sleep(1);
      }
    }
  }

  public void resume(LocalNode node) throws IOException, InterruptedException {
    Optional<ProcessHandle> process = node.process();
    if (process.isPresent()) {
      Signal.CONT.send(process.get());
      while (node.state() == LocalNode.State.PAUSED) {
        Thread.sleep(1);
      }
    }
  }

  /// As if the power failed for its process: nothing is flushed, nobody is told.
  public void kill(LocalNode node) throws IOException, InterruptedException {
    Optional<ProcessHandle> process = node.process();
    if (process.isPresent()) {
      Signal.KILL.send(process.get());
      while (node.process().isPresent()) {
        Thread.sleep(5);
      }
    }
    node.forget();
  }

  /// As if its disk were replaced by an empty one: the node gets from the others what they have.
  public void wipe(LocalNode node) throws IOException, InterruptedException {
    kill(node);
    Folders.delete(node.data());
    start(node);
  }

  /// What can be done to a node's process from outside.
  enum Signal {
    TERM,
    KILL,
    STOP,
    CONT;

    void send(ProcessHandle process) throws IOException, InterruptedException {
      // Uses the shell's builtin, because minimal systems have no kill executable.
      Process kill =
          new ProcessBuilder("sh", "-c", "kill -s " + name() + " " + process.pid())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      boolean sent = kill.waitFor(10, TimeUnit.SECONDS) && kill.exitValue() == 0;
      if (!sent && process.isAlive()) {
        throw new IOException("cannot send " + name() + " to process " + process.pid());
      }
    }
  }

  /// One command at a time starts or ends the nodes of a folder. The kernel frees it with its
  /// holder.
  static final class FolderLock implements AutoCloseable {
    private final FileChannel channel;

    private FolderLock(FileChannel channel) {
      this.channel = channel;
    }

    static FolderLock take(Path folder) throws IOException {
      FileChannel channel = open(folder);
      FileLock lock = tryLock(channel);
      if (lock == null) {
        channel.close();
        throw CommandException.unavailable(
            "another gamut command is starting or stopping nodes in " + folder,
            "Wait for it to finish, and try again.");
      }
      return new FolderLock(channel);
    }

    private static FileChannel open(Path folder) throws IOException {
      try {
        Files.createDirectories(folder);
        return FileChannel.open(
            folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      } catch (AccessDeniedException denied) {
        throw CommandException.unavailable(
            "no permission to write to " + folder + " (" + denied.getMessage() + ")",
            "Specify another directory with --data, or change the owner of this one.");
      } catch (FileAlreadyExistsException file) {
        throw CommandException.refused(
            file.getMessage() + " is a file, not a directory",
            "Specify another directory with --data.");
      }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
      try {
        return channel.tryLock();
      } catch (OverlappingFileLockException _) {
        return null;
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
