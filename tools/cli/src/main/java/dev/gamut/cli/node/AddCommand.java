package dev.gamut.cli.node;

import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.local.LocalMembers;
import dev.gamut.cli.local.ServeCommand;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.ProcessConfig;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `gamut node add`. Like `gamut serve` it says what runs the node, and the launcher's process
/// becomes that.
@Command(
    name = "add",
    description = {
      "Add this host to a running cluster as a new node, and run it in the foreground.",
      "",
      "Registers the node, writes its configuration file, and then runs it like `gamut"
          + " serve`. The cluster moves a share of the replicas to it without downtime. If the"
          + " configuration file already exists, the command only runs the node, so a service can"
          + " use the same command line for every start.",
      "",
      "In a cluster with TLS, the node needs the shared certificate of all nodes, or one that"
          + " contains its node ID. The ID is assigned at registration, so run the command with"
          + " --no-start first; it prints how to create the certificate.",
      "",
      "If the nodes run with --seeds, start the new one with `gamut serve` instead. To add nodes to"
          + " a local cluster, use `gamut local up --nodes N`."
    },
    footer = {
      "",
      "Examples:",
      "  gamut node add --join db1.internal:7400 --host db4.internal",
      "  gamut node add --join db1:7400,db2:7400 --host db4 --config /etc/gamut/node.json"
          + " --data-directory /var/lib/gamut --memory 8192",
      "  gamut node add --join db1:7400 --host db4 --credentials admin --tls tls --no-start",
      "",
      "Exit codes: 0 or 143 the node was stopped, removed from the cluster or, with"
          + " --no-start, registered; 1 the cluster rejected it, or the configuration belongs to"
          + " another node; 2 usage; 3 the outcome is unknown: run it again; 4 no node responded"
          + " in time, or a port is in use; 70 the node detected an internal error or a disk"
          + " fault."
    })
final class AddCommand implements Callable<Integer> {
  /// So many or fewer may begin a new cluster when their data directories are gone, unless their
  /// configurations name three.
  private static final int FEW_NODES = 3;

  /// Of a node that is not known yet.
  private static final NodeId ANY = new NodeId(1);

  @Mixin private OutputOptions output = new OutputOptions();

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT",
      split = ",",
      required = true,
      description = "Addresses of one or more nodes of the cluster.")
  private List<String> seeds = new ArrayList<>();

  @Option(
      names = "--host",
      paramLabel = "NAME",
      required = true,
      description = "The host name or IP address at which other nodes and clients reach this host.")
  private String host = "";

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description = "The address to bind all ports to, such as 0.0.0.0. Default: --host.")
  private @Nullable String listen;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port for clients and other nodes. Default: 7400.")
  private int port = 7400;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description = "The port for HTTP and gRPC. Default: --port plus 1.")
  private @Nullable Integer httpPort;

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description = "The node's site, if the cluster has sites.")
  private String site = "";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The configuration file to write. Default: node.json.")
  private Path file = Path.of("node.json");

  @Option(
      names = "--data-directory",
      paramLabel = "DIR",
      description =
          "The node's data directory. A relative path is resolved against the directory of"
              + " the configuration file. Default: data.")
  private Path dataDirectory = Path.of("data");

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description = "The node's memory in MiB. Default: derived from the host at each start.")
  private @Nullable Integer memoryMebibytes;

  @Option(
      names = "--loops",
      paramLabel = "N",
      description =
          "Number of event loops, at most one per core. Default: derived from the host at the"
              + " first start.")
  private @Nullable Integer loops;

  @Option(
      names = "--tls",
      paramLabel = "DIR",
      description = "The directory with the node's certificate, if the cluster uses TLS.")
  private @Nullable Path tls;

  @Option(
      names = "--credentials",
      paramLabel = "DIR",
      description =
          "An administrator's credentials, if the cluster uses TLS. Needed only to register"
              + " the node. Default: GAMUT_CREDENTIALS.")
  private @Nullable Path credentials;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to try to reach the cluster. Default: 10.")
  private double timeoutSeconds = 10;

  @Option(
      names = "--no-start",
      description = "Only register the node and write its configuration file.")
  private boolean isOnlyRegistered;

  @Override
  public Integer call() throws IOException, InterruptedException {
    MemberAddress self = requireValid();
    Path absolute = file.toAbsolutePath().normalize();
    NodeConfig config;
    if (Files.exists(absolute)) {
      config = NodeConfigFile.read(absolute);
      requireOurs(config, self);
      output.progress(config.nodeId() + " is already registered; using the settings in " + file);
    } else {
      config = register(self, absolute);
      output.progress(config.nodeId() + " is registered, and its configuration is in " + file);
    }
    String missing = certificateProblem(config);
    if (isOnlyRegistered) {
      String next =
          (missing.isEmpty() ? "" : missing + "\n") + "Next: gamut serve --config " + file;
      output.sayDone(config.nodeId() + " can now join.\n" + next, fields(config, absolute));
      return ExitCode.DONE.code();
    }
    if (!missing.isEmpty()) {
      throw CommandException.refused(
          config.nodeId() + " is registered, but cannot start without its certificate", missing);
    }
    List<String> command = ServeCommand.command(absolute);
    output.say(String.join("\n", command), JsonFields.of("command", command));
    return ExitCode.DONE.code();
  }

  private static Map<String, Object> fields(NodeConfig config, Path file) {
    return JsonFields.of(
        "node", config.nodeId().toString(), "cluster", config.clusterName(), "config", file + "");
  }

  /// The node without its number.
  private MemberAddress requireValid() {
    try {
      MemberAddress self =
          new MemberAddress(ANY, host, port, httpPort == null ? port + 1 : httpPort, site);
      var _ = config(0x1, ANY, List.of(self), Path.of("node.json").toAbsolutePath());
      return self;
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          String.valueOf(wrong.getMessage())
              .replace(" of n1", "")
              .replace("n1 has", "the node has")
              .replace("n1 uses", "the node uses"),
          "See `gamut node add --help`.");
    }
  }

  /// Omitted sizes are placeholders: the node derives them on its own host, which with `--no-start`
  /// may be another one.
  private NodeConfig config(long cluster, NodeId id, List<MemberAddress> members, Path absolute) {
    return new NodeConfig(
        cluster,
        id,
        members,
        absolute.resolveSibling(dataDirectory),
        loops == null ? 1 : loops,
        memoryMebibytes == null ? NodeConfig.MEMORY_MEBIBYTES_MIN : memoryMebibytes,
        null,
        AllowedOrigins.NONE,
        tls == null ? null : new TlsConfig(tls.toAbsolutePath().normalize(), false),
        null,
        new ProcessConfig(listen, ProcessConfig.LogFormat.TEXT, Duration.ZERO));
  }

  /// A service is started again with the same line, also while no other node runs and after the
  /// administrator's credentials were taken away: so the cluster is asked only when the file does
  /// not tell.
  private void requireOurs(NodeConfig config, MemberAddress self)
      throws InterruptedException, IOException {
    if (!config.self().frameAddress().equals(self.frameAddress())) {
      throw CommandException.refused(
          Text.format(
              "%s belongs to %s at %s, not to a node at %s",
              file, config.nodeId(), config.self().frameAddress(), self.frameAddress()),
          "Specify another file with --config, and another directory with --data-directory.");
    }
    if (config.members().stream().anyMatch(member -> seeds.contains(member.frameAddress()))) {
      return;
    }
    try (TcpClient client = connection().open()) {
      long cluster =
          client.catalog(connection().timeoutNanos()).cluster().getLeastSignificantBits();
      if (cluster != config.clusterId()) {
        throw CommandException.refused(
            Text.format(
                "%s belongs to a node of cluster %s, but --join refers to cluster %016x",
                file, config.clusterName(), cluster),
            "Specify another file with --config, and another directory with"
                + " --data-directory.");
      }
    } catch (CommandException failure) {
      if (failure.exit() != ExitCode.UNAVAILABLE) {
        throw failure;
      }
    }
  }

  private ConnectionOptions connection() {
    return new ConnectionOptions("--join", seeds, credentials, timeoutSeconds);
  }

  private NodeConfig register(MemberAddress self, Path absolute)
      throws IOException, InterruptedException {
    ConnectionOptions connection = connection();
    if (connection.credentials() != null && tls == null) {
      throw CommandException.usage(
          "--credentials implies encrypted connections, so the node needs a certificate",
          "Specify the certificate directory with --tls, even if it does not exist yet."
              + " With --no-start, the command prints how to create the certificate.");
    }
    if (!isOnlyRegistered) {
      requireFree(self);
    }
    try (TcpClient client = connection.open()) {
      Catalog catalog = client.catalog(connection.timeoutNanos());
      requireNew(client, catalog, self);
      catalog = withoutPredecessor(client, catalog, self);
      requireSite(catalog);
      client.change(
          new Call.Change(
              CatalogChange.AddMember.to(catalog, self.frameAddress(), self.httpAddress(), site),
              connection.timeoutNanos()));
      catalog = client.catalog(connection.timeoutNanos());
      List<MemberAddress> members = new ArrayList<>();
      NodeId id = null;
      for (var member : catalog.members()) {
        if (!member.address().isEmpty()) {
          members.add(LocalMembers.member(member));
        }
        id = member.address().equals(self.frameAddress()) ? member.id() : id;
      }
      if (id == null) {
        throw CommandException.unknown(
            "the cluster has not reported this node's ID yet", "Run the command again.");
      }
      long cluster = catalog.cluster().getLeastSignificantBits();
      if (members.size() <= FEW_NODES) {
        output.progress(
            "Also add "
                + id
                + " to 'nodes' in the other nodes' configuration files: a node uses that list to"
                + " find the cluster after its disk is replaced");
      }
      NodeConfig config = config(cluster, id, members, absolute);
      Files.createDirectories(absolute.resolveSibling("."));
      NodeConfigFile.write(absolute, config, loops, memoryMebibytes);
      return config;
    }
  }

  /// Before the cluster gives replicas to a node that cannot listen.
  private void requireFree(MemberAddress self) throws IOException {
    String bound = listen == null ? self.host() : listen;
    String option = listen == null ? "--host" : "--listen";
    for (int each : new int[] {self.framePort(), self.httpPort()}) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getByName(bound), each));
      } catch (UnknownHostException _) {
        throw CommandException.usage(
            option + ": cannot resolve host " + bound,
            "Specify the name at which other hosts reach this one, or its IP address.");
      } catch (BindException taken) {
        boolean isElsewhere = String.valueOf(taken.getMessage()).contains("assign");
        throw CommandException.unavailable(
            isElsewhere
                ? option + ": " + bound + " is not an address of this machine"
                : "another process is listening on port " + each,
            isElsewhere
                ? "Run the command on the host that you want to add."
                : "Choose another port with --port, or stop that process (`ss -ltnp`"
                    + " identifies it).");
      }
    }
  }

  /// A registration that was interrupted goes on. A node that has served must not begin anew under
  /// its number: others count on what it has promised.
  private void requireNew(TcpClient client, Catalog catalog, MemberAddress self)
      throws InterruptedException {
    var known =
        catalog.members().stream()
            .filter(member -> member.address().equals(self.frameAddress()))
            .findFirst()
            .orElse(null);
    if (known == null) {
      return;
    }
    NodeId id = known.id();
    boolean runs =
        client.members(connection().timeoutNanos()).stream()
            .filter(member -> member.member().id().equals(id))
            .map(Reply.MemberStatus::status)
            .anyMatch(status -> status != null);
    boolean hasServed =
        !catalog.hasOtherMembers()
            || catalog.partitions().values().stream()
                .map(PartitionDescriptor::replicas)
                .anyMatch(replicas -> replicas.contains(id));
    if (runs || hasServed) {
      throw CommandException.refused(
          Text.format(
              "%s is the address of %s, a node of the cluster%s",
              self.frameAddress(),
              id,
              runs ? " that is running" : ", but " + file + " does not exist"),
          Text.format(
              "If this is a different host, correct --host. If %s has lost its disk, rebuild it"
                  + " with: gamut serve --host %s --port %d --seeds %s --data-directory DIR"
                  + " and its other options",
              id, host, port, String.join(",", seeds)));
    }
  }

  /// A member at this address that was given up, or let go, and has nothing left, has its part
  /// ended: this node is another one, and gets a number of its own.
  private Catalog withoutPredecessor(TcpClient client, Catalog catalog, MemberAddress self)
      throws InterruptedException {
    for (var member : catalog.members()) {
      if (!member.address().equals(self.frameAddress()) || member.takesReplicas()) {
        continue;
      }
      NodeId id = member.id();
      if (catalog.partitions().values().stream()
          .anyMatch(partition -> partition.participants().contains(id))) {
        throw CommandException.refused(
            Text.format(
                "%s was the address of %s, whose replicas have not all moved to other nodes"
                    + " yet",
                self.frameAddress(), id),
            Text.format(
                "Check the progress with `gamut status --balance`, and run this command"
                    + " again when they have moved."));
      }
      client.change(
          new Call.Change(new CatalogChange.RemoveMember(id), connection().timeoutNanos()));
      output.progress(id + ", which was at " + self.frameAddress() + ", was removed");
      return client.catalog(connection().timeoutNanos());
    }
    return catalog;
  }

  private void requireSite(Catalog catalog) {
    List<String> sites =
        catalog.members().stream()
            .map(Member::site)
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    if (site.isEmpty() && !sites.isEmpty()) {
      throw CommandException.usage(
          "the cluster has sites, but --site is missing",
          "Specify the site of this node: --site " + String.join(" or --site ", sites));
    }
    if (!site.isEmpty() && !sites.contains(site)) {
      output.progress(
          "(site " + site + " is new; existing sites: " + String.join(", ", sites) + ")");
    }
  }

  /// What to do about a certificate that is missing or of another node; empty if it is right.
  private String certificateProblem(NodeConfig config) throws IOException {
    TlsConfig files = config.tls();
    if (files == null) {
      return "";
    }
    try {
      var _ =
          TlsEndpoint.ofNode(
              config.nodeId(), config.self().host(), files.folder(), files.acceptPlain());
      return "";
    } catch (IOException wrong) {
      String name = config.nodeId().toString();
      return Text.format(
          """
          %s.
          Create its certificate on the machine with the CA: gamut cert renew --nodes %s=%s
          Then copy the files in certificates/%s from that machine to %s on this one.\
          """,
          wrong.getMessage(), name, config.self().host(), name, files.folder());
    }
  }
}
