package dev.gamut.cli.index;

import dev.gamut.admin.PartitionView;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut index`.
@Command(
    name = "index",
    description = "Create, list and drop secondary indexes.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      IndexCommand.CreateCommand.class,
      IndexCommand.ListCommand.class,
      IndexCommand.DropCommand.class
    })
public final class IndexCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand");
  }

  @Command(
      name = "create",
      description = {
        "Create a secondary index for `gamut query`.",
        "",
        "A field can be nested (address.city) or a list, in which case each element is indexed. A"
            + " composite index supports queries on its first field, its first two fields, and so"
            + " on. A document is not indexed if one of the fields is missing or null.",
        "",
        "The index is built in the background while reads and writes continue. `gamut index list`"
            + " shows the progress. Queries wait, unless the index is synchronous. An index"
            + " slows down writes, because each write must read the item that it replaces.",
        "",
        "A query on a local index reads all partitions. A global index has its own partitions,"
            + " and one of them contains all entries for a given value. It is updated from the"
            + " table's change feed, which must be enabled (--changes), and lags by a few"
            + " milliseconds.",
        "",
        "A synchronous index is a global index that is updated in the same commit as its document,"
            + " and needs no change feed. A unique index is synchronous, and rejects duplicate"
            + " values. For both, the command waits for the build, and succeeds if an identical"
            + " index exists. If existing documents conflict, the command fails, and the build"
            + " completes once they are repaired."
      },
      footer = {
        "",
        "Examples:",
        "  gamut index create cities by-country --field country",
        "  gamut index create orders by-customer --field customer.id --field date",
        "  gamut index create orders by-status --field status --scope global",
        "  gamut index create users by-email --field email --unique",
        "",
        "Exit codes: 0 created; 1 the table was not found, the index already exists, or documents"
            + " conflict; 2 invalid settings; 3 the outcome is unknown, or the build has"
            + " stalled; 4 not applied."
      })
  static final class CreateCommand extends DataCommand.OfTable {
    private static final int WAIT_SECONDS = 600;

    @Parameters(
        index = "1",
        paramLabel = "INDEX",
        description = "A lowercase letter, then a-z, 0-9, - or _.")
    private String index = "";

    @Option(
        names = "--field",
        paramLabel = "PATH",
        required = true,
        split = ",",
        description = "The field to index. Repeat the option for a composite index.")
    private List<String> fields = new ArrayList<>();

    @Option(
        names = "--scope",
        paramLabel = "local|global",
        description =
            "Store the index with each partition (local) or in its own partitions (global)."
                + " Default: local.")
    private @Nullable String scope;

    @Option(names = "--unique", description = "Reject documents with the same values.")
    private boolean isUnique;

    @Option(
        names = "--synchronous",
        description = "Create a global index that never lags, and that transactions can query.")
    private boolean isSynchronous;

    @Option(
        names = "--wait",
        paramLabel = "SECONDS",
        description =
            "How long to wait without progress for the build of a unique or synchronous index; 0"
                + " starts it and returns. Default: 600.")
    private @Nullable Integer waitSeconds;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      IndexSpec spec;
      try {
        spec = new IndexSpec(index, fields);
        spec = scope == null ? spec : spec.with(IndexSpec.Scope.parse(scope));
      } catch (IllegalArgumentException e) {
        throw CommandException.usage(e.getMessage() + "", "See `gamut index create --help`.");
      }
      if (isUnique || isSynchronous) {
        return createSynchronous(client, spec);
      }
      if (waitSeconds != null) {
        throw CommandException.usage(
            "--wait requires --unique or --synchronous", "Queries wait for any other index.");
      }
      long version =
          client.change(
              new Call.Change(
                  new CatalogChange.CreateIndex(tableName, spec), connection.timeoutNanos()));
      output.sayDone(
          Text.format("created index %s on %s (%s)", index, tableName, String.join(", ", fields)),
          JsonFields.of(
              "table", tableName,
              "index", index,
              "fields", fields,
              "scope", spec.scope().label(),
              "catalogVersion", version));
      return ExitCode.DONE;
    }

    private ExitCode createSynchronous(TcpClient client, IndexSpec spec)
        throws InterruptedException {
      if (scope != null && spec.scope() == IndexSpec.Scope.LOCAL) {
        throw CommandException.usage(
            "a unique or synchronous index is always global", "Omit --scope.");
      }
      int seconds = waitSeconds == null ? WAIT_SECONDS : waitSeconds;
      if (seconds < 0) {
        throw CommandException.usage("--wait is " + seconds + " seconds", "It must be 0 or more.");
      }
      long nanos = connection.timeoutNanos();
      var change = new CatalogChange.CreateSynchronousIndex(tableName, spec, isUnique);
      long version = client.change(new Call.Change(change, nanos));
      SynchronousIndexView view =
          seconds == 0
              ? SynchronousIndexView.read(
                  client, tableName, SynchronousIndex.building(0, spec, isUnique), nanos)
              : new SynchronousIndexView(
                  tableName,
                  new SynchronousIndexRun(client, output, tableName, index, nanos)
                      .awaitReady(Duration.ofSeconds(seconds)));
      Map<String, Object> json = new LinkedHashMap<>(view.toMap());
      json.put("catalogVersion", version);
      output.sayDone(
          Text.format(
              "created %s index %s on %s (%s): %s",
              isUnique ? "unique" : "synchronous",
              index,
              tableName,
              String.join(", ", fields),
              view.stateText()),
          json);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "list",
      description = {
        "List a table's indexes and their build progress.",
        "",
        "Each replica builds its own part of a local index. A query waits until the replicas that"
            + " it reads have finished."
      },
      footer = {
        "",
        "Examples:",
        "  gamut index list cities",
        "  gamut index list users --duplicates",
        "",
        "Exit codes: 0 success; 1 the table was not found; 4 timed out."
      })
  static final class ListCommand extends DataCommand.OfTable {
    @Option(
        names = "--duplicates",
        description =
            "Instead, list the documents that keep unique or synchronous indexes from becoming"
                + " ready: one line for each duplicate value, with up to 100 keys.")
    private boolean duplicates;

    private ExitCode listDuplicates(TcpClient client, Catalog catalog) throws InterruptedException {
      long nanos = connection.timeoutNanos();
      boolean isClean = true;
      for (var view : SynchronousIndexView.unfinished(client, catalog, tableName, nanos)) {
        String index = view.status().index().name();
        if (view.status().state() == SynchronousIndex.State.BUILDING) {
          output.progress("warning: " + index + " is being built, so the list may be incomplete");
        }
        isClean &=
            !new SynchronousIndexRun(client, output, tableName, index, nanos).printDuplicates();
      }
      if (isClean && !output.isJson()) {
        output.progress("no duplicates");
      }
      return ExitCode.DONE;
    }

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Table table = Tables.find(client, tableName, connection.timeoutNanos());
      Catalog catalog = client.catalog(connection.timeoutNanos());
      if (duplicates) {
        return listDuplicates(client, catalog);
      }
      List<Reply.MemberStatus> members = client.members(connection.timeoutNanos());
      List<String> lines = new ArrayList<>();
      List<Map<String, Object>> fields = new ArrayList<>();
      for (IndexSpec index : table.indexes()) {
        SynchronousIndex synchronous = SynchronousIndex.find(catalog, tableName, index.name());
        if (synchronous != null) {
          var view =
              SynchronousIndexView.read(client, tableName, synchronous, connection.timeoutNanos());
          lines.add(view.toText());
          fields.add(view.toMap());
        } else if (index.scope() == IndexSpec.Scope.GLOBAL) {
          GlobalProgress progress = GlobalProgress.read(client, tableName, index, connection);
          lines.add(progress.toText());
          fields.add(progress.toMap());
        } else {
          IndexProgress progress = IndexProgress.of(table, index, members);
          lines.add(progress.toText());
          fields.add(progress.toMap());
        }
      }
      output.say(
          lines.isEmpty() ? "no indexes yet" : String.join("\n", lines), Map.of("indexes", fields));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "drop",
      description = "Drop an index. The documents are not affected.",
      footer = {
        "",
        "Example:",
        "  gamut index drop cities by-country",
        "",
        "Exit codes: 0 dropped; 1 the table or index was not found; 3 the outcome is unknown; 4"
            + " not applied."
      })
  static final class DropCommand extends DataCommand.OfTable {
    @Parameters(index = "1", paramLabel = "INDEX", description = "The index name.")
    private String index = "";

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      long version =
          client.change(
              new Call.Change(
                  new CatalogChange.DropIndex(tableName, index), connection.timeoutNanos()));
      output.sayDone(
          Text.format("dropped index %s on %s", index, tableName),
          JsonFields.of("table", tableName, "index", index, "catalogVersion", version));
      return ExitCode.DONE;
    }
  }

  /// How far the replicas of a table have built an index.
  ///
  /// @param replicas of all partitions
  /// @param building replicas that have not built their part yet
  /// @param silent replicas on nodes that did not answer
  /// @param items that those that build have looked at
  record IndexProgress(IndexSpec index, int replicas, int building, int silent, long items) {
    static IndexProgress of(Table table, IndexSpec index, List<Reply.MemberStatus> members) {
      Map<NodeId, NodeStatus> known = PartitionView.known(members).nodes();
      int replicas = 0;
      int building = 0;
      int silent = 0;
      long items = 0;
      for (PartitionDescriptor partition : table.partitions()) {
        for (NodeId node : partition.replicas()) {
          replicas++;
          NodeStatus status = known.get(node);
          if (status == null) {
            silent++;
            continue;
          }
          Long seen = NodeReport.of(status).indexBuildItems(index.id(), partition.id());
          boolean hasHeard = status.catalogVersion() >= index.id();
          building += seen != null || !hasHeard ? 1 : 0;
          items += seen == null ? 0 : seen;
        }
      }
      return new IndexProgress(index, replicas, building, silent, items);
    }

    private String state() {
      return building > 0 ? "building" : silent > 0 ? "unknown" : "ready";
    }

    String toText() {
      String what = index.name() + ": by " + String.join(", ", index.fields()) + ", " + state();
      String progress =
          building == 0
              ? ""
              : Text.format(
                  ": complete on %d of %d replicas, the others have scanned %,d items",
                  replicas - building - silent, replicas, items);
      String unheard =
          silent == 0 ? "" : Text.format("; %d replicas are on unreachable nodes", silent);
      return what + progress + unheard;
    }

    Map<String, Object> toMap() {
      return JsonFields.of(
          "index", index.name(),
          "fields", index.fields(),
          "state", state(),
          "replicas", replicas,
          "replicasBuilding", building,
          "replicasUnknown", silent,
          "itemsLookedAt", items);
    }
  }
}
