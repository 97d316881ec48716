package dev.gamut.integration;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Codec;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Seen;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Change;
import dev.gamut.model.Degradation;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Calls of several steps whose table is converted between two of them.
@GamutCluster(
    nodes = 2,
    sites = {"eu", "us"})
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class CallsAcrossMigrationsTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final Gamut operator;
  private final Interleaving steps = new Interleaving();
  private final Gamut application;

  CallsAcrossMigrationsTest(EmbeddedCluster cluster) {
    operator = cluster.client();
    application =
        Gamut.connect(
            ClientOptions.of(cluster.addresses().getFirst())
                .inSite("eu")
                .withDeadline(LONG)
                .withCallListener(steps));
  }

  /// Runs an action once, in the caller's thread, just before a chosen request is sent.
  private static final class Interleaving implements CallListener {
    private Predicate<Call> trigger = _ -> false;
    private @Nullable Runnable action;

    void before(Predicate<Call> request, Runnable once) {
      trigger = request;
      action = once;
    }

    @Override
    public @Nullable CallObserver begin(Call call) {
      Runnable due = action;
      if (due != null && trigger.test(call)) {
        due.run();
        action = null;
      }
      return null;
    }

    @Override
    public @Nullable CallObserver beginTransaction() {
      return null;
    }
  }

  @AfterEach
  void close() {
    application.close();
    assertNull(steps.action, "the conversion did not run, or failed");
  }

  private Table open(TableSpec spec) {
    return application.openTable(spec.withPartitions(1));
  }

  private void convert(TableSpec wanted) {
    TableSpec small = wanted.partitionCount() == 0 ? wanted.withPartitions(1) : wanted;
    assertTrue(operator.table(wanted.name()).convert(_ -> small, LONG));
  }

  private static Documents<String> letters(Table table) {
    return table.as(Codec.text()).merging(CallsAcrossMigrationsTest::union);
  }

  private static String union(String one, String other) {
    return String.join("", new TreeSet<>(List.of((one + other).split("", -1))));
  }

  /// Adds `b` to a value, while the table is converted and another writer adds `c`.
  private String updateOvertakenBy(TableSpec from, TableSpec to) {
    Documents<String> documents = letters(open(from));
    documents.put("k", "a");
    steps.before(
        call -> call instanceof Call.Put,
        () -> {
          convert(to);
          letters(operator.table(to.name())).update("k", value -> union(value, "c"));
        });
    documents.update("k", value -> union(value, "b"));
    return documents.get("k").orElseThrow();
  }

  @Test
  void anUpdateStartsAgainUnderTheNewStrategy() {
    assertEquals("abc", updateOvertakenBy(TableSpec.multiLeader("u1"), TableSpec.consensus("u1")));
    assertEquals(
        "abc",
        updateOvertakenBy(
            TableSpec.multiLeader("u2"), TableSpec.leaderless("u2").lastWriterWins()));
  }

  /// A table with a change feed keeps its replicas after the cutover; any other closes them.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void transactionsThatWaitForACutoverContinueInTheCopy(int feedDays) {
    TableSpec spec = TableSpec.consensus("bank" + feedDays).withChanges(Duration.ofDays(feedDays));
    Table table = application.openTable(spec.withPartitions(3));
    List<String> keys = List.of("a", "b", "c", "d", "e", "f");
    keys.forEach(key -> table.putJson(key, "{\"n\": 0}"));
    Documents<Tally> tallies = table.as(Tally.class);
    CompletableFuture<Void> conversions =
        CompletableFuture.runAsync(
            () -> convert(spec.withPartitions(4)), Thread::startVirtualThread);
    int committed = 0;
    while (!conversions.isDone()) {
      application.transaction(
          tx -> keys.forEach(key -> tx.in(tallies).change(key, Change.add("n", 1))));
      committed++;
    }
    conversions.join();
    for (String key : keys) {
      assertEquals(committed, tallies.get(key).orElseThrow().n(), key);
    }
  }

  record Tally(int n) {}

  @Test
  void aConditionalUpdateContinuesOnATableWithoutConditions() {
    Documents<String> documents = letters(open(TableSpec.consensus("u3")));
    documents.put("k", "a");
    steps.before(call -> call instanceof Call.Put, () -> convert(TableSpec.multiLeader("u3")));
    assertEquals(Optional.of("ab"), documents.update("k", value -> union(value, "b")));
  }

  @Test
  void aLostUpdateIsDetected() {
    Iterator<String> tables = List.of("u4", "u5").iterator();
    assertDetected(
        Defect.IGNORE_REJECTED_UPDATE,
        "expected: <abc> but was: <ac>",
        () -> {
          String name = tables.next();
          assertEquals(
              "abc", updateOvertakenBy(TableSpec.multiLeader(name), TableSpec.consensus(name)));
        });
  }

  private Documents<Integer> convertedAfterTheWrite(String name) {
    Documents<Integer> numbers = open(TableSpec.leaderless(name)).as(Integer.class);
    steps.before(
        call -> call instanceof Call.Get get && get.terms().level().equals(Level.atomic()),
        () -> convert(TableSpec.consensus(name)));
    return numbers;
  }

  @Test
  void aFailedFollowUpReadDoesNotFailAnAppliedWrite() {
    Iterator<String> tables = List.of("f1", "f2").iterator();
    assertDetected(
        Defect.FAIL_AFTER_APPLIED_WRITE,
        "an applied update succeeds",
        () -> {
          Documents<Integer> numbers = convertedAfterTheWrite(tables.next());
          int updated =
              assertDoesNotThrow(
                  () -> numbers.update("k", 0, count -> count + 1), "an applied update succeeds");
          assertEquals(1, updated);
          assertEquals(Optional.of(1), numbers.get("k"));
        });
  }

  @Test
  void putsAndDeletesReplaceTheValueUnderTheNewStrategy() {
    Table table = open(TableSpec.consensus("p"));
    Documents<String> documents = table.as(Codec.text());
    documents.put("k", "old");
    steps.before(call -> call instanceof Call.Put, () -> convert(TableSpec.leaderless("p")));
    documents.put("k", "new");
    assertEquals(Optional.of("new"), documents.get("k"));

    Seen<String> read = documents.read("k");
    TableSpec leaderless = table.spec();
    steps.before(
        call -> call instanceof Call.GetMany,
        () -> convert(leaderless.with(leaderless.quorums().onlyConditional())));
    table.asSet("set").addAll(List.of("a", "b"));
    assertTrue(table.asSet("set").contains("a") && table.asSet("set").contains("b"));
    documents.put(read, "newer");
    assertEquals(Optional.of("newer"), documents.get("k"));

    steps.before(call -> call instanceof Call.Delete, () -> convert(TableSpec.multiLeader("p")));
    table.asSet("set").removeAll(List.of("a", "b"));
    assertEquals(0, table.asSet("set").size());
  }

  @Test
  void aClientWithAStaleCatalogGetsWhatOnlyTheNewTableOffers() {
    Table table = open(TableSpec.multiLeader("s").lastWriterWins());
    Documents<Integer> numbers = table.as(Integer.class);
    numbers.put("k", 1);
    convert(TableSpec.leaderless("s").lastWriterWins());
    assertEquals(Optional.of(2), numbers.update("k", count -> count + 1));
    convert(TableSpec.local("s"));
    assertTrue(table.change("k", Change.add(1)).isDone());
    convert(TableSpec.consensus("s"));
    application.transaction(tx -> tx.in(numbers).put("k", 4));
    convert(TableSpec.consensus("s").byRange("m"));
    assertEquals(1, table.scan(KeyRange.between("a", "z")).stream().count());
  }

  private static List<String> keys(int count) {
    return IntStream.range(100, 100 + count).mapToObj(i -> "k" + i).toList();
  }

  @Test
  void aScanOfAllAcknowledgedWritesContinuesUnderEachStrategy() {
    Table table = open(TableSpec.leaderless("a").lastWriterWins());
    keys(9).forEach(key -> table.as(Integer.class).put(key, 1));
    Iterator<TableSpec> next =
        List.of(TableSpec.consensus("a"), TableSpec.multiLeader("a")).iterator();
    List<String> found = new ArrayList<>();
    Bytes resume = null;
    do {
      PageRequest request = new PageRequest(3, 1 << 20, resume);
      ReadTerms terms = ReadTerms.allAcknowledged(LONG.toNanos());
      Reply.Page page =
          (Reply.Page) application.call(new Call.Scan("a", new ScanRange.All(), request, terms));
      page.rows().forEach(row -> found.add(row.key().partitionKey().toUtf8()));
      resume = page.resume();
      if (next.hasNext()) {
        convert(next.next());
      }
    } while (resume != null);
    assertEquals(keys(9), found.stream().sorted().toList());
  }

  private Reply query(@Nullable Bytes resume) {
    PageRequest page = new PageRequest(5, 1 << 20, resume);
    ReadTerms terms = ReadTerms.within(LONG.toNanos());
    return application.call(new Call.Query("t", IndexRange.all("by-city"), page, terms));
  }

  @Test
  void splitPointsAreChosenWhileScansAreOff() {
    operator.flags().set(Flag.on("lite"));
    Degradation off = Degradation.parse("scans=off, flag=lite");
    Table table = open(TableSpec.consensus("lite").byRange().with(off));
    keys(10).forEach(key -> assertTrue(table.putJson(key, "{}").isApplied()));
    assertTrue(operator.table("lite").convert(spec -> spec.withPartitions(3), LONG));
    assertEquals(3, table.spec().partitionCount());
  }

  @Test
  void aPageTokenContinuesExactly() {
    Table table = open(TableSpec.consensus("t").byRange());
    table.createIndex("by-city", "city");
    keys(10).forEach(key -> assertTrue(table.putJson(key, "{\"city\": \"Bonn\"}").isApplied()));
    table.asSet("set").addAll(keys(6));
    Bytes ofQuery = ((Reply.Queried) query(null)).resume();

    Duration forever = ChronoUnit.FOREVER.getDuration();
    assertTrue(operator.table("t").convert(spec -> spec.byRange("k103"), forever));
    assertEquals(
        keys(10).subList(5, 10),
        ((Reply.Queried) query(ofQuery))
            .rows().stream().map(row -> row.key().partitionKey().toUtf8()).toList());
    assertTrue(operator.table("t").convert(spec -> spec.withPartitions(3), forever));
    assertEquals(3, table.spec().partitionCount());

    Scan<Row> all = table.scan();
    String ofScan = all.page(3).next().orElseThrow();
    Scan<String> members = table.asSet("set").members();
    String ofSet = members.page(3).next().orElseThrow();
    convert(TableSpec.consensus("t"));
    assertEquals(keys(6).subList(3, 6), members.page(10, ofSet).items());
    assertEquals(13, all.page(20, ofScan).items().size());
    assertEquals(5, ((Reply.Queried) query(ofQuery)).rows().size());
  }
}
