package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Codec;
import dev.gamut.client.Counter;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.PerItem;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Returned;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Seen;
import dev.gamut.client.SharedMap;
import dev.gamut.client.SharedSet;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Change;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Priority;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Compiles and runs the Java examples of the manual. [ExamplesInPagesTest] lists the pages and
/// checks that they match this source.
@GamutCluster(nodes = 3, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class ExamplesTest {
  private final List<Object> noted = new ArrayList<>();

  private void remember(Version version) {
    noted.add(version);
  }

  private void retryWith(Version version) {
    noted.add(version);
  }

  private void lookAgain(Outcome.Cause cause) {
    noted.add(cause);
  }

  /// Only compiled: nobody listens there.
  static void moreImportantThanReports(Gamut gamut) {
    gamut.onBreakerChange(status -> log(status.address() + " " + status.breaker()));
    Gamut reports = Gamut.connect(ClientOptions.of("db1:7400").withPriority(Priority.BATCH));
    reports.close();
  }

  private static void log(String line) {
    System.out.println(line);
  }

  /// Only compiled: nobody listens there.
  static void theFirstProgram() {
    try (Gamut gamut = Gamut.connect("localhost:7400")) {
      Table stock = gamut.openTable(TableSpec.consensus("stock"));
      stock.put("apples", "3 boxes");
    }
  }

  @Test
  void singleItemsAreReadAndWritten(Table stock) {
    stock.putJson("tv", "{\"count\": 3}");
    ReadResult item = stock.get("tv");
    item.text().ifPresent(System.out::println);
    stock.putJson("tv", "{\"count\": 5}", WriteOptions.ifVersion(item.version()));
    stock.change("tv", Change.add("count", -1).atLeast(0));
    stock.delete("radio");

    assertEquals(Optional.of(Map.of("count", 4)), stock.as(Codec.jsonMap(Integer.class)).get("tv"));
  }

  @Test
  void anOpenOrderIsPaid(Table orders) {
    orders.putJson("o1", "{\"status\":\"open\",\"lines\":[{\"count\":1}]}");
    Returned<ChangeResult> paid =
        orders
            .ifFields(Filter.eq("status", "open"))
            .returningNew()
            .change("o1", Change.set("status", "paid").add(FieldPath.of("lines", 0, "count"), 1));
    if (paid.result().isDone()) {
      System.out.println(paid.item().text().orElseThrow());
    }

    assertEquals(
        Optional.of("{\"status\":\"paid\",\"lines\":[{\"count\":2}]}"), paid.item().text());
  }

  @Test
  void aBatchIsScannedAndPaged(Table orders) {
    Key key = Key.of("ann", "2026-12-20");
    orders.putAll(Map.of(key, Value.text("tv")), WriteOptions.DEFAULT).forEach(PerItem::get);
    List<PerItem<ReadResult>> found = orders.getAll(List.of(key), ReadOptions.DEFAULT);

    for (Row row : orders.scan(KeyRange.within("ann", "2026-12"))) {
      System.out.println(row.text());
    }
    Scan.Page<Row> page = orders.scan().page(20);
    if (page.next().isPresent()) {
      page = orders.scan().page(20, page.next().get());
    }

    assertEquals(Optional.of("tv"), found.getFirst().get().text());
    assertTrue(page.next().isEmpty());
  }

  @Test
  void twoItemsAreReadTogether(Gamut gamut, Table accounts, Table stock) {
    accounts.put("ann", "700");
    List<ReadResult> both = gamut.readAll(accounts.item("ann"), stock.item("tv"));

    assertEquals(
        List.of(Optional.of("700"), Optional.empty()),
        both.stream().map(ReadResult::text).toList());
  }

  @Test
  void canceledOrdersAreDeleted(Table orders) {
    orders.put(Key.of("ann", "1"), Value.document("{\"status\":\"canceled\"}"));
    orders.put(Key.of("ann", "2"), Value.document("{\"status\":\"open\"}"));
    long deleted = orders.deleteRange(KeyRange.within("ann"), Filter.eq("status", "canceled"));

    assertEquals(1, deleted);
  }

  @Test
  void theNewestOpenOrdersAreSelected(Table orders) {
    for (String day : List.of("2025-12-20", "2026-01-05", "2026-02-11")) {
      orders.put(Key.of("ann", day), Value.document("{\"status\":\"open\",\"total\":7}"));
    }

    Filter open = Filter.eq("status", "open");
    Scan<Row> newest = orders.scan(KeyRange.within("ann").sortFrom("2026")).descending();
    List<Row> totals = newest.where(open).select("total").limit(20).stream().toList();
    long count = orders.scan().where(open).count();

    assertEquals(
        List.of("2026-02-11", "2026-01-05"), totals.stream().map(Row::sortKeyText).toList());
    assertEquals("{\"total\":7}", totals.getFirst().text());
    assertEquals(3, count);
  }

  /// Only compiled: [CartsTest] does the same.
  static void aWholeDatabaseInside() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      Gamut gamut = cluster.client();
      Table carts = gamut.openTable(TableSpec.consensus("carts"));
      carts.put("alice", "3 apples");
    }
  }

  @Test
  void anOrderOfAShop(Gamut gamut) {
    record Stock(int count) {}

    record Account(int money) {
      Account minus(int price) {
        return new Account(money - price);
      }
    }

    record Order(String buyer, String article, int price) {}

    Documents<Stock> stock = gamut.openTable(TableSpec.consensus("stock")).as(Stock.class);
    Documents<Account> accounts =
        gamut.openTable(TableSpec.consensus("accounts")).as(Account.class);
    Documents<Order> orders = gamut.openTable(TableSpec.consensus("orders")).as(Order.class);
    stock.put("tv", new Stock(10));
    accounts.put("ann", new Account(1000));

    gamut.transaction(
        tx -> {
          tx.in(stock).change("tv", Change.add("count", -1).atLeast(0)); // aborts if out of stock
          Account ann = tx.in(accounts).get("ann").orElseThrow();
          tx.in(accounts).put("ann", ann.minus(300));
          tx.in(orders).putIfAbsent("4711", new Order("ann", "tv", 300)); // aborts on a duplicate
        });

    assertEquals(9, stock.get("tv").orElseThrow().count());
    assertEquals(700, accounts.get("ann").orElseThrow().money());
    assertEquals("tv", orders.get("4711").orElseThrow().article());
  }

  @Test
  void aRoomIsBookedOnce(Gamut gamut) {
    record Stay(String firstNight, String lastNight) {
      boolean overlaps(Stay other) {
        return firstNight.compareTo(other.lastNight) <= 0
            && other.firstNight.compareTo(lastNight) <= 0;
      }
    }

    Documents<Stay> bookings = gamut.openTable(TableSpec.consensus("bookings")).as(Stay.class);
    for (Stay stay : List.of(new Stay("03-01", "03-04"), new Stay("03-04", "03-06"))) {
      String arrival = stay.firstNight();
      Key key = Key.of("room7", stay.lastNight());
      gamut.transaction(
          tx -> {
            var next = tx.in(bookings).scan(KeyRange.within("room7").sortFrom(arrival)).limit(1);
            if (next.stream().noneMatch(stay::overlaps)) {
              tx.in(bookings).put(key, stay);
            }
          });
    }
    assertEquals(1, bookings.scan().count());
  }

  @Test
  void aCartThatIsOrdered(Gamut gamut) {
    record Line(String article, int count) {}

    record Order(String buyer, List<Line> lines) {}

    gamut.openTable(TableSpec.consensus("shelves")).putJson("tv", "{\"count\": 10}");
    Table stock = gamut.table("shelves");

    Documents<Order> carts = gamut.openTable(TableSpec.consensus("carts")).as(Order.class);
    Documents<Order> sales = gamut.openTable(TableSpec.consensus("sales")).as(Order.class);
    carts.put("ann", new Order("ann", List.of(new Line("tv", 2))));

    gamut.transaction(
        tx -> {
          Order cart = tx.in(carts).get("ann").orElseThrow(); // throws if already checked out
          for (Line line : cart.lines()) {
            tx.in(stock).change(line.article(), Change.add("count", -line.count()).atLeast(0));
          }
          tx.in(sales).put("4711", cart);
          tx.in(carts).delete("ann");
        });

    assertTrue(carts.get("ann").isEmpty());

    Table mobile = gamut.openTable(TableSpec.leaderless("mobile-carts").addWins());
    Table claims = gamut.openTable(TableSpec.consensus("claims").withTtl(Duration.ofDays(90)));
    SharedMap<Line> basket = mobile.as(Line.class).asMap("ann");
    basket.put(UUID.randomUUID().toString(), new Line("tv", 1)); // the UUID is the idempotency key

    Map<String, Line> lines = new TreeMap<>();
    ReadOptions regular = ReadOptions.DEFAULT.at(Level.regular()); // one replica may be stale
    basket.entries().with(regular).forEach(line -> lines.put(line.getKey(), line.getValue()));
    gamut.transaction(
        tx -> {
          for (Map.Entry<String, Line> line : lines.entrySet()) {
            tx.in(claims).putIfAbsent(line.getKey(), Value.text("4712")); // aborts if claimed
            tx.in(stock)
                .change(
                    line.getValue().article(),
                    Change.add("count", -line.getValue().count()).atLeast(0));
          }
          tx.in(sales).put("4712", new Order("ann", List.copyOf(lines.values())));
        });
    lines.keySet().forEach(basket::remove);

    assertEquals("{\"count\": 7}", stock.get("tv").text().orElseThrow());
    assertThrows(
        GamutException.TransactionRefusedException.class,
        () ->
            gamut.transaction(
                tx ->
                    lines
                        .keySet()
                        .forEach(line -> tx.in(claims).putIfAbsent(line, Value.text("4713")))));
  }

  @Test
  void tablesAndWhatTheyHold(Gamut gamut) {
    Table stock = gamut.openTable(TableSpec.consensus("stock"));
    Table sessions = gamut.openTable(TableSpec.leaderless("sessions").lastWriterWins());
    Table feeds = gamut.openTable(TableSpec.consensus("feeds").byRange("h", "p").withReplicas(2));
    assertTrue(sessions.put("s1", "alice").isApplied());
    values(stock);
    outcomes(stock);
    conditions(stock);
    levels(stock);
    fallback(stock);
    batches(stock);
    feeds.put(Key.of("alice", "2026-12-20"), Value.text("a pear"));
    scans(feeds);
    assertTrue(noted.getFirst() instanceof Version);
  }

  @Test
  void whatIsAcknowledgedByALeaderAlone(Gamut gamut) {
    Table events = gamut.createTable(TableSpec.singleLeader("events").with(Acknowledgement.ASYNC));
    assertTrue(events.put("login-17", "ann").isApplied());
    assertTrue(gamut.conflicts("events", 100).conflicts().isEmpty());
  }

  @Test
  void indexesAndExpiry(Gamut gamut) {
    gamut.openTable(TableSpec.consensus("cities")).putJson("IS-1", "{\"country\": \"IS\"}");
    indexes(gamut);
    expiry(gamut);
  }

  private static void indexes(Gamut gamut) {
    Table cities = gamut.openTable(TableSpec.consensus("cities"));
    cities.openIndex(IndexSpec.local("by-country", "country"));
    for (Row city : cities.query("by-country").equalTo("IS").limit(20)) {
      System.out.println(city.keyText() + " " + city.text());
    }
    assertEquals(1, cities.query("by-country").stream().count());
  }

  @Test
  void anAddressIsRegisteredOnce(Gamut gamut) {
    Table users = gamut.openTable(TableSpec.consensus("registered"));
    String json = "{\"email\": \"ann@example.com\"}";
    users.putJson("ann", json);
    assertThrows(GamutException.DuplicateValueException.class, () -> register(users, json));
  }

  private static void register(Table users, String json) {
    users.openUniqueIndex("by-email", "email");
    users.putJson("bob", json); // throws GamutException.DuplicateValueException
  }

  private static void expiry(Gamut gamut) {
    Table sessions = gamut.openTable(TableSpec.leaderless("logins").withTtl(Duration.ofDays(1)));
    sessions.put("u1", "ann", WriteOptions.expiringAfter(Duration.ofMinutes(30)));
    assertTrue(sessions.get("u1").text().isPresent());
  }

  private static void values(Table stock) {
    stock.put("apples", "3 boxes");
    stock.putJson("pears", "{\"boxes\": 2}");
    stock.put(Key.of("apples", "2026-12-20"), Value.bytes(Bytes.wrap(new byte[] {1, 2})));
    String apples = stock.get("apples").text().orElse("none");
    assertEquals("3 boxes", apples);
  }

  private void outcomes(Table stock) {
    switch (stock.put("apples", "4 boxes", WriteOptions.ifPresent())) {
      case WriteResult.Applied(Version version, _) -> remember(version);
      case WriteResult.Rejected(Version current, _) -> retryWith(current);
      case WriteResult.Unknown(Outcome.Cause cause, _) -> lookAgain(cause);
    }
  }

  private static void conditions(Table stock) {
    ReadResult before = stock.get("apples");
    stock.put("apples", "5 boxes", WriteOptions.ifVersion(before.version()));
    stock.put("plums", "1 box", WriteOptions.ifAbsent());
    stock.delete("plums", WriteOptions.ifValue(Value.text("1 box")));
    assertEquals("5 boxes", stock.get("apples").text().orElseThrow());
    assertTrue(stock.get("plums").text().isEmpty());
  }

  /// Only compiled: a busy machine may take longer.
  static void time(String address) {
    ClientOptions options = ClientOptions.of(address).withDeadline(Duration.ofMillis(800));
    try (Gamut impatient = Gamut.connect(options)) {
      Table quick = impatient.table("stock").within(Duration.ofMillis(200));
      quick.get("apples");
      quick.get("apples", ReadOptions.DEFAULT.within(Duration.ofSeconds(2)));
    }
  }

  private static void levels(Table stock) {
    ReadOptions eventual = ReadOptions.DEFAULT.at(Level.eventual()).withReceipt();
    ReadResult found = stock.get("apples", eventual);
    found.receipt().ifPresent(receipt -> System.out.println("served by " + receipt.servedBy()));
  }

  private static void fallback(Table stock) {
    Level level = Level.linearizable().within(Duration.ofMillis(50)).orElse(Level.eventual());
    ReadResult soon = stock.get("apples", ReadOptions.DEFAULT.at(level).withReceipt());
    soon.receipt().ifPresent(receipt -> System.out.println(receipt.skipped()));
  }

  private static void batches(Table stock) {
    Map<Key, Value> boxes =
        Map.of(Key.of("figs"), Value.text("2"), Key.of("dates"), Value.text("9"));
    stock.putAll(boxes, WriteOptions.DEFAULT).forEach(PerItem::get);
    for (PerItem<ReadResult> one : stock.getAll(List.copyOf(boxes.keySet()), ReadOptions.DEFAULT)) {
      System.out.println(one.get().text().orElse("nothing"));
    }
  }

  private static void scans(Table feeds) {
    for (Row row : feeds.scanPrefix("al")) {
      System.out.println(row.keyText() + " = " + row.text());
    }
    long pears = feeds.scan().stream().filter(row -> row.text().contains("pear")).count();
    Scan<Row> some = feeds.scan(KeyRange.between("a", "m"));
    Scan<Row> december = feeds.scan(KeyRange.within("alice", "2026-12"));
    System.out.println(some.explain());
    assertEquals(List.of(1L, 1L), List.of(pears, december.stream().count()));
    Scan.Page<Row> page = feeds.scan().page(100);
    if (page.next().isPresent()) {
      page = feeds.scan().page(100, page.next().get());
    }
    assertTrue(page.next().isEmpty());
  }

  @Test
  void fieldsAreChangedInPlace(Table articles) {
    articles.putJson("tv", "{\"count\": 1}");
    ChangeResult sold =
        articles.change("tv", Change.add("count", -1).atLeast(0).append("buyers", "ann"));
    if (sold.isDone()) {
      System.out.println(sold.number("count") + " left");
    }
    assertEquals(0, sold.number("count").intValueExact());
  }

  @Test
  void documentsAndFutures(Gamut gamut, Table stock) throws Exception {
    Documents<Integer> visits = gamut.openTable(TableSpec.leaderless("visits")).as(Integer.class);
    int now = visits.update("front page", 0, count -> count + 1);
    assertEquals(1, now);
    CompletableFuture<WriteResult> write = stock.async().put("figs", "2 boxes");
    CompletableFuture<Void> printed =
        write.thenAcceptAsync(result -> System.out.println("applied: " + result.isApplied()));
    CompletableFuture<Optional<Integer>> more = visits.async().update("front page", n -> n + 1);
    printed.get();
    assertEquals(Optional.of(2), more.get());
  }

  @Test
  void aCodec(Gamut gamut) {
    gamut.openTable(TableSpec.consensus("stock"));
    Codec<LocalDate> dates =
        Codec.of(date -> Value.text(date.toString()), value -> LocalDate.parse(value.asText()));
    Documents<LocalDate> birthdays = gamut.table("stock").as(dates);
    birthdays.put("alice", LocalDate.of(2000, 2, 29));
    assertEquals("2000-02-29", gamut.table("stock").get("alice").text().orElseThrow());
    birthdays.delete("alice");
  }

  record Basket(List<String> things) {
    static final Basket EMPTY = new Basket(List.of());

    Basket with(String thing) {
      return plus(new Basket(List.of(thing)));
    }

    Basket plus(Basket other) {
      return new Basket(
          Stream.concat(things.stream(), other.things.stream()).distinct().sorted().toList());
    }
  }

  @Test
  void leaderlessTables(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("baskets"));
    table.putJson("alice", "{\"things\": [\"pear\"]}");
    table.putJson("alice", "{\"things\": [\"apple\"]}");
    Documents<Basket> baskets = table.as(Basket.class).merging(Basket::plus);
    Optional<Basket> basket = baskets.get("alice");
    assertEquals(List.of("apple", "pear"), basket.orElseThrow().things());
    table.put("bob", "apple");
    table.put("bob", "pear");
    table.merge("bob", (first, second) -> Value.text(first.asText() + " " + second.asText()));
    assertEquals(1, table.get("bob").siblings().size());
    ReadResult seen = table.get("carol");
    seen.siblings().forEach(sibling -> System.out.println(sibling.value()));
    table.put("carol", "all of them", WriteOptions.seen(seen.context()));
    quorums(table);
    Quorums decided = Quorums.majorities(3).onlyConditional();
    Table seats = gamut.openTable(TableSpec.leaderless("seats").withReplicas(3).with(decided));
    assertTrue(seats.as(String.class).putIfAbsent("1a", "alice"));
  }

  @Test
  void likesOfAPost(Gamut gamut) {
    Counter likes = gamut.openTable(TableSpec.leaderless("likes").counters()).counter("post1");
    long now = likes.add(1);

    assertEquals(1, now);
  }

  @Test
  void setsAndMaps(Gamut gamut) {
    Table tags = gamut.openTable(TableSpec.leaderless("tags").addWins());
    SharedSet post = tags.asSet("post1");
    post.addAll(List.of("red", "green"));
    post.remove("red");
    post.add("new", Duration.ofHours(1));
    for (String tag : post) {
      System.out.println(tag);
    }
    SharedMap<Basket> byShop = tags.as(Basket.class).asMap("alice");
    Optional<Basket> bakery = byShop.get("bakery");
    Await.equal(List.of("green", "new"), () -> post.members().stream().toList());
    assertTrue(bakery.isEmpty());
  }

  @Test
  void readNowWriteLater(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("baskets"));
    Documents<Basket> carts = table.as(Basket.class).merging(Basket::plus);
    Seen<Basket> phone = carts.read("erin");
    carts.update("erin", Basket.EMPTY, cart -> cart.with("pear"));
    carts.put(phone, phone.orElse(Basket.EMPTY).with("fig"));
    assertEquals(List.of("fig", "pear"), carts.get("erin").orElseThrow().things());
  }

  private static void quorums(Table table) {
    WriteOptions careful = WriteOptions.DEFAULT.quorum(3).withReceipt();
    WriteResult written = table.put("dave", "3 apples", careful);
    written.receipt().ifPresent(receipt -> System.out.println("stored on " + receipt.answered()));
    ReadResult quick = table.get("dave", ReadOptions.DEFAULT.quorum(1));
    ReadResult sure = table.get("dave", ReadOptions.DEFAULT.at(Level.atomic()));
    assertEquals(List.of(1, 1), List.of(quick.siblings().size(), sure.siblings().size()));
    Scan<Row> all = table.scan().with(ReadOptions.DEFAULT.at(Level.regular()));
    assertTrue(all.stream().anyMatch(row -> row.keyText().equals("dave")));
  }
}
