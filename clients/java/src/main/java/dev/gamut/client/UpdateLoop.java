package dev.gamut.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Performs a read-modify-write of one item. It writes on the condition that the item is unchanged,
/// and repeats until that succeeds or the deadline passes.
///
/// Only a write that was certainly rejected is followed by another. An unknown outcome is thrown as
/// an exception: the client has already retried that write under its operation ID, and a new write
/// could be applied in addition to it.
///
/// Each call runs as a [StrategyDependentCall], so it starts again if a migration replaces the
/// table.
@CheckReturnValue
final class UpdateLoop {
  /// The longest wait for replicas whose responses an update prefers, but does not require.
  private static final Duration OPTIONAL_WAIT_MAX = Duration.ofSeconds(4);

  private static final RarePath CONFLICT = new RarePath("client.update-conflict");

  private final Table table;
  private final Key key;
  private final long endNanos;
  private long beganNanos;
  private final ConflictRetryBackoff pauses;

  /// The last merge of siblings that this call has written; null before the first.
  private @Nullable Value merged;

  /// Whether a linearizable read has failed that needs more than a majority of the replicas.
  private boolean lacksReplicas;

  UpdateLoop(Table table, Key key) {
    this.table = table;
    this.pauses = new ConflictRetryBackoff(table.scheduler(), Long.MAX_VALUE);
    this.key = Invariant.requireGiven(key, "key");
    beganNanos = table.scheduler().nanoTime();
    endNanos = beganNanos + table.deadline().toNanos();
  }

  /// Replaces a value with one that is computed from it, normally with a conditional write that a
  /// majority of the replicas decides.
  ///
  /// If `merge` is given, two cases use an unconditional write instead, which can create siblings:
  /// a multi-leader table, and a table whose writes need no majority while none responds.
  ///
  /// @param merge combines two siblings; null if the caller resolves siblings itself
  /// @param change receives the current value and returns the new one, or empty to write nothing
  Optional<Value> update(
      @Nullable BinaryOperator<Value> merge, Function<Optional<Value>, Optional<Value>> change) {
    RequestIntent intent = merge == null ? RequestIntent.EXPLICIT : RequestIntent.MERGE;
    return StrategyDependentCall.run(table, intent, attempt -> update(attempt, merge, change));
  }

  private Optional<Value> update(
      StrategyDependentCall attempt,
      @Nullable BinaryOperator<Value> merge,
      Function<Optional<Value>, Optional<Value>> change) {
    RequestRules.Rejection rejection = RequestRules.readModifyWrite(attempt.spec(), merge != null);
    if (rejection != null) {
      throw new GamutException.BadRequestException(rejection.response().message());
    }
    if (merge != null && attempt.spec().strategy().isOfSites()) {
      return updateSeen(attempt, merge, change);
    }
    ItemReplacementCall replacement = table.replacement();
    if (merge == null || !attempt.writesWithoutMajority()) {
      return decide(attempt, merge, change);
    }
    if (replacement.isMajorityAway()) {
      return updateSeen(attempt, merge, change);
    }

    ReadResult found;
    try {
      found = readLatest(attempt, optionalWait());
    } catch (GamutException.UnavailableException e) {
      replacement.majorityIsAway();
      return updateSeen(attempt, merge, change);
    }
    return decide(attempt, found, merge, change);
  }

  /// Updates a value without a majority, replacing only the values that were read. Concurrent
  /// writes remain as siblings, to be merged by a later read or update.
  private Optional<Value> updateSeen(
      StrategyDependentCall attempt,
      BinaryOperator<Value> merge,
      Function<Optional<Value>, Optional<Value>> change) {
    ReadResult found = read(attempt);
    List<Item.Sibling> siblings = found.siblings();
    Optional<Value> before =
        siblings.isEmpty() ? Optional.empty() : Optional.of(fold(siblings, merge));
    Optional<Value> changed = change.apply(before).map(value -> kept(value, siblings));
    if (changed.isPresent()
        && !isWritten(attempt, changed.get(), WriteOptions.seen(found.context()))) {
      // Only a table with ordered writes rejects a context, so this one has been converted.
      pause();
      return update(merge, change);
    }
    return changed;
  }

  /// Updates a value with a conditional write, and retries after conflicts. It reads at the
  /// `linearizable` level, because a quorum read can miss a recent conditional write.
  private Optional<Value> decide(
      StrategyDependentCall attempt,
      @Nullable BinaryOperator<Value> merge,
      Function<Optional<Value>, Optional<Value>> change) {
    return decide(attempt, readLatest(attempt, left()), merge, change);
  }

  private Optional<Value> decide(
      StrategyDependentCall attempt,
      ReadResult first,
      @Nullable BinaryOperator<Value> merge,
      Function<Optional<Value>, Optional<Value>> change) {
    for (ReadResult found = first; ; found = readLatest(attempt, left())) {
      if (found.siblings().size() > 1 && (merge != null || !differ(found.siblings()))) {
        mergeOnce(attempt, found, merge);
        continue;
      }
      List<Item.Sibling> siblings = found.siblings();
      Optional<Value> changed = change.apply(found.value()).map(value -> kept(value, siblings));
      if (changed.isEmpty() || isReplaced(attempt, found, changed.get())) {
        return changed;
      }
      pause();
    }
  }

  private boolean isReplaced(StrategyDependentCall attempt, ReadResult found, Value value) {
    WriteOptions unchanged = WriteOptions.ifVersion(found.version()).within(left());
    return !CONFLICT.isTaken() && ItemReplacementCall.putIf(attempt, key, value, unchanged);
  }

  /// Merges the key's siblings into one value, and returns the key's resulting value.
  Optional<Value> merge(BinaryOperator<Value> operator) {
    try {
      return StrategyDependentCall.run(
          table, RequestIntent.INTERNAL, attempt -> merge(attempt, operator));
    } catch (GamutException e) {
      // Once a merged value is written, a failure to look for newer siblings does not undo that.
      if (merged == null || e instanceof GamutException.UnknownOutcomeException) {
        throw e;
      }
      return Optional.of(merged);
    }
  }

  private Optional<Value> merge(StrategyDependentCall attempt, BinaryOperator<Value> operator) {
    while (true) {
      ReadResult found = read(attempt);
      if (found.siblings().size() < 2) {
        return found.value();
      }
      mergeOnce(attempt, found, operator);
    }
  }

  /// Replaces the siblings that were read with their merge. Concurrent writes remain as new
  /// siblings, so the caller must read again. It backs off before returning, except after the first
  /// successful merge.
  private void mergeOnce(
      StrategyDependentCall attempt, ReadResult found, @Nullable BinaryOperator<Value> operator) {
    Value value = kept(fold(found.siblings(), operator), found.siblings());
    boolean isFirst = merged == null;
    boolean isWritten = isWritten(attempt, value, WriteOptions.seen(found.context()));
    if (isWritten) {
      merged = value;
    }
    if (!isFirst || !isWritten) {
      pause();
    }
  }

  /// Replaces the key's current value, including all siblings.
  void replace(StrategyDependentCall attempt, Value value) {
    if (attempt.takesOnlyConditions()) {
      Optional<Value> unused = decide(attempt, null, unused2 -> Optional.of(value));
      return;
    }
    while (!isWritten(attempt, value, replacing(attempt))) {
      pause();
    }
  }

  private WriteOptions replacing(StrategyDependentCall attempt) {
    return attempt.keepsSiblings()
        ? WriteOptions.seen(read(attempt).context())
        : WriteOptions.DEFAULT;
  }

  /// Replaces the values that a read returned. If the table stores only one value per key and the
  /// key has been written since, the new value is merged with the current one.
  ///
  /// @param merge combines the two values; null to throw an exception instead
  void replace(ReadResult read, Value value, @Nullable BinaryOperator<Value> merge) {
    StrategyDependentCall.perform(
        table, RequestIntent.REPLACE, attempt -> replace(attempt, read, value, merge));
  }

  private void replace(
      StrategyDependentCall attempt,
      ReadResult read,
      Value value,
      @Nullable BinaryOperator<Value> merge) {
    Value wanted = kept(value, read.siblings());
    Value next = wanted;
    ReadResult seen = read;
    while (!isWritten(attempt, next, attempt.superseding(seen))) {
      if (merge == null) {
        throw new ConcurrentModificationException(
            Text.format(
                    "not applied: '%s' of table %s was modified after it was read; read it"
                        + " again, or set a",
                    key, table.name())
                + " merge function with merging()");
      }
      pause();
      seen = readLatest(attempt, left());
      // What was there at the last try may be gone, and must not come back.
      next = wanted;
      for (Item.Sibling other : seen.siblings()) {
        next = kept(merge.apply(other.value(), next), seen.siblings());
      }
    }
  }

  /// Returns a new value with the TTL of the values that it replaces, unless it has its own. Among
  /// siblings, the longest TTL applies.
  private static Value kept(Value value, List<Item.Sibling> before) {
    if (value.ttlMillis() != 0 || before.isEmpty()) {
      return value;
    }
    long longest = 0;
    for (Item.Sibling sibling : before) {
      if (!sibling.value().expires()) {
        return value.withTtl(Value.FOREVER);
      }
      longest = Math.max(longest, sibling.value().ttlMillis());
    }
    return value.withTtl(longest);
  }

  /// Combines siblings into one value.
  ///
  /// @param operator merges two values; not called if all values are equal
  static Value fold(List<Item.Sibling> siblings, @Nullable BinaryOperator<Value> operator) {
    List<Value> different = different(siblings);
    Value folded = different.getFirst();
    for (Value next : different.subList(1, different.size())) {
      Value merged = Invariant.requireGiven(operator, "operator").apply(folded, next);
      folded = Invariant.requireGiven(merged, "the result of the merge function");
    }
    return folded;
  }

  /// Returns whether siblings have different values, and so need a merge function. Equal siblings
  /// arise when two clients merge the same values concurrently, or when one repeats a write whose
  /// outcome was unknown.
  static boolean differ(List<Item.Sibling> siblings) {
    return siblings.size() > 1 && different(siblings).size() > 1;
  }

  private static List<Value> different(List<Item.Sibling> siblings) {
    List<Value> different = new ArrayList<>();
    for (Item.Sibling sibling : siblings) {
      if (different.stream().noneMatch(sibling.value()::isSameAs)) {
        different.add(sibling.value());
      }
    }
    return different;
  }

  /// Reads the value that a conditional write will find. Like that write, it proceeds with a
  /// majority if the further replicas that a linearizable read needs are unreachable.
  private ReadResult readLatest(StrategyDependentCall attempt, Duration timeout) {
    beganNanos = table.scheduler().nanoTime();
    ReadOptions linearizable = ReadOptions.DEFAULT.at(Level.linearizable());
    if (!attempt.readsBeyondMajority()) {
      return attempt.table().get(key, linearizable.within(timeout));
    }
    if (!lacksReplicas) {
      try {
        return attempt.table().get(key, linearizable.within(optionalWait()));
      } catch (GamutException.UnavailableException e) {
        lacksReplicas = true;
        beganNanos = table.scheduler().nanoTime();
      }
    }
    ReadOptions majority =
        ReadOptions.DEFAULT.quorum(attempt.majority()).within(shorter(timeout, left()));
    return attempt.table().withIntent(RequestIntent.INTERNAL, null).get(key, majority);
  }

  private Duration optionalWait() {
    return shorter(OPTIONAL_WAIT_MAX, left().dividedBy(3).plusNanos(1));
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private ReadResult read(StrategyDependentCall attempt) {
    beganNanos = table.scheduler().nanoTime();
    return attempt.table().get(key, attempt.quorumRead().within(left()));
  }

  private boolean isWritten(StrategyDependentCall attempt, Value value, WriteOptions options) {
    if (attempt.keepsSiblings()
        && options.condition() instanceof Condition.Seen
        && Defect.IGNORE_REJECTED_UPDATE.isPlanted()) {
      boolean unused = ItemReplacementCall.isApplied(table.put(key, value, options.within(left())));
      return true;
    }
    return ItemReplacementCall.isApplied(attempt.table().put(key, value, options.within(left())));
  }

  private Duration left() {
    long left = endNanos - table.scheduler().nanoTime();
    if (left <= 0) {
      throw late();
    }
    return Duration.ofNanos(left);
  }

  private GamutException late() {
    return new GamutException.UnavailableException(
        Text.format(
                "not applied: '%s' of table %s was modified concurrently %d times;"
                    + " increase the deadline,",
                key, table.name(), pauses.count())
            + " or spread the writes over more keys");
  }

  private void pause() {
    if (!pauses.sleepBeforeRetry(beganNanos, endNanos)) {
      throw late();
    }
  }
}
