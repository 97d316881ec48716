package dev.gamut.cli.table;

import dev.gamut.admin.SiteFailureAnalysis;
import dev.gamut.admin.TableText;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.backup.ScheduleCommand;
import dev.gamut.cli.data.CatalogWait;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Tables;
import dev.gamut.cli.table.TableCommand.OptionFlags;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.AlterationRules;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.Cutover;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `gamut table alter`.
@Command(
    name = "alter",
    description = {
      "Change a table's settings, replication or partitioning online.",
      "",
      "--ttl, the quorums of a leaderless table and --acknowledge apply to every request"
          + " that starts after the command has returned. A write can override the TTL."
          + " Existing items are unchanged.",
      "",
      "Changing --strategy, --conflict, --partitions, --partition-by or --split-at, or changing"
          + " --acknowledge to or from async, starts an online migration. The cluster copies all"
          + " data to a target table while the table is in use, and then pauses reads and writes"
          + " briefly for the cutover. Items keep their versions. A range table is split into"
          + " partitions of equal load or equal item count. `gamut status TABLE` shows the"
          + " progress, --cancel stops the migration and leaves the table unchanged, and --revert"
          + " migrates to the previous configuration.",
      "",
      "Before a migration, the command reports the features that the target table lacks, whether"
          + " clients use them, and the disk space required; --dry-run stops there. The migration"
          + " is rejected if requests from the last hour would fail, or if a key has siblings"
          + " that the target table cannot store.",
      "",
      "--replicas adds or removes replicas of a consensus or single-leader table one at a time,"
          + " while reads and writes continue; other tables require a migration. The change runs"
          + " in the cluster, and the command waits for it and reports progress.",
      "",
      "--default-level sets the consistency level of reads that do not specify one (see `gamut"
          + " get --help`). --when-overloaded sets how the table degrades under overload:",
      "",
      "  level=eventual   reads without a level use one replica and may be stale",
      "  scans=off        scans, counts, exports and queries are rejected",
      "  flag=NAME        also degrade while this flag is on (see `gamut flag`)",
      "",
      "Degradation starts when a node has been overloaded for one second, and ends after ten"
          + " seconds without overload. Receipts and `gamut status` report it. Only the listed"
          + " degradations apply, and reads that specify a level keep it."
    },
    footer = {
      "",
      "Examples:",
      "  gamut table alter logins --ttl 12h",
      "  gamut table alter carts --read-quorum 2 --write-quorum 2",
      "  gamut table alter stock --replicas 5",
      "  gamut table alter stock --home eu",
      "  gamut table alter gamut.locks --home eu  # all locks and elections",
      "  gamut table alter stock --strategy single-leader --partitions 32",
      "  gamut table alter events --partition-by range --partitions 16",
      "  gamut table alter carts --strategy consensus --siblings latest",
      "  gamut table alter carts --partitions 8 --max-pause 2",
      "  gamut table alter carts --revert",
      "  gamut table alter stock --cancel",
      "  gamut table alter events --acknowledge sync --when-too-few continue",
      "  gamut table alter feed --when-overloaded 'level=eventual, scans=off'",
      "  gamut table alter feed --when-overloaded 'scans=off, flag=feed-lite'",
      "  gamut table alter feed --when-overloaded none",
      "  gamut table alter feed --default-level 'bounded=2s | eventual'",
      "  gamut table alter feed --default-level table  # the strategy's default",
      "",
      "Exit codes: 0 altered; 1 the table was not found, clients or existing values prevent the"
          + " change, or the table was altered concurrently; 2 invalid usage; 3 the outcome is"
          + " unknown, or the change is still in progress; 4 not applied."
    })
final class AlterCommand extends DataCommand.OfTable {
  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description =
          "How long to wait without progress for a replica change or migration; 0 starts it and"
              + " returns. Default: 600.")
  private int waitSeconds;

  @Option(
      names = "--cancel",
      description = "Cancel a running migration and leave the table unchanged.")
  private boolean cancel;

  @Option(
      names = "--revert",
      description =
          "Return to the strategy, replica count and partitions from before the last migration.")
  private boolean back;

  @Option(
      names = "--siblings",
      paramLabel = "reject|latest",
      defaultValue = "reject",
      description =
          "What to do if a key has siblings and the target table stores one value per key. latest"
              + " keeps the latest value and moves the others to the table TABLE-siblings."
              + " Default: reject.")
  private String siblings = "reject";

  @Option(
      names = "--force",
      description =
          "Migrate even if clients use features that the target table rejects, disk space is low,"
              + " or a former leader has not reported its writes. On its own, lets a running"
              + " migration proceed without that report. With --write-quorum, lowers W although"
              + " unreachable replicas could serve stale reads.")
  private boolean force;

  @Option(
      names = "--max-pause",
      paramLabel = "SECONDS",
      description =
          "Maximum time that a cutover attempt may pause requests, from 1 to 300. On its own,"
              + " changes the limit of a running migration. Default: 3.5, plus 12 round trips"
              + " between the nodes.")
  private @Nullable Double maxPauseSeconds;

  @Option(names = "--dry-run", description = "Show what would change, without changing anything.")
  private boolean dryRun;

  private CommandSpec command = CommandSpec.create();

  @Spec
  void options(CommandSpec spec) {
    command = spec;
    OptionFlags.add(spec, false);
  }

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    if (waitSeconds < 0) {
      throw CommandException.usage(
          "--wait is " + waitSeconds + " seconds", "It must be 0 or more.");
    }
    CommandException.requireKnown(
        "--siblings", TableOption.standardWord(siblings), List.of("reject", "latest"));
    checkMaxPause();
    boolean isAlone = OptionFlags.said(command).isEmpty();
    if ((cancel || back) && (!isAlone || (cancel && (back || dryRun)))) {
      throw CommandException.usage(
          cancel
              ? "--cancel cannot be combined with other changes"
              : "--revert cannot be combined with other changes",
          "Omit the other options.");
    }
    if (back) {
      return back(client);
    }
    if (cancel || (isAlone && (takesLatest() || force || maxPauseSeconds != null) && !dryRun)) {
      return proceed(client);
    }
    TableAlteration change = change();
    Catalog catalog = client.catalog(connection.timeoutNanos());
    Table table = catalog.table(tableName);
    if (table != null && GlobalIndex.isTable(table.spec())) {
      Table _ = usable(() -> AlterationRules.apply(catalog, table, change));
    }
    if (table != null && usable(() -> change.needsCopy(table.spec()))) {
      return migrate(
          client, catalog, table, usable(() -> change.ofCopy(table.spec(), catalog.members())));
    }
    List<String> warnings =
        table == null
            ? new ArrayList<>()
            : warnings(catalog, table, usable(() -> change.of(table.spec())));
    if (dryRun) {
      validate(client, catalog, change);
      output.sayDone(tableName + " would get " + change, change.fields(), warnings);
      return ExitCode.DONE;
    }
    return alterInPlace(client, change, warnings);
  }

  private ExitCode alterInPlace(TcpClient client, TableAlteration change, List<String> warnings)
      throws InterruptedException {
    client.forceNameChanges(force);
    client.change(
        new Call.Change(
            new CatalogChange.AlterTable(tableName, change), connection.timeoutNanos()));
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("table", tableName);
    fields.putAll(change.fields());
    if (change.options().containsKey("writeQuorum") && !isSynchronized(client)) {
      warnings.add(
          "until all replicas have synchronized, quorum reads, backups and rebuilds assume the"
              + " lower of the old and the new W, and fail if the replicas that it needs are"
              + " unreachable");
    }
    String replicas = change.options().get("replicas");
    boolean isDone = replicas == null || isResized(client, replicas);
    if (!isDone) {
      fields.put("underWay", true);
    }
    String goesOn = isDone ? "" : ". " + CatalogWait.GOES_ON;
    output.sayDone(tableName + ": " + change + goesOn, fields, warnings);
    return isDone ? ExitCode.DONE : ExitCode.UNKNOWN;
  }

  private List<String> warnings(Catalog catalog, Table table, TableSpec wanted) {
    List<String> warnings = new ArrayList<>(implied(table, wanted));
    warnings.addAll(SiteFailureAnalysis.warnings(catalog, wanted));
    return warnings;
  }

  private boolean isSynchronized(TcpClient client) throws InterruptedException {
    return client.ask(new Call.RecallTable(tableName, connection.timeoutNanos()))
            instanceof Reply.TableIs(Table table)
        && GuaranteedCopies.of(table.spec()).isSynchronized();
  }

  private List<String> implied(Table table, TableSpec altered) {
    return ImpliedChanges.describe(table.spec(), altered, OptionFlags.said(command).keySet());
  }

  /// Fails as the catalog would fail the alteration.
  private void validate(TcpClient client, Catalog catalog, TableAlteration change)
      throws InterruptedException {
    if (tableName.equals(LocksTable.NAME)
        && catalog.table(tableName) == null
        && LocksTable.isCreatedBy(change)) {
      TableSpec locks = usable(() -> change.of(LocksTable.spec().forMembers(catalog.members())));
      String fault = PlacementRules.faultOfNew(catalog, locks);
      if (fault != null) {
        throw CommandException.usage(fault, "");
      }
      return;
    }
    Table table = Tables.find(client, tableName, connection.timeoutNanos());
    if (TableState.of(table).isMigrating()) {
      throw CommandException.usage(CopyRules.isBeingCopied(tableName), "");
    }
    Table _ = usable(() -> AlterationRules.apply(catalog, table, change));
  }

  /// What cannot be is wrong usage.
  private static <T> T usable(Supplier<T> made) {
    try {
      return made.get();
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(e.getMessage() + "", "See `gamut table alter --help`.");
    }
  }

  private void checkMaxPause() {
    long least = Cutover.BUDGET_MIN.toSeconds();
    long most = Cutover.LIMIT_MAX.toSeconds();
    if (maxPauseSeconds != null && !(maxPauseSeconds >= least && maxPauseSeconds <= most)) {
      throw CommandException.usage(
          "--max-pause is " + maxPauseSeconds, Text.format("Use %d to %d seconds.", least, most));
    }
  }

  /// Applies the options that a running migration accepts.
  private void adjust(MigrationRun run, Table table) throws InterruptedException {
    if (maxPauseSeconds != null) {
      run.proceed(
          table, CatalogChange.MigrationStep.LIMIT_BUDGET, Math.round(maxPauseSeconds * 1_000));
    }
    if (force && table.spec().acknowledgement().canLose()) {
      run.proceed(table, CatalogChange.MigrationStep.ACCEPT_LOSS);
    }
    if (takesLatest()) {
      run.proceed(table, CatalogChange.MigrationStep.TAKE_LATEST);
    }
  }

  private boolean takesLatest() {
    return siblings.equals("latest");
  }

  private MigrationRun migrationRun(TcpClient client) {
    return new MigrationRun(client, output, connection.timeoutNanos(), tableName);
  }

  /// Cancels a migration that another command has started, or adjusts it.
  private ExitCode proceed(TcpClient client) throws InterruptedException {
    Table table = Tables.find(client, tableName, connection.timeoutNanos());
    if (!TableState.of(table).isMigrating()) {
      throw CommandException.refused(
          "table " + tableName + " is not being migrated",
          cancel
              ? "There is nothing to cancel."
              : "Specify a change, such as --strategy consensus.");
    }
    MigrationRun run = migrationRun(client);
    if (!cancel) {
      if (maxPauseSeconds != null && TableState.of(table).cutover() == null) {
        throw CommandException.refused(
            "the migration of "
                + tableName
                + " was started by release 0.4.0, which does not support --max-pause",
            "Cancel it with --cancel, and start it again.");
      }
      adjust(run, table);
      return run.finish(table, waitSeconds, new LinkedHashMap<>(Map.of("table", tableName)));
    }
    run.proceed(table, CatalogChange.MigrationStep.CANCEL);
    if (!Tables.find(client, tableName, connection.timeoutNanos()).id().equals(table.id())) {
      throw CommandException.refused(
          "too late to cancel: the migration of table " + tableName + " has already finished",
          "`gamut table alter " + tableName + " --revert` reverts it.");
    }
    output.sayDone(
        tableName + " is unchanged: the migration was canceled", Map.of("table", tableName));
    return ExitCode.DONE;
  }

  private ExitCode back(TcpClient client) throws InterruptedException {
    Table table = Tables.find(client, tableName, connection.timeoutNanos());
    TableSpec before =
        usable(() -> Optional.ofNullable(TableState.of(table).revertedSpec())).orElse(null);
    if (before == null) {
      throw CommandException.refused(
          "table " + tableName + " still has its original strategy and partitions",
          "There is no migration to revert.");
    }
    if (TableState.of(table).revertsPredecessor()) {
      throw CommandException.refused(
          "the last migration of table " + tableName + " was already reverted",
          "To migrate it again, specify the options, such as --strategy.");
    }
    return migrate(client, client.catalog(connection.timeoutNanos()), table, before);
  }

  private ExitCode migrate(TcpClient client, Catalog catalog, Table table, TableSpec asked)
      throws InterruptedException {
    MigrationRun run = migrationRun(client);
    if (asked.equals(TableCopy.forNew(table.spec())) && !TableState.of(table).isMigrating()) {
      output.sayDone(TableText.text(asked) + ", unchanged", TableText.fields(asked));
      return ExitCode.DONE;
    }
    String fault = CopyRules.fault(catalog, table, asked);
    if (fault != null) {
      throw CommandException.refused(fault, "");
    }
    MigrationPlan plan = MigrationPlan.of(run, catalog, table, asked);
    plan.lines().forEach(run::tell);
    Map<String, Object> fields = plan.toMap();
    List<String> warnings = warnings(catalog, table, plan.wanted());
    warnings.forEach(warning -> run.tell("after the migration, " + warning));
    if (!warnings.isEmpty()) {
      fields.put("warnings", warnings);
    }
    ScheduleCommand.warnOfGap(client, output, "a migrated table");
    if (dryRun) {
      return sayDry(plan, fields);
    }
    plan.check(takesLatest(), force);
    String conflict =
        CopyRules.changedSince(table, Tables.find(client, tableName, connection.timeoutNanos()));
    if (conflict != null) {
      throw CommandException.refused(conflict, "");
    }
    boolean isMarked =
        back
            && client
                .catalog(connection.timeoutNanos())
                .clusterVersion()
                .isAtLeast(ClusterVersion.V0_6);
    TableSpec target = isMarked ? TableCopy.reverting(plan.wanted(), table.id()) : plan.wanted();
    run.begin(CopyRules.plannedFor(table, target, client.catalog(connection.timeoutNanos())));
    adjust(run, table);
    return run.finish(table, waitSeconds, fields);
  }

  private ExitCode sayDry(MigrationPlan plan, Map<String, Object> fields) {
    String text = "would become " + TableText.text(plan.wanted());
    try {
      plan.check(takesLatest(), force);
    } catch (CommandException refused) {
      fields.put("refusal", String.valueOf(refused.getMessage()));
      text += "\nbut the change would be rejected: " + refused.getMessage();
    }
    output.sayDone(text, fields);
    return ExitCode.DONE;
  }

  /// Waits until each partition of the table and its global indexes has the wanted replicas.
  private boolean isResized(TcpClient client, String replicas) throws InterruptedException {
    Catalog last =
        new CatalogWait(client, connection.timeoutNanos(), waitSeconds, output)
            .await(
                catalog -> {
                  requireWanted(catalog.table(tableName), replicas);
                  return progress(catalog);
                },
                catalog -> left(catalog).isEmpty());
    return left(last).isEmpty();
  }

  /// Another command may have altered the table, or dropped it, since this one did its part.
  private void requireWanted(@Nullable Table table, String replicas) {
    if (table == null) {
      throw CommandException.refused("table " + tableName + " was dropped during the change", "");
    }
    int now = table.spec().replicaCount();
    if (!replicas.equals(Integer.toString(now))) {
      throw CommandException.refused(
          Text.format(
              "table %s was altered concurrently: its replica count is now %d", tableName, now),
          Text.format("If it should have %s, run the command again.", replicas));
    }
  }

  private List<PartitionDescriptor> left(Catalog catalog) {
    Table table = catalog.table(tableName);
    return table == null
        ? List.of()
        : Stream.concat(Stream.of(table), catalog.indexTables(table).stream())
            .flatMap(AlterCommand::unfinishedPartitions)
            .toList();
  }

  private static Stream<PartitionDescriptor> unfinishedPartitions(Table table) {
    return table.partitions().stream()
        .filter(
            partition ->
                partition.peers().move() != null
                    || partition.replicas().size() != table.spec().replicaCount());
  }

  private String progress(Catalog catalog) {
    List<PartitionDescriptor> left = left(catalog);
    String moves =
        left.stream()
            .filter(partition -> partition.peers().move() != null)
            .map(partition -> partition.id() + ": " + partition.peers().move().toText())
            .collect(Collectors.joining("; "));
    return left.isEmpty()
        ? "all partitions have their replicas"
        : Text.count(left.size(), "partition") + " left" + (moves.isEmpty() ? "" : "; " + moves);
  }

  private TableAlteration change() {
    Map<String, Object> said = OptionFlags.said(command);
    if (said.isEmpty()) {
      throw CommandException.usage(
          "no change was specified for table '" + tableName + "'",
          "Specify one, such as --ttl 12h. See `gamut table alter --help`.");
    }
    return usable(() -> TableAlteration.parse(said));
  }
}
