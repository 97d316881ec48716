package dev.gamut.commands.scale;

import dev.gamut.bench.ClosedLoop;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;

/// Compares gets of random keys of a whole table with gets of 10,000 keys, which stay in the nodes'
/// caches. The operating system's page cache is not limited.
final class PointReadMeasurement {
  private static final int CLIENTS = 64;
  private static final int CACHED_KEYS = 10_000;
  private static final int ROUNDS = 3;
  private static final ReadTerms TERMS = ReadTerms.within(Duration.ofSeconds(30).toNanos());

  private final ScaleTestCluster testbed;
  private final String table;
  private final int items;
  private final Duration round;
  private long seed;

  PointReadMeasurement(ScaleTestCluster testbed, String table, int items) {
    this.testbed = testbed;
    this.table = table;
    this.items = items;
    round = Duration.ofMillis(Math.clamp(items / 200, 200, 5_000));
  }

  void run() throws IOException, InterruptedException {
    testbed.report().progress(table + ": get");
    int cachedKeys = Math.min(items, CACHED_KEYS);
    rate(items, round.multipliedBy(4));
    double[] all = new double[ROUNDS];
    double[] cached = new double[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      all[i] = rate(items, round);
      // The previous round has evicted the cached keys.
      rate(cachedKeys, round.multipliedBy(2));
      cached[i] = rate(cachedKeys, round);
    }
    testbed.report().add(table, "get: all keys", median(all), "per s");
    testbed.report().add(table, "get: 10,000 keys", median(cached), "per s");
    testbed.report().add(table, "get: ratio", median(all) / median(cached), "");
  }

  private double rate(int keys, Duration duration) throws IOException, InterruptedException {
    LoadResult result =
        ClosedLoop.run(
            new LoadPlan(CLIENTS, keys, ScaleTestDataset.VALUE_BYTES_MEAN, duration, seed++),
            (_, key) ->
                testbed
                    .gamut()
                    .send(new Call.Get(table, ScaleTestDataset.key(key), TERMS))
                    .thenApply(reply -> reply instanceof Reply.Read(var item, _) && item != null));
    if (result.failures() > 0) {
      throw new IOException("gets from " + table + " failed: " + result);
    }
    return result.perSecond();
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }
}
