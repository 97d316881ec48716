package dev.gamut.simulation.contract;

import dev.gamut.base.NodeId;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOptions;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/// The administrative commands of the Java client.
record JavaCommands(Gamut gamut, Duration deadline) {
  private static final Duration COMMAND_TIME = Duration.ofSeconds(15);
  private static final Duration MIGRATION_TIME = Duration.ofSeconds(60);

  Result run(Request.Command command) {
    String table = command.table();
    return switch (command.verb()) {
      case CREATE ->
          change(
              new CatalogChange.CreateTable(
                  TableOptions.create(table, command.options())
                      .forMembers(gamut.catalog().members())));
      case ALTER ->
          change(new CatalogChange.AlterTable(table, TableAlteration.parse(command.options())));
      case MIGRATE -> migrate(table, TableAlteration.parse(command.options()));
      case DROP -> change(new CatalogChange.DropTable(table));
      case RENAME -> change(new CatalogChange.RenameTable(table, option(command, "to")));
      case CREATE_INDEX ->
          change(
              new CatalogChange.CreateIndex(
                  table,
                  IndexSpec.local(option(command, "name"), Request.INDEXED_FIELD)
                      .with(IndexSpec.Scope.parse(option(command, "scope")))));
      case RESTORE, GRANT, REVOKE, OVERFLOW_SESSION, LIST_WAITERS, ABANDON_LOCK ->
          Result.UNSUPPORTED;
      case MOVE, REBUILD, DESCRIBE -> {
        Reply reply = gamut.call(new Call.GetTable(table, deadline.toNanos()));
        yield reply instanceof Reply.TableIs found
            ? onPartitions(command, found.table().partitions())
            : Replies.failure(reply);
      }
    };
  }

  private Result migrate(String table, TableAlteration alteration) {
    Collection<Member> members = gamut.catalog().members();
    boolean isDone =
        gamut.table(table).convert(spec -> alteration.ofCopy(spec, members), MIGRATION_TIME);
    return Result.of(isDone ? Status.OK : Status.UNKNOWN, "");
  }

  private Result onPartitions(Request.Command command, List<PartitionDescriptor> partitions) {
    if (command.verb() == Request.Verb.DESCRIBE) {
      return Result.ok(partitions.stream().map(JavaCommands::placement).toList(), "");
    }
    PartitionDescriptor partition =
        partitions.get(Integer.parseInt(option(command, "partition")) % partitions.size());
    if (command.verb() == Request.Verb.MOVE) {
      return change(
          new CatalogChange.MoveReplica(
              partition.id(), node(command, "from"), node(command, "to"), false));
    }
    NodeId node = node(command, "node");
    if (!partition.replicas().contains(node)) {
      return Result.of(Status.REJECTED, node + " has no replica");
    }
    return change(
        new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), false));
  }

  private static Result.Item placement(PartitionDescriptor partition) {
    return new Result.Item(
        partition.id().toString(),
        Status.OK,
        partition.replicas().stream().map(node -> new Result.Value(node.toString(), "")).toList(),
        "",
        null);
  }

  private Result change(CatalogChange change) {
    Reply reply =
        gamut.call(
            new AdminCall(change, false, Math.max(deadline.toNanos(), COMMAND_TIME.toNanos())));
    if (reply instanceof Reply.Confirmed(_, var unreachable, boolean isInForce)) {
      return isInForce
          ? Result.ok(
              List.of(), unreachable.isEmpty() ? Result.ALL_NODES : "except on " + unreachable)
          : Result.of(Status.UNKNOWN, "not confirmed by " + unreachable);
    }
    return reply instanceof Reply.Changed ? Result.of(Status.OK, "") : Replies.failure(reply);
  }

  private static NodeId node(Request.Command command, String name) {
    return new NodeId(Integer.parseInt(option(command, name).substring(1)));
  }

  private static String option(Request.Command command, String name) {
    return Objects.requireNonNull(command.options().get(name), name);
  }
}
