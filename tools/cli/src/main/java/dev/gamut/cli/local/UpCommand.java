package dev.gamut.cli.local;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.SampleData;
import dev.gamut.cli.local.LocalCluster.FolderLock;
import dev.gamut.cli.local.ServeCommand.NodeJvm;
import dev.gamut.gateway.redis.RedisConfig;
import dev.gamut.io.Credentials;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.SiteLinksFile;
import dev.gamut.server.config.StoredLoopCount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "up",
    description = {
      "Start a cluster on this machine.",
      "",
      "Starts three nodes as background processes, and returns when they are serving. The"
          + " command waits as long as they make progress. Node i listens on PORT + 2(i-1) for"
          + " clients and other nodes, and on the next port for HTTP and gRPC: 7400 and 7401,"
          + " 7402 and 7403, 7404 and 7405. Redis clients use 7410, 7411 and 7412. If the"
          + " directory already contains a cluster, that cluster is started with its data, and"
          + " --memory applies to each node from its next start.",
      "",
      "If --nodes exceeds the size of an existing cluster, new nodes join it online and"
          + " receive their share of the data. To remove nodes, use `gamut node remove`."
    },
    footer = {
      "",
      "Examples:",
      "  gamut local up",
      "  gamut local up --nodes 5 --port 9000 --data scratch",
      "  gamut local up --nodes 5  # add two nodes to a cluster" + " of three",
      "  gamut local up --secure",
      "  gamut local up --sites eu,us --site-latency eu-us=80ms  # six nodes, three in each site",
      "",
      "Exit codes: 0 all nodes are serving; 1 the directory is not a cluster directory, or"
          + " --nodes, --port, --loops or --sites conflicts with its cluster; 2 an option"
          + " is out of range; 4 a port is in use, the directory is not writable, or a node did"
          + " not start."
    })
public final class UpCommand implements Callable<Integer> {
  static final int NODES = 3;
  private static final int NODES_MAX = 32;
  private static final int MEMORY_MAX = 1 << 20;
  private static final int PORT = 7400;
  static final int LOOPS = 1;
  static final int MEMORY_MEBIBYTES = 768;

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private DataOptions data = new DataOptions();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes. Default: 3, or 3 per site.")
  private @Nullable Integer count;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The first port. Each node uses two. Default: 7400.")
  private @Nullable Integer port;

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description = "Memory per node in MiB. Default: 768.")
  private @Nullable Integer memoryMebibytes;

  @Option(
      names = "--loops",
      paramLabel = "N",
      description =
          "Event loops per node, at most one per core. For an existing cluster, a multiple of the"
              + " current number, which applies from each node's next start. Default: 1.")
  private @Nullable Integer loops;

  @Option(
      names = "--sites",
      paramLabel = "NAME",
      split = ",",
      description =
          "The sites to which the nodes are assigned, in order: with six nodes and two"
              + " sites, n1 to n3 are in the first site. In an existing cluster, the assignment"
              + " takes effect as each node restarts.")
  private List<String> sites = new ArrayList<>();

  @Option(
      names = "--site-latency",
      paramLabel = "SITE-SITE=TIME",
      split = ",",
      description =
          "The round-trip time between two sites, as ping would show it, such as"
              + " eu-us=80ms. Applies to traffic between nodes, immediately and until it is"
              + " changed.")
  private List<String> latencies = new ArrayList<>();

  @Option(
      names = "--secure",
      description =
          "Encrypt all connections with TLS and enforce access control; see"
              + " docs/how-to/operate/security.md. A running cluster is switched over with a"
              + " rolling restart. The setting persists across restarts.")
  private boolean secure;

  @Option(
      names = "--accept-plain",
      description =
          "With --secure, also accept unencrypted connections, which have unrestricted"
              + " access. Use this while you distribute credentials to applications.")
  private boolean acceptPlain;

  @Option(
      names = "--redis-port",
      paramLabel = "PORT",
      description =
          "The first port for Redis clients. Each node uses the next free port. Default:"
              + " PORT + 10.")
  private @Nullable Integer redisPort;

  @Option(
      names = "--redis-databases",
      paramLabel = "TABLE",
      split = ",",
      description =
          "The tables that Redis clients see as databases 0, 1, …; see"
              + " docs/how-to/develop/redis-clients.md. Default: redis, redis-1, … redis-15.")
  private List<String> redisDatabases = new ArrayList<>();

  private final NodeJvm jvm;

  /// What was added to a cluster that had been there.
  private List<LocalNode> joined = List.of();

  public UpCommand() {
    this(NodeJvm.ofThisProcess());
  }

  UpCommand(NodeJvm jvm) {
    this.jvm = jvm;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path folder = data.directory();
    requireOurs(folder);
    boolean fresh = !ClusterFile.isIn(folder);
    checkOptions();
    LocalRedis redis = new LocalRedis(redisPort, redisDatabases);
    List<MemberAddress> members =
        fresh ? members() : membersToBe(ClusterFile.read(folder).members());
    List<SiteLinksFile.Link> links =
        SiteLinkOptions.parse(latencies, ClusterFile.sites(inSites(members)));
    if (fresh) {
      // Before anything is made.
      Ports.requireFree(members);
    }
    LocalCluster cluster;
    boolean ran;
    List<String> warnings;
    try (FolderLock _ = FolderLock.take(folder)) {
      cluster = fresh ? create(folder) : reopen(folder);
      warnings = fresh ? List.of() : redis.warnings(cluster);
      EncryptionChange encryption = new EncryptionChange(cluster, output::progress);
      if (secure) {
        encryption.prepare(acceptPlain);
      }
      LocalMembers.certify(cluster, output::progress);
      List<LocalNode> starting = stopped(cluster);
      ran = starting.isEmpty();
      SiteLinkOptions.write(folder, links, starting.size() == cluster.nodes().size());
      List<LocalNode> awaited = running(cluster);
      awaited.addAll(starting);
      cluster.prepare(redis, starting);
      cluster.beginAll(starting, output::progress);
      cluster.awaitServing(awaited, output::progress);
      ran &= !(secure && encryption.finish(acceptPlain));
      if (count != null && count > cluster.nodes().size()) {
        LocalMembers joining = new LocalMembers(cluster, output::progress);
        joined = joining.grow(count, sites);
        cluster = joining.cluster();
        cluster.prepare(redis, joined);
        cluster.startAll(joined, output::progress);
        ran = false;
      }
    }
    if (!ran && !cluster.file().sites().isEmpty()) {
      cluster.awaitSites();
    }
    say(cluster, ran, redis, warnings);
    return ExitCode.DONE.code();
  }

  private void checkOptions() {
    var _ = CompilerMode.FULL.unlessSetIn(System.getenv());
    requireInRange("--nodes", count, 1, NODES_MAX);
    requireInRange("--loops", loops, 1, NodeConfig.LOOPS_MAX);
    requireInRange("--memory", memoryMebibytes, NodeConfig.MEMORY_MEBIBYTES_MIN, MEMORY_MAX);
    requireInRange("--redis-port", redisPort, 1, 65_535);
    if (acceptPlain && !secure) {
      throw CommandException.usage(
          "--accept-plain requires --secure", "See `gamut local up --help`.");
    }
    try {
      var _ = new RedisConfig(1, redisDatabases.isEmpty() ? RedisConfig.DATABASES : redisDatabases);
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          "--redis-databases: " + wrong.getMessage(), "See `gamut local up --help`.");
    }
  }

  /// Not all of them serve yet when an interrupted command has started them a moment ago.
  private static List<LocalNode> running(LocalCluster cluster) throws IOException {
    List<LocalNode> running = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      if (node.state() == LocalNode.State.RUNNING) {
        running.add(node);
      }
    }
    return running;
  }

  /// Those that are to be started. One that is lost has no part in the cluster any more.
  private List<LocalNode> stopped(LocalCluster cluster) throws IOException {
    List<LocalNode> starting = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      LocalNode replacing = LocalMembers.replacement(cluster, node);
      if (replacing != null) {
        output.progress(
            Text.format(
                "%s is being replaced by %s and was left unchanged. To continue: gamut node"
                    + " replace %1$s%s",
                node.name(), replacing.name(), data.asArgument()));
      } else if (node.state() == LocalNode.State.STOPPED) {
        starting.add(node);
      }
    }
    return starting;
  }

  /// A folder with something else in it is somebody's, and stays as it is.
  static void requireOurs(Path folder) throws IOException {
    if (Files.exists(folder) && !Files.isDirectory(folder)) {
      throw CommandException.refused(
          folder + " is a file, not a directory", "Specify another directory with --data.");
    }
    if (!Files.exists(folder) || ClusterFile.isIn(folder)) {
      return;
    }
    try (var entries = Files.list(folder)) {
      List<String> foreign =
          entries
              .map(entry -> entry.getFileName().toString())
              .filter(name -> !name.equals("lock") && !name.equals("bench"))
              .sorted()
              .toList();
      if (!foreign.isEmpty()) {
        throw CommandException.refused(
            Text.format(
                "%s is not a cluster directory: it contains %s%s but no %s",
                folder,
                foreign.getFirst(),
                foreign.size() == 1 ? "" : " and " + (foreign.size() - 1) + " more",
                ClusterFile.NAME),
            "Specify an empty or new directory with --data.");
      }
    }
  }

  private static void requireInRange(String option, @Nullable Integer value, int least, int most) {
    if (value != null && (value < least || value > most)) {
      throw CommandException.usage(
          Text.format("%s is %d, but must be from %d to %d", option, value, least, most),
          "See `gamut local up --help`.");
    }
  }

  /// The nodes in the sites that are named; as they are when none is.
  private List<MemberAddress> inSites(List<MemberAddress> members) {
    if (sites.isEmpty()) {
      return members;
    }
    if (sites.size() > members.size() || Set.copyOf(sites).size() < sites.size()) {
      throw CommandException.usage(
          Text.format("--sites lists %d sites for %d nodes", sites.size(), members.size()),
          "List each site once, and no more sites than nodes.");
    }
    try {
      return MemberAddress.divide(members, sites);
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          "--sites: " + wrong.getMessage(), "See `gamut local up --help`.");
    }
  }

  /// With those that are to join, whose ports and ids are not known yet.
  private List<MemberAddress> membersToBe(List<MemberAddress> known) {
    List<MemberAddress> all = new ArrayList<>(known);
    while (count != null && all.size() < count) {
      all.add(known.getLast());
    }
    return all;
  }

  private List<MemberAddress> members() {
    int usual = NODES * Math.max(1, sites.size());
    try {
      return ClusterFile.membersFrom(port == null ? PORT : port, count == null ? usual : count);
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          String.valueOf(wrong.getMessage()), "See `gamut local up --help`.");
    }
  }

  private LocalCluster create(Path folder) throws IOException {
    ClusterFile file =
        ClusterFile.fresh(
            inSites(members()),
            loops == null ? LOOPS : loops,
            memoryMebibytes == null ? MEMORY_MEBIBYTES : memoryMebibytes);
    return LocalCluster.create(folder, file, jvm);
  }

  private LocalCluster reopen(Path folder) throws IOException {
    LocalCluster cluster = LocalCluster.open(folder, jvm);
    int members = cluster.nodes().size();
    int first = cluster.file().members().getFirst().framePort();
    if (port != null && port != first) {
      throw CommandException.refused(
          Text.format(
              "%s contains a cluster of %d nodes that starts at port %d", folder, members, first),
          "Omit --port to start that cluster, or specify another directory with --data.");
    }
    if (count != null && count < members) {
      String last = cluster.nodes().getLast().name();
      throw CommandException.refused(
          Text.format(
              "%s contains a cluster of %d nodes, which is more than %d", folder, members, count),
          Text.format(
              "To shrink it, drain a node and then remove it: gamut node drain %1$s%2$s,"
                  + " then gamut node remove %1$s%2$s",
              last, data.asArgument()));
    }
    if (loops != null && loops % cluster.file().loops() != 0) {
      throw CommandException.refused(
          Text.format(
              "the nodes in %s have %d event loops, which can only be multiplied",
              folder, cluster.file().loops()),
          Text.format(
              "Omit --loops, or specify %s. For any other number, create a cluster in another"
                  + " directory with --data, and restore a backup there.",
              StoredLoopCount.choices(cluster.file().loops())));
    }
    List<String> known = cluster.file().sites();
    boolean mayHaveMore = count != null && sites.containsAll(known);
    if (!sites.isEmpty() && !known.isEmpty() && !known.equals(sites) && !mayHaveMore) {
      throw CommandException.refused(
          Text.format("%s contains a cluster with the sites %s", folder, String.join(", ", known)),
          "Omit --sites to start that cluster, or specify another directory with --data.");
    }
    LocalCluster placed =
        sites.isEmpty() || !known.isEmpty()
            ? cluster
            : cluster.with(inSites(membersToBe(cluster.file().members())).subList(0, members));
    return placed.withSize(
        loops == null ? placed.file().loops() : loops,
        memoryMebibytes == null ? placed.file().memoryMebibytes() : memoryMebibytes);
  }

  private void say(LocalCluster cluster, boolean ran, LocalRedis redis, List<String> warnings)
      throws IOException {
    StringBuilder text = new StringBuilder();
    List<NodeView> nodes = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      NodeView view = NodeView.of(node);
      nodes.add(view);
      text.append(view.toText()).append(System.lineSeparator());
    }
    text.append(
        ran
            ? "The cluster in " + cluster.folder() + " runs already; no node was started."
            : "The cluster is ready. Data directory: " + cluster.folder());
    text.append(joining());
    List<String> others = cluster.nodesOfOtherMemory();
    if (!others.isEmpty()) {
      text.append(
          Text.format(
              "%n%s: still running with the previous memory limit. To apply %d MiB, run"
                  + " `gamut local down`, then `gamut local up`.",
              String.join(", ", others), cluster.file().memoryMebibytes()));
    }
    List<String> elsewhere = cluster.nodesOfOtherSites();
    if (!elsewhere.isEmpty()) {
      text.append(
          Text.format(
              "%n%s: still running without the new sites. To apply them, run `gamut local restart"
                  + " %s`.",
              String.join(", ", elsewhere), String.join(" ", elsewhere)));
    }
    String console = console(nodes);
    Map<String, Object> fields = new LinkedHashMap<>();
    text.append("\nConsole: ").append(console).append(redis.describe(cluster, fields));
    Credentials own = cluster.credentials();
    if (own != null) {
      text.append(encrypted(cluster, own));
    }
    text.append(System.lineSeparator()).append(next());
    fields.put("cluster", cluster.file().clusterName());
    fields.put("data", cluster.folder().toString());
    fields.put("ranAlready", ran);
    fields.put("joined", joined.stream().map(LocalNode::name).toList());
    fields.put("memoryMebibytes", cluster.file().memoryMebibytes());
    fields.put("otherMemoryUntilRestart", others);
    fields.put("otherSitesUntilRestart", elsewhere);
    if (own != null) {
      fields.put("credentials", own.folder());
    }
    fields.put("console", console);
    fields.put("nodes", nodes.stream().map(NodeView::toMap).toList());
    output.sayDone(text.toString(), fields, warnings);
  }

  /// Every node has it; one that is being replaced does not run.
  private static String console(List<NodeView> nodes) {
    return nodes.stream().filter(NodeView::isServing).findFirst().orElse(nodes.getFirst()).http()
        + "/console/";
  }

  /// @param own the administrator's
  private String encrypted(LocalCluster cluster, Credentials own) throws IOException {
    boolean isStrict = LocalTls.isStrict(cluster.nodes().getFirst());
    StringBuilder text = new StringBuilder();
    if (isStrict) {
      text.append("\nYour browser must trust ")
          .append(Path.of(own.folder(), Credentials.AUTHORITIES))
          .append(". Sign in with a user's token: gamut user create NAME --admin '*'")
          .append(data.asArgument());
    }
    text.append(
        isStrict
            ? "\nConnections are encrypted, and clients must authenticate."
            : "\nUnencrypted connections are also accepted, and access is unrestricted."
                + " When all applications have credentials, run: gamut local up --secure");
    text.append("\nCommands on this machine use ").append(own.folder());
    text.append(
        "\nTo create credentials for an application: gamut user create shop --write carts"
            + " --save shop");
    return text.toString();
  }

  /// What goes on once nodes have joined a cluster that had been there.
  private String joining() {
    return joined.isEmpty()
        ? ""
        : Text.format(
            "%nReplicas are now moving to %s in the background. To monitor them: gamut"
                + " status%s",
            String.join(", ", joined.stream().map(LocalNode::name).toList()), data.asArgument());
  }

  /// What to type next, with the folder if it is not the one that commands find by themselves.
  private String next() {
    String where = data.isDefault() ? "" : " --data " + data.directory();
    return Text.format(
        """
        Next:
          gamut table create cities --strategy consensus --partition-by range%1$s
          gamut import cities %2$s --key id%1$s
          gamut status%1$s
          gamut local down%1$s\
        """,
        where, Objects.toString(SampleData.cities(), SampleData.CITIES));
  }
}
