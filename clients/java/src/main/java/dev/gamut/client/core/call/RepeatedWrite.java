package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.FormerNames;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.Operation;
import java.util.stream.Stream;

/// Handles a write that its caller sends again after another table has taken the name.
///
/// After a rename or a restore, the table does not know the operation ids of the previous one, so
/// the outcome is unknown.
///
/// The copy of a leaderless table was told what the replicas remembered, but only they know whether
/// that was all. They are asked first, and report that the write was applied, that it was not, or
/// that they cannot tell.
final class RepeatedWrite {
  /// As long as such a table stays at least, and more than clocks differ.
  private static final long ASKED_MILLIS = 60_000;

  private static final long MARGIN_MILLIS = 2_000;

  static final Reply UNKNOWN =
      new Reply.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), null);

  private final OperationDispatcher dispatcher;

  RepeatedWrite(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /// Returns the present age of a write. Its caller stated the age when it submitted the call,
  /// which may since have waited for the catalog or for another table.
  AttemptAge age(ClientCore.Asked asked, Call.Named named) {
    long submittedNanos = asked.deadlineNanos() - asked.call().timeoutNanos();
    return named.age().plus(Math.max(0, dispatcher.now() - submittedNanos));
  }

  /// Returns whether an earlier attempt may have reached another table with the name of one of the
  /// write's tables: one that was renamed since, or whose backup was restored.
  boolean predatesTable(ClientCore.Asked asked, Call.Named named) {
    AttemptAge age = age(asked, named);
    if (!isRetry(age)) {
      return false;
    }
    Catalog catalog = requireNonNull(dispatcher.catalog().view()).catalog();
    long earliestMillis = Math.max(0, sentMillis(age) - MARGIN_MILLIS);
    Stream<String> names =
        named.write() instanceof Call.Transact transact
            ? transact.parts().stream().map(Call.Part::table).distinct()
            : Stream.of(named.table());
    return names.anyMatch(name -> reassignedMillis(catalog, name) > earliestMillis);
  }

  /// Returns when a name last passed to a restored table or was given up by another; 0 for never.
  private static long reassignedMillis(Catalog catalog, String name) {
    return catalog.tables().values().stream()
        .map(Table::spec)
        .mapToLong(
            each ->
                each.name().equals(name)
                    ? TableRestore.restoredMillis(each)
                    : FormerNames.leftMillis(each, name))
        .max()
        .orElse(0);
  }

  private static boolean isRetry(AttemptAge age) {
    return !age.isFirst() && !age.equals(AttemptAge.UNKNOWN);
  }

  private long sentMillis(AttemptAge age) {
    return dispatcher.channels().clock().wall().earliestMillis() - age.nanos() / 1_000_000;
  }

  /// Answers a write that the table before this one may have taken, and lets all others go on.
  void lookUp(ClientCore.Asked asked, Call.Named named, TableView table, Runnable otherwise) {
    AttemptAge age = age(asked, named);
    TableSpec spec = table.table().spec();
    if (!isRetry(age)
        || !(named.write() instanceof Call.ItemWrite write)
        || !TableCopy.wasLeaderless(spec)) {
      otherwise.run();
      return;
    }
    long sinceMillis = sentMillis(age) - TableCopy.switchedMillis(spec);
    CatalogView view = dispatcher.catalog().view();
    Table left = view == null ? null : view.catalog().replacedBy(table.table().id());
    TableView replaced = view == null || left == null ? null : view.table(left.name());
    if (replaced != null && sinceMillis < ASKED_MILLIS) {
      Operation.Write there = ItemCalls.operation(write, replaced);
      dispatcher.submit(
          replaced
              .spec(there.encodedKey(), there, write.terms().inRequest(), asked.deadlineNanos())
              .named(named.operation(), age),
          reply -> {
            // What that table refuses, as a plain put of a counter, it never took.
            boolean isNew =
                OperationDispatcher.TABLE_GONE.equals(reply)
                    || (reply instanceof Reply.Failed(Failure why)
                        && why.reason() == Failure.Reason.BAD_REQUEST);
            if (isNew) {
              dispatcher.steps().run(asked.done(), otherwise);
            } else {
              asked.answer(reply);
            }
          });
    } else if (sinceMillis < MARGIN_MILLIS) {
      asked.answer(UNKNOWN);
    } else {
      otherwise.run();
    }
  }
}
