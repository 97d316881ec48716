package dev.gamut.cli.table;

import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.RebuildSafety;
import dev.gamut.model.Table;
import dev.gamut.model.internal.HomeSite;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// A command that changes who keeps a table, partition by partition, and waits for each.
abstract class ReplicaCommand extends DataCommand.OfTable {
  static final long LOOK_MILLIS = 100;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description =
          "How long to wait for each partition; 0 starts the operation and returns. Default: 600.")
  int waitSeconds;

  /// The table, which must be leaderless.
  ///
  /// @param otherwise what to do about one that is not
  Table table(TcpClient client, String otherwise) throws InterruptedException {
    if (waitSeconds < 0) {
      throw CommandException.usage(
          "--wait is " + waitSeconds + " seconds", "It must be 0 or more.");
    }
    Table table = Tables.find(client, tableName, connection.timeoutNanos());
    if (table.spec().strategy().ordersWrites()) {
      throw CommandException.usage(
          "table '" + tableName + "' is " + table.spec().strategy().label() + ", not leaderless",
          otherwise);
    }
    return table;
  }

  /// What is done to one partition.
  interface Change {
    /// Whether it has ended.
    boolean make(PartitionDescriptor partition) throws InterruptedException;
  }

  /// Makes a change to each of these, and says so.
  ///
  /// @param fields what it is about
  /// @param words what came of it, if all has ended and if not
  ExitCode each(
      List<PartitionDescriptor> chosen,
      Change change,
      Map<String, Object> fields,
      Function<Boolean, String> words)
      throws InterruptedException {
    List<Map<String, Object>> each = new ArrayList<>();
    boolean isDone = true;
    for (PartitionDescriptor partition : chosen) {
      boolean hasEnded = change.make(partition);
      isDone &= hasEnded;
      each.add(JsonFields.of("partition", partition.id().value(), "done", hasEnded));
    }
    fields.put("partitions", each);
    output.sayDone(words.apply(isDone), fields);
    return isDone ? ExitCode.DONE : ExitCode.UNKNOWN;
  }

  /// Waits for a change that has begun, and shows how far it is.
  ///
  /// @param stage in words, of the partition as it is now; empty once it has ended
  /// @return the partition then; null when it takes longer
  @Nullable PartitionDescriptor await(
      TcpClient client, PartitionDescriptor partition, Function<PartitionDescriptor, String> stage)
      throws InterruptedException {
    long begun = System.nanoTime();
    String said = null;
    while (System.nanoTime() - begun < waitSeconds * 1_000_000_000L) {
      Table table = client.catalog(connection.timeoutNanos()).table(tableName);
      PartitionDescriptor now =
          (table == null ? List.<PartitionDescriptor>of() : table.partitions())
              .stream().filter(each -> each.id().equals(partition.id())).findFirst().orElse(null);
      if (now == null) {
        throw CommandException.refused(
            "table '" + tableName + "' was dropped during the operation",
            "No further action is needed.");
      }
      String found = stage.apply(now);
      String words = found.isEmpty() && now.equals(partition) ? "begins" : found;
      if (!words.equals(said)) {
        said = words;
        double seconds = (System.nanoTime() - begun) / 1e9;
        String shown = words.isEmpty() ? "done after" : words + ",";
        output.progressInPlace(Text.format("%s: %s %.1f s", partition.id(), shown, seconds));
      }
      if (words.isEmpty()) {
        output.endProgress();
        return now;
      }
      Thread.sleep(LOOK_MILLIS);
    }
    output.endProgress();
    return null;
  }

  @Command(
      name = "move",
      description = {
        "Move a table's replicas from one node to another, online.",
        "",
        "Each partition moves one replica at a time. For consensus and single-leader tables, the"
            + " destination catches up on the log and becomes a voter, and then the source"
            + " leaves. For leaderless and multi-leader tables, the destination copies the data"
            + " of all replicas, and then the source hands off the writes that only it has. The"
            + " move runs in the cluster, and the command waits for it and reports progress."
            + " Local tables cannot be moved.",
        "",
        "If the source node or its data is permanently lost, use --lost to proceed without it."
            + " Data that only that node had is lost. A majority of the replicas must be"
            + " reachable; for a leaderless table, all other replicas."
      },
      footer = {
        "",
        "Examples:",
        "  gamut table move stock --from n1 --to n4",
        "  gamut table move carts --from n2 --to n5 --partition p3 --lost",
        "  gamut table move carts --from n1 --to n4 --cancel",
        "",
        "Exit codes: 0 all replicas were moved; 1 currently impossible; 2 invalid move or"
            + " usage; 3 the move is still in progress, or it is unknown whether it started; 4"
            + " timed out."
      })
  static final class MoveCommand extends ReplicaCommand {
    @Option(
        names = "--from",
        required = true,
        paramLabel = "NODE",
        description = "The source node.")
    private String fromName = "";

    @Option(
        names = "--to",
        required = true,
        paramLabel = "NODE",
        description = "The destination node.")
    private String toName = "";

    @Option(
        names = "--partition",
        paramLabel = "PARTITION",
        description =
            "Move only this partition, as listed by `gamut table show`. Default: all partitions"
                + " with a replica on the source and none on the destination.")
    private @Nullable String only;

    @Option(
        names = "--lost",
        description =
            "Declare the source node's data permanently lost, and do not wait for it. With"
                + " --cancel, this applies to the destination of a canceled move.")
    private boolean lost;

    @Option(
        names = "--cancel",
        description =
            "Cancel unfinished moves from the source to the destination. The destination hands off"
                + " the data that only it has; if it has failed, cancel again.")
    private boolean cancel;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Table table = Tables.find(client, tableName, connection.timeoutNanos());
      Catalog catalog = client.catalog(connection.timeoutNanos());
      NodeId from = Tables.node(catalog, fromName);
      NodeId to = Tables.node(catalog, toName);
      if (from.equals(to)) {
        throw CommandException.usage(
            "cannot move replicas from " + from + " to itself",
            "Specify a different node with --to, or use `gamut table rebuild` to rebuild the"
                + " replicas in place.");
      }
      List<PartitionDescriptor> chosen = chosen(table, from, to);
      List<PartitionDescriptor> handingOff =
          cancel && !lost ? handingOff(table, chosen) : List.of();
      if (!handingOff.isEmpty()) {
        requireNoDrain(table, catalog.member(to), handingOff.getFirst());
        requireResponding(client, to, handingOff.getFirst());
      }
      if (!cancel) {
        warnOfReturn(HomeSite.of(table.spec(), catalog.members()), chosen, from, to);
      }
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("table", tableName);
      fields.put("from", from.toString());
      fields.put("to", to.toString());
      fields.put("cancelled", cancel);
      return each(
          chosen,
          one ->
              cancel
                  ? handingOff.contains(one) || cancel(client, one)
                  : move(client, one, from, to),
          fields,
          isDone -> words(chosen.size(), isDone, from, to));
    }

    /// Warns if the move takes a partition's only replica out of the table's home site.
    private void warnOfReturn(
        HomeSite home, List<PartitionDescriptor> chosen, NodeId from, NodeId to) {
      if (!home.contains(to)
          && chosen.stream()
              .map(each -> each.replicas().stream().filter(home::contains).toList())
              .anyMatch(List.of(from)::equals)) {
        output.progress(
            Text.format(
                "warning: the cluster will move replicas back to the home site %s. To prevent"
                    + " that, run: gamut table alter %s --home none",
                home.name(), tableName));
      }
    }

    /// Returns the partitions whose destination is withdrawing, and may have the only copy of a
    /// write or a conflict. Another cancellation would discard it. A move reaches that stage also
    /// if the cluster cancels it, or if a handoff node is drained.
    private static List<PartitionDescriptor> handingOff(
        Table table, List<PartitionDescriptor> chosen) {
      Quorums quorums = table.spec().quorums();
      if (table.spec().strategy().ordersWrites()
          || !(quorums.sloppy() || quorums.conflict().hasLedger())) {
        return List.of();
      }
      return chosen.stream()
          .filter(
              partition -> {
                Move move = partition.peers().move();
                return move != null && move.stage() == Move.Stage.WITHDRAWING;
              })
          .toList();
    }

    /// The drain of a handoff node is listed as a move, but only a loss of its writes would end it.
    private static void requireNoDrain(
        Table table, @Nullable Member node, PartitionDescriptor partition) {
      if (table.spec().quorums().sloppy()
          && node != null
          && node.state() == Member.State.DRAINING) {
        throw CommandException.refused(
            Text.format(
                "%s is being drained and may have the only copy of writes to %s",
                node.id(), partition.id()),
            Text.format(
                "Wait until it has delivered them, or discard them: gamut node drain %s --lost",
                node.id()));
      }
    }

    /// A node that responds completes its handoff without another cancellation.
    private void requireResponding(TcpClient client, NodeId node, PartitionDescriptor partition)
        throws InterruptedException {
      if (client.members(connection.timeoutNanos()).stream()
          .noneMatch(each -> each.member().id().equals(node) && each.status() != null)) {
        throw CommandException.refused(
            Text.format(
                "%s is unreachable and may have the only copy of writes or conflicts of %s",
                node, partition.id()),
            "Start the node, so that it can hand them off. To discard them, add --lost.");
      }
    }

    private String words(int count, boolean done, NodeId from, NodeId to) {
      String what =
          Text.count(count, "replica") + " of " + tableName + " from " + from + " to " + to;
      if (cancel) {
        return "canceled the move of " + what;
      }
      return done
          ? "moved " + what
          : "moving "
              + what
              + ": still in progress; `gamut table show "
              + tableName
              + "` shows the status";
    }

    /// What is to be moved, or is under way so already.
    private List<PartitionDescriptor> chosen(Table table, NodeId from, NodeId to) {
      List<PartitionDescriptor> chosen = new ArrayList<>();
      for (PartitionDescriptor partition : table.partitions()) {
        Move move = partition.peers().move();
        boolean under = move != null && move.from().equals(from) && move.to().equals(to);
        boolean can = partition.replicas().contains(from) && !partition.replicas().contains(to);
        boolean asked = only == null || partition.id().toString().equals(only);
        if (asked && (cancel ? under : under || can || only != null)) {
          chosen.add(partition);
        }
      }
      if (chosen.isEmpty()) {
        String why =
            only != null
                    && table.partitions().stream().noneMatch(p -> p.id().toString().equals(only))
                ? "table '" + tableName + "' has no partition " + only
                : cancel
                    ? "no replica of '" + tableName + "' is moving from " + from + " to " + to
                    : from
                        + " has no replica of '"
                        + tableName
                        + "' that "
                        + to
                        + " does not already have";
        throw CommandException.refused(
            why, "`gamut table show " + tableName + "` shows where the replicas are.");
      }
      return chosen;
    }

    private boolean cancel(TcpClient client, PartitionDescriptor partition)
        throws InterruptedException {
      Move move = partition.peers().move();
      if (move != null && move.stage() == Move.Stage.LEAVING) {
        throw CommandException.refused(
            partition.id() + " already has a replica on " + move.to(),
            "Wait until the replica has left " + move.from() + ", and then move it back.");
      }
      if (move != null && move.resizes()) {
        throw CommandException.refused(
            "table '" + tableName + "' is changing its replica count: " + move.toText(),
            "Set the count that you want: gamut table alter " + tableName + " --replicas N");
      }
      client.change(
          new Call.CancelMove(partition.id(), partition.stage(), connection.timeoutNanos()));
      return true;
    }

    /// Whether it has ended.
    private boolean move(TcpClient client, PartitionDescriptor partition, NodeId from, NodeId to)
        throws InterruptedException {
      client.change(
          new Call.MoveReplica(partition.id(), from, to, lost, connection.timeoutNanos()));
      PartitionDescriptor now =
          await(
              client,
              partition,
              found -> {
                Move move = found.peers().move();
                return move == null ? "" : move.stage().label();
              });
      if (now != null && !now.replicas().contains(to)) {
        throw CommandException.refused(
            "the move of " + partition.id() + " was canceled by another operation",
            "Start it again.");
      }
      return now != null;
    }
  }

  @Command(
      name = "rebuild",
      description = {
        "Discard a node's replicas of a leaderless or multi-leader table and rebuild them from the"
            + " remaining replicas.",
        "",
        "Use this command if a node lost its disk, returned with an outdated disk, or has data"
            + " that you do not trust. A node that detects a corrupt journal rebuilds"
            + " automatically. Reads and writes continue."
            + " The rebuild runs in the cluster, and the command waits for it and"
            + " reports progress.",
        "",
        "The node first hands over the writes that only it has. The command requires --force if"
            + " the node is unreachable, or if the replicas of a partition that are discarded at"
            + " one time would form a write quorum or a majority."
      },
      footer = {
        "",
        "Examples:",
        "  gamut table rebuild carts --node n3",
        "  gamut table rebuild carts --node n3 --partition p2 --output json",
        "  gamut table rebuild sessions --node n3 --force",
        "",
        "Exit codes: 0 all replicas were rebuilt; 1 the rebuild was rejected; 2 invalid usage; 3"
            + " the rebuild is still in progress, or it is unknown whether it started; 4 timed"
            + " out."
      })
  static final class RebuildCommand extends ReplicaCommand {
    private static final String FORCE =
        "To accept the loss of data that only this node had, add --force.";

    @Option(
        names = "--node",
        required = true,
        paramLabel = "NODE",
        description = "The node whose replicas are rebuilt.")
    private String nodeName = "";

    @Option(
        names = "--partition",
        paramLabel = "PARTITION",
        description =
            "Rebuild only this partition, as listed by `gamut table show`. Default: all"
                + " partitions with a replica on the node.")
    private @Nullable String only;

    @Option(names = "--force", description = "Rebuild even if acknowledged writes may be lost.")
    private boolean force;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      Table table =
          table(client, "Its leaders automatically rebuild replicas that have lost data.");
      NodeId node = Tables.node(client.catalog(connection.timeoutNanos()), nodeName);
      List<PartitionDescriptor> chosen = chosen(table, node);
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("table", tableName);
      fields.put("node", node.toString());
      String what = Text.count(chosen.size(), "replica") + " of " + tableName + " on " + node;
      String more = ": still in progress; `gamut repair status " + tableName + "` shows the status";
      return each(
          chosen,
          one -> rebuild(client, table, one, node),
          fields,
          isDone -> isDone ? "rebuilt " + what : "rebuilding " + what + more);
    }

    private List<PartitionDescriptor> chosen(Table table, NodeId node) {
      List<PartitionDescriptor> chosen = new ArrayList<>();
      for (PartitionDescriptor partition : table.partitions()) {
        boolean asked = only == null || partition.id().toString().equals(only);
        if (asked && partition.participants().contains(node)) {
          chosen.add(partition);
        }
      }
      if (chosen.isEmpty()) {
        throw CommandException.refused(
            node + " has no replica of " + (only == null ? "'" + tableName + "'" : only),
            "`gamut table show " + tableName + "` shows where the replicas are.");
      }
      return chosen;
    }

    /// Whether it has ended.
    private boolean rebuild(
        TcpClient client, Table table, PartitionDescriptor partition, NodeId node)
        throws InterruptedException {
      if (!force && partition.isGuest(node)) {
        String risk = RebuildSafety.riskWithHints(table.spec(), partition, node);
        if (risk != null) {
          throw CommandException.refused(risk, FORCE);
        }
      }
      Reply reply =
          client.ask(
              new Call.RebuildReplica(
                  partition.id(),
                  node,
                  partition.originOf(node),
                  force,
                  connection.timeoutNanos()));
      if (reply instanceof Reply.Failed(Failure(Failure.Reason reason, String message))
          && reason == Failure.Reason.BAD_REQUEST) {
        throw CommandException.refused(
            message,
            force ? "Restore a backup, or move the remaining data to another node." : FORCE);
      }
      if (!(reply instanceof Reply.Changed)) {
        throw Replies.unexpected(reply);
      }
      return await(client, partition, now -> now.isRebuilding(node) ? "rebuilding" : "") != null;
    }
  }
}
