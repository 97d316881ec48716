package dev.gamut.contract.generator;

import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.driver.Target;
import dev.gamut.contract.history.Auxiliary;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import dev.gamut.contract.history.TableHistory;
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
      return key.startsWith(TableHistory.COUNTER_PREFIX);
    }

    boolean isUsable() {
      return !isRetired.get() && writes.get() < WRITES_PER_KEY;
    }
  }

  final Settings settings;
  final Target target;

  /// The commands that run on this table during the load.
  final Set<Request.Verb> verbs;

  /// The settings after the last command that succeeded.
  volatile Settings current;

  /// Every name that the table has or may have had. The last one is current.
  final List<String> names = new CopyOnWriteArrayList<>();

  final List<String> indexes = new CopyOnWriteArrayList<>();
  final Witnesses witnesses = new Witnesses(this);
  volatile boolean hasLocks;

  private final List<Exchange> calls = new ArrayList<>();
  private final AtomicLong numbers = new AtomicLong();
  private final long originNanos;
  private long lastNanos;
  private final Map<Integer, Slot> shared = new HashMap<>();

  ScratchTable(
      String name, Settings settings, Set<Request.Verb> verbs, Target target, long originNanos) {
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

  Slot newKey(Draws draws) {
    // A sum has no single TTL, and no convergent policy stores both sums and documents.
    boolean canCount =
        settings.isOrdered() && settings.ttlMillis() == 0 && !verbs.contains(Request.Verb.MIGRATE);
    boolean isCounter = settings.policy().equals("counter") || (canCount && draws.chance(0.2));
    return new Slot(
        new Variants(this, draws).keyPrefix(isCounter ? TableHistory.COUNTER_PREFIX : "k")
            + nextNumber(),
        new AtomicInteger(),
        new AtomicBoolean());
  }

  /// Returns one of the keys that all workers use concurrently.
  synchronized Slot sharedKey(int index, Draws draws) {
    return shared.compute(
        index, (_, slot) -> slot != null && slot.isUsable() ? slot : newKey(draws));
  }

  /// Returns the time since the start of the run, never the same twice.
  synchronized long now() {
    lastNanos = Math.max(lastNanos + 1, target.nanoTime() - originNanos);
    return lastNanos;
  }

  /// Sends a request through a driver or, if that cannot express it, another one of its node.
  Exchange call(Driver driver, Request request, long session, @Nullable Exchange basis) {
    target.beforeCall();
    Exchange call = record(driver, request, session, basis);
    boolean hasClientId =
        request instanceof Request.NewClient
            || (request instanceof Request.Write write && write.attempt() != null);
    for (Driver other : target.drivers()) {
      if (call.result().status() == Status.UNSUPPORTED
          && !hasClientId
          && other.node().equals(driver.node())) {
        call = record(other, request, session, basis);
      }
    }
    return call;
  }

  private Exchange record(Driver driver, Request request, long session, @Nullable Exchange basis) {
    long start = now();
    Result result = driver.call(request);
    Exchange call =
        new Exchange(driver.name(), driver.node(), session, request, result, start, now(), basis);
    if (result.status() != Status.UNSUPPORTED) {
      synchronized (this) {
        calls.add(call);
      }
    }
    return call;
  }

  /// Returns the driver that made a call.
  Driver driverOf(Exchange call) {
    return target.drivers().stream()
        .filter(each -> each.name().equals(call.driver()))
        .findFirst()
        .orElseThrow();
  }

  /// Records where the replicas are, and returns their sets.
  List<Result.Item> describe(Draws draws) {
    if (witnesses.exist()) {
      describe(witnesses.name(), draws);
    }
    if (target.hasAllVariants() && hasLocks) {
      describe(Auxiliary.LOCKS.nameFor(""), draws);
    }
    if (target.hasAllVariants() && indexes.contains(TableHistory.GLOBAL_INDEX)) {
      describe(Auxiliary.GLOBAL_INDEX.nameFor(names.getLast()), draws);
    }
    return describe(names.getLast(), draws);
  }

  private List<Result.Item> describe(String name, Draws draws) {
    return callAny(new Request.Command(name, Request.Verb.DESCRIBE, Map.of()), draws).items();
  }

  /// Sends a request through a random driver that supports it.
  Result callAny(Request request, Draws draws) {
    List<Driver> drivers = new ArrayList<>(target.drivers());
    Result result = Result.UNSUPPORTED;
    while (result.status() == Status.UNSUPPORTED && !drivers.isEmpty()) {
      result = call(drivers.remove(draws.below(drivers.size())), request, 0, null).result();
    }
    return result;
  }

  synchronized TableHistory history() {
    return new TableHistory(
        names.getFirst(),
        settings,
        calls.stream().sorted(Comparator.comparingLong(Exchange::start)).toList());
  }
}
