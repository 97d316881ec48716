package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.Asked;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableHistory.Event;
import dev.gamut.model.TableHistory.Kind;
import dev.gamut.model.TableRestore;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Prevents a write from being applied again by the table that has taken over its table's name,
/// after a rename or restore. That table does not know the operation ids of the former one.
///
/// A retry that states its age is *unknown* if the name has changed since its first attempt. A
/// write without an age can be as old as its client id. It proceeds once the former tables confirm
/// that they do not know its operation id. If one cannot tell, the client id counts as expired.
record FormerTables(OperationDispatcher dispatcher) {
  private static final Reply EXPIRED =
      new Reply.Written(new Outcome.Unknown(Outcome.Cause.EXPIRED), null);

  /// No item has this version, because origin 1 belongs to the catalog.
  private static final Condition NEVER =
      new Condition.VersionIs(new Version(new HybridTime(1), new Dot(1, 1)));

  /// Returns whether a table of a write has received its name after the given time.
  boolean haveChangedSince(Call.Named named, long millis) {
    return keys(named).keySet().stream()
        .anyMatch(name -> isUntraceable(name, millis) || !departures(name, millis).isEmpty());
  }

  /// Continues with a write without an age if no former table can have applied it.
  void requireNew(Asked asked, Call.Named named, Runnable proceed) {
    long grantedMillis = OperationId.grantedMillis(named.operation().expires());
    List<PendingOperation.Spec> probes = new ArrayList<>();
    for (Map.Entry<String, Key> each : keys(named).entrySet()) {
      List<Event> departures = departures(each.getKey(), grantedMillis);
      boolean isRestored = mayBeRestored(each.getKey(), grantedMillis);
      if (isUntraceable(each.getKey(), grantedMillis)) {
        asked.answer(EXPIRED);
        return;
      }
      for (Event departure : departures) {
        Table former = view().catalog().table(departure.table());
        if (former != null
            && view().catalog().isInPlace(former)
            && former.spec().strategy().ordersWrites()) {
          if (former.isCut()) {
            probes.add(probe(asked, former, each.getValue()).named(named.operation(), null));
          }
        } else if (isRestored || departure.kind() == Kind.RENAMED) {
          asked.answer(EXPIRED);
          return;
        }
      }
    }
    send(asked, probes, proceed);
  }

  /// Returns a delete that has no effect. A partition evaluates its condition only if the operation
  /// id is new, and then also rejects an attempt that arrives later.
  private PendingOperation.Spec probe(Asked asked, Table former, Key key) {
    TableView table = requireNonNull(view().table(former.name()));
    Bytes place = table.place(key);
    long now = dispatcher.now();
    long deadline = now + (asked.deadlineNanos() - now) / 2;
    return table.spec(place, new Operation.Delete(place, NEVER), ReadTerms.NONE, deadline);
  }

  private void send(Asked asked, List<PendingOperation.Spec> probes, Runnable proceed) {
    if (probes.isEmpty()) {
      proceed.run();
      return;
    }
    dispatcher.submit(
        probes.getFirst(),
        reply -> {
          switch (reply) {
            case Reply.Written(Outcome.Rejected unused, var unused2) ->
                dispatcher
                    .steps()
                    .run(
                        asked.done(), () -> send(asked, probes.subList(1, probes.size()), proceed));
            case Reply.Failed(Failure why)
                when why.reason() == Failure.Reason.OPERATION_ID_REUSED ->
                asked.answer(RepeatedWrite.UNKNOWN);
            default -> asked.answer(EXPIRED);
          }
        });
  }

  /// Returns whether a table may contain writes that an unrecorded table applied after the given
  /// time, such as one of the cluster that made its backup.
  private boolean isUntraceable(String name, long millis) {
    return view().catalog().history().forgottenMillis() > millis
        || (restoredMillis(name) > millis && departures(name, millis).isEmpty());
  }

  /// A migration erases the time of a restore.
  private boolean mayBeRestored(String name, long sinceMillis) {
    Table table = view().catalog().table(name);
    return restoredMillis(name) > sinceMillis
        || (table != null && TableCopy.switchedMillis(table.spec()) > sinceMillis);
  }

  private long restoredMillis(String name) {
    Table table = view().catalog().table(name);
    return table == null ? 0 : TableRestore.restoredMillis(table.spec());
  }

  /// Returns the events by which other tables have lost a name after the given time.
  private List<Event> departures(String name, long millis) {
    return view().departures(name).stream().filter(event -> event.millis() > millis).toList();
  }

  /// Returns one key of each table of a write. All partitions of a transaction record its id.
  static Map<String, Key> keys(Call.Named named) {
    return switch (named.write()) {
      case Call.Put put -> Map.of(put.table(), put.key());
      case Call.Delete delete -> Map.of(delete.table(), delete.key());
      case Call.Update update -> Map.of(update.table(), update.key());
      case Call.Transact transact -> {
        Map<String, Key> keys = new TreeMap<>();
        transact.parts().forEach(part -> keys.putIfAbsent(part.table(), part.key()));
        yield keys;
      }
      default -> Map.of();
    };
  }

  private CatalogView view() {
    return requireNonNull(dispatcher.catalog().view());
  }
}
