package dev.gamut.simulation.contract;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Right;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOptions;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// The administrative commands of the Java client. `sleep` suspends the caller for nanoseconds.
record JavaCommands(Gamut gamut, Duration deadline, LongSupplier nanoTime, LongConsumer sleep) {
  private static final Duration POLL_TIME = Duration.ofMillis(250);
  private static final Duration COMMAND_TIME = Duration.ofSeconds(15);
  private static final Duration MIGRATION_TIME = Duration.ofSeconds(20);

  /// Limits the wait for a migration if polls are slow, as they are without a catalog majority.
  /// Faults can last until every call has returned.
  private static final Duration MIGRATION_TIME_MAX = Duration.ofMinutes(5);

  ContractResult run(Request.Command command) {
    String table = command.table();
    Map<String, String> options = new TreeMap<>(command.options());
    boolean isForced = options.remove(Request.FORCE) != null;
    return switch (command.verb()) {
      case CREATE ->
          change(
              new CatalogChange.CreateTable(
                  TableOptions.create(table, command.options())
                      .forMembers(gamut.catalog().members())));
      case ALTER ->
          change(new CatalogChange.AlterTable(table, TableAlteration.parse(options)), isForced);
      case MIGRATE -> migrate(table, options);
      case DROP -> change(new CatalogChange.DropTable(table), isForced);
      case RENAME -> change(new CatalogChange.RenameTable(table, option(command, "to")), isForced);
      case CREATE_INDEX ->
          change(
              new CatalogChange.CreateIndex(
                  table,
                  IndexSpec.local(option(command, "name"), Request.INDEXED_FIELD)
                      .with(IndexSpec.Scope.parse(option(command, "scope")))));
      case DROP_INDEX -> change(new CatalogChange.DropIndex(table, option(command, "name")));
      case REVOKE_LOCK -> revoke(option(command, "lock"), Long.parseLong(option(command, "token")));
      case FAILOVER -> {
        Reply reply =
            gamut.call(
                new Call.ChooseLeader(
                    table, node(command, "node"), deadline.plus(COMMAND_TIME).toNanos()));
        yield reply instanceof Reply.Changed
            ? ContractResult.of(ContractStatus.OK, "")
            : ContractReplyConverter.failure(reply);
      }
      case RESTORE -> ContractResult.UNSUPPORTED;
      case GRANT ->
          change(
              new CatalogChange.ChangeRights(
                  Request.USER, new TreeMap<>(Map.of(table, Right.WRITE)), true));
      case REVOKE ->
          change(
              new CatalogChange.ChangeRights(
                  Request.USER, new TreeMap<>(Map.of(table, Right.READ)), false));
      case OVERFLOW_SESSION -> overflow(option(command, "session"));
      case LIST_WAITERS -> waiters(option(command, "lock"));
      case ABANDON_LOCK -> abandon(command);
      case MOVE, REBUILD, DESCRIBE -> {
        Reply reply = gamut.call(new Call.GetTable(table, deadline.toNanos()));
        yield reply instanceof Reply.TableIs found
            ? onPartitions(command, found.table().partitions())
            : ContractReplyConverter.failure(reply);
      }
    };
  }

  /// Drops the marks of all tables, which is cheaper than using a hundred other partitions.
  private static ContractResult overflow(String text) {
    if (text.isEmpty()) {
      return ContractResult.UNSUPPORTED;
    }
    SessionToken token = SessionToken.parse(text);
    var marks = new LinkedHashMap<>(token.marks());
    marks.keySet().retainAll(List.of(PartitionId.CATALOG));
    return ContractResult.of(ContractStatus.OK, "")
        .inSession(new SessionToken(token.stamp(), marks, true, token.hasTransacted()).text());
  }

  private ContractResult waiters(String lock) {
    return ContractResult.ok(
        gamut.lock(lock).view().stream()
            .flatMap(view -> view.waiters().stream())
            .map(
                waiter ->
                    new ContractResult.Item(waiter.owner(), ContractStatus.OK, List.of(), "", null))
            .toList(),
        "");
  }

  private ContractResult abandon(Request.Command command) {
    Claim claim =
        new Claim(
            new ClaimId(1, Long.parseLong(option(command, "number"))),
            option(command, "lock"),
            "abandoned",
            Integer.parseInt(command.options().getOrDefault("permits", "1")),
            Long.parseLong(option(command, "leaseMillis")));
    Reply reply =
        gamut.call(new LockCall.Acquire(claim, deadline.toNanos(), 2 * deadline.toNanos()));
    if (!(reply instanceof Reply.LockIs(LockAnswer answer, _))) {
      return ContractReplyConverter.failure(reply);
    }
    return answer.state() == LockAnswer.State.HELD
        ? ContractResult.ok(List.of(), "" + answer.token())
        : ContractResult.of(ContractStatus.CONDITION_FAILED, "");
  }

  /// Migrates as with `--siblings latest`. The client's own wait cannot be combined with that step.
  private ContractResult migrate(String name, Map<String, String> options) {
    String cancelAfter = options.remove(Request.CANCEL_AFTER);
    TableAlteration alteration = TableAlteration.parse(options);
    Catalog catalog = gamut.catalog();
    var before = catalog.table(name);
    if (before == null) {
      return ContractResult.of(ContractStatus.NO_TABLE, "");
    }
    var wanted = alteration.ofCopy(before.spec(), catalog.members());
    ContractResult started =
        change(new CatalogChange.MigrateTable(CopyRules.plannedFor(before, wanted, catalog)));
    if (!started.isOk()) {
      return started;
    }
    if (cancelAfter != null) {
      sleep.accept(Duration.ofMillis(Long.parseLong(cancelAfter)).toNanos());
      if (cancel(before)) {
        return ContractResult.CANCELED;
      }
    }
    return awaitReplacement(before);
  }

  private ContractResult awaitReplacement(Table before) {
    long remainingNanos = MIGRATION_TIME_MAX.toNanos();
    for (long polls = MIGRATION_TIME.plus(deadline.multipliedBy(4)).dividedBy(POLL_TIME);
        polls > 0 && remainingNanos > 0;
        polls--) {
      long startNanos = nanoTime.getAsLong();
      if (!(gamut.call(new Call.GetTable(before.name(), deadline.toNanos()))
          instanceof Reply.TableIs found)) {
        polls -= deadline.dividedBy(POLL_TIME);
      } else if (!found.table().id().equals(before.id())) {
        return ContractResult.of(ContractStatus.OK, "");
      } else if (!TableState.of(found.table()).takesLatest()) {
        change(
            new CatalogChange.AdvanceMigration(
                before.id(), CatalogChange.MigrationStep.TAKE_LATEST, 0));
      }
      sleep.accept(POLL_TIME.toNanos());
      // A suspension of all machines for days counts as one slow poll.
      remainingNanos -=
          Math.min(nanoTime.getAsLong() - startNanos, deadline.plus(COMMAND_TIME).toNanos());
    }
    return ContractResult.of(ContractStatus.UNKNOWN, "the migration did not finish");
  }

  /// Returns whether the latest catalog has the table without a migration.
  private boolean cancel(Table before) {
    change(new CatalogChange.AdvanceMigration(before.id(), CatalogChange.MigrationStep.CANCEL, 0));
    return gamut.call(new Call.GetUsers(deadline.toNanos()))
            instanceof Reply.CatalogIs(Catalog latest)
        && latest.userTables().stream()
            .anyMatch(now -> now.id().equals(before.id()) && latest.copyOf(now) == null);
  }

  private ContractResult revoke(String lock, long token) {
    return gamut.lock(lock).view().stream()
        .flatMap(view -> view.holders().stream())
        .filter(holder -> holder.token() == token)
        .findFirst()
        .map(holder -> gamut.call(new LockCall.Release(holder.claim(), deadline.toNanos())))
        .map(
            reply ->
                reply instanceof Reply.LockIs
                    ? ContractResult.of(ContractStatus.OK, "")
                    : ContractReplyConverter.failure(reply))
        .orElseGet(() -> ContractResult.of(ContractStatus.REJECTED, "the lease has ended"));
  }

  private ContractResult onPartitions(
      Request.Command command, List<PartitionDescriptor> partitions) {
    if (command.verb() == Request.Verb.DESCRIBE) {
      return ContractResult.ok(
          partitions.stream()
              .flatMap(each -> replicaSets(each).stream().map(nodes -> placement(each, nodes)))
              .toList(),
          "");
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
      return ContractResult.of(ContractStatus.REJECTED, node + " has no replica");
    }
    return change(
        new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), false));
  }

  private static List<List<NodeId>> replicaSets(PartitionDescriptor partition) {
    Move move = partition.peers().move();
    if (move == null) {
      return List.of(partition.replicas());
    }
    List<NodeId> other = new ArrayList<>(partition.replicas());
    if (!move.resizes()) {
      other.removeAll(List.of(move.from(), move.to()));
    }
    other.add(move.guest());
    return List.of(partition.replicas(), other);
  }

  private static ContractResult.Item placement(PartitionDescriptor partition, List<NodeId> nodes) {
    return new ContractResult.Item(
        partition.id().toString(),
        ContractStatus.OK,
        nodes.stream()
            .map(
                node ->
                    new ContractResult.Value(
                        node.toString(), partition.isRebuilding(node) ? "rebuilding" : ""))
            .toList(),
        "",
        null);
  }

  ContractResult change(CatalogChange change) {
    return change(change, false);
  }

  ContractResult change(CatalogChange change, boolean isForced) {
    return change(gamut, deadline, change, isForced);
  }

  static ContractResult change(
      Gamut gamut, Duration deadline, CatalogChange change, boolean isForced) {
    Reply reply =
        gamut.call(
            new AdminCall(change, isForced, Math.max(deadline.toNanos(), COMMAND_TIME.toNanos())));
    if (reply instanceof Reply.Confirmed(_, var unreachable, boolean isInForce)) {
      return isInForce
          ? ContractResult.confirmed(unreachable.stream().map(NodeId::toString).toList())
          : ContractResult.of(ContractStatus.UNKNOWN, "not confirmed by " + unreachable);
    }
    return reply instanceof Reply.Changed
        ? ContractResult.of(ContractStatus.OK, "")
        : ContractReplyConverter.failure(reply);
  }

  private static NodeId node(Request.Command command, String name) {
    return new NodeId(Integer.parseInt(option(command, name).substring(1)));
  }

  private static String option(Request.Command command, String name) {
    return Objects.requireNonNull(command.options().get(name), name);
  }
}
