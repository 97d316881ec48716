package dev.gamut.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.gamut.base.Defect;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.RequestIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Replaces or deletes the current value of a key, under any replication strategy.
///
/// In a table that retains siblings, a put replaces only the values that its context covers, so the
/// key is read first. Each table handle uses one instance, which also remembers whether a majority
/// of the replicas was recently unreachable.
@CheckReturnValue
final class ItemReplacementCall {
  /// After a majority of the replicas has failed to respond, how long updates that can do without a
  /// majority skip waiting for one.
  private static final long AWAY_NANOS = 10_000_000_000L;

  private static final long VISIBLE_NANOS_MAX = 1_000_000_000;

  private final BlockingApiScheduler scheduler;

  /// When a majority of the replicas last failed to respond; null if that has not happened.
  private volatile @Nullable Long awaySinceNanos;

  ItemReplacementCall(BlockingApiScheduler scheduler) {
    this.scheduler = scheduler;
  }

  void put(Table table, Key key, Value value) {
    UpdateLoop loop = new UpdateLoop(table, key);
    StrategyDependentCall.perform(
        table, RequestIntent.REPLACE, attempt -> loop.replace(attempt, value));
  }

  /// Replaces the current values of up to 1,000 keys with the same value.
  void putAll(Table table, List<Key> keys, Value value) {
    Set<Key> left = new LinkedHashSet<>(keys);
    StrategyDependentCall.perform(
        table, RequestIntent.REPLACE, attempt -> putBatch(attempt, left, value));
    left.forEach(key -> put(table, key, value));
  }

  /// Writes the value to the keys in `left` as one batch, and removes from `left` those whose
  /// writes were applied.
  private static void putBatch(StrategyDependentCall attempt, Set<Key> left, Value value) {
    if (attempt.takesOnlyConditions() || left.isEmpty()) {
      return;
    }
    List<Key> keys = List.copyOf(left);
    List<WriteOptions> replacing =
        attempt.keepsSiblings()
            ? attempt.table().getAll(keys, attempt.quorumRead()).stream()
                .map(read -> WriteOptions.seen(read.get().context()))
                .toList()
            : Collections.nCopies(keys.size(), WriteOptions.DEFAULT);
    List<Call.Entry> entries = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      entries.add(new Call.Entry(keys.get(i), value, replacing.get(i).condition()));
    }
    List<PerItem<WriteResult>> results = attempt.table().putAll(entries, WriteOptions.DEFAULT);
    for (int i = 0; i < keys.size(); i++) {
      if (results.get(i) instanceof PerItem.Done<WriteResult> done && isApplied(done.get())) {
        left.remove(keys.get(i));
      }
    }
    for (PerItem<WriteResult> result : results) {
      // Throws what kept an item from being written.
      WriteResult unused = result.get();
    }
  }

  void delete(Table table, Key key) {
    StrategyDependentCall.perform(
        table,
        RequestIntent.REPLACE,
        attempt -> requireKnown(attempt.table().delete(key, deleting(attempt))));
  }

  /// Deletes several keys concurrently.
  void deleteAll(Table table, List<Key> keys) {
    StrategyDependentCall.perform(
        table,
        RequestIntent.REPLACE,
        attempt -> {
          AsyncTable async = attempt.table().async();
          List<CompletableFuture<WriteResult>> sent =
              keys.stream().map(key -> async.delete(key, deleting(attempt))).toList();
          try {
            sent.forEach(each -> requireKnown(await(each)));
          } catch (GamutException.InterruptedCallException e) {
            sent.forEach(each -> each.cancel(false));
            throw e;
          }
        });
  }

  private WriteResult await(CompletableFuture<WriteResult> sent) {
    try {
      return scheduler.get(sent);
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException(
          "interrupted while waiting for the response; a write may still be applied");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof GamutException failure ? failure : new IllegalStateException(e);
    }
  }

  /// Returns the options for a delete. A table that accepts only conditional writes needs the
  /// condition that the key exists; failing that condition also counts as success.
  private static WriteOptions deleting(StrategyDependentCall attempt) {
    return attempt.takesOnlyConditions() ? WriteOptions.ifPresent() : WriteOptions.DEFAULT;
  }

  /// Deletes the values that a read returned. A value that was written since then remains, which is
  /// not an error.
  void delete(Table table, Key key, ReadResult read) {
    StrategyDependentCall.perform(
        table,
        RequestIntent.REPLACE,
        attempt -> {
          if (!wouldDeleteLaterWrite(attempt, key, read)) {
            requireKnown(attempt.table().delete(key, attempt.superseding(read)));
          }
        });
  }

  /// Returns whether deleting the values of a read could also remove a later write. That can happen
  /// in a last-writer-wins table, where a delete also wins against values that its context does not
  /// cover.
  private static boolean wouldDeleteLaterWrite(
      StrategyDependentCall attempt, Key key, ReadResult read) {
    Context context = read.context();
    return attempt.spec().quorums().conflict() == ConflictPolicy.LAST_WRITER_WINS
        && attempt.table().get(key, attempt.quorumRead()).siblings().stream()
            .anyMatch(
                found ->
                    !context.seen().covers(found.dot())
                        && found.version().time().compareTo(context.time()) >= 0);
  }

  boolean isMajorityAway() {
    Long since = awaySinceNanos;
    return since != null && scheduler.nanoTime() - since < AWAY_NANOS;
  }

  void majorityIsAway() {
    awaySinceNanos = scheduler.nanoTime();
  }

  /// Writes a value conditionally, and then waits briefly until later reads are certain to see it.
  ///
  /// @return whether the write was applied
  boolean putIf(Table table, Key key, Value value, WriteOptions options) {
    return StrategyDependentCall.run(
        table, RequestIntent.EXPLICIT, attempt -> putIf(attempt, key, value, options));
  }

  static boolean putIf(StrategyDependentCall attempt, Key key, Value value, WriteOptions options) {
    WriteResult result = attempt.table().put(key, value, options);
    if (result instanceof WriteResult.Applied(Version version, var unused)) {
      awaitVisible(attempt, key, version);
    }
    return isApplied(result);
  }

  /// Waits briefly until a conditional write is visible to every read quorum. A majority has
  /// accepted the write, but a quorum read can still miss it until an `atomic` read has returned
  /// it. If too few replicas respond, this returns without an error, because the write was applied
  /// and must not appear to have failed.
  private static void awaitVisible(StrategyDependentCall attempt, Key key, Version decided) {
    TableSpec spec = attempt.spec();
    Table table = attempt.table().withIntent(RequestIntent.INTERNAL, null);
    boolean mayLag =
        !spec.strategy().ordersWrites()
            && !spec.quorums().conditionalOnly()
            && !spec.quorums().sloppy();
    long time = Math.min(VISIBLE_NANOS_MAX, table.deadline().toNanos());
    ReadOptions atomic = ReadOptions.DEFAULT.at(Level.atomic()).within(Duration.ofNanos(time));
    if (mayLag && Defect.FAIL_AFTER_APPLIED_WRITE.isPlanted()) {
      ReadResult unused = table.get(key, atomic);
    }
    long end = table.scheduler().nanoTime() + time;
    while (mayLag && table.scheduler().nanoTime() < end) {
      try {
        mayLag = !table.get(key, atomic).context().seen().covers(decided.dot());
      } catch (GamutException unused) {
        // An exception would tell the caller that nothing changed.
        return;
      }
    }
  }

  /// Returns true for a write that was applied, and false for one whose condition did not hold.
  ///
  /// @throws GamutException.UnknownOutcomeException if it may have been applied
  static boolean isApplied(WriteResult result) {
    return switch (result) {
      case WriteResult.Applied unused -> true;
      case WriteResult.Rejected unused -> false;
      case WriteResult.Unknown(Outcome.Cause cause, var unused) ->
          throw new GamutException.UnknownOutcomeException(cause);
    };
  }

  /// Throws if the outcome of a delete is unknown. A rejected delete counts as a success, because
  /// the value that it was to remove no longer exists.
  private static void requireKnown(WriteResult deleted) {
    boolean unused = isApplied(deleted);
  }
}
