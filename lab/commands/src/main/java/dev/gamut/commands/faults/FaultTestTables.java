package dev.gamut.commands.faults;

import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Row;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.JavaApi;
import dev.gamut.commands.faults.workload.FaultTestTableContents;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Creates, reads and drops the test's tables, and retries while nodes fail. Thread-safe.
public final class FaultTestTables {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /// Of the items with this partition key, only the elements of collections are data. A Redis
  /// executor changes the others in the background, also after a restore.
  private static final String REDIS_ITEMS = "@redis";

  private final Gamut gamut;

  FaultTestTables(Gamut gamut) {
    this.gamut = gamut;
  }

  void create(TableSpec spec) throws IOException, InterruptedException {
    retry("creating table " + spec.name(), () -> gamut.openTable(spec));
  }

  public Table describe(String name) throws IOException, InterruptedException {
    Table table = retry("reading the catalog", gamut::catalog).table(name);
    if (table == null) {
      throw new IOException("table " + name + " is not in the catalog");
    }
    return table;
  }

  public List<String> names() throws IOException, InterruptedException {
    return retry("listing tables", gamut::tables).stream().map(TableSpec::name).toList();
  }

  /// Returns the values of each partition key, with one value for each item and sibling.
  public Map<String, List<String>> scan(String name) throws IOException, InterruptedException {
    return retry(
        "scanning table " + name,
        () -> {
          Map<String, List<String>> items = new TreeMap<>();
          for (Row row : gamut.table(name).scan()) {
            if (!row.keyText().equals(REDIS_ITEMS) || row.sortKeyText().startsWith("data/")) {
              List<String> values = items.computeIfAbsent(row.keyText(), _ -> new ArrayList<>());
              row.siblings()
                  .forEach(sibling -> values.add(FaultTestTableContents.textOf(sibling.value())));
            }
          }
          return items;
        });
  }

  /// Returns the items of all tables, by table.
  public Map<String, Map<String, List<String>>> scanAll() throws IOException, InterruptedException {
    Map<String, Map<String, List<String>>> tables = new TreeMap<>();
    for (String name : names()) {
      tables.put(name, scan(name));
    }
    return tables;
  }

  public boolean hasUnfinishedRestore() throws IOException, InterruptedException {
    return !TableRestore.unfinished(retry("reading the catalog", gamut::catalog)).isEmpty();
  }

  void dropAll() throws IOException, InterruptedException {
    for (String name : names()) {
      drop(name);
    }
  }

  public void drop(String name) throws IOException, InterruptedException {
    retry(
        "dropping table " + name,
        () -> {
          try {
            gamut.dropTable(name);
          } catch (GamutException.NoSuchTableException _) {
            // An earlier attempt dropped it.
          }
          return name;
        });
  }

  private static <T> T retry(String task, Supplier<T> call)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + FaultTestCliRunner.TIMEOUT.toNanos();
    AtomicReference<T> result = new AtomicReference<>();
    while (true) {
      FaultTestResponse response =
          JavaApi.call(
              () -> {
                result.set(call.get());
                return FaultTestResponse.found(null);
              });
      if (response.isAcknowledged()) {
        return Objects.requireNonNull(result.get());
      }
      if (!response.isTransient() || System.nanoTime() - deadline >= 0) {
        throw new IOException(task + " was " + response);
      }
      Thread.sleep(RETRY_DELAY);
    }
  }
}
