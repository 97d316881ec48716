package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// The base class of the basic load's workers, which make one call at a time with a pause before
/// each. Most calls access one item; the others are batches and scans.
abstract class CallSequence extends LogicalProcess {
  static final int BATCH_MAX = 4;
  private static final int SINGLE = 85;

  CallSequence(Seat seat) {
    super(seat, seat.entropy());
  }

  /// @param dice below [#SINGLE]: which kind
  abstract void single(int dice);

  abstract void getMany(List<String> keys);

  abstract void putMany(List<String> keys);

  /// A page of a scan is about to be asked for.
  ///
  /// @return hears the answer
  abstract Consumer<Reply> scanning(ScanRange range, PageRequest page);

  final void begin() {
    script(this::use);
  }

  private void use() {
    awaitTurn(2 * load.meanPauseNanos());
    while (load.isRunning()) {
      if (load.created()) {
        next();
      }
      awaitTurn(2 * load.meanPauseNanos());
    }
  }

  /// From wherever.
  final void atOnce(Runnable task) {
    seat.process().loops().getFirst().post(task);
  }

  private void next() {
    int dice = entropy.below(100);
    if (dice < SINGLE) {
      single(dice);
    } else if (dice < 89) {
      getMany(drawKeys());
    } else if (dice < 93) {
      putMany(drawKeys());
    } else {
      ScanRange range = load.drawRange();
      scan(range, PageRequest.first(1 + entropy.below(BATCH_MAX)));
    }
  }

  /// Reads a page, and the next one, until the range is done.
  private void scan(ScanRange range, PageRequest first) {
    PageRequest page = first;
    while (page != null) {
      Consumer<Reply> answered = scanning(range, page);
      ReadTerms terms = ReadTerms.within(BasicWorkload.TIMEOUT_NANOS);
      Reply reply = call(new Call.Scan(load.table(), range, page, terms));
      load.settled();
      load.succeeded(reply instanceof Reply.Page ? 1 : 0);
      answered.accept(reply);
      Bytes resume = load.isRunning() && reply instanceof Reply.Page(_, Bytes next) ? next : null;
      page = resume == null ? null : page.after(resume);
    }
  }

  private List<String> drawKeys() {
    List<String> all = load.keys();
    int first = entropy.below(all.size());
    int count = 1 + entropy.below(Math.min(BATCH_MAX, all.size()));
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(all.get((first + i) % all.size()));
    }
    return keys;
  }

  /// Counts the call as one of the load.
  final Reply call(Call call) {
    load.called();
    return await(call);
  }

  /// The reply to each item of a batch.
  final List<Reply> callBatch(Call batch, int count) {
    Reply reply = call(batch);
    return reply instanceof Reply.Many(var each) ? each : Collections.nCopies(count, reply);
  }
}
