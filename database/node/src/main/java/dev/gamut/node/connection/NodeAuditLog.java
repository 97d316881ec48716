package dev.gamut.node.connection;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.LogRateLimiter;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import dev.gamut.model.User;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Writes the audit events: sign-ins, denied requests and changes to the catalog. Anonymous callers
/// of an open cluster are not audited, nor are the nodes' own requests, which appear in the log.
///
/// An identical denial is logged once a minute, so that a retrying client cannot fill the file.
final class NodeAuditLog {
  private static final String ADMINISTRATOR = "(administrator's certificate)";

  private final Consumer<String> events;
  private final LongSupplier nanoTime;

  private final LogRateLimiter refusals = new LogRateLimiter();

  NodeAuditLog(Consumer<String> events, LongSupplier nanoTime) {
    this.events = events;
    this.nanoTime = nanoTime;
  }

  void opened(Connection connection, RequestAuthorizer access) {
    Caller caller = connection.caller();
    String name = callerName(caller, "", access);
    boolean isKnown = !(caller instanceof Caller.User(Bytes digest)) || access.user(digest) != null;
    if (name == null || caller instanceof Caller.Anybody) {
      return;
    }
    String host = connection.remote().replaceFirst(":[0-9]+$", "");
    if (isKnown) {
      events.accept(LogLine.of("signed-in", "user", name, "from", connection.remote()));
    } else if (shouldLog("sign-in " + host)) {
      events.accept(LogLine.of("sign-in-refused", "user", name, "from", connection.remote()));
    }
  }

  /// Audits a request that has completed or was rejected.
  void completed(Connection connection, RequestAuthorizer access, Request request, Result result) {
    if (request.operation() instanceof CatalogChange.PrepareNameChange(var change, _)) {
      // Only a rejected preparation is audited: a successful one is followed by the change itself.
      if (result instanceof Result.Refused) {
        completed(connection, access, request.with(change), result);
      }
      return;
    }
    boolean isForbidden =
        result instanceof Result.Refused refused && refused.reason() == Result.Reason.FORBIDDEN;
    boolean isDone = !(result instanceof Result.Refused) && isAudited(request.operation());
    String name =
        isForbidden || isDone
            ? callerName(connection.caller(), request.envelope().principal(), access)
            : null;
    if (name == null) {
      return;
    }
    String kind = request.operation().kind().name().toLowerCase(Locale.ROOT);
    String reason = result instanceof Result.Refused refused ? refused.message() : null;
    if (reason != null && !shouldLog(name + ' ' + kind + ' ' + reason)) {
      return;
    }
    // A user whose request comes through another node's gateway has signed in on that node.
    boolean isOwn = !(connection.caller() instanceof Caller.Node);
    events.accept(
        LogLine.of(
            reason == null ? "catalog-changed" : "forbidden",
            "user",
            name,
            isOwn ? "from" : "through",
            connection.remote(),
            "operation",
            kind,
            "name",
            request.operation() instanceof CatalogChange change ? nameOf(change) : null,
            "outcome",
            result instanceof Result.Written ? "unknown" : null,
            "reason",
            reason));
  }

  /// Returns whether an operation is audited when it succeeds.
  private static boolean isAudited(Operation operation) {
    return operation instanceof CatalogChange
        && !(operation instanceof CatalogChange.GrantClient
            || operation instanceof CatalogChange.PreSplitTable
            || operation instanceof CatalogChange.OfNodes);
  }

  private boolean shouldLog(String refusal) {
    return refusals.isNews(refusal, nanoTime.getAsLong());
  }

  /// Returns the name under which a caller is audited, or null if it is not audited.
  private static @Nullable String callerName(
      Caller caller, String principal, RequestAuthorizer access) {
    return switch (caller) {
      case Caller.Anybody _ -> access.isOpen() ? null : "(nobody)";
      case Caller.Node _ ->
          switch (principal) {
            case "" -> null;
            case RequestAuthorizer.ADMINISTRATOR -> ADMINISTRATOR;
            default -> principal;
          };
      case Caller.Administrator _ -> ADMINISTRATOR;
      case Caller.User(Bytes digest) -> {
        User user = access.user(digest);
        yield user == null ? "(unknown token)" : user.name();
      }
    };
  }

  private static String nameOf(RestoreStep step) {
    return switch (step) {
      case RestoreStep.Stage stage -> "stage " + stage.wanted().name() + " from " + stage.source();
      case RestoreStep.AddIndex(var table, var index) -> "index " + table + "/" + index.name();
      case RestoreStep.SetSynchronousIndexes(var table, var indexes) ->
          "index " + table + "/" + indexes.stream().map(each -> each.index().name()).toList();
      case RestoreStep.Exclude(var table, var node) -> "load " + table + " without " + node;
      case RestoreStep.Publish(var tables, boolean replaces) ->
          (replaces ? "replace " : "publish ") + tables;
      case RestoreStep.Swap(var tables) -> "replace " + tables;
      case RestoreStep.Undo(_, var names) -> "undo the replacement of " + names;
      case RestoreStep.End(var tables) -> "end " + tables;
      case RestoreStep.RaiseTokens _ -> "raise fencing tokens";
    };
  }

  /// Returns the name of the object that a change affects, or null if it has none.
  private static @Nullable String nameOf(CatalogChange change) {
    return switch (change) {
      case CatalogChange.CreateTable(var spec) -> spec.name();
      case CatalogChange.DropTable(String table) -> table;
      case CatalogChange.AlterTable(String table, _) -> table;
      case CatalogChange.CreateIndex(String table, var index) -> table + "/" + index.name();
      case CatalogChange.CreateSynchronousIndex(String table, var index, _) ->
          table + "/" + index.name();
      case CatalogChange.DropIndex(String table, String index) -> table + "/" + index;
      case CatalogChange.SetFlag(var flag) -> flag.name();
      case CatalogChange.RemoveFlag(String flag) -> flag;
      case CatalogChange.SetUser(var user, _) -> user.name();
      case CatalogChange.ChangeRights(String user, _, _) -> user;
      case CatalogChange.RemoveUser(String user) -> user;
      case CatalogChange.AddMember(var node, String address, _, _) -> node + " " + address;
      case CatalogChange.SetMemberState(var node, var state) -> node + " " + state.label();
      case CatalogChange.RemoveMember(var node) -> node.toString();
      case CatalogChange.CountFrom _ -> "cluster";
      case BackupChange.SetSchedule set ->
          set.schedule() == null ? "no schedule" : "schedule to " + set.schedule().location();
      case BackupChange.TrackChanges(boolean isOn) -> isOn ? "tracking on" : "tracking off";
      case CatalogChange.RenameTable(String from, String to) -> from + " to " + to;
      case CatalogChange.OfRestore(RestoreStep step) -> nameOf(step);
      case CatalogChange.MigrateTable(var wanted) -> wanted.name();
      case CatalogChange.AdvanceMigration(var table, CatalogChange.MigrationStep step, _)
          when step.isOfOperator() ->
          table.toString();
      case CatalogChange.PreSplitTable _,
          CatalogChange.PrepareNameChange _,
          BackupChange.Report _,
          CatalogChange.GrantClient _,
          CatalogChange.OfNodes _ ->
          null;
    };
  }
}
