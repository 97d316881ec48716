package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A table under test: its names, keys and recorded calls. Thread-safe.
final class ScratchTable {
  /// Also keeps sums of powers of four exact in a double.
  private static final int WRITES_PER_KEY = 12;

  /// A key and the number of its writes.
  record Slot(String key, AtomicInteger writes, AtomicBoolean isRetired) {
    boolean isCounter() {
      return key.startsWith(TableCallHistory.COUNTER_PREFIX);
    }

    boolean isUsable() {
      return !isRetired.get() && writes.get() < WRITES_PER_KEY;
    }
  }

  final ContractTableSettings settings;
  final ContractTarget target;

  /// The commands that run on this table during the load.
  final Set<Request.Verb> verbs;

  /// The settings after the last command that succeeded.
  volatile ContractTableSettings current;

  /// Every name that the table has or may have had. The last one is current.
  final List<String> names = new CopyOnWriteArrayList<>();

  final List<String> indexes = new CopyOnWriteArrayList<>();
  final WitnessTableGenerator witnesses = new WitnessTableGenerator(this);
  volatile boolean hasLocks;

  private final List<ContractExchange> calls = new ArrayList<>();
  private final AtomicLong numbers = new AtomicLong();
  private final long originNanos;
  private long lastNanos;
  private final Map<Integer, Slot> shared = new HashMap<>();

  ScratchTable(
      String name,
      ContractTableSettings settings,
      Set<Request.Verb> verbs,
      ContractTarget target,
      long originNanos) {
    this.verbs = verbs;
    current = settings;
    this.settings = settings;
    this.target = target;
    this.originNanos = originNanos;
    names.add(name);
  }

  /// Returns a sequence number for a write. The numbers jump once, so that nodes must remember the
  /// early ones as ranges.
  long nextSequence() {
    long number = nextNumber();
    return number < 60 ? number : number + 5_000;
  }

  long nextNumber() {
    return numbers.incrementAndGet();
  }

  Slot newKey(ContractRandomChoices draws) {
    // A sum has no single TTL, and no convergent policy stores both sums and documents.
    boolean canCount =
        settings.isOrdered() && settings.ttlMillis() == 0 && !verbs.contains(Request.Verb.MIGRATE);
    boolean isCounter = settings.policy().equals("counter") || (canCount && draws.chance(0.2));
    return new Slot(
        new RequestVariantGenerator(this, draws)
                .keyPrefix(isCounter ? TableCallHistory.COUNTER_PREFIX : "k")
            + nextNumber(),
        new AtomicInteger(),
        new AtomicBoolean());
  }

  /// Returns one of the keys that all workers use concurrently.
  synchronized Slot sharedKey(int index, ContractRandomChoices draws) {
    return shared.compute(
        index, (_, slot) -> slot != null && slot.isUsable() ? slot : newKey(draws));
  }

  /// Returns the time since the start of the run, never the same twice.
  synchronized long now() {
    lastNanos = Math.max(lastNanos + 1, target.nanoTime() - originNanos);
    return lastNanos;
  }

  /// Sends a request through a driver or, if that cannot express it, another one of its node.
  ContractExchange call(
      Driver driver, Request request, long session, @Nullable ContractExchange basis) {
    target.beforeCall();
    ContractExchange call = record(driver, request, session, basis);
    boolean hasClientId =
        request instanceof Request.NewClient
            || (request instanceof Request.Write write && write.attempt() != null);
    for (Driver other : target.drivers()) {
      if (call.result().status() == ContractStatus.UNSUPPORTED
          && !hasClientId
          && other.node().equals(driver.node())) {
        call = record(other, request, session, basis);
      }
    }
    return call;
  }

  private ContractExchange record(
      Driver driver, Request request, long session, @Nullable ContractExchange basis) {
    long start = now();
    ContractResult result = driver.call(request);
    ContractExchange call =
        new ContractExchange(
            driver.name(), driver.node(), session, request, result, start, now(), basis);
    if (result.status() != ContractStatus.UNSUPPORTED) {
      synchronized (this) {
        calls.add(call);
      }
    }
    return call;
  }

  /// Returns the driver that made a call.
  Driver driverOf(ContractExchange call) {
    return target.drivers().stream()
        .filter(each -> each.name().equals(call.driver()))
        .findFirst()
        .orElseThrow();
  }

  /// Records where the replicas are, and returns their sets.
  List<ContractResult.Item> describe(ContractRandomChoices draws) {
    if (witnesses.exist()) {
      describe(witnesses.name(), draws);
    }
    if (target.hasAllVariants() && hasLocks) {
      describe(AuxiliaryTable.LOCKS.nameFor(""), draws);
    }
    if (target.hasAllVariants() && indexes.contains(TableCallHistory.GLOBAL_INDEX)) {
      describe(AuxiliaryTable.GLOBAL_INDEX.nameFor(names.getLast()), draws);
    }
    return describe(names.getLast(), draws);
  }

  private List<ContractResult.Item> describe(String name, ContractRandomChoices draws) {
    return callAny(new Request.Command(name, Request.Verb.DESCRIBE, Map.of()), draws).items();
  }

  /// Sends a request through a random driver that supports it.
  ContractResult callAny(Request request, ContractRandomChoices draws) {
    List<Driver> drivers = new ArrayList<>(target.drivers());
    ContractResult result = ContractResult.UNSUPPORTED;
    while (result.status() == ContractStatus.UNSUPPORTED && !drivers.isEmpty()) {
      result = call(drivers.remove(draws.below(drivers.size())), request, 0, null).result();
    }
    return result;
  }

  synchronized TableCallHistory history() {
    return new TableCallHistory(
        names.getFirst(),
        settings,
        calls.stream().sorted(Comparator.comparingLong(ContractExchange::start)).toList());
  }
}
