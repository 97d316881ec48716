package dev.gamut.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.wire.RequestIntent;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/// One attempt at a call whose steps depend on the table's strategy, such as a read followed by a
/// write with its context.
///
/// Every request of an attempt is bound to the table that its steps were chosen for. If a
/// conversion, restore or rename gives the name to another table, the next request fails without
/// effect, and the call starts again with the new specification.
///
/// @param table sends the requests of this attempt
@CheckReturnValue
record StrategyDependentCall(Table table, TableSpec spec) {
  /// Runs the steps of a call, and runs them again if another table takes the name before they
  /// finish. The steps must not throw after the write that completes the call, because that write
  /// could then be repeated.
  static <T> T run(Table table, RequestIntent intent, Function<StrategyDependentCall, T> steps) {
    long endNanos = table.scheduler().nanoTime() + table.deadline().toNanos();
    Table timed = table;
    dev.gamut.model.Table chosen = table.known();
    while (true) {
      try {
        return steps.apply(
            new StrategyDependentCall(timed.withIntent(intent, chosen.id()), chosen.spec()));
      } catch (GamutException.NoSuchTableException | GamutException.BadRequestException e) {
        chosen = successor(timed, chosen, e);
      }
      long leftNanos = endNanos - table.scheduler().nanoTime();
      if (leftNanos <= 0) {
        throw new GamutException.UnavailableException(
            "not applied: table "
                + table.name()
                + " was converted or replaced during the call, and its deadline passed; retry it");
      }
      timed = table.within(Duration.ofNanos(leftNanos));
    }
  }

  /// Runs steps that have no result, see [#run].
  static void perform(Table table, RequestIntent intent, Consumer<StrategyDependentCall> steps) {
    Boolean unused =
        run(
            table,
            intent,
            attempt -> {
              steps.accept(attempt);
              return true;
            });
  }

  /// Returns the table that has replaced `chosen` under its name. Rethrows `failure` if the table
  /// has not been replaced, or if the catalog cannot be read.
  private static dev.gamut.model.Table successor(
      Table table, dev.gamut.model.Table chosen, GamutException failure) {
    dev.gamut.model.Table current;
    try {
      // A missing table has refreshed the catalog already; a rejection may rest on a stale one.
      current =
          failure instanceof GamutException.NoSuchTableException
              ? table.known()
              : table.described();
    } catch (GamutException.UnavailableException | GamutException.OverloadedException unused) {
      throw failure;
    }
    if (current.id().equals(chosen.id())) {
      throw failure;
    }
    return current;
  }

  /// Returns whether the table retains concurrent values as siblings, so that a write must specify
  /// the values that it replaces.
  boolean keepsSiblings() {
    return ItemConversion.keepsSiblings(spec);
  }

  boolean takesOnlyConditions() {
    return spec.quorums().conditionalOnly();
  }

  /// Returns whether the table retains siblings and can acknowledge an unconditional write without
  /// a majority of its replicas. Conditions are evaluated by a majority, which can miss such a
  /// write.
  boolean writesWithoutMajority() {
    return keepsSiblings() && (spec.quorums().write() < majority() || spec.quorums().sloppy());
  }

  /// Returns whether a linearizable read needs more replicas than a conditional write.
  boolean readsBeyondMajority() {
    return spec.strategy().hasQuorums()
        && !takesOnlyConditions()
        && !spec.quorums().sloppy()
        && GuaranteedCopies.regularReaders(spec) > majority();
  }

  int majority() {
    return spec.replicaCount() / 2 + 1;
  }

  /// Returns options for a read by the table's read quorum, even if its default level is weaker.
  ReadOptions quorumRead() {
    boolean hasQuorum = spec.strategy().hasQuorums() && !takesOnlyConditions();
    return ReadOptions.DEFAULT.quorum(hasQuorum ? spec.quorums().read() : 0);
  }

  /// Returns options for a write that replaces the values that `read` returned, and preserves any
  /// that were written concurrently.
  WriteOptions superseding(ReadResult read) {
    if (!takesOnlyConditions()) {
      return WriteOptions.seen(read.context());
    }
    // The read may precede a conversion, which keeps the latest of several siblings.
    Version version =
        read.item().map(Item::latest).map(item -> item.single().version()).orElse(Version.NONE);
    return WriteOptions.ifVersion(version);
  }
}
