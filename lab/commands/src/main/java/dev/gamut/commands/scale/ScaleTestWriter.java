package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes or deletes items as fast as the cluster accepts them, and repeats each write until it is
/// acknowledged. The statistics cover all calls of one instance. Not thread-safe.
final class ScaleTestWriter {
  private static final double WRITE_SECONDS_MAX = 2;
  private static final int BATCH_ITEMS = 400;
  private static final int BATCHES_IN_FLIGHT = 6;
  private static final int DELETES_IN_FLIGHT = 256;
  private static final WriteTerms TERMS = WriteTerms.within(Duration.ofSeconds(30).toNanos());
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(20);

  private final Gamut gamut;
  private final String table;
  private final Consumer<String> progress;
  private long longestNanos;
  private long overloaded;
  private long failed;
  private @Nullable Reply lastFailure;

  private record Completion(List<Integer> items, Reply reply, long nanos) {}

  ScaleTestWriter(Gamut gamut, String table, Consumer<String> progress) {
    this.gamut = gamut;
    this.table = table;
    this.progress = progress;
  }

  /// Puts the items from `first` to `end`, exclusive.
  void put(int first, int end) throws IOException, InterruptedException {
    run(first, end, BATCH_ITEMS, BATCHES_IN_FLIGHT, items -> putCall(items, 0));
  }

  /// Like [#put], with the values of other items.
  void putWrongValues(int first, int end) throws IOException, InterruptedException {
    run(first, end, BATCH_ITEMS, BATCHES_IN_FLIGHT, items -> putCall(items, 1));
  }

  void delete(int first, int end) throws IOException, InterruptedException {
    run(first, end, 1, DELETES_IN_FLIGHT, this::deleteCall);
  }

  /// Reports the statistics, and fails the run if a write was slow, had an unknown outcome or found
  /// the table unavailable. The duration of a write includes the client's own retries.
  void check(ScaleTestReport report, String step) {
    report.require(table, step + ": longest write", longestSeconds(), "s", WRITE_SECONDS_MAX);
    report.require(table, step + ": unknown or unavailable", (double) failed, "writes", 0);
    report.add(table, step + ": rejected as overloaded", (double) overloaded, "writes");
  }

  private double longestSeconds() {
    return longestNanos / 1e9;
  }

  private Call putCall(List<Integer> items, int offset) {
    List<Call.Entry> entries =
        items.stream()
            .map(
                item ->
                    Call.Entry.of(
                        ScaleTestDataset.key(item), ScaleTestDataset.value(item + offset)))
            .toList();
    return new Call.PutMany(table, entries, TERMS);
  }

  private Call deleteCall(List<Integer> items) {
    return new Call.Delete(
        table, ScaleTestDataset.key(items.getFirst()), new Condition.Always(), TERMS);
  }

  private void run(
      int first, int end, int batchItems, int inFlightMax, Function<List<Integer>, Call> calls)
      throws IOException, InterruptedException {
    BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
    Deque<List<Integer>> retries = new ArrayDeque<>();
    int next = first;
    int inFlight = 0;
    long lastSuccess = System.nanoTime();
    long lastProgress = lastSuccess;
    while (next < end || inFlight > 0 || !retries.isEmpty()) {
      if (inFlight < inFlightMax && (next < end || !retries.isEmpty())) {
        List<Integer> items = retries.poll();
        if (items == null) {
          items = IntStream.range(next, Math.min(end, next + batchItems)).boxed().toList();
          next += items.size();
        }
        send(items, calls.apply(items), completions);
        inFlight++;
        continue;
      }
      Completion completion = completions.take();
      inFlight--;
      List<Integer> again = unacknowledged(completion);
      long now = System.nanoTime();
      if (again.size() < completion.items().size()) {
        lastSuccess = now;
      } else if (now - lastSuccess > PATIENCE.toNanos()) {
        throw new IOException("writes to " + table + " keep failing: " + lastFailure);
      }
      if (!again.isEmpty()) {
        retries.add(again);
      }
      if (now - lastProgress > PROGRESS_INTERVAL.toNanos()) {
        lastProgress = now;
        reportProgress(next - first, end - first);
      }
    }
  }

  private void send(List<Integer> items, Call call, BlockingQueue<Completion> completions) {
    long began = System.nanoTime();
    var _ =
        gamut
            .send(call)
            .exceptionally(Reply.Broken::new)
            .thenAccept(
                reply -> completions.add(new Completion(items, reply, System.nanoTime() - began)));
  }

  private List<Integer> unacknowledged(Completion completion) {
    longestNanos = Math.max(longestNanos, completion.nanos());
    List<Integer> again = new ArrayList<>();
    for (int i = 0; i < completion.items().size(); i++) {
      Reply reply =
          completion.reply() instanceof Reply.Many(var all) ? all.get(i) : completion.reply();
      if (reply instanceof Reply.Written(Outcome.Applied _, _)) {
        continue;
      }
      again.add(completion.items().get(i));
      lastFailure = reply;
      if (reply instanceof Reply.Failed(var why) && why.reason() == Failure.Reason.OVERLOADED) {
        overloaded++;
      } else {
        failed++;
      }
    }
    return again;
  }

  private void reportProgress(int sent, int total) {
    progress.accept(
        Text.format(
            "%s: %,d of %,d writes; the longest took %.2f s%s",
            table,
            sent,
            total,
            longestSeconds(),
            lastFailure == null ? "" : "; last failure: " + lastFailure));
  }
}
