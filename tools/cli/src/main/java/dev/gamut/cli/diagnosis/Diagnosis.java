package dev.gamut.cli.diagnosis;

import dev.gamut.admin.HealthRemedy;
import dev.gamut.admin.ObservedCluster;
import dev.gamut.admin.PartitionView;
import dev.gamut.admin.ReplicaRequirement;
import dev.gamut.admin.ReplicaRequirement.Cause;
import dev.gamut.base.NameSuggestions;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Refusal;
import dev.gamut.model.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Looks for the cause of a failure in the state of the cluster, and names it and the cure. The
/// client knows only what one request met; a person wants to know which node to start.
public final class Diagnosis {
  private static final String REASON = "is not for this table: ";
  private static final String FULL = "read-only, disk full";

  /// What the state of the cluster can explain.
  private static final Set<Refusal> EXPLAINED =
      EnumSet.of(
          Refusal.UNAVAILABLE, Refusal.READ_ONLY, Refusal.NO_SUCH_TABLE, Refusal.LEVEL_NOT_OFFERED);

  private final ReplicaRequirement demand;
  private final ObservedCluster facts;
  private final String dataOption;

  Diagnosis(ReplicaRequirement demand, ObservedCluster facts, String dataOption) {
    this.demand = demand;
    this.facts = facts;
    this.dataOption = dataOption;
  }

  /// The failure as people should see it: the same exit code, with its cause if that is found.
  public static CommandException explain(
      CommandException failure, CommandSpec command, TcpClient client, ConnectionOptions connection)
      throws IOException, InterruptedException {
    if (!EXPLAINED.contains(failure.refusal()) && failure.exit() != ExitCode.UNKNOWN) {
      return failure;
    }
    ObservedCluster facts = ClusterObserver.gather(client, connection);
    if (facts.nodes().isEmpty()) {
      return failure;
    }
    String dataOption = connection.asArguments();
    return new Diagnosis(demandOf(command), facts, dataOption).explain(failure);
  }

  CommandException explain(CommandException failure) {
    Refusal refusal = failure.refusal();
    if (refusal == null || refusal == Refusal.UNKNOWN_OUTCOME) {
      Cause cause = demand.unmet(facts, dataOption);
      return cause == null
          ? failure
          : failure.adding(cause.what() + ". " + HealthRemedy.toText(cause.remedies()));
    }
    CommandException cause =
        switch (refusal) {
          // A rejected name change already specifies its nodes and its remedy.
          case UNAVAILABLE -> failure.text().contains("--force") ? null : unavailable();
          case READ_ONLY -> full();
          case NO_SUCH_TABLE -> noSuchTable();
          case LEVEL_NOT_OFFERED -> noSuchLevel(failure.text());
          default -> null;
        };
    return cause == null
        ? failure
        : refusal == Refusal.UNAVAILABLE && failure.remedy() != null
            ? cause.adding(failure.remedy())
            : cause;
  }

  private @Nullable CommandException unavailable() {
    Cause unmet = demand.unmet(facts, dataOption);
    return unmet == null
        ? leaderless()
        : CommandException.unavailable(unmet.what(), HealthRemedy.toText(unmet.remedies()));
  }

  /// Enough replicas answer, and have not elected a leader.
  private @Nullable CommandException leaderless() {
    Catalog catalog = facts.catalog();
    Table table = catalog == null ? null : catalog.table(String.valueOf(demand.table()));
    if (table == null) {
      return null;
    }
    List<String> waiting = new ArrayList<>();
    for (PartitionView partition : PartitionView.of(table, facts.known())) {
      if (partition.lacksLeader()) {
        waiting.add(partition.descriptor().id().toString());
      }
    }
    return waiting.isEmpty()
        ? null
        : CommandException.unavailable(
            Text.format(
                "%s of table %s currently %s no leader",
                String.join(", ", waiting), table.name(), waiting.size() == 1 ? "has" : "have"),
            "A leader is normally elected within seconds, so try again. If the problem persists,"
                + " check `gamut status` and the logs of the nodes.");
  }

  private @Nullable CommandException full() {
    List<String> nodes = new ArrayList<>();
    for (Reply.MemberStatus member : facts.members()) {
      if (member.status() != null && member.status().mode().equals(FULL)) {
        nodes.add(member.member().id().toString());
      }
    }
    return nodes.isEmpty()
        ? null
        : CommandException.unavailable(
            Text.format(
                "the disk of %s is full, so table %s accepts only reads and deletes there",
                String.join(", ", nodes), demand.table()),
            "Nothing was changed. Delete data, drop tables or enlarge the disk; writes then"
                + " resume automatically.");
  }

  private @Nullable CommandException noSuchTable() {
    Catalog catalog = facts.catalog();
    String wanted = demand.table();
    if (catalog == null || wanted == null) {
      return null;
    }
    List<String> tables = catalog.userTables().stream().map(Table::name).sorted().toList();
    return CommandException.refused(
        "table " + wanted + " does not exist" + NameSuggestions.hint(wanted, tables),
        tables.isEmpty()
            ? "The cluster has no tables yet. Create it with: gamut table create "
                + wanted
                + dataOption
            : "Available tables: " + shortened(tables) + ".");
  }

  private static String shortened(List<String> tables) {
    int shown = 8;
    String names = String.join(", ", tables.stream().limit(shown).toList());
    return tables.size() > shown
        ? names + Text.format(" and %d more", tables.size() - shown)
        : names;
  }

  /// A node says why, and which levels there are: `atomic is not for this table: why; it offers
  /// [linearizable, eventual]`.
  private @Nullable CommandException noSuchLevel(String text) {
    Catalog catalog = facts.catalog();
    Table table = catalog == null ? null : catalog.table(String.valueOf(demand.table()));
    int open = text.indexOf('[');
    int close = text.indexOf(']');
    if (table == null || open < 0 || close < open) {
      return null;
    }
    int reason = text.indexOf(REASON);
    int end = text.indexOf("; it offers", reason);
    String why = reason < 0 || end < 0 ? "" : ": " + text.substring(reason + REASON.length(), end);
    return CommandException.refused(
        Text.format(
            "table %s is %s and does not support this consistency level%s",
            table.name(), table.spec().strategy().label(), why),
        "Supported levels: " + text.substring(open + 1, close) + ".");
  }

  /// What a command needs, read off the names of its parameters, which are the same in all
  /// commands.
  private static ReplicaRequirement demandOf(CommandSpec command) {
    String table = null;
    for (ArgSpec parameter : command.positionalParameters()) {
      if (parameter.paramLabel().equals("TABLE") && parameter.getValue() instanceof String one) {
        table = one;
      }
    }
    OptionSpec write = requestQuorum(command, "-W");
    OptionSpec read = requestQuorum(command, "-R");
    OptionSpec quorum = write == null ? read : write;
    ReplicaRequirement.Access access =
        write != null
            ? ReplicaRequirement.Access.WRITE
            : read != null ? ReplicaRequirement.Access.READ : ReplicaRequirement.Access.SCAN;
    Integer asked = quorum == null ? null : quorum.getValue();
    return new ReplicaRequirement(table, access, asked == null ? 0 : asked);
  }

  /// Ignores the table settings of the same names, which are text options.
  private static @Nullable OptionSpec requestQuorum(CommandSpec command, String name) {
    OptionSpec option = command.findOption(name);
    return option != null && option.type() == Integer.class ? option : null;
  }
}
