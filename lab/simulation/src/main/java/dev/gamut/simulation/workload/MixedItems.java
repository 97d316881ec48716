package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.LogicalProcess.Seat;
import dev.gamut.simulation.world.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Two ordered tables in which all features meet on the same items. [MixedWriter]s send every kind
/// of write and retry it, and a [SlowFeedReader] checks the change feed against their [ItemLog],
/// also across conversions.
final class MixedItems {
  /// Has a change feed and indexes.
  static final String ORDERS = "orders";

  static final List<String> TABLES = List.of(ORDERS, "invoices");
  private static final IndexSpec LOCAL_INDEX = IndexSpec.local("local", "g");
  private static final IndexSpec GLOBAL_INDEX = IndexSpec.global("global", "g");

  final ItemLog log = new ItemLog();

  /// Shared by all clients, so that it includes every acknowledged write.
  final SessionMarks session = new SessionMarks(SessionToken.EMPTY);

  private final boolean hasGlobalIndex;
  private final boolean isConverted;

  private final SimulatedWorld world;
  private final RandomSource entropy;
  private final TableSpecs specs;
  private final Duration retention;
  private boolean isStarted;

  /// The position before the first write; null until the tables exist.
  private @Nullable ChangePosition feedStart;

  MixedItems(SimulatedWorld world, RunParameters shape) {
    this.world = world;
    entropy = world.entropy("mixed items");
    specs = new TableSpecs(shape, entropy);
    isConverted = shape.hasTravellingTables(world);
    hasGlobalIndex = entropy.chance(0.4);
    // With a short retention, changes are trimmed while a consumer pauses.
    retention = entropy.chance(0.25) ? Duration.ofSeconds(3) : Duration.ofDays(1);
  }

  void start(Seat seat, List<String> addresses) {
    String client = seat.process().machine().name();
    new MixedWriter(seat, this, addresses, world.entropy("mixed writer of " + client)).start();
    if (isStarted) {
      return;
    }
    isStarted = true;
    new Administrator(seat).start();
    new SlowFeedReader(seat, this, addresses, world.entropy("slow feed reader")).start();

    if (isConverted) {
      RandomSource own = world.entropy("mixed conversions");
      new ConversionLoop(seat, own, TABLES, table -> drawn(table.name(), 4), () -> {}).begin();
    }
  }

  /// Waits until the tables exist, and returns the start of the change feed.
  ChangePosition awaitTables(LogicalProcess process) {
    while (true) {
      ChangePosition start = feedStart;
      if (start != null) {
        return start;
      }
      process.sleep(50 * LogicalProcess.MILLI);
    }
  }

  private TableSpec drawn(String name, int partitionsMax) {
    TableSpec kind = specs.ordered(name);
    return name.equals(ORDERS)
        ? specs.partitioned(kind.withChanges(retention), partitionsMax)
        : specs.partitioned(kind, 2);
  }

  /// Creates the tables, and later their indexes, which are thus built during writes.
  private final class Administrator extends LogicalProcess {
    Administrator(Seat seat) {
      super(seat, MixedItems.this.entropy);
    }

    void start() {
      script(
          () -> {
            TABLES.forEach(table -> retry(() -> create(drawn(table, 8))));
            retry(this::findFeedStart);
            sleepUpTo(4 * SECOND);
            retry(() -> create(ORDERS, LOCAL_INDEX));
            if (hasGlobalIndex) {
              createGlobalIndex();
            }
          });
    }

    /// A position that omits a partition would silently skip what has been trimmed there.
    private boolean findFeedStart() {
      ChangeReader reader = follow(ORDERS, ChangePosition.NOW);
      Reply reply = await(done -> reader.nextOrNone(0, done));
      reader.close();
      if (reply instanceof Reply.Changes page && !page.position().partitions().isEmpty()) {
        feedStart = page.position();
      }
      return feedStart != null;
    }

    private void createGlobalIndex() {
      ConversionLoop.startJobs(this, ORDERS);
      retry(() -> create(ORDERS, GLOBAL_INDEX));
    }

    private void retry(BooleanSupplier step) {
      while (!step.getAsBoolean() && (load.isRunning() || feedStart == null)) {
        sleep(200 * MILLI);
      }
    }
  }
}
