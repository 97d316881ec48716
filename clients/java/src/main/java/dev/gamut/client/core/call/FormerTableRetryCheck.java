package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Catalog;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.FindFormerWrite;
import dev.gamut.wire.FindFormerWrite.Verdict;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Prevents a write from being applied again by the table that has taken over its table's name,
/// after a drop, rename or restore. That table does not know the former one's operation ids.
///
/// A retry that states its age has an *unknown* outcome if the name has passed to another table
/// since its first attempt. A write without an age can be as old as its client ID. It proceeds
/// unless a former table has received its write number. If a fault prevents that check, the client
/// ID counts as expired.
///
/// A table that was not locked for the change accepts writes after the recorded time of the change,
/// until its replicas learn of the commit. Later writes are therefore checked too, but proceed if a
/// fault prevents the check, because the new table must remain available. The same applies to a
/// first attempt, which a proxy may have delayed past its retry.
final class FormerTableRetryCheck {
  static final Reply EXPIRED = new Reply.Written(new Outcome.Unknown(Outcome.Cause.EXPIRED), null);

  private static final Limit CACHED_COUNT_MAX = new Limit("client.former-table-cache", 1_024, 0, 2);

  /// How long to wait, in addition to [#REPORT_ROUND_TRIPS] round trips, for the nodes to report
  /// whether a former table received a write, if the write may proceed without that answer.
  private static final long REPORT_NANOS = 1_000_000_000;

  private static final int REPORT_ROUND_TRIPS = 4;

  private final OperationDispatcher dispatcher;

  /// For each client and table name, a write number above all that former tables with that name
  /// received from the client. Writes from this number on cannot be retries of such writes, and
  /// need no check.
  private final LinkedHashMap<Writer, Long> unusedFrom = new LinkedHashMap<>();

  /// The cache key for one client's writes to one table name. It includes the table's ID and name
  /// generation, so that an entry stops matching when another table takes the name.
  private record Writer(long client, String name, TableId table, long generation) {}

  FormerTableRetryCheck(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /// Returns whether any table that a write addresses took over its name after the given time.
  boolean haveChangedSince(Call.Named named, long millis) {
    return names(named).stream().anyMatch(name -> hasChangedSince(name, millis));
  }

  /// Returns whether the catalog's history has discarded an event from after the given time, so
  /// that any table name may have passed to another table since then.
  private boolean areForgottenSince(long millis) {
    return view().catalog().history().forgottenMillis() > millis;
  }

  /// Returns whether a write's client ID is so old that the catalog's history may have discarded
  /// drops or renames that followed its grant. Leaderless tables accept expired IDs, so they would
  /// not reject the write. Likewise, a migrated table may have discarded the outcomes that it
  /// inherited.
  ///
  /// @param sentMillis the earliest time of the write's first attempt
  boolean predatesHistory(Call.Named named, long sentMillis) {
    long grantedMillis = OperationId.grantedMillis(named.operation().expires());
    long sinceMillis = Math.max(sentMillis, grantedMillis);
    long nowMillis = dispatcher.channels().clock().wall().latestMillis();
    return grantedMillis > 0
        && grantedMillis < nowMillis - TableHistory.RETENTION_MILLIS
        && (view().catalog().history().events().stream()
                .anyMatch(event -> event.millis() > grantedMillis)
            || names(named).stream().anyMatch(name -> isMigratedSince(name, sinceMillis)));
  }

  private boolean isMigratedSince(String name, long millis) {
    Table table = view().catalog().table(name);
    return table != null && TableState.of(table).cutoverMillis() > millis;
  }

  private boolean hasChangedSince(String name, long millis) {
    Table table = view().catalog().table(name);
    return (table != null && TableRestore.restoredMillis(table.spec()) > millis)
        || view().departures(name).stream().anyMatch(event -> event.millis() > millis);
  }

  /// Continues with a write unless a former table may have applied it.
  ///
  /// @param sentMillis the earliest time of its first attempt
  void requireNew(CallContext context, Call.Named named, long sentMillis, Runnable proceed) {
    Catalog catalog = view().catalog();
    OperationId id = named.operation();
    long sinceMillis = Math.max(sentMillis, OperationId.grantedMillis(id.expires()));
    long retainedMillis = Math.max(0, sinceMillis - TableHistory.RETENTION_MILLIS);
    List<Writer> doubtful = new ArrayList<>();
    for (String name : names(named)) {
      Table table = catalog.table(name);
      if (table != null
          && catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
          && (areForgottenSince(sinceMillis) || hasChangedSince(name, retainedMillis))) {
        doubtful.add(new Writer(id.client(), name, table.id(), NameGeneration.of(table.spec())));
      }
    }
    doubtful.removeIf(writer -> id.sequence() >= unusedFrom.getOrDefault(writer, Long.MAX_VALUE));
    lookUp(context, named, sinceMillis, doubtful, proceed);
  }

  private void lookUp(
      CallContext context,
      Call.Named named,
      long sinceMillis,
      List<Writer> doubtful,
      Runnable proceed) {
    if (doubtful.isEmpty()) {
      proceed.run();
      return;
    }
    OperationId id = named.operation();
    boolean isFirst = named.age().isFirst();
    Writer writer = doubtful.removeLast();
    Runnable next = () -> lookUp(context, named, sinceMillis, doubtful, proceed);
    boolean needsVerdict =
        !isFirst && (areForgottenSince(sinceMillis) || hasChangedSince(writer.name(), sinceMillis));
    long deadlineNanos = needsVerdict ? context.deadlineNanos() : reportDeadline(context);
    Operation find =
        new FindFormerWrite(writer.name(), writer.table(), id, view().catalog().version(), isFirst);
    dispatcher.submit(
        new PendingOperation.Spec(find, ReadTerms.NONE, deadlineNanos, null),
        reply -> {
          Verdict verdict =
              reply instanceof Reply.Changed(long ordinal)
                  ? Verdict.values()[Math.clamp(ordinal, 0, Verdict.UNTRACKED.ordinal())]
                  : Verdict.UNKNOWN;
          if (verdict == Verdict.LATER) {
            remember(writer, id.sequence());
          }
          if (verdict == Verdict.USED) {
            context.reply(CrossTableWriteRetry.UNKNOWN);
          } else if (verdict == Verdict.UNTRACKED) {
            // The former table cannot tell whether it received this write number. The same may
            // apply to the client's next numbers, so the client needs another ID.
            context.reply(EXPIRED);
          } else if (verdict == Verdict.UNKNOWN && needsVerdict) {
            context.reply(reply instanceof Reply.Changed ? EXPIRED : reply);
          } else if (verdict == Verdict.UNKNOWN
              && !isFirst
              && reply instanceof Reply.Changed
              && sinceMillis == OperationId.grantedMillis(id.expires())) {
            // The client ID was granted after the name changed, but the record of its write numbers
            // was discarded.
            context.reply(EXPIRED);
          } else {
            dispatcher.steps().run(context.done(), next);
          }
        });
  }

  /// Returns the deadline for an optional check of the former tables, which leaves at least half of
  /// the call's remaining time to the write itself.
  private long reportDeadline(CallContext context) {
    long nanos = dispatcher.channels().withRoundTrips(REPORT_NANOS, REPORT_ROUND_TRIPS);
    long now = dispatcher.now();
    return now + Math.min(nanos, (context.deadlineNanos() - now) / 2);
  }

  private void remember(Writer writer, long sequence) {
    unusedFrom.merge(writer, sequence, Math::min);
    if (CACHED_COUNT_MAX.isExceededBy(unusedFrom.size())) {
      unusedFrom.pollFirstEntry();
    }
  }

  /// Returns the names of the tables of a write.
  static List<String> names(Call.Named named) {
    return named.write() instanceof Call.Transact transact
        ? transact.parts().stream().map(Call.Part::table).distinct().toList()
        : List.of(named.table());
  }

  private CatalogView view() {
    return requireNonNull(dispatcher.catalog().view());
  }
}
