package dev.gamut.cli.table;

import dev.gamut.admin.DegradationView;
import dev.gamut.admin.PartitionView;
import dev.gamut.admin.SiteFailureAnalysis;
import dev.gamut.admin.TableText;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NameSuggestions;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.data.Tables;
import dev.gamut.cli.table.ReplicaCommand.MoveCommand;
import dev.gamut.cli.table.ReplicaCommand.RebuildCommand;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Level;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut table`.
@Command(
    name = "table",
    description = "Create, list, show, alter, rename, move, rebuild and drop tables.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TableCommand.CreateCommand.class,
      TableCommand.ListCommand.class,
      TableCommand.ShowCommand.class,
      AlterCommand.class,
      RenameCommand.class,
      MoveCommand.class,
      RebuildCommand.class,
      TableCommand.DropCommand.class
    })
public final class TableCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand");
  }

  @Command(
      name = "create",
      description = {
        "Create a table.",
        "",
        "--strategy selects the replication strategy:",
        "",
        "consensus: linearizable. Writes are durable on a majority before they are acknowledged."
            + " Available to clients that can reach a majority.",
        "",
        "single-leader: one replica orders the writes, and --acknowledge sets how many replicas"
            + " must store a write before it is acknowledged.",
        "",
        "leaderless: quorum reads and writes, available to clients that can reach their quorum."
            + " Concurrent writes become siblings, or the last writer wins.",
        "",
        "multi-leader: like leaderless, but each site works independently and stays available"
            + " during a network partition. Requires a cluster with sites.",
        "",
        "local: one replica on one node. The data is lost with that node.",
        "",
        "In a leaderless table with R + W > N, a read sees the latest acknowledged write (a"
            + " regular register). With smaller quorums, reads are eventually consistent.",
        "",
        "Hash partitioning spreads keys evenly. Range partitioning stores keys in order, so a"
            + " range scan reads only the relevant partitions. Without --split-at, a range table"
            + " starts unsplit: the first import samples its input and splits the"
            + " table evenly. If any other write comes first, the table gets a single partition."
      },
      footer = {
        "",
        "Examples:",
        "  gamut table create stock",
        "  gamut table create carts --strategy leaderless -N 3 --partitions 16",
        "  gamut table create cities --strategy consensus --partition-by range",
        "  gamut table create people --partition-by range --split-at F,M,T",
        "  gamut table create sessions --strategy leaderless -N 3 -R 1 -W 2 --conflict"
            + " last-writer-wins",
        "  gamut table create tickets --strategy leaderless --conditional-only",
        "  gamut table create events --strategy single-leader --acknowledge async",
        "  gamut table create profiles --strategy multi-leader --conflict last-writer-wins",
        "  gamut table create scratch --strategy local",
        "  gamut table create logins --ttl 1d",
        "",
        "Exit codes: 0 created; 1 the table already exists; 2 invalid settings; 3 the outcome is"
            + " unknown; 4 not applied."
      })
  public static final class CreateCommand extends DataCommand {
    @Parameters(paramLabel = "TABLE", description = "A lowercase letter, then a-z, 0-9, - or _.")
    private String name = "";

    private CommandSpec command = CommandSpec.create();

    @Spec
    void options(CommandSpec spec) {
      command = spec;
      OptionFlags.add(spec, true);
    }

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      TableSpec spec = spec(client);
      Catalog catalog =
          client
              .ask(new Call.RecallCatalog(connection.timeoutNanos()), Reply.CatalogIs.class)
              .catalog();
      long version = client.change(new Call.CreateTable(spec, connection.timeoutNanos()));
      Map<String, Object> fields = TableText.fields(spec);
      fields.put("catalogVersion", version);
      output.sayDone(
          "created " + TableText.text(spec), fields, SiteFailureAnalysis.warnings(catalog, spec));
      String notice = notice(spec);
      if (notice != null) {
        output.progress(notice);
      }
      return ExitCode.DONE;
    }

    private TableSpec spec(TcpClient client) throws InterruptedException {
      Map<String, Object> said = OptionFlags.said(command);
      if ("range".equals(said.get("partitionBy")) && !said.containsKey("splitAt")) {
        said.putIfAbsent("partitions", TableSpec.PARTITIONS);
      }
      try {
        TableSpec spec = TableOptions.create(name, said);
        return spec.replicaCount() != 0
            ? spec.forNodes(spec.replicaCount())
            : spec.forMembers(client.catalog(connection.timeoutNanos()).members());
      } catch (IllegalArgumentException e) {
        throw CommandException.usage(e.getMessage() + "", "See `gamut table create --help`.");
      }
    }

    /// What a table does not do, though its options sound like it; null for nothing.
    private static @Nullable String notice(TableSpec spec) {
      Acknowledgement chosen = spec.acknowledgement();
      int replicas = spec.replicaCount();
      if (spec.strategy() != StrategyKind.SINGLE_LEADER) {
        return null;
      }
      if (replicas == 1) {
        return "(with one replica, a single disk failure loses the data)";
      }
      if (replicas == 2) {
        return "(with two replicas, writes need both nodes; use three to tolerate a node failure)";
      }
      int majority = replicas / 2 + 1;
      return chosen.goesOn() && chosen.copies(replicas) <= majority
          ? Text.format(
              "(--when-too-few continue has no effect here: a write always needs %d of %d"
                  + " replicas)",
              majority, replicas)
          : null;
    }
  }

  @Command(
      name = "list",
      description = "List the tables.",
      footer = {
        "",
        "Examples:",
        "  gamut table list",
        "  gamut table list --output json",
        "",
        "Exit codes: 0 success; 4 timed out."
      })
  public static final class ListCommand extends DataCommand {
    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Catalog catalog = client.catalog(connection.timeoutNanos());
      List<Map<String, Object>> tables = new ArrayList<>();
      List<String> lines = new ArrayList<>();
      for (Table table : catalog.userTables()) {
        tables.add(TableText.fields(table.spec()));
        lines.add(TableText.text(table.spec()));
      }
      output.say(
          lines.isEmpty() ? "no tables yet" : String.join("\n", lines), Map.of("tables", tables));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "show",
      description = {
        "Show a table and its partitions.",
        "",
        "For each partition, shows its start key, its leader, the nodes that have its replicas,"
            + " and the number of committed entries that each replica has yet to apply."
      },
      footer = {
        "",
        "Examples:",
        "  gamut table show cities",
        "  gamut table show cities --output json",
        "",
        "Exit codes: 0 success; 1 the table was not found; 4 timed out."
      })
  public static final class ShowCommand extends DataCommand.OfTable {
    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Table table = Tables.find(client, tableName, connection.timeoutNanos());
      List<Reply.MemberStatus> members = client.members(connection.timeoutNanos());
      List<String> lines = new ArrayList<>(List.of(TableText.text(table.spec())));
      if (!table.defaultLevel().equals(Level.OF_TABLE)) {
        lines.add("  default consistency level: " + table.defaultLevel());
      }
      DegradationView degradation = DegradationView.of(table, members);
      if (degradation.isDeclared()) {
        String now = degradation.isOn() ? " (now, on " + degradation.where() + ")" : "";
        lines.add("  when overloaded: " + degradation.declared() + now);
      }
      boolean isIndex = GlobalIndex.isTable(table.spec());
      if (isIndex) {
        lines.add("  index of: " + GlobalIndex.ownerOf(table.name()));
      }
      TableState.of(table).declaredOptions().entrySet().stream()
          .filter(option -> !isIndex || TableOptions.isKnown(option.getKey()))
          .forEach(it -> lines.add("  " + TableOption.words(it.getKey()) + ": " + it.getValue()));
      List<PartitionView> partitions = PartitionView.of(table, PartitionView.known(members));
      partitions.forEach(partition -> lines.add(partition.toText()));
      Map<String, Object> fields = TableText.fields(table.spec());
      if (degradation.isDeclared()) {
        fields.put("degradedOn", degradation.nodes());
      }
      fields.put("partitionList", partitions.stream().map(PartitionView::toMap).toList());
      output.say(String.join("\n", lines), fields);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "drop",
      description = "Drop a table and all its items.",
      footer = {
        "",
        "Example:",
        "  gamut table drop scratch",
        "",
        "Exit codes: 0 dropped; 1 the table was not found; 3 the outcome is unknown; 4 not"
            + " applied."
      })
  public static final class DropCommand extends DataCommand.OfTable {
    @Option(
        names = "--force",
        description = "Drop the table even if unreachable nodes could continue to serve it.")
    private boolean force;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      client.forceNameChanges(force);
      Reply reply = client.ask(new Call.DropTable(tableName, connection.timeoutNanos()));
      if (reply instanceof Reply.Failed(Failure failure)
          && failure.reason() == Failure.Reason.NO_SUCH_TABLE) {
        // The catalog does not say which name it looked for, nor which is near.
        var _ = Tables.find(client, tableName, connection.timeoutNanos());
      }
      if (!(reply instanceof Reply.Changed(long version))) {
        throw Replies.unexpected(reply);
      }
      output.sayDone(
          "dropped " + tableName, JsonFields.of("table", tableName, "catalogVersion", version));
      return ExitCode.DONE;
    }
  }

  /// What people choose of a table, on the command line: all that [TableOptions] has.
  static final class OptionFlags {
    /// Letters that stand for the long names.
    private static final Map<String, String> LETTERS =
        Map.of("replicas", "-N", "readQuorum", "-R", "writeQuorum", "-W");

    private OptionFlags() {}

    /// Adds them for a new table, or for one that is in use.
    ///
    /// What cannot be altered is known there too, so that the refusal can say what to do instead.
    static void add(CommandSpec command, boolean isNew) {
      for (TableOption<?> option : TableOptions.ALL) {
        command.addOption(flag(option, isNew));
      }
    }

    private static OptionSpec flag(TableOption<?> option, boolean isNew) {
      boolean isSwitch = option.values().isEmpty();
      List<String> names = new ArrayList<>(List.of(option.flag()));
      if (LETTERS.containsKey(option.name())) {
        names.add(LETTERS.get(option.name()));
      }
      return OptionSpec.builder(names.toArray(String[]::new))
          .paramLabel(option.values())
          .arity(isSwitch ? "0" : "1")
          .type(isSwitch ? Boolean.class : String.class)
          .description(option.explanation(isNew).replace("%", "%%"))
          .build();
    }

    private static void requireKnown(TableOption<?> option, Object said) {
      List<String> words = List.of(option.values().split("\\|"));
      if (words.size() > 1 && !words.contains(TableOption.standardWord(said.toString()))) {
        throw CommandException.usage(
            option.flag() + " is '" + said + "'" + NameSuggestions.hint(said.toString(), words),
            "Valid values: " + String.join(", ", words) + ".");
      }
    }

    /// What was said, by the options' names.
    static Map<String, Object> said(CommandSpec command) {
      Map<String, Object> said = new LinkedHashMap<>();
      for (TableOption<?> option : TableOptions.ALL) {
        OptionSpec flag = command.findOption(option.flag());
        Object value = flag == null ? null : flag.getValue();
        if (value != null) {
          requireKnown(option, value);
          said.put(option.name(), value);
        }
      }
      return said;
    }
  }

  /// `gamut failover`.
  @Command(
      name = "failover",
      description = {
        "Transfer a table's leadership to another node without losing writes.",
        "",
        "Applies to single-leader and consensus tables. The leader of each partition pauses"
            + " writes until the other node has caught up, and then hands over. Clients wait for"
            + " a few milliseconds. The new leader remains the leader until it stops or fails, or"
            + " the table's home site changes."
      },
      footer = {
        "",
        "Examples:",
        "  gamut failover events --to n2",
        "",
        "Exit codes: 0 the node leads all partitions; 1 the table or node was not found; 2 the"
            + " node has no replica of the table, or the table is leaderless; 4 the node did not"
            + " become the leader in time."
      })
  public static final class FailoverCommand extends DataCommand.OfTable {
    @Option(
        names = "--to",
        required = true,
        paramLabel = "NODE",
        description = "The new leader, such as n2.")
    private String to = "";

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      NodeId node = Tables.node(client.catalog(connection.timeoutNanos()), to);
      client.change(new Call.ChooseLeader(tableName, node, connection.timeoutNanos()));
      output.sayDone(
          node + " leads " + tableName,
          JsonFields.of("table", tableName, "leader", node.toString()));
      return ExitCode.DONE;
    }
  }
}
