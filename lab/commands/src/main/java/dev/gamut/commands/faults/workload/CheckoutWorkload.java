package dev.gamut.commands.faults.workload;

import dev.gamut.checker.Checks;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.transaction.Isolation;
import dev.gamut.checker.transaction.TransactionModel;
import dev.gamut.client.Gamut;
import dev.gamut.commands.faults.client.FaultTestApi;
import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.FaultTestWrite;
import dev.gamut.commands.faults.client.JavaApi;
import dev.gamut.commands.faults.client.WriteIdDocument;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The checkout of the shop. An order is one transaction that appends its id to a product's list
/// and to a customer's list. The history must be strictly serializable, and every order must be in
/// both tables or in neither.
public final class CheckoutWorkload implements Workload {
  public static final List<String> TABLES = List.of("products", "customers");

  /// Users move on to other keys after this many orders, which keeps the lists short.
  private static final int ORDERS_PER_KEY = 20;

  private static final int ACTIVE_KEYS = 3;
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);

  private record Item(String table, String key) {
    /// Returns a step of a transaction in the notation of the `list-append` model.
    List<@Nullable Object> step(String function, @Nullable Object value) {
      return Arrays.asList(function, table + "/" + key, value);
    }
  }

  private final FaultTestClients clients;
  private final FaultTestFindings findings;
  private final WorkloadWriteOutcomes log;
  private final HistoryLog history = new HistoryLog();

  public CheckoutWorkload(FaultTestClients clients, FaultTestFindings findings) {
    this.clients = clients;
    this.findings = findings;
    log = new WorkloadWriteOutcomes("order", findings);
  }

  @Override
  public List<TableSpec> tables() {
    return TABLES.stream().map(name -> TableSpec.consensus(name).withPartitions(2)).toList();
  }

  @Override
  public List<User> users() {
    return Stream.of(clients.java(), clients.http(), clients.grpc())
        .map(api -> new User("orders/" + api.name(), random -> browseOrBuy(api, random)))
        .toList();
  }

  private boolean browseOrBuy(FaultTestApi api, RandomGenerator random)
      throws InterruptedException {
    int first = log.size() / ORDERS_PER_KEY;
    List<Item> items =
        TABLES.stream()
            .map(table -> new Item(table, "item-" + (first + random.nextInt(ACTIVE_KEYS))))
            .toList();
    if (random.nextBoolean()) {
      return buy(api, items);
    }
    // Only the Java client reads several keys in one transaction.
    read(api, api.equals(clients.java()) ? items : List.of(items.get(random.nextInt(2))));
    return false;
  }

  private boolean buy(FaultTestApi api, List<Item> items) throws InterruptedException {
    String id = log.begin(api.name());
    Object appends = items.stream().map(item -> item.step("append", id)).toList();
    List<FaultTestWrite> steps =
        items.stream()
            .<FaultTestWrite>map(item -> new FaultTestWrite.Append(item.table(), item.key(), id))
            .toList();
    HistoryLog.Call call = history.invoke(api.name(), "txn", null, appends);
    FaultTestResponse response = clients.write(api, clients.request(steps), RETRY_TIMEOUT);
    history.complete(call, response, appends);
    log.end(id, response);
    return response.isAcknowledged();
  }

  private void read(FaultTestApi api, List<Item> items) throws InterruptedException {
    Object unread = items.stream().map(item -> item.step("r", null)).toList();
    AtomicReference<Object> found = new AtomicReference<>(unread);
    HistoryLog.Call call = history.invoke(api.name(), "txn", null, unread);
    FaultTestResponse response;
    if (items.size() == 1) {
      Item item = items.getFirst();
      response = api.read(item.table(), item.key());
      if (response.isAcknowledged()) {
        found.set(List.of(item.step("r", WriteIdDocument.parse(response.text()).ids())));
      }
    } else {
      response =
          JavaApi.call(
              () -> {
                found.set(readAtomically(clients.gamut(), items));
                return FaultTestResponse.found(null);
              });
    }
    history.complete(call, response, found.get());
    if (!response.isExpected()) {
      findings.violation("unexpected-error", "a read by orders/" + api.name() + " was " + response);
    }
  }

  private static Object readAtomically(Gamut gamut, List<Item> items) {
    return gamut.inTransaction(
        FaultTestApi.TIMEOUT,
        tx -> {
          List<Object> reads = new ArrayList<>();
          for (Item item : items) {
            var lists = tx.in(gamut.table(item.table()).as(WriteIdDocument.class));
            reads.add(item.step("r", lists.get(item.key()).orElse(WriteIdDocument.EMPTY).ids()));
          }
          return reads;
        });
  }

  @Override
  public void verify(FaultTestTableContents contents) {
    List<String> sold = ids(contents, TABLES.getFirst());
    List<String> bought = ids(contents, TABLES.getLast());
    log.verify(sold, contents);
    log.verify(bought, contents);
    Set<String> inBoth = new HashSet<>(sold);
    inBoth.retainAll(new HashSet<>(bought));
    Stream.concat(sold.stream(), bought.stream())
        .filter(id -> !inBoth.contains(id))
        .forEach(
            id ->
                findings.violation(
                    "partial-transaction", id + " is in only one table of " + contents.source()));
  }

  private static List<String> ids(FaultTestTableContents contents, String table) {
    return contents.table(table).values().stream()
        .flatMap(List::stream)
        .flatMap(json -> WriteIdDocument.parse(json).ids().stream())
        .toList();
  }

  @Override
  public void checkHistory(Path directory) throws IOException, HistoryFormatException {
    log.save(directory);
    Path file = history.save(directory.resolve("orders.jsonl"));
    ConsistencyVerdict judgement =
        Checks.judgeTransactions(
            file, null, TransactionModel.LIST_APPEND, Isolation.STRICT_SERIALIZABLE);
    if (judgement.answer() != ConsistencyVerdict.Answer.KEPT) {
      findings.violation(
          "not-serializable",
          judgement.sentence() + "; see `gamut lab check --model list-append " + file + "`");
    }
  }
}
