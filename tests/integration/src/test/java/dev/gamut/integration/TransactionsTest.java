package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.Change;
import dev.gamut.model.Key;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Transactions as programs run them, on a cluster of three nodes.
@GamutCluster(nodes = 3)
@Timeout(value = 180, unit = TimeUnit.SECONDS)
final class TransactionsTest {
  private static final Duration PATIENT = Duration.ofSeconds(30);

  record Account(int money) {
    Account minus(int price) {
      return new Account(money - price);
    }
  }

  record Stock(int count) {}

  record Order(String article, int price) {}

  private record Shop(Gamut gamut, Documents<Stock> stock, Documents<Account> accounts, Table raw) {
    Documents<Order> orders() {
      return raw.as(Order.class);
    }

    void buy(String buyer, String article, int price, String id) {
      gamut.transaction(
          tx -> {
            tx.in(stock).change(article, Change.add("count", -1).atLeast(0));
            Account account = tx.in(accounts).get(buyer).orElseThrow();
            tx.in(accounts).put(buyer, account.minus(price));
            tx.in(orders()).putIfAbsent(id, new Order(article, price));
          });
    }
  }

  private static Shop shop(Gamut gamut, Table stock, Table accounts, Table orders) {
    return new Shop(gamut, stock.as(Stock.class), accounts.as(Account.class), orders);
  }

  @Test
  void anOrderChangesStockAccountAndOrderOrNothing(
      Gamut gamut,
      Table stock,
      @NewTable(strategy = StrategyKind.SINGLE_LEADER) Table accounts,
      @NewTable Table orders) {
    Shop shop = shop(gamut, stock, accounts, orders);
    shop.stock().put("tv", new Stock(2));
    shop.accounts().put("ann", new Account(100));
    shop.buy("ann", "tv", 30, "1");
    assertEquals(70, shop.accounts().get("ann").orElseThrow().money());
    assertEquals(1, shop.stock().get("tv").orElseThrow().count());
    assertThrows(
        GamutException.TransactionRefusedException.class, () -> shop.buy("ann", "tv", 30, "1"));
    assertEquals(70, shop.accounts().get("ann").orElseThrow().money());
    assertEquals(1, shop.stock().get("tv").orElseThrow().count());
    shop.buy("ann", "tv", 30, "2");
    GamutException.TransactionRefusedException soldOut =
        assertThrows(
            GamutException.TransactionRefusedException.class, () -> shop.buy("ann", "tv", 30, "3"));
    assertTrue((soldOut.getMessage() + "").contains("count would be -1"), soldOut.getMessage());
    assertEquals(Optional.of(Key.of("tv")), soldOut.key());
    assertEquals(Optional.of(stock.name()), soldOut.table());
    assertEquals(40, shop.accounts().get("ann").orElseThrow().money());
    assertTrue(shop.orders().get("3").isEmpty());
  }

  @Test
  void aTransactionSeesWhatItHasWritten(Gamut gamut, Table table) {
    Documents<Stock> stock = table.as(Stock.class);
    stock.put("a", new Stock(5));
    int seen =
        gamut.inTransaction(
            PATIENT,
            tx -> {
              tx.in(stock).change("a", Change.add("count", 2));
              tx.in(stock).put("b", new Stock(1));
              tx.in(stock).delete("b");
              assertTrue(tx.in(stock).get("b").isEmpty());
              return tx.in(stock).get("a").orElseThrow().count();
            });
    assertEquals(7, seen);
    assertEquals(7, stock.get("a").orElseThrow().count());
    assertTrue(stock.get("b").isEmpty());
  }

  @Test
  void aTransactionMayHaveMoreTimeThanACall(EmbeddedCluster cluster, Table table) {
    Key key = Key.of("a");
    ClientOptions options =
        ClientOptions.of(cluster.addresses().toArray(String[]::new))
            .withLongestDeadline(Duration.ofSeconds(10));
    try (Gamut gamut = Gamut.connect(options)) {
      Table counters = gamut.table(table.name());
      int read =
          gamut.inTransaction(
              PATIENT,
              tx -> {
                tx.in(counters).put(key, Value.text("1"));
                return tx.in(counters).getAll(List.of("a", "b")).size();
              });
      assertEquals(2, read);
    }
    assertEquals("1", table.get(key).text().orElseThrow());
  }

  /// Where items go by themselves after an hour, unless their writes say something else.
  @Test
  void aChangedItemIsKeptAsLongAsBeforeThoughItIsReadAndChangedAgain(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("of-an-hour").withTtl(Duration.ofHours(1)));
    Value zero = Value.document("{\"count\":0}");
    table.put(Key.of("for-ever"), zero.expiringAfter(Duration.ZERO));
    table.put(Key.of("for-a-day"), zero.expiringAfter(Duration.ofDays(1)));
    long day = deadlineMillis(table, "for-a-day");
    gamut.transaction(
        tx -> {
          for (String key : List.of("for-ever", "for-a-day")) {
            tx.in(table).change(key, Change.add("count", 1));
            assertEquals("{\"count\":1}", tx.in(table).get(key).orElseThrow().asText());
            tx.in(table).change(key, Change.add("count", 2));
          }
          tx.in(table).put("new", zero);
          tx.in(table).change("new", Change.add("count", 3).expiringAfter(Duration.ZERO));
        });
    assertEquals("{\"count\":3}", table.get("for-a-day").value().orElseThrow().asText());
    assertEquals(day, deadlineMillis(table, "for-a-day"));
    assertEquals(Long.MAX_VALUE, deadlineMillis(table, "for-ever"));
    assertEquals(Long.MAX_VALUE, deadlineMillis(table, "new"));
  }

  private static long deadlineMillis(Table table, String key) {
    return table.get(key).siblings().getFirst().deadlineMillis();
  }

  /// What is refused may only be asked for because of what was read, and that was not so any more.
  @Test
  void whatWasReadTooEarlyIsNoReasonToRefuse(Gamut gamut, Table lists, Table items) {
    Key current = Key.of("list", "current");
    lists.put(current, Value.text("old"));
    items.put(Key.of("old"), Value.document("{\"count\":1}"));
    AtomicInteger runs = new AtomicInteger();
    gamut.transaction(
        tx -> {
          String name = tx.in(lists).get(current).orElseThrow().asText();
          if (runs.getAndIncrement() == 0) {
            items.put(Key.of("new"), Value.document("{\"count\":1}"));
            lists.put(current, Value.text("new"));
            items.delete("old");
          }
          tx.in(lists).put(Key.of("list", "last"), Value.text("used"));
          tx.in(items).change(name, Change.add("count", 1));
        });
    assertEquals(2, runs.get());
    assertEquals("{\"count\":2}", items.get("new").value().orElseThrow().asText());
  }

  @Test
  void aTableThatWasMadeAnewMeanwhileIsTheOneThatIsMeant(EmbeddedCluster cluster, Gamut other) {
    TableSpec spec = TableSpec.consensus("made-anew");
    try (Gamut gamut = Gamut.connect(cluster.addresses().toArray(String[]::new))) {
      Table first = gamut.openTable(TableSpec.consensus("stays"));
      Table second = gamut.openTable(spec);
      for (String value : List.of("1", "2")) {
        gamut.transaction(
            tx -> {
              tx.in(first).put("a", Value.text(value));
              tx.in(second).put("a", Value.text(value));
            });
        assertEquals(value, second.get("a").text().orElseThrow());
        other.dropTable(spec.name());
        other.openTable(spec);
      }
    }
  }

  @Test
  void aLeaderlessTableIsRefusedWithTheReason(
      Gamut gamut, @NewTable(strategy = StrategyKind.LEADERLESS) Table carts) {
    GamutException refused =
        assertThrows(
            GamutException.BadRequestException.class,
            () -> gamut.transaction(tx -> tx.in(carts).put("a", Value.text("x"))));
    assertTrue((refused.getMessage() + "").contains("leaderless"), refused.getMessage());
  }

  /// Money goes from one account to another while each node stops once; whoever reads all accounts
  /// finds the same sum.
  @Test
  void noMoneyIsLostWhileNodesStop(EmbeddedCluster cluster, Table table) throws Exception {
    int accounts = 8;
    for (int i = 0; i < accounts; i++) {
      table.as(Account.class).put("a" + i, new Account(100));
    }
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicInteger transfers = new AtomicInteger();
    try (Gamut gamut = Gamut.connect(cluster.addresses().toArray(String[]::new));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Documents<Account> bank = gamut.table(table.name()).as(Account.class);
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        int first = i;
        running.add(threads.submit(() -> transfer(gamut, bank, first, isOver, transfers)));
      }
      running.add(threads.submit(() -> readSums(gamut, bank, accounts, isOver)));
      try {
        for (int node = 1; node <= 3; node++) {
          cluster.stop(node);
          assertTrue(table.within(PATIENT).put("other", "v").isApplied());
          cluster.start(node);
          assertTrue(table.within(PATIENT).put("other", "v").isApplied());
          int before = transfers.get();
          Await.until(() -> transfers.get() > before + 10);
        }
      } finally {
        isOver.set(true);
      }
      for (Future<?> one : running) {
        one.get();
      }
      assertEquals(100 * accounts, sum(gamut, bank, accounts));
    }
  }

  private static void transfer(
      Gamut gamut, Documents<Account> bank, int first, AtomicBoolean isOver, AtomicInteger done) {
    for (int i = first; !isOver.get(); i++) {
      String from = "a" + i % 8;
      String to = "a" + (i * 3 + 1) % 8;
      if (from.equals(to)) {
        continue;
      }
      try {
        gamut.transaction(
            tx -> {
              tx.in(bank).change(from, Change.add("money", -1).atLeast(0));
              tx.in(bank).change(to, Change.add("money", 1));
            });
        done.incrementAndGet();
      } catch (GamutException _) {
        // Refused, too late, or unknown: the sum stays.
      }
    }
  }

  private static void readSums(
      Gamut gamut, Documents<Account> bank, int accounts, AtomicBoolean isOver) {
    while (!isOver.get()) {
      try {
        assertEquals(100 * accounts, sum(gamut, bank, accounts));
      } catch (GamutException.UnavailableException
          | GamutException.OverloadedException
          | GamutException.UnknownOutcomeException _) {
        // Nobody led for a while, or others were always faster.
      }
    }
  }

  private static int sum(Gamut gamut, Documents<Account> bank, int accounts) {
    return gamut.inTransaction(
        PATIENT,
        tx -> {
          List<String> keys = IntStream.range(0, accounts).mapToObj(i -> "a" + i).toList();
          int sum = 0;
          for (Optional<Account> account : tx.in(bank).getAll(keys)) {
            sum += account.orElseThrow().money();
          }
          return sum;
        });
  }
}
