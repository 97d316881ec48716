package dev.gamut.cli.local;

import dev.gamut.admin.AwayLeaders;
import dev.gamut.admin.BackupScheduleView;
import dev.gamut.admin.ClusterHealth;
import dev.gamut.admin.ClusterHealth.Cut;
import dev.gamut.admin.MigrationView;
import dev.gamut.admin.NodeStatusAnnotations;
import dev.gamut.admin.ObservedCluster;
import dev.gamut.admin.PartitionView;
import dev.gamut.admin.ReplacedTableView;
import dev.gamut.admin.SiteFailureAnalysis;
import dev.gamut.admin.SiteLag;
import dev.gamut.admin.TableText;
import dev.gamut.admin.UnencryptedClusterWarning;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.Terminal;
import dev.gamut.cli.backup.ScheduleCommand;
import dev.gamut.cli.data.BalanceView;
import dev.gamut.cli.diagnosis.ClusterObserver;
import dev.gamut.cli.index.SynchronousIndexView;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.LastBackup;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.server.config.SiteLinksFile;
import dev.gamut.wire.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "status",
    description = {
      "Show the health of a cluster, its nodes and its tables.",
      "",
      "The first line is a summary: healthy; degraded, if there is a problem but every"
          + " table is still available for reads and writes; or unavailable, if a table is not."
          + " Each node is serving, starting (running, but not serving yet), paused or stopped."
          + " By default, a partition is listed only if it has no leader, has lost a replica, is"
          + " moving or lags far behind. --all lists every partition with its leader, its"
          + " replicas, and the number of committed entries that each replica has yet to apply.",
      "",
      "The change feed consumers of a table are listed below it, each with its lag: the age"
          + " of the oldest change that it has not processed. A stuck or expired consumer makes"
          + " the cluster degraded, as does a failing or lagging backup schedule, or a node that"
          + " cannot open its repository.",
      "",
      "A node can have these annotations: joining (it is receiving its share of the"
          + " replicas); draining (its replicas are moving to other nodes); lost (the cluster no"
          + " longer waits for it); no member (it has left the cluster); its release, if another"
          + " node runs a later one; and the nodes that avoid it.",
      "",
      "--balance compares each node's share of all replicas with the ideal share, which is"
          + " equal for all nodes that remain in the cluster, and lists the replicas that are"
          + " moving. It takes two samples, one second apart, to measure request rates."
    },
    footer = {
      "",
      "Examples:",
      "  gamut status",
      "  gamut status --watch  # refresh until Ctrl-C",
      "  gamut status orders  # partitions, leaders and replica lag of one table",
      "  gamut status --all  # every partition, and the address of each node",
      "  gamut status --balance  # load distribution and replica moves",
      "  gamut status --slow  # the slowest requests, and what they waited for",
      "  gamut status --output json",
      "  gamut status --server db1:7400  # a cluster on other hosts",
      "",
      "Exit codes: 0 success; 1 cluster or table not found; 4 no node is serving."
    })
public final class StatusCommand implements Callable<Integer> {
  private static final long WATCH_MILLIS = 1000;
  private static final long SCHEDULE_NANOS = 2_000_000_000L;

  /// An election that is under way ends within this time.
  private static final int LOOKS_MAX = 4;

  private static final long ELECTION_MILLIS = 400;

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "TABLE",
      description = "Show only this table, with the leader and replica lag of each partition.")
  private @Nullable String table;

  @Option(
      names = "--all",
      description = "Show every partition of every table, and the address of each node.")
  private boolean all;

  @Option(
      names = "--balance",
      description =
          "Instead of the tables, show each node's replicas, leaders, data size and"
              + " requests per second, and the replicas that are moving.")
  private boolean balance;

  @Option(
      names = "--slow",
      description =
          "Instead of the tables, show the slowest requests of the last ten minutes: their"
              + " keys, their consistency level, and what they waited for. Includes only tables"
              + " that you can read.")
  private boolean slow;

  @Option(
      names = "--watch",
      description =
          "Refresh every second until Ctrl-C. On a terminal, the output is redrawn in" + " place.")
  private boolean watch;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (balance && (all || table != null)) {
      throw CommandException.usage(
          "--balance always covers all tables",
          "Omit either " + (all ? "--all" : table) + " or --balance.");
    }
    LocalCluster cluster =
        connection.isLocal() ? LocalCluster.open(connection.data().directory()) : null;
    try (TcpClient client = cluster == null ? connection.open() : connection.openTo(cluster)) {
      if (watch) {
        watch(cluster, client);
      }
      ClusterView view = look(cluster, client);
      for (int i = 1; i < LOOKS_MAX && isElecting(view); i++) {
        Thread.sleep(ELECTION_MILLIS);
        view = look(cluster, client);
      }
      ClusterView before = view;
      if (balance) {
        Thread.sleep(WATCH_MILLIS);
        view = look(cluster, client);
      }
      say(client, view, before, null);
      return (view.isServed() ? ExitCode.DONE : ExitCode.UNAVAILABLE).code();
    }
  }

  private ClusterView look(@Nullable LocalCluster cluster, TcpClient client)
      throws IOException, InterruptedException {
    ObservedCluster facts =
        ClusterObserver.withConsumers(
            client,
            cluster == null
                ? ClusterObserver.of(client, connection.servers())
                : ClusterObserver.of(client, cluster));
    return cluster == null
        ? ClusterView.of(facts, connection.credentials() != null, connection.asArguments())
        : ClusterView.of(cluster, facts, connection.data().asArgument());
  }

  /// Whether all that is wrong may be over in a moment.
  private static boolean isElecting(ClusterView view) {
    return view.health().state() == ClusterHealth.State.DEGRADED
        && view.health().what().contains("without a leader");
  }

  /// Ends with this process.
  private void watch(@Nullable LocalCluster cluster, TcpClient client)
      throws IOException, InterruptedException {
    boolean drawn = !output.isJson() && Terminal.Stream.OUTPUT.isTerminal();
    Screen screen = drawn ? new Screen(spec.commandLine().getOut()) : null;
    ClusterView before = null;
    while (!Thread.currentThread().isInterrupted()) {
      ClusterView view = look(cluster, client);
      say(client, view, before == null ? view : before, screen);
      before = view;
      Thread.sleep(WATCH_MILLIS);
    }
  }

  /// @param before how the cluster was a moment ago
  private void say(TcpClient client, ClusterView view, ClusterView before, @Nullable Screen screen)
      throws InterruptedException {
    BalanceView shares = balance ? view.balance(before) : null;
    Catalog catalog = slow ? view.facts().catalog() : null;
    SlowRequestsView requests =
        catalog == null ? null : SlowRequestsView.of(catalog, view.facts().members());
    List<String> lines =
        requests != null
            ? requests.toLines()
            : shares != null
                ? view.linesOf(shares, output)
                : table == null ? view.toLines(output, all) : view.linesOf(table);
    if (lines == null) {
      throw CommandException.refused(
          "table " + table + " does not exist, or no node returned the list of tables",
          "Run `gamut status` to see the tables and nodes.");
    }
    boolean isOverview = table == null && !balance && !slow && view.facts().catalog() != null;
    BackupScheduleView backups = isOverview ? ScheduleCommand.view(client, SCHEDULE_NANOS) : null;
    if (backups != null) {
      lines.addAll(backups.toLines(ZoneId.systemDefault()));
    }
    Catalog tables = balance || slow ? null : view.facts().catalog();
    List<SynchronousIndexView> builds =
        tables == null
            ? List.of()
            : SynchronousIndexView.unfinished(client, tables, table, SCHEDULE_NANOS);
    builds.forEach(each -> lines.add("index " + each.table() + "." + each.toText()));
    if (output.isJson()) {
      Map<String, Object> fields = view.toMap(table);
      if (!builds.isEmpty()) {
        fields.put("indexBuilds", builds.stream().map(SynchronousIndexView::toMap).toList());
      }
      if (backups != null) {
        fields.put(BackupScheduleView.FIELD, backups.toMap());
      }
      if (shares != null) {
        fields.put("balance", shares.toMap());
      }
      if (requests != null) {
        fields.put("slowRequests", requests.toList());
      }
      output.say("", fields);
      return;
    }
    if (screen == null) {
      output.say(String.join("\n", lines), Map.of());
    } else {
      screen.draw(lines, Screen.rows());
    }
  }

  /// A cluster at one moment, as `gamut status` shows it. All of it comes from the same answers of
  /// the nodes, so that no line contradicts another.
  ///
  /// @param name of the cluster, in digits
  /// @param folder of a local cluster; null for another
  /// @param cuts which sites of a local cluster `gamut cut` has cut off from each other
  /// @param warnings about its security and its tolerance of a site failure
  record ClusterView(
      String name,
      @Nullable Path folder,
      List<NodeView> nodes,
      List<Cut> cuts,
      ObservedCluster facts,
      ClusterHealth health,
      List<String> warnings) {
    /// Entries that a replica may lack under load without a word about it.
    private static final long USUAL_LAG = 10_000;

    static ClusterView of(LocalCluster cluster, ObservedCluster facts, String dataOption)
        throws IOException {
      List<NodeView> nodes = new ArrayList<>();
      for (LocalNode node : cluster.nodes()) {
        nodes.add(NodeView.of(node, facts.status(node.member().id())));
      }
      String scheme = cluster.credentials() == null ? "http" : "https";
      ClusterObserver.elsewhere(cluster, facts.members())
          .forEach(each -> nodes.add(NodeView.of(each, Instant.now(), scheme)));
      nodes.sort(Comparator.comparing(NodeView::id));
      List<Cut> cuts =
          SiteLinksFile.read(cluster.folder()).links().stream()
              .filter(SiteLinksFile.Link::isCut)
              .map(link -> new Cut(link.first(), link.second(), dataOption))
              .toList();
      return new ClusterView(
          cluster.file().clusterName(),
          cluster.folder(),
          nodes,
          cuts,
          facts,
          ClusterHealth.of(facts, dataOption).with(cuts),
          SecurityWarnings.ofCertificates(cluster.folder(), dataOption));
    }

    /// Of nodes on other hosts.
    ///
    /// @param isEncrypted whether the connections to them are
    static ClusterView of(ObservedCluster facts, boolean isEncrypted, String serverOption) {
      Instant now = Instant.now();
      String scheme = isEncrypted ? "https" : "http";
      List<NodeView> nodes =
          facts.members().stream().map(each -> NodeView.of(each, now, scheme)).toList();
      Catalog catalog = facts.catalog();
      String name =
          catalog == null ? "" : Text.format("%016x", catalog.cluster().getLeastSignificantBits());
      List<String> warnings = new ArrayList<>();
      if (catalog != null) {
        warnings.addAll(
            isEncrypted ? List.of() : UnencryptedClusterWarning.warnings(catalog.members()));
        warnings.addAll(SiteFailureAnalysis.warnings(catalog));
      }
      return new ClusterView(
          name, null, nodes, List.of(), facts, ClusterHealth.of(facts, serverOption), warnings);
    }

    boolean isServed() {
      return nodes.stream().anyMatch(NodeView::isServing);
    }

    /// Null when no node tells which partitions there are.
    @Nullable BalanceView balance(ClusterView before) {
      Catalog catalog = facts.catalog();
      return catalog == null
          ? null
          : BalanceView.of(catalog, before.facts().members(), facts.members());
    }

    List<String> linesOf(BalanceView balance, OutputOptions output) {
      List<String> lines = health(output, Instant.now());
      lines.addAll(balance.toLines());
      return lines;
    }

    private List<String> health(OutputOptions output, Instant now) {
      List<String> lines = new ArrayList<>();
      lines.add(output.styled("bold," + health.state().colour(), health.toText(now)));
      health.remedies().forEach(remedy -> lines.add("  " + remedy.toText()));
      return lines;
    }

    /// One table with all its partitions; null when it is not known.
    @Nullable List<String> linesOf(String name) {
      Catalog catalog = facts.catalog();
      Table table = catalog == null ? null : catalog.table(name);
      if (table == null) {
        return null;
      }
      List<String> lines = new ArrayList<>();
      addTable(table, facts.known(), true, lines);
      return lines;
    }

    /// @param all whether each partition is shown, and how each node is reached
    List<String> toLines(OutputOptions output, boolean all) {
      Instant now = Instant.now();
      List<String> lines = health(output, now);
      warnings.forEach(warning -> lines.add(output.styled("yellow", warning)));
      NodeStatusAnnotations notes = new NodeStatusAnnotations(facts);
      int siteColumns = nodes.stream().mapToInt(node -> node.site().length()).max().orElse(0);
      for (NodeView node : nodes) {
        lines.add(node.toRow(now, facts.status(node.id()), siteColumns) + notes.toText(node.id()));
        notes.activity(node.id()).forEach(note -> lines.add("    " + note));
      }
      if (all) {
        lines.add("cluster " + name + (folder == null ? "" : " in " + folder));
        nodes.forEach(node -> lines.add(node.toText()));
      }
      Catalog catalog = facts.catalog();
      if (catalog == null) {
        lines.add("tables: unknown, because no node returned them");
      } else if (catalog.tables().isEmpty()) {
        lines.add("no tables yet");
      } else {
        PartitionView.Known known = facts.known();
        catalog.tables().values().stream()
            .filter(table -> all || catalog.isInPlace(table))
            .forEach(table -> addTable(table, known, all, lines));
      }
      if (catalog != null && !facts.consumers().trouble().isEmpty()) {
        lines.add("consumer lag is unknown: " + facts.consumers().trouble());
      }
      LastBackup backup = catalog == null ? null : LastBackup.of(catalog);
      if (backup != null) {
        lines.add("last backup: " + backup.text(now));
      }
      if (catalog != null && !TableRestore.unfinished(catalog).isEmpty()) {
        lines.add("a restore is running or was interrupted: see `gamut restore list`");
      }
      return lines;
    }

    private void addTable(Table table, PartitionView.Known known, boolean all, List<String> lines) {
      SynchronousIndex index = SynchronousIndex.of(table.spec());
      String scope = index == null ? "global" : index.isUnique() ? "unique" : "synchronous";
      String kind = GlobalIndex.isTable(table.spec()) ? " (a " + scope + " index)" : "";
      lines.add((all ? TableText.text(table.spec()) : TableText.shortText(table.spec())) + kind);
      MigrationView migration = migrationOf(table);
      if (migration != null) {
        lines.add(migration.toText());
      }
      Catalog catalog = facts.catalog();
      if (catalog != null && catalog.isInPlace(table)) {
        ReplacedTableView.of(catalog, table).forEach(each -> lines.add(each.toText()));
      }
      AwayLeaders.of(table, facts).forEach(away -> lines.add("  " + away.toText()));
      lines.addAll(facts.consumers().toLines(table.name()));
      lines.addAll(SiteLag.toLines(SiteLag.of(table, facts), all));
      for (PartitionView partition : PartitionView.of(table, known)) {
        if (all || isRemarkable(partition)) {
          lines.add(partition.toText());
        }
      }
    }

    private @Nullable MigrationView migrationOf(Table table) {
      Catalog catalog = facts.catalog();
      return catalog == null ? null : MigrationView.of(catalog, table, facts.members());
    }

    /// What a node's state does not say already.
    private boolean isRemarkable(PartitionView partition) {
      boolean late =
          partition.replicas().keySet().stream()
              .map(partition::lag)
              .anyMatch(lag -> lag != null && lag > USUAL_LAG);
      // Where nodes are missing, the first line says what to do.
      boolean electing =
          facts.nodes().stream().allMatch(ObservedCluster.NodeReach::answers)
              && cuts.isEmpty()
              && partition.lacksLeader();
      return late || electing || partition.isDamaged() || partition.isMoving();
    }

    /// @param only the table that is shown; null for all
    Map<String, Object> toMap(@Nullable String only) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("cluster", name);
      if (folder != null) {
        fields.put("data", folder.toString());
      }
      fields.put("health", health.toMap());
      fields.put("warnings", warnings);
      List<Map<String, Object>> each = new ArrayList<>();
      for (NodeView view : nodes) {
        Map<String, Object> node = view.toMap();
        NodeStatus status = facts.status(view.id());
        if (status != null) {
          put(node, status);
        }
        new NodeStatusAnnotations(facts).put(view.id(), node);
        each.add(node);
      }
      fields.put("nodes", each);
      fields.put("cuts", cuts.stream().map(cut -> List.of(cut.first(), cut.second())).toList());
      Catalog catalog = facts.catalog();
      if (catalog == null) {
        fields.put("trouble", health.what());
        return fields;
      }
      fields.put("catalogVersion", catalog.version());
      LastBackup backup = LastBackup.of(catalog);
      if (backup != null) {
        fields.put("lastBackup", backup.toMap());
      }
      List<Map<String, Object>> tables = new ArrayList<>();
      PartitionView.Known known = facts.known();
      for (Table table : catalog.tables().values()) {
        if (only == null ? !catalog.isInPlace(table) : !only.equals(table.name())) {
          continue;
        }
        Map<String, Object> one = TableText.fields(table.spec());
        List<PartitionView> partitions = PartitionView.of(table, known);
        one.put("partitionList", partitions.stream().map(PartitionView::toMap).toList());
        MigrationView migration = migrationOf(table);
        if (migration != null) {
          one.put("becomes", migration.toMap());
        }
        ReplacedTableView.put(catalog, table, one);
        AwayLeaders.put(table, facts, one);
        List<SiteLag> sites = SiteLag.of(table, facts);
        if (!sites.isEmpty()) {
          one.put("sites", sites.stream().map(SiteLag::toMap).toList());
        }
        tables.add(one);
      }
      fields.put("tables", tables);
      facts.consumers().only(shown -> only == null || only.equals(shown)).put(fields);
      return fields;
    }

    private static void put(Map<String, Object> fields, NodeStatus status) {
      fields.put("mode", status.mode());
      fields.put("uptimeMillis", status.uptimeMillis());
      fields.put("catalogVersion", status.catalogVersion());
      fields.put(
          "leads",
          status.replicas().stream().filter(replica -> replica.role().equals("leader")).count());
      fields.put("replicas", status.replicas().size());
      fields.put("figures", status.plainFigures());
    }
  }
}
