package dev.gamut.client.core.operation;

import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Failure.Reason;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Result;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Builds the client's error messages, which state what happened, why, and what to do.
public final class ClientErrorMessages {
  private ClientErrorMessages() {}

  static String lastError(RequestChannel peer, Result result) {
    if (!(result instanceof Result.Refused refused)) {
      return peer.address() + " could not determine the outcome";
    }
    return refused.isLasting()
        ? refused.message()
        : peer.address() + " rejected the request: " + words(refused);
  }

  private static String words(Result.Refused refused) {
    String reason = refused.reason().name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    return refused.message().isEmpty() ? reason : reason + " (" + refused.message() + ")";
  }

  /// Describes how many nodes are reachable, which explains most failures. Empty if all are.
  static String answering(List<RequestChannel> nodes, long nowNanos) {
    long count = nodes.stream().filter(node -> node.isReachable(nowNanos)).count();
    return count == nodes.size()
        ? ""
        : Text.format(
            "%d of %d nodes %s reachable; ", count, nodes.size(), count == 1 ? "is" : "are");
  }

  static String noResponse(RequestChannel peer, boolean wasSent) {
    return peer.address()
        + (wasSent ? " did not respond" : " did not accept a connection")
        + " in time";
  }

  static Reply clientFull(long pendingSize) {
    return Reply.Failed.of(
        Reason.OVERLOADED,
        "not sent: the client already has "
            + pendingSize
            + " bytes of pending calls; wait for some to complete, or raise the"
            + " client's limit");
  }

  /// Returns the error for a call that timed out before any node returned the catalog.
  ///
  /// @param lastError empty if the deadline passed before any error occurred
  /// @param connected the addresses with an open connection
  static Reply.Failed noCatalog(String lastError, List<String> connected, List<String> addresses) {
    String more =
        "an application's first call takes longer than later ones: allow several" + " seconds";
    String why =
        !connected.isEmpty()
            ? Text.format(
                    "connected to %s, which did not respond before the deadline; the node or"
                        + " this machine is",
                    connected.getFirst())
                + " busy, or "
                + more
            : lastError.isEmpty()
                ? Text.format(
                        "the deadline passed before a connection to %s was established; ",
                        String.join(", ", addresses))
                    + more
                : "no node is reachable: "
                    + lastError
                    + "; check the addresses, and that a node is running there";
    return Reply.Failed.of(Reason.UNAVAILABLE, "not executed: " + why);
  }

  public static Reply invalidResumeToken(MalformedException problem) {
    return Reply.Failed.of(
        Reason.BAD_REQUEST,
        "the resume token is not valid for this scan: "
            + problem.getMessage()
            + "; restart the scan without the token");
  }

  public static Reply.MemberStatus statusOf(Member member, Reply reply) {
    return switch (reply) {
      case Reply.Part(Result.StatusResult(var status)) ->
          new Reply.MemberStatus(member, status, "");
      case Reply.Failed(Failure failure) -> new Reply.MemberStatus(member, null, failure.message());
      default -> new Reply.MemberStatus(member, null, "the node sent an unexpected response");
    };
  }

  /// Returns the error for a table that has no conflict ledger, or null if it has one.
  public static Reply.@Nullable Failed noLedger(TableSpec spec) {
    if (spec.strategy() == StrategyKind.SINGLE_LEADER) {
      return spec.acknowledgement().canLose()
          ? null
          : Reply.Failed.of(
              Reason.BAD_REQUEST,
              Text.format(
                  "table '%s' acknowledges a write only after a majority of replicas have"
                      + " it, so a failover loses no writes",
                  spec.name()));
    }
    if (spec.strategy().ordersWrites()) {
      return Reply.Failed.of(
          Reason.BAD_REQUEST,
          Text.format(
              "table '%s' is %s: its writes are totally ordered, so it has no write" + " conflicts",
              spec.name(), spec.strategy().label()));
    }
    return spec.quorums().conflict().hasLedger()
        ? null
        : Reply.Failed.of(
            Reason.BAD_REQUEST,
            Text.format(
                "table '%s' %s",
                spec.name(),
                spec.quorums().conflict() == ConflictPolicy.COUNTER
                    ? "stores counters: concurrent increments are all counted, so none is lost"
                    : "stores concurrent values as siblings, so none is lost: a read returns"
                        + " all of them"));
  }

  static Reply.Failed clusterReplaced(UUID cluster) {
    return Reply.Failed.of(
        Reason.CLUSTER_REPLACED,
        "not executed: no node of cluster "
            + cluster
            + " is reachable, and its addresses lead to another cluster; if the cluster was"
            + " recreated, restart the client");
  }

  public static Reply closed() {
    return Reply.Failed.of(Reason.CLOSED, "not executed: the client is closed");
  }

  /// Returns the error for an operation that ran out of time or retries, and was certainly not
  /// applied.
  ///
  /// @param answering a description of how many nodes are reachable; empty if all are
  static Reply unavailable(PendingOperation pending, String answering, String catalogTrouble) {
    boolean isOverloaded =
        pending.retryCharged && pending.lastRejection == Result.Reason.OVERLOADED;
    if (pending.isPermanentError) {
      Reason lasting = isOverloaded ? Reason.OVERLOADED : Reason.UNAVAILABLE;
      return Reply.Failed.of(lasting, "not executed: " + pending.lastError);
    }
    boolean isReadOnly = pending.lastRejection == Result.Reason.READ_ONLY;
    String why =
        switch (pending.state) {
          case CATALOG ->
              catalogTrouble.isEmpty()
                  ? "no node returned the catalog in time"
                  : "no node returned the catalog: " + catalogTrouble;
          case CLIENT_ID -> "writes need a client ID, and no node granted one in time";
          case ANSWER, RETRY, HELD, DONE ->
              pending.lastError.isEmpty() ? "no response arrived in time" : pending.lastError;
        };
    String ofSession = Result.Refused.BEHIND_SESSION.message();
    if (pending.missedSessionPast && !why.contains(ofSession)) {
      why += "; " + ofSession;
    }
    Reason reason =
        isReadOnly ? Reason.READ_ONLY : isOverloaded ? Reason.OVERLOADED : Reason.UNAVAILABLE;
    String what =
        isReadOnly
            ? "if the disk is full, delete data or add disk space, and try again"
            : "try again later";
    String advice = pending.outcome.changes() ? "nothing was changed; " + what : what;
    return Reply.Failed.of(reason, "not executed: " + answering + why + "; " + advice);
  }

  /// Returns the error for an operation that was permanently rejected.
  static Reply refused(PendingOperation pending, RequestChannel peer, Result result) {
    if (!(result instanceof Result.Refused refused)) {
      throw dev.gamut.base.Invariant.unreachable("failed by an answer that is no refusal");
    }
    Reason reason = Reason.of(refused.reason().refusal());
    if (reason == Reason.TABLE_EXISTS && pending.operation.kind() == OperationKind.CREATE_INDEX) {
      reason = Reason.INDEX_EXISTS;
    } else if (reason == Reason.NO_SUCH_TABLE
        && pending.operation instanceof CatalogChange.DropIndex) {
      reason = Reason.NO_SUCH_INDEX;
    }
    String message = refused.message();
    return Reply.Failed.of(reason, message.isEmpty() ? lastError(peer, result) : message);
  }

  public static Reply alreadySplit(Table table) {
    return Reply.Failed.of(
        Reason.TABLE_EXISTS,
        "table '" + table.name() + "' is already partitioned: another import or write came first");
  }

  public static String unsplitTables(Table table) {
    return "'"
        + table.name()
        + "' has no partitions or items yet: it is split into up to "
        + table.spec().partitionCount()
        + " partitions by its first import, or gets one partition with its first"
        + " write";
  }

  /// Returns the error for a missing table whose absence the catalog leader has not confirmed.
  public static Reply unconfirmedTable(String name) {
    return Reply.Failed.of(
        Reason.UNAVAILABLE,
        "not executed: no reachable node knows table '"
            + name
            + "', and the catalog has no leader to confirm whether it exists; retry"
            + " when a majority of the catalog nodes are running");
  }

  public static Reply noSuchTable(String name, Catalog catalog) {
    List<String> visible =
        catalog.tables().values().stream().filter(catalog::isInPlace).map(Table::name).toList();
    String nearest = nearest(name, visible);
    String advice =
        nearest != null
            ? "did you mean '" + nearest + "'?"
            : visible.isEmpty()
                ? "the cluster has no tables yet: create it first"
                : "create it first, or list the tables";
    return Reply.Failed.of(Reason.NO_SUCH_TABLE, "table '" + name + "' does not exist; " + advice);
  }

  public static Reply noSuchIndex(String name, Table table) {
    List<String> known = table.indexes().stream().map(IndexSpec::name).toList();
    String nearest = nearest(name, known);
    String advice =
        nearest != null
            ? "did you mean '" + nearest + "'?"
            : known.isEmpty()
                ? "it has no indexes"
                : "available indexes: " + String.join(", ", known);
    return Reply.Failed.of(
        Reason.NO_SUCH_INDEX,
        "table '" + table.name() + "' has no index '" + name + "'; " + advice);
  }

  public static Reply tooManyFields(IndexSpec index, int asked) {
    return Reply.Failed.of(
        Reason.BAD_REQUEST,
        Text.format(
            "%d values were given for index '%s', which has %s",
            asked,
            index.name(),
            index.fields().size() == 1
                ? "one field, " + index.fields().getFirst()
                : "the fields " + String.join(", ", index.fields())));
  }

  /// Returns the known name that is most similar to `name`, or null if none is similar.
  private static @Nullable String nearest(String name, Collection<String> known) {
    String best = null;
    int bestDistance = 1 + Math.max(1, name.length() / 3);
    for (String candidate : known) {
      int distance = distance(name, candidate);
      if (distance < bestDistance) {
        best = candidate;
        bestDistance = distance;
      }
    }
    return best;
  }

  /// Returns the edit distance between two strings (Levenshtein 1966).
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(change, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
