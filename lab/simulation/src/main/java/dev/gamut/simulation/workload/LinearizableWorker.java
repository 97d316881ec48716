package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Key;
import dev.gamut.simulation.workload.ItemHistory.Open;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A logical process of the load on a table with one order of writes. All its calls enter the
/// history as operations on one key each: the items of a batch with the times of the batch, and
/// every key that a page of a scan covered, found or not, as a read between the request of the page
/// and its answer.
final class LinearizableWorker extends CallSequence {
  private final ItemOperationGenerator steps;
  private final ItemHistory history;

  LinearizableWorker(Seat seat) {
    super(seat);
    this.steps = new ItemOperationGenerator(load, entropy);
    this.history = new ItemHistory(load);
  }

  @Override
  void single(int dice) {
    String key = load.drawKey();
    Open open = history.open(steps.draw(key, history.known(key)));
    history.finish(open, call(open.step().call()));
  }

  @Override
  void getMany(List<String> drawn) {
    List<Open> opens = new ArrayList<>();
    List<Key> keys = new ArrayList<>();
    for (String key : drawn) {
      opens.add(history.open(steps.get(key)));
      keys.add(Key.of(key));
    }
    callAll(new Call.GetMany(load.table(), keys, terms()), opens);
  }

  @Override
  void putMany(List<String> drawn) {
    List<Open> opens = new ArrayList<>();
    List<Call.Entry> entries = new ArrayList<>();
    for (String key : drawn) {
      ItemOperationGenerator.Step step = steps.drawPut(key, history.known(key));
      if (step.call() instanceof Call.Put put) {
        opens.add(history.open(step));
        entries.add(new Call.Entry(put.key(), put.value(), put.condition()));
      }
    }
    callAll(new Call.PutMany(load.table(), entries, BasicWorkload.TIMEOUT_NANOS), opens);
  }

  private void callAll(Call batch, List<Open> opens) {
    List<Reply> replies = callBatch(batch, opens.size());
    for (int i = 0; i < opens.size(); i++) {
      history.finish(opens.get(i), replies.get(i));
    }
  }

  private static ReadTerms terms() {
    return ReadTerms.within(BasicWorkload.TIMEOUT_NANOS);
  }

  /// Which keys a page covers is known when it is there; what it might cover is opened before.
  @Override
  Consumer<Reply> scanning(ScanRange range, PageRequest page) {
    List<Open> opens = new ArrayList<>();
    for (String key : load.keysFrom(range, page.resume())) {
      opens.add(history.open(steps.get(key)));
    }
    return reply -> scanned(range, page.resume(), opens, reply);
  }

  private void scanned(ScanRange range, @Nullable Bytes start, List<Open> opens, Reply reply) {
    if (!(reply instanceof Reply.Page(var rows, var resume))) {
      opens.forEach(open -> open.pending().fail("no page", load.nowNanos()));
      return;
    }
    Map<String, ItemOperationGenerator.Seen> found = new HashMap<>();
    for (Reply.Row row : rows) {
      found.put(row.key().partitionKey().toUtf8(), ItemOperationGenerator.Seen.of(row.item()));
    }
    for (Open open : opens) {
      String key = open.step().key();
      boolean isCovered =
          (start == null || load.isFrom(start, key))
              && (resume == null || !load.isFrom(resume, key));
      if (found.containsKey(key) || isCovered) {
        history.saw(open, found.getOrDefault(key, ItemOperationGenerator.NOTHING));
      } else {
        open.pending().fail("beyond the page", load.nowNanos());
      }
      found.remove(key);
    }
    if (!found.isEmpty()) {
      throw new IllegalStateException("a page of " + range + " holds other keys: " + found);
    }
  }
}
