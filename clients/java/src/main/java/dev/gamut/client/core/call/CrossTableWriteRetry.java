package dev.gamut.client.core.call;

import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.Operation;
import java.util.List;
import java.util.function.Consumer;

/// Prevents a write from being applied twice if its caller retries it after another table has taken
/// over the name of its table.
///
/// [FormerTableRetryCheck] handles renames, drops and restores.
///
/// The migration target of a leaderless table inherits the write outcomes that the old table's
/// replicas retained, but only those replicas know whether the outcomes were complete. They are
/// queried first, and report that the write was applied, that it was not, or that they cannot tell.
/// A write that provably began after the cutover needs no such lookup.
final class CrossTableWriteRetry {
  /// A retry is looked up in the replaced table if its first attempt was sent less than this long
  /// after the cutover. It is the minimum retention of a replaced table, and exceeds the clock
  /// skew.
  private static final long LOOKUP_WINDOW_MILLIS = 60_000;

  private static final long MARGIN_MILLIS = 2_000;

  static final Reply UNKNOWN =
      new Reply.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), null);

  private static final Reply REPLACED =
      Reply.Failed.of(
          Failure.Reason.TRANSACTION_ABORTED,
          "not applied: a table of the transaction was replaced");

  private final OperationDispatcher dispatcher;
  private final FormerTableRetryCheck former;

  CrossTableWriteRetry(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.former = new FormerTableRetryCheck(dispatcher);
  }

  /// Returns the present age of a write. Its caller stated the age when it submitted the call,
  /// which may since have waited for the catalog or for another table.
  AttemptAge age(ClientCore.CallContext context, Call.Named named) {
    long submittedNanos = context.deadlineNanos() - context.call().timeoutNanos();
    return named.age().plus(Math.max(0, dispatcher.now() - submittedNanos));
  }

  /// Continues with a write, unless another table with the name of one of its tables may have
  /// applied an earlier attempt.
  void unlessInFormerTable(ClientCore.CallContext context, Call.Named named, Runnable proceed) {
    AttemptAge age = age(context, named);
    if (named.write() instanceof Call.PutMany) {
      proceed.run();
    } else if ((isRetry(age) || age.equals(AttemptAge.UNKNOWN))
        && former.predatesHistory(named, isRetry(age) ? earliestMillis(age) : 0)) {
      context.reply(FormerTableRetryCheck.EXPIRED);
    } else if (!isRetry(age)) {
      former.requireNew(context, named, 0, proceed);
    } else if (former.haveChangedSince(named, earliestMillis(age))) {
      context.reply(UNKNOWN);
    } else {
      former.requireNew(context, named, earliestMillis(age), proceed);
    }
  }

  /// Returns a receiver for the reply to a write. If a table rejects a retry and was altered or
  /// migrated since the first attempt, it may have applied that attempt, so the outcome is unknown.
  Consumer<Reply> reporting(Call.Named named, Consumer<Reply> done) {
    if (named.age().equals(AttemptAge.UNKNOWN) && named.write() instanceof Call.Transact) {
      return reply -> done.accept(isOfFormerTable(named, reply) ? UNKNOWN : reply);
    }
    if (named.age().isFirst() && named.write() instanceof Call.Transact) {
      // Even a first attempt can find its ID in use: the transaction may have been prepared in some
      // tables, rejected because another was replaced, and restarted.
      long startMillis = earliestMillis(named.age());
      return reply ->
          done.accept(
              isIdReused(reply) && former.haveChangedSince(named, startMillis) ? REPLACED : reply);
    }
    if (!isRetry(named.age())) {
      return done;
    }
    long sinceMillis = earliestMillis(named.age());
    List<String> names = FormerTableRetryCheck.names(named);
    return reply ->
        done.accept(
            names.stream().anyMatch(name -> isAlteredSince(name, sinceMillis))
                ? withoutRejection(reply)
                : reply);
  }

  /// Returns whether a transaction's "operation ID reused" error may be false, because one of its
  /// tables has been replaced since the ID was granted. The coordinator then mistakes a retry for a
  /// different request with the same ID.
  private boolean isOfFormerTable(Call.Named named, Reply reply) {
    long grantedMillis = OperationId.grantedMillis(named.operation().expires());
    return reply instanceof Reply.Failed
        && isIdReused(reply)
        && former.haveChangedSince(named, grantedMillis);
  }

  private static boolean isIdReused(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure why) -> why.reason() == Failure.Reason.OPERATION_ID_REUSED;
      case Reply.Written written -> written.outcome().equals(Outcome.Aborted.REUSED);
      default -> false;
    };
  }

  private boolean isAlteredSince(String name, long millis) {
    CatalogView view = dispatcher.catalog().view();
    Table table = view == null ? null : view.catalog().table(name);
    return view != null
        && table != null
        && (TableState.of(table).cutoverMillis() > millis
            || view.catalog().history().events().stream()
                .anyMatch(event -> event.name().equals(name) && event.millis() > millis));
  }

  private static Reply withoutRejection(Reply reply) {
    return switch (reply) {
      case Reply.Many(List<Reply> each) ->
          new Reply.Many(each.stream().map(CrossTableWriteRetry::withoutRejection).toList());
      case Reply.Failed(Failure why) ->
          switch (why.reason()) {
            case BAD_REQUEST, LIMIT, CONDITION_REQUIRED -> UNKNOWN;
            default -> reply;
          };
      default -> reply;
    };
  }

  private long earliestMillis(AttemptAge age) {
    return Math.max(0, sentMillis(age) - MARGIN_MILLIS);
  }

  private static boolean isRetry(AttemptAge age) {
    return !age.isFirst() && !age.equals(AttemptAge.UNKNOWN);
  }

  private long sentMillis(AttemptAge age) {
    return dispatcher.channels().clock().wall().earliestMillis() - age.nanos() / 1_000_000;
  }

  /// Returns whether this client had seen the cutover before a write's first attempt. Unlike a
  /// comparison with the time of the cutover, this does not depend on wall clocks.
  private boolean wasKnownBefore(TableView table, AttemptAge age) {
    CatalogView view = dispatcher.catalog().view();
    long nowNanos = dispatcher.now();
    long knownNanos = view == null ? 0 : nowNanos - view.firstSeenNanos(table.table(), nowNanos);
    return knownNanos - MARGIN_MILLIS * 1_000_000 > age.nanos();
  }

  /// Checks whether the table that a migration replaced has applied an earlier attempt of a write,
  /// if that is possible. Runs `otherwise` if the write is known to be new.
  void lookUp(
      ClientCore.CallContext context, Call.Named named, TableView table, Runnable otherwise) {
    AttemptAge age = age(context, named);
    TableSpec spec = table.table().spec();
    if (!isRetry(age)
        || !(named.write() instanceof Call.SingleWrite write)
        || !TableState.of(spec).wasLeaderless()
        || wasKnownBefore(table, age)
        || (context.scope() != null && context.scope().includes(table.table()))) {
      otherwise.run();
      return;
    }
    long sinceMillis = sentMillis(age) - TableState.of(spec).cutoverMillis();
    CatalogView view = dispatcher.catalog().view();
    Table predecessor = view == null ? null : view.catalog().replacedBy(table.table().id());
    TableView replaced =
        view == null || predecessor == null ? null : view.table(predecessor.name());
    if (replaced != null && sinceMillis < LOOKUP_WINDOW_MILLIS) {
      Operation.Write lookup = ItemCalls.operation(write, replaced);
      dispatcher.submit(
          replaced
              .spec(lookup.encodedKey(), lookup, write.terms().inRequest(), context.deadlineNanos())
              .named(named.operation(), age),
          reply -> {
            // The replaced table cannot have applied a write that it does not support. Its size
            // limit may have been higher, but the new table has inherited the used write numbers.
            boolean isNew =
                OperationDispatcher.TABLE_DROPPED.equals(reply)
                    || ClientCore.isRejectedByTable(reply);
            if (isNew) {
              dispatcher.steps().run(context.done(), otherwise);
            } else {
              context.reply(reply);
            }
          });
    } else if (sinceMillis < MARGIN_MILLIS) {
      context.reply(UNKNOWN);
    } else {
      otherwise.run();
    }
  }
}
