package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The basic load of a leaderless or multi-leader table.
///
/// On conditional keys, clients compete in Paxos rounds, and their calls enter the linearizability
/// history. The other keys receive the volume of writes that replication, repair and tombstone
/// collection need to reach their invariants. The results of such calls are checked on the tables
/// of [dev.gamut.simulation.workload.contract.ContractLoad].
final class ConvergentWorker extends CallSequence {
  private final ItemOperationGenerator steps;
  private final ItemHistory history;
  private final Map<String, Context> contexts = new HashMap<>();

  ConvergentWorker(Seat seat) {
    super(seat);
    steps = new ItemOperationGenerator(load, entropy);
    history = new ItemHistory(load);
    load.rivals.put(seat.process().machine(), this);
  }

  @Override
  void single(int dice) {
    String key = load.drawKey();
    if (load.isConditional(key)) {
      compete(rival -> rival.propose(key));
      propose(key);
    } else if (dice < 42) {
      get(key);
    } else {
      if (load.hasAtomicReads()) {
        compete(rival -> rival.get(key));
      }
      Condition condition = drawCondition(key);
      record(
          key,
          call(
              dice < 75
                  ? new Call.Put(
                      load.table(),
                      Key.of(key),
                      nextValue(),
                      condition,
                      BasicWorkload.TIMEOUT_NANOS)
                  : new Call.Delete(
                      load.table(), Key.of(key), condition, BasicWorkload.TIMEOUT_NANOS)));
    }
  }

  /// Sometimes starts a call on every client while this worker's next call is in flight.
  private void compete(Consumer<ConvergentWorker> action) {
    if (!entropy.chance(0.2)) {
      return;
    }
    for (ConvergentWorker rival : load.rivals.values()) {
      long delayNanos = entropy.below(2 * MILLI);
      if (rival != this) {
        rival.atOnce(() -> rival.later(delayNanos, () -> rival.script(() -> action.accept(rival))));
      }
    }
  }

  private void propose(String key) {
    ItemHistory.Open open = history.open(steps.drawDecided(key, history.known(key)));
    history.finish(open, call(open.step().call()));
  }

  private void get(String key) {
    record(key, call(new Call.Get(load.table(), Key.of(key), drawTerms())));
  }

  @Override
  void getMany(List<String> keys) {
    callAll(keys, new Call.GetMany(load.table(), keys.stream().map(Key::of).toList(), drawTerms()));
  }

  @Override
  void putMany(List<String> drawn) {
    List<String> keys = drawn.stream().filter(key -> !load.isConditional(key)).toList();
    List<Call.Entry> entries =
        keys.stream()
            .map(key -> new Call.Entry(Key.of(key), nextValue(), drawCondition(key)))
            .toList();
    if (!keys.isEmpty()) {
      callAll(keys, new Call.PutMany(load.table(), entries, BasicWorkload.TIMEOUT_NANOS));
    }
  }

  @Override
  Consumer<Reply> scanning(ScanRange range, PageRequest page) {
    return reply -> {
      if (reply instanceof Reply.Page(List<Reply.Row> rows, _)) {
        rows.forEach(
            row -> Invariant.check(!row.item().live().isEmpty(), "a row without values: %s", row));
      }
    };
  }

  private ReadTerms drawTerms() {
    Level level = load.hasAtomicReads() && entropy.chance(0.5) ? Level.atomic() : Level.OF_TABLE;
    return new ReadTerms(level, false, BasicWorkload.TIMEOUT_NANOS);
  }

  private Condition drawCondition(String key) {
    Context context = contexts.get(key);
    return context == null || entropy.chance(0.35)
        ? new Condition.Always()
        : new Condition.Seen(context);
  }

  private Value nextValue() {
    return Value.text(load.nextText(entropy));
  }

  private void callAll(List<String> keys, Call batch) {
    List<Reply> replies = callBatch(batch, keys.size());
    for (int i = 0; i < keys.size(); i++) {
      record(keys.get(i), replies.get(i));
    }
  }

  private void record(String key, Reply reply) {
    load.settled();
    if (reply instanceof Reply.Read || reply instanceof Reply.Written(Outcome.Applied _, _)) {
      load.succeeded(1);
    }
    if (reply instanceof Reply.Read(Item item, _) && item != null) {
      contexts.put(key, Context.of(item));
    }
  }
}
