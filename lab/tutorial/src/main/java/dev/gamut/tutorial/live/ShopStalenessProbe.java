package dev.gamut.tutorial.live;

import dev.gamut.base.Text;
import dev.gamut.client.Codec;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Table;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import dev.gamut.tutorial.live.LabTableMetrics.Ending;
import dev.gamut.tutorial.live.LabTables.LabTable;
import dev.gamut.tutorial.live.ShopCustomers.ConfirmedOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Measures how old what customers read is. One item of each table gets a higher number ten times a
/// second, from a node that is in reach of the others; clients in all sites read it.
final class ShopStalenessProbe implements AutoCloseable {
  /// No key of the shop begins so.
  static final String KEY = "~lab";

  private static final String ORDERS = "orders";
  private static final long WRITE_PAUSE_MILLIS = 100;
  private static final long READ_PAUSE_MILLIS = 250;
  private static final Duration DEADLINE = Duration.ofMillis(800);

  /// What a level came to in a site, at the last try.
  record LevelReading(String site, String level, Ending ending, long staleMillis, long micros) {}

  private final Map<String, Gamut> clients;
  private final LabTables tables;
  private final Supplier<String> writingSite;
  private final Supplier<Optional<ConfirmedOrder>> lastOrder;
  private final Map<String, LevelReading> readings = new TreeMap<>();
  private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();

  /// @param clients one in each site, by its name
  /// @param writingSite where to write now
  /// @param lastOrder the last that a customer was told of
  ShopStalenessProbe(
      Map<String, Gamut> clients,
      LabTables tables,
      Supplier<String> writingSite,
      Supplier<Optional<ConfirmedOrder>> lastOrder) {
    this.clients = clients;
    this.tables = tables;
    this.writingSite = writingSite;
    this.lastOrder = lastOrder;
  }

  /// @param compared the table on which all levels are tried, a consensus one
  void begin(String compared) {
    for (LabTable table : tables.all()) {
      workers.execute(() -> repeat(WRITE_PAUSE_MILLIS, () -> write(table)));
      for (String site : clients.keySet()) {
        workers.execute(() -> repeat(READ_PAUSE_MILLIS, () -> read(site, table)));
      }
    }
    clients.forEach(
        (site, client) -> {
          Table table = client.table(compared).within(DEADLINE);
          Table ofSession = client.session().table(compared).within(DEADLINE);
          workers.execute(() -> level(site, "eventual", table, Level.eventual()));
          workers.execute(() -> level(site, "session", ofSession, Level.session()));
          workers.execute(() -> level(site, "linearizable", table, Level.linearizable()));
        });
  }

  private static void repeat(long pauseMillis, Runnable step) {
    try {
      while (true) {
        try {
          step.run();
        } catch (GamutException.ClosedException _) {
          return;
        } catch (GamutException _) {
          // Not done, or nobody knows: what the next reads find tells how old they are.
        }
        TimeUnit.MILLISECONDS.sleep(pauseMillis);
      }
    } catch (InterruptedException _) {
      // The lab ends.
    }
  }

  private void write(LabTable table) {
    Gamut client = clients.get(writingSite.get());
    if (client == null || table.name().equals(ORDERS)) {
      return;
    }
    Table written = client.table(table.name()).within(DEADLINE);
    long value;
    if (table.spec().quorums().conflict() == ConflictPolicy.COUNTER) {
      value = written.counter(KEY).add(1);
    } else {
      value = System.currentTimeMillis();
      written.as(new StampCodec(table.name())).put(KEY, value);
    }
    long now = System.currentTimeMillis();
    table.stamps().acknowledged(value, now);
    table.figures().wrote(now);
  }

  private void read(String site, LabTable table) {
    Gamut client = clients.get(site);
    if (client == null) {
      return;
    }
    Table read = client.table(table.name()).within(DEADLINE);
    long stale =
        table.name().equals(ORDERS)
            ? staleOrder(read)
            : stale(table, read.get(KEY), System.currentTimeMillis());
    table.figures().read(site, stale, System.currentTimeMillis());
  }

  /// Each order is written once. A site that does not have the last one yet is behind since then.
  private long staleOrder(Table read) {
    Optional<ConfirmedOrder> last = lastOrder.get();
    long begun = System.currentTimeMillis();
    return last.isEmpty() || read.get(last.get().id()).isPresent()
        ? 0
        : begun - last.get().atMillis();
  }

  /// Where concurrent numbers stand beside each other, the highest is known there.
  private static long stale(LabTable table, ReadResult found, long begunMillis) {
    long value =
        found.siblings().stream()
            .mapToLong(sibling -> StampCodec.number(sibling.value()))
            .max()
            .orElse(0);
    return table.stamps().staleMillis(value, begunMillis);
  }

  /// A number in the form of what else a table has, and such that it changes no sum of the shop.
  ///
  /// @param table its name
  record StampCodec(String table) implements Codec<Long> {
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    @Override
    public Value encode(Long number) {
      return switch (table) {
        case "stock", "payments" ->
            Value.document(Text.format("{\"added\":%1$d,\"left\":%1$d}", number));
        case "carts" -> Value.document(Text.format("{\"lines\":{\"lab\":\"%d\"}}", number));
        case "sessions" -> Value.document(Text.format("\"%d\"", number));
        default -> Value.text(Long.toString(number));
      };
    }

    @Override
    public Long decode(Value value) {
      return number(value);
    }

    static long number(Value value) {
      Matcher found = NUMBER.matcher(value.asText());
      return found.find() ? Long.parseLong(found.group()) : 0;
    }
  }

  private void level(String site, String name, Table table, Level level) {
    LabTable known = tables.table(table.name());
    ReadOptions options = ReadOptions.DEFAULT.at(level).within(DEADLINE);
    repeat(
        2 * READ_PAUSE_MILLIS,
        () -> {
          long begun = System.nanoTime();
          long begunMillis = System.currentTimeMillis();
          Ending ending = Ending.ANSWERED;
          long staleMillis = 0;
          try {
            staleMillis = stale(known, table.get(KEY, options), begunMillis);
          } catch (GamutException.ClosedException closed) {
            throw closed;
          } catch (GamutException failure) {
            ending = LabTables.endingOf(failure);
          }
          long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begun);
          synchronized (readings) {
            readings.put(
                site + " " + name, new LevelReading(site, name, ending, staleMillis, micros));
          }
        });
  }

  List<LevelReading> readings() {
    synchronized (readings) {
      return new ArrayList<>(readings.values());
    }
  }

  @Override
  public void close() {
    workers.shutdownNow();
  }
}
