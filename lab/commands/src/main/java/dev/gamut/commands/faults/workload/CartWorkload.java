package dev.gamut.commands.faults.workload;

import dev.gamut.client.Documents;
import dev.gamut.client.core.Call;
import dev.gamut.commands.faults.client.CallHook;
import dev.gamut.commands.faults.client.FaultTestApi;
import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.JavaApi;
import dev.gamut.commands.faults.client.WriteIdDocument;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// The shopping carts: `Documents.update` with a merge function, which every strategy accepts. Each
/// update adds one line, and several users share each cart.
public final class CartWorkload implements Workload {
  public static final String TABLE = "carts";

  private static final String STALLED = "updates stalled across a conversion";
  private static final int USERS = 4;

  /// Users move on to other carts after this many updates, which keeps the carts small.
  private static final int UPDATES_PER_CART = 20;

  private static final int ACTIVE_CARTS = 2;
  private static final Duration SLOW_TIMEOUT = Duration.ofMinutes(4);

  private final FaultTestFindings findings;
  private final WorkloadWriteOutcomes log;
  private final Documents<WriteIdDocument> carts;

  public CartWorkload(FaultTestClients clients, FaultTestFindings findings) {
    this.findings = findings;
    log = new WorkloadWriteOutcomes("cart", findings);
    carts = clients.gamut().table(TABLE).as(WriteIdDocument.class).merging(WriteIdDocument::union);
  }

  @Override
  public List<TableSpec> tables() {
    return List.of(TableSpec.leaderless(TABLE).withPartitions(2));
  }

  @Override
  public List<User> users() {
    return Collections.nCopies(USERS, new User("carts/java", this::shop));
  }

  private boolean shop(RandomGenerator random) throws InterruptedException {
    int cart = log.size() / UPDATES_PER_CART + random.nextInt(ACTIVE_CARTS);
    return addLine("cart-" + cart, FaultTestApi.TIMEOUT);
  }

  private boolean addLine(String key, Duration timeout) throws InterruptedException {
    String id = log.begin("java");
    FaultTestResponse response =
        JavaApi.call(
            () -> {
              carts.within(timeout).update(key, WriteIdDocument.EMPTY, cart -> cart.with(id));
              return FaultTestResponse.found(null);
            });
    log.end(id, response);
    return response.isAcknowledged();
  }

  /// Begins three updates that stall until the table is converted. Two stall between their read and
  /// their write, and another user changes the cart of the first. The third stalls after its write,
  /// if the client reads it back.
  @Override
  public Continuation beforeConversion(String table) throws InterruptedException {
    if (!table.equals(TABLE)) {
      return () -> {};
    }
    String contended = "contended-" + log.size();
    CountDownLatch converted = new CountDownLatch(1);
    Predicate<List<Call>> atWrite = calls -> calls.getLast() instanceof Call.Put;
    Predicate<List<Call>> afterWrite =
        calls ->
            calls.getLast() instanceof Call.Get
                && calls.stream().anyMatch(Call.Put.class::isInstance);
    long stalledBefore = findings.countOf(STALLED);
    List<Thread> slowUsers =
        List.of(
            beginSlowUpdate(contended, atWrite, converted),
            beginSlowUpdate("quiet-" + log.size(), atWrite, converted),
            beginSlowUpdate("written-" + log.size(), afterWrite, converted));
    if (findings.countOf(STALLED) == stalledBefore) {
      findings.violation("no-progress", "no update of a cart reached its write");
    }
    return () -> {
      try {
        addLine(contended, SLOW_TIMEOUT);
      } finally {
        converted.countDown();
      }
      for (Thread user : slowUsers) {
        user.join();
      }
    };
  }

  /// Returns when the update has stalled or ended.
  ///
  /// @param stalls receives the requests of the update, the last of which is about to be sent
  private Thread beginSlowUpdate(String key, Predicate<List<Call>> stalls, CountDownLatch converted)
      throws InterruptedException {
    addLine(key, SLOW_TIMEOUT);
    CountDownLatch stalled = new CountDownLatch(1);
    List<Call> calls = new ArrayList<>();
    Consumer<Call> hook =
        call -> {
          calls.add(call);
          if (stalled.getCount() > 0 && stalls.test(calls)) {
            findings.count(STALLED);
            stalled.countDown();
            await(converted);
          }
        };
    Thread user =
        Thread.startVirtualThread(
            () -> {
              try {
                CallHook.install(hook);
                addLine(key, SLOW_TIMEOUT);
              } catch (InterruptedException _) {
                // The run was aborted.
              } catch (RuntimeException e) {
                findings.failure("unexpected-error", "an update of " + key, e);
              } finally {
                stalled.countDown();
              }
            });
    stalled.await();
    return user;
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// A conversion to a table without siblings moves all but the latest to `carts-siblings`, or to a
  /// table with that prefix. Siblings share lines, so only a repetition within one value counts.
  @Override
  public void verify(FaultTestTableContents contents) {
    Map<String, WriteIdDocument> merged = new TreeMap<>();
    for (String table : contents.tables().keySet()) {
      if (owns(table)) {
        contents
            .table(table)
            .forEach(
                (key, values) ->
                    values.forEach(
                        json ->
                            merged.merge(
                                key, WriteIdDocument.parse(json), WriteIdDocument::union)));
      }
    }
    log.verify(merged.values().stream().flatMap(cart -> cart.ids().stream()).toList(), contents);
  }

  @Override
  public void checkHistory(Path directory) throws IOException {
    log.save(directory);
  }
}
