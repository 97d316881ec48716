package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// A log of a table with few keys and clients, so that its entries meet: writes with and without
/// conditions, transactions at each step, repetitions, used ids, fences, and changes that are kept
/// or not.
final class RandomLog {
  private static final Condition ALWAYS = new Condition.Always();
  private static final PartitionId OTHER = new PartitionId(6);
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000);
  private static final int KEYS = 8;

  private final RandomSource entropy;
  private final PartitionDescriptor partition;
  private final List<Bytes> commands = new ArrayList<>();
  private final List<TransactionId> transactions = new ArrayList<>();
  private final Queue<Command> planned = new ArrayDeque<>();
  private final long[] sequences = new long[3];

  RandomLog(long seed, PartitionDescriptor partition) {
    this.entropy = RandomSource.seeded(seed);
    this.partition = partition;
  }

  List<LogEntry> entries(int count) {
    List<LogEntry> entries = new ArrayList<>();
    for (int index = 1; index <= count; index++) {
      Bytes command =
          !planned.isEmpty() && entropy.chance(0.5)
              ? planned.remove().encode()
              : entropy.chance(0.05) && !commands.isEmpty()
                  ? commands.get(entropy.below(commands.size()))
                  : (index > count / 2 ? command().retainingFences() : command()).encode();
      commands.add(command);
      entries.add(new LogEntry(index, 1, HybridTime.ofMillis(10L * index), command));
    }
    return entries;
  }

  private Command command() {
    int client = entropy.below(sequences.length);
    long sequence = entropy.chance(0.03) ? sequences[client] : ++sequences[client];
    long lowest = Math.max(1, sequence - entropy.below(5));
    OperationId id = new OperationId(client + 1, Math.max(1, sequence), lowest, NEVER);
    return switch (entropy.below(20)) {
      case 0, 1, 2, 3, 4, 5 -> new Command(1, id, write(key(), true));
      case 6, 7, 8, 9 -> prepare(id);
      case 10, 11, 12, 13, 14 -> finish();
      case 15, 16 ->
          new Command(1, id, new Operation.OfTransaction(new TransactionRequest.Decide(steps())));
      case 17 -> decide(id);
      case 18 ->
          new Command(
              1,
              id,
              new Operation.OfTransaction(
                  new TransactionRequest.Abort(request(), Outcome.Aborted.COLLISION)));
      default -> {
        long millis = entropy.chance(0.3) ? 0 : 500;
        boolean isKeysOnly = entropy.chance(0.4);
        boolean omitsOldValues = !isKeysOnly && entropy.chance(0.4);
        yield new Command(
            1, OperationId.NONE, new Operation.KeepChanges(millis, isKeysOnly, omitsOldValues));
      }
    };
  }

  private int request() {
    return 1 + entropy.below(3);
  }

  private Command prepare(OperationId id) {
    long attempt = entropy.below(3);
    TransactionRequest request =
        new TransactionRequest.Prepare(OTHER, request(), steps(), List.of(), attempt);
    TransactionId transaction = TransactionId.of(id, request.request());
    transactions.add(transaction);
    Command prepare = new Command(1, id, new Operation.OfTransaction(request));
    if (attempt == 2) {
      // The attempt is released and retried, so that its record is stored and deleted twice.
      planned.add(ending(new TransactionRequest.Release(transaction, attempt)));
      planned.add(prepare);
      planned.add(ending(new TransactionRequest.Finish(transaction, true)));
    }
    return prepare;
  }

  private static Command ending(TransactionRequest request) {
    return new Command(1, OperationId.NONE, new Operation.OfTransaction(request));
  }

  private Command decide(OperationId id) {
    TransactionRequest.Decide request =
        new TransactionRequest.Decide(steps(), List.of(OTHER), request());
    transactions.add(TransactionId.of(id, request.request()));
    return new Command(1, id, new Operation.OfTransaction(request));
  }

  private Command finish() {
    if (transactions.isEmpty()) {
      return new Command(1, OperationId.NONE, new Operation.KeepChanges(500, false));
    }
    TransactionId id = transactions.remove(entropy.below(transactions.size()));
    if (!transactions.isEmpty() && entropy.chance(0.3)) {
      List<TransactionId> both = List.of(id, transactions.removeLast());
      return ending(new TransactionRequest.FinishAll(both)).asRevisedStep();
    }
    TransactionRequest request =
        entropy.chance(0.1)
            ? new TransactionRequest.Forget(List.of(id))
            : new TransactionRequest.Finish(id, entropy.chance(0.8));
    return ending(request);
  }

  private List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    for (int key = entropy.below(3); key < KEYS; key += 1 + entropy.below(4)) {
      Bytes encodedKey = encoded(key);
      Operation.@Nullable Write write = entropy.chance(0.3) ? null : write(encodedKey, false);
      Condition read = entropy.chance(0.7) ? ALWAYS : condition();
      steps.add(new Step(steps.size(), partition.table(), encodedKey, read, write));
    }
    return steps;
  }

  private Bytes key() {
    return encoded(entropy.below(KEYS));
  }

  private static Bytes encoded(int key) {
    return Key.of("k" + key).encodedKey(PartitionBy.RANGE);
  }

  private Operation.Write write(Bytes encodedKey, boolean isAlone) {
    Condition condition =
        entropy.chance(0.7)
            ? ALWAYS
            : entropy.chance(0.3)
                ? new Condition.Fenced("lock" + entropy.below(4), 1 + entropy.below(9), ALWAYS)
                : condition();
    return switch (entropy.below(isAlone ? 6 : 5)) {
      case 0 -> new Operation.Delete(encodedKey, condition);
      case 1 -> new Operation.Update(encodedKey, condition, Change.add("n", 1), 1_000);
      default -> new Operation.Put(encodedKey, condition, value());
    };
  }

  private Condition condition() {
    return entropy.chance(0.5) ? new Condition.Present() : new Condition.Absent();
  }

  private Value value() {
    String text = "x".repeat(entropy.below(90));
    Value value = Value.document("{\"n\":" + entropy.below(9) + ",\"t\":\"" + text + "\"}");
    return entropy.chance(0.3) ? value.withTtl(entropy.between(1, 200)) : value;
  }
}
