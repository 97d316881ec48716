package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ClusterVersion;
import dev.gamut.channel.RequestChannel;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.Asked;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableHistory.Event;
import dev.gamut.model.TableHistory.Kind;
import dev.gamut.model.TableRestore;
import dev.gamut.wire.GetLastSequence;
import java.util.LinkedHashMap;
import java.util.List;

/// Prevents a write from being applied again by the table that has taken over its table's name,
/// after a drop, rename or restore. That table does not know the former one's operation ids.
///
/// A retry that states its age is *unknown* if the name has changed since its first attempt. A
/// write without an age can be as old as its client id. It proceeds if its sequence number is
/// higher than any that the nodes have received for the former tables. If a node cannot tell,
/// because it is unreachable or has restarted, the client id counts as expired.
final class FormerTables {
  private static final Reply EXPIRED =
      new Reply.Written(new Outcome.Unknown(Outcome.Cause.EXPIRED), null);

  private static final int CACHED_COUNT_MAX = 1_024;

  private final OperationDispatcher dispatcher;
  private final LinkedHashMap<Lookup, Long> lastSequences = new LinkedHashMap<>();

  /// A question whose answer remains valid until the name changes again.
  private record Lookup(GetLastSequence question, List<Event> departures) {}

  FormerTables(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /// Returns whether a table of a write has received its name after the given time.
  boolean haveChangedSince(Call.Named named, long millis) {
    return names(named).stream()
        .anyMatch(name -> isUntraceable(name, millis) || !departures(name, millis).isEmpty());
  }

  /// Continues with a write without an age if no former table can have applied it.
  void requireNew(Asked asked, Call.Named named, Runnable proceed) {
    OperationId id = named.operation();
    long grantedMillis = OperationId.grantedMillis(id.expires());
    for (String name : names(named)) {
      List<Event> departures = departures(name, grantedMillis);
      Table table = view().catalog().table(name);
      if (isUntraceable(name, grantedMillis)) {
        asked.answer(EXPIRED);
        return;
      }
      if (departures.isEmpty() || table == null) {
        continue;
      }
      Lookup lookup =
          new Lookup(new GetLastSequence(name, table.id(), id.client(), grantedMillis), departures);
      Long last = lastSequences.get(lookup);
      if (last == null) {
        askNodes(asked, lookup, () -> requireNew(asked, named, proceed));
        return;
      }
      if (id.sequence() <= last) {
        asked.answer(RepeatedWrite.UNKNOWN);
        return;
      }
    }
    proceed.run();
  }

  private void askNodes(Asked asked, Lookup lookup, Runnable found) {
    Catalog catalog = view().catalog();
    long grantedMillis = lookup.question().grantedMillis();
    if (!catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        || catalog.history().events().stream()
            .anyMatch(
                event -> event.kind() == Kind.NODE_REMOVED && event.millis() > grantedMillis)) {
      asked.answer(EXPIRED);
      return;
    }
    List<RequestChannel> nodes = view().members();
    ResponseCollector<Reply> replies =
        new ResponseCollector<>(nodes.size(), all -> answered(asked, lookup, all, found));
    long now = dispatcher.now();
    long deadline = now + (asked.deadlineNanos() - now) / 4 * 3;
    for (int i = 0; i < nodes.size(); i++) {
      dispatcher.askNode(nodes.get(i), lookup.question(), deadline, replies.part(i));
    }
  }

  private void answered(Asked asked, Lookup lookup, List<Reply> replies, Runnable found) {
    long last = 0;
    for (Reply reply : replies) {
      if (reply instanceof Reply.Failed(Failure why) && why.reason() == Failure.Reason.FORBIDDEN) {
        asked.answer(reply);
        return;
      }
      last =
          Math.max(
              last,
              reply instanceof Reply.Changed(long sequence) ? sequence : GetLastSequence.UNKNOWN);
    }
    if (last == GetLastSequence.UNKNOWN) {
      asked.answer(EXPIRED);
      return;
    }
    lastSequences.put(lookup, last);
    if (lastSequences.size() > CACHED_COUNT_MAX) {
      lastSequences.pollFirstEntry();
    }
    dispatcher.steps().run(asked.done(), found);
  }

  /// Returns whether a table may contain writes that an unrecorded table applied after the given
  /// time, such as one of the cluster that made its backup.
  private boolean isUntraceable(String name, long millis) {
    return view().catalog().history().forgottenMillis() > millis
        || (restoredMillis(name) > millis && departures(name, millis).isEmpty());
  }

  private long restoredMillis(String name) {
    Table table = view().catalog().table(name);
    return table == null ? 0 : TableRestore.restoredMillis(table.spec());
  }

  /// Returns the events by which other tables have lost a name after the given time.
  private List<Event> departures(String name, long millis) {
    return view().departures(name).stream().filter(event -> event.millis() > millis).toList();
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
