package dev.gamut.simulation.workload.typed;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.client.ChangeConsumer;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.Codec;
import dev.gamut.client.Documents;
import dev.gamut.client.GamutException;
import dev.gamut.client.TransactionTable;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BasicWorkload;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A group of [ChangeConsumer]s, and a writer that increments numbers. Whatever the outcomes of its
/// calls, the changes of each key are 1, 2, 3 and so on.
///
/// A change may be delivered again, but only to a new holder of its partition, and never before all
/// earlier changes of its key were processed. A saved position that covers an unprocessed change
/// shows as such a gap, because consumers often stop, fail and lose their locks.
final class TypedFeed {
  static final String TABLE = "events";

  private static final List<String> KEYS = List.of("k0", "k2", "k3", "k5", "k7");
  private static final Codec<Integer> NUMBERS =
      Codec.of(number -> Value.text(number.toString()), value -> Integer.valueOf(value.asText()));

  private final Map<String, Integer> acknowledged = new TreeMap<>();
  private final Map<String, Integer> processed = new TreeMap<>();

  /// The last change that was processed under each lock. Only looked up.
  private final Map<Holding, Integer> processedByHolder = new HashMap<>();

  /// The position before the first write, or null until it is known. A consumer that starts at the
  /// oldest retained change would silently skip what a small feed has trimmed.
  private @Nullable ChangePosition start;

  /// Whether everything is processed, or a consumer was told that changes are no longer retained.
  private boolean isOver;

  private record Holding(long token, String key) {}

  private void process(ChangeEvent change) {
    String key = change.keyText();
    int number = NUMBERS.decode(change.value().orElseThrow());
    int highest = processed.getOrDefault(key, 0);
    Invariant.check(
        number <= highest + 1,
        "a consumer processes every change: %s goes from %d to %d",
        key,
        highest,
        number);
    processed.put(key, Math.max(highest, number));
    Integer last = processedByHolder.put(new Holding(change.lock().fencingToken(), key), number);
    Invariant.check(
        last == null || number == last + 1,
        "a consumer receives changes in order: %s goes from %s to %d under one lock",
        key,
        String.valueOf(last),
        number);
  }

  /// Increments one key, or two in a transaction, whose changes may share a position.
  final class Writer extends TypedUser {
    private final Documents<Integer> numbers;

    Writer(Setup setup) {
      super(setup);
      numbers = gamut.table(TABLE).as(NUMBERS);
    }

    @Override
    void takeTurn() {
      Status _ = perform(start == null ? this::findStart : this::increment);
    }

    private void findStart() {
      try (Changes changes = gamut.table(TABLE).changes(ChangePosition.NOW)) {
        start = changes.position().partitions().isEmpty() ? null : changes.position();
      }
    }

    private void increment() {
      int index = entropy.below(KEYS.size());
      String key = KEYS.get(index);
      String other = KEYS.get((index + 1) % KEYS.size());
      int number =
          entropy.chance(0.7)
              ? numbers.update(key, 0, old -> old + 1)
              : gamut.inTransaction(
                  Duration.ofNanos(BasicWorkload.TIMEOUT_NANOS),
                  transaction -> {
                    increment(transaction.in(numbers), other);
                    return increment(transaction.in(numbers), key);
                  });
      acknowledged.put(key, number);
    }

    private static int increment(TransactionTable<Integer> table, String key) {
      int number = table.get(key).orElse(0) + 1;
      table.put(key, number);
      return number;
    }

    @Override
    @Nullable String finalFault() {
      isOver |=
          acknowledged.entrySet().stream()
              .allMatch(each -> processed.getOrDefault(each.getKey(), 0) >= each.getValue());
      return isOver
          ? null
          : Text.format("a consumer processes every change: %s of %s", processed, acknowledged);
    }
  }

  /// Runs a consumer, and restarts it now and then. No fault may end its run.
  final class Member extends TypedUser {
    Member(Setup setup) {
      super(setup);
    }

    /// The consumer would create these tables with too few replicas for the disk faults of the run.
    @Override
    void prepare() {
      createLocks();
      create(
          TableSpec.consensus(ChangeConsumer.POSITIONS)
              .withPartitions(1)
              .withReplicas(load.replicas()));
    }

    @Override
    void takeTurn() {
      ChangePosition from = start;
      if (from == null || isOver) {
        return;
      }
      Thread thread = Thread.currentThread();
      long stopNanos = load.nowNanos() + entropy.between(1, 12 * SECOND);
      script(
          () -> {
            while (!isOver && (!load.isRunning() || load.nowNanos() < stopNanos)) {
              sleep(SECOND / 2);
            }
            thread.interrupt();
          });
      try {
        gamut
            .consumer("typed")
            .from(from)
            .withLease(Duration.ofMillis(entropy.between(1_000, 3_000)))
            .run(gamut.table(TABLE), this::handle);
      } catch (GamutException.ChangesGoneException _) {
        isOver = true;
      } catch (GamutException e) {
        throw new IllegalStateException("a consumer survives faults: " + e, e);
      }
      var _ = Thread.interrupted();
    }

    private void handle(ChangeEvent change) {
      if (load.isRunning()) {
        think();
        if (entropy.chance(0.02)) {
          // The consumer continues for a while beside its successor.
          Status _ = attempt(() -> gamut.release(change.lock().claim()));
        }
        if (entropy.chance(0.1)) {
          throw new IllegalStateException("the handler fails");
        }
      }
      process(change);
    }

    /// Runs until the writer's check has passed.
    @Override
    @Nullable String finalFault() {
      takeTurn();
      return null;
    }
  }
}
