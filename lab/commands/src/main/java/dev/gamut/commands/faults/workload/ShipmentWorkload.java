package dev.gamut.commands.faults.workload;

import dev.gamut.base.Json;
import dev.gamut.client.Changes;
import dev.gamut.client.DistributedLock;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.commands.faults.client.FaultTestApi;
import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.JavaApi;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Shipments, which are written under a distributed lock with its fencing token. Each must appear
/// in the table, its change feed, a local index and a global index. Some writes are reservations
/// with a TTL, which must expire.
public final class ShipmentWorkload implements Workload {
  private static final String TABLE = "shipments";
  private static final String RESERVATION = "reservation-";
  private static final String DEPOT = "north";
  private static final List<IndexSpec> INDEXES =
      List.of(IndexSpec.local("local", "depot"), IndexSpec.global("global", "depot"));
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration CONVERGENCE = Duration.ofSeconds(30);
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final FaultTestFindings findings;
  private final WorkloadWriteOutcomes log;
  private final Table table;
  private final DistributedLock lock;

  public ShipmentWorkload(FaultTestClients clients, FaultTestFindings findings) {
    this.findings = findings;
    log = new WorkloadWriteOutcomes("shipment", findings);
    table = clients.gamut().table(TABLE);
    lock = clients.gamut().lock(TABLE).withLease(LEASE);
  }

  @Override
  public List<TableSpec> tables() {
    return List.of(TableSpec.consensus(TABLE).withPartitions(2).withChanges(Duration.ofDays(1)));
  }

  @Override
  public void load() {
    INDEXES.forEach(table.within(CATCH_UP_TIMEOUT)::openIndex);
  }

  @Override
  public List<User> users() {
    User shipper = new User("shipments/java", _ -> ship());
    return List.of(shipper, shipper, new User("reservations/java", this::reserve));
  }

  private boolean ship() throws InterruptedException {
    String id = log.begin("java");
    FaultTestResponse response =
        JavaApi.call(
            () -> {
              try (HeldLock held = lock.acquire(FaultTestApi.TIMEOUT)) {
                String json = Json.write(Map.of("depot", DEPOT));
                return JavaApi.response(
                    table.putJson(id, json, WriteOptions.DEFAULT.fencedBy(held)));
              }
            });
    log.end(id, response);
    return response.isAcknowledged();
  }

  private boolean reserve(RandomGenerator random) throws InterruptedException {
    String key = RESERVATION + random.nextInt();
    return JavaApi.call(() -> JavaApi.response(table.put(key, "", WriteOptions.expiringAfter(TTL))))
        .isAcknowledged();
  }

  @Override
  public void verify(FaultTestTableContents contents) {
    log.verify(shipments(contents.table(TABLE).keySet().stream()), contents);
  }

  private static List<String> shipments(Stream<String> keys) {
    return keys.filter(key -> !key.startsWith(RESERVATION)).toList();
  }

  @Override
  public void checkHistory(Path directory) throws IOException, InterruptedException {
    log.save(directory);
    Table patient = table.within(CATCH_UP_TIMEOUT);
    long stopped = System.nanoTime();
    List<String> stored = shipments(patient.scan().stream().map(Row::keyText));
    log.verify(
        changes(), new FaultTestTableContents("the change feed", Map.of(), stopped, stopped));
    for (IndexSpec index : INDEXES) {
      Supplier<List<String>> query =
          () -> patient.query(index.name()).equalTo(DEPOT).stream().map(Row::keyText).toList();
      if (index.scope() == IndexSpec.Scope.GLOBAL) {
        await(
            () -> new HashSet<>(query.get()).containsAll(stored), stopped + CONVERGENCE.toNanos());
      }
      log.verify(
          query.get(),
          new FaultTestTableContents("the " + index.name() + " index", Map.of(), stopped, stopped));
    }
    BooleanSupplier areExpired = () -> !patient.scanPrefix(RESERVATION).iterator().hasNext();
    await(areExpired, stopped + TTL.plus(CLOCK_SKEW).toNanos());
    if (!areExpired.getAsBoolean()) {
      findings.violation("not-expired", "a reservation has outlived its TTL");
    }
  }

  private List<String> changes() {
    List<String> keys = new ArrayList<>();
    try (Changes changes = table.changes(ChangePosition.START)) {
      long deadline = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
      while (!changes.isCaughtUp() && System.nanoTime() - deadline < 0) {
        changes.poll(POLL_INTERVAL).ifPresent(change -> keys.add(change.keyText()));
      }
    }
    return shipments(keys.stream());
  }

  /// Waits until the condition is satisfied or the deadline has passed.
  private static void await(BooleanSupplier condition, long deadlineNanos)
      throws InterruptedException {
    while (!condition.getAsBoolean() && System.nanoTime() - deadlineNanos < 0) {
      Thread.sleep(POLL_INTERVAL);
    }
  }
}
