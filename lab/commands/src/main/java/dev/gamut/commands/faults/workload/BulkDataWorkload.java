package dev.gamut.commands.faults.workload;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.JavaApi;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// The bulk of the data: incompressible values, half in a consensus table and half in a leaderless
/// one. Each value is a function of its key. Users read and rewrite random items, which keeps the
/// stores compacting and their caches turning over.
public final class BulkDataWorkload implements Workload {
  private static final List<String> TABLES = List.of("invoices", "photos");
  private static final int VALUE_BYTES = 16 << 10;
  private static final int BATCH_ITEMS = 64;
  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(2);

  private final FaultTestClients clients;
  private final FaultTestFindings findings;

  /// What each table must contain, in the form of [FaultTestTableContents].
  private final Map<String, List<String>> expected = new TreeMap<>();

  private final int items;

  /// @param mebibytes the size of the values of both tables together
  public BulkDataWorkload(FaultTestClients clients, FaultTestFindings findings, int mebibytes) {
    this.clients = clients;
    this.findings = findings;
    items = Math.toIntExact(((long) mebibytes << 20) / VALUE_BYTES / TABLES.size());
    for (int number = 0; number < items; number++) {
      expected.put(key(number), List.of(FaultTestTableContents.textOf(value(number))));
    }
  }

  private static String key(int number) {
    return "attachment-" + number;
  }

  private static Value value(int number) {
    byte[] bytes = new byte[VALUE_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return Value.bytes(Bytes.wrap(bytes));
  }

  @Override
  public List<TableSpec> tables() {
    return List.of(
        TableSpec.consensus(TABLES.getFirst()).withPartitions(2),
        TableSpec.leaderless(TABLES.getLast()).withPartitions(2).lastWriterWins());
  }

  @Override
  public void load() throws IOException, InterruptedException {
    for (String name : TABLES) {
      Table table = clients.gamut().table(name).within(LOAD_TIMEOUT);
      for (int first = 0; first < items; first += BATCH_ITEMS) {
        Map<Key, Value> batch = new HashMap<>();
        for (int number = first; number < Math.min(items, first + BATCH_ITEMS); number++) {
          batch.put(Key.of(key(number)), value(number));
        }
        FaultTestResponse response =
            FaultTestClients.retry(() -> JavaApi.call(() -> putAll(table, batch)), LOAD_TIMEOUT);
        if (!response.isAcknowledged()) {
          throw new IOException("loading table " + name + " was " + response);
        }
      }
    }
  }

  private static FaultTestResponse putAll(Table table, Map<Key, Value> batch) {
    return table.putAll(batch, WriteOptions.DEFAULT).stream()
        .map(result -> JavaApi.response(result.get()))
        .filter(response -> !response.isAcknowledged())
        .findFirst()
        .orElse(FaultTestResponse.found(null));
  }

  @Override
  public List<User> users() {
    return TABLES.stream()
        .map(name -> new User(name + "/java", random -> rewrite(name, random.nextInt(items))))
        .toList();
  }

  private boolean rewrite(String name, int number) throws InterruptedException {
    Table table = clients.gamut().table(name);
    FaultTestResponse response =
        JavaApi.call(
            () -> {
              if (!table.get(key(number)).value().equals(Optional.of(value(number)))) {
                findings.violation("wrong-value", "a read of " + key(number) + " in " + name);
              }
              return JavaApi.response(table.put(Key.of(key(number)), value(number)));
            });
    if (!response.isExpected()) {
      findings.violation("unexpected-error", "rewriting an item of " + name + " was " + response);
    }
    return response.isAcknowledged();
  }

  @Override
  public void verify(FaultTestTableContents contents) {
    for (String name : TABLES) {
      Map<String, List<String>> found = contents.table(name);
      if (!found.equals(expected)) {
        findings.violation(
            "lost-write",
            Text.format(
                "%s in %s differs from what was loaded, and has %,d of %,d items",
                name, contents.source(), found.size(), items));
      }
    }
  }

  @Override
  public void checkHistory(Path directory) {}
}
