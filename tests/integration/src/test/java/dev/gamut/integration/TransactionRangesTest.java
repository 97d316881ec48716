package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.Document;
import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Row;
import dev.gamut.client.Session;
import dev.gamut.client.Table;
import dev.gamut.client.TransactionTable;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Change;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Scans, queries and range deletes in the transactions of the Java client.
@GamutCluster(nodes = 3)
@Timeout(180)
final class TransactionRangesTest {
  private static final Duration PATIENT = Duration.ofSeconds(60);
  private static final KeyRange ROOM = KeyRange.within("room");

  record Stay(int first, int last) {
    boolean overlaps(Stay other) {
      return first <= other.last && other.first <= last;
    }
  }

  private static Key night(int night) {
    return Key.of("room", Integer.toString(night));
  }

  /// Books each of the given nights separately.
  private static Documents<Stay> booked(Table table, int... nights) {
    Documents<Stay> stays = table.as(Stay.class);
    IntStream.of(nights).forEach(night -> stays.put(night(night), new Stay(night, night)));
    return stays;
  }

  /// Returns a task that makes a write on another thread, but only the first time that it runs.
  private static Runnable once(Runnable write) {
    AtomicInteger runs = new AtomicInteger();
    return () -> {
      if (runs.getAndIncrement() == 0) {
        CompletableFuture.runAsync(write).join();
      }
    };
  }

  private static <T> T run(
      Gamut gamut, Documents<Stay> stays, Function<TransactionTable<Stay>, T> body) {
    return gamut.inTransaction(PATIENT, tx -> body.apply(tx.in(stays)));
  }

  /// Returns what each attempt of a transaction has read before a concurrent write.
  private static List<Long> attempts(
      Gamut gamut,
      Documents<Stay> stays,
      Function<TransactionTable<Stay>, Long> read,
      Runnable write) {
    List<Long> seen = new ArrayList<>();
    Runnable interfere = once(write);
    gamut.transaction(
        tx -> {
          seen.add(read.apply(tx.in(stays)));
          interfere.run();
        });
    return seen;
  }

  private static boolean book(Gamut gamut, Documents<Stay> bookings, String room, Stay stay) {
    KeyRange later = KeyRange.within(room).sortFrom(Integer.toString(stay.first()));
    return gamut.inTransaction(
        PATIENT,
        tx -> {
          var next = tx.in(bookings).scan(later).limit(1);
          boolean isFree = next.stream().noneMatch(stay::overlaps);
          if (isFree) {
            tx.in(bookings).put(Key.of(room, Integer.toString(stay.last())), stay);
          }
          return isFree;
        });
  }

  @Test
  void sixteenThreadsNeverBookARoomTwice(Gamut gamut, Table table) {
    Documents<Stay> bookings = table.as(Stay.class);
    AtomicInteger accepted = new AtomicInteger();
    Consumer<Random> guest =
        random -> {
          for (int i = 0; i < 20; i++) {
            int first = 10 + random.nextInt(6);
            Stay stay = new Stay(first, first + random.nextInt(4));
            accepted.addAndGet(book(gamut, bookings, "room" + i, stay) ? 1 : 0);
          }
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, 16)
          .mapToObj(i -> CompletableFuture.runAsync(() -> guest.accept(new Random(i)), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    assertEquals(accepted.get(), bookings.scan().count());
    for (int i = 0; i < 20; i++) {
      List<Stay> stays =
          bookings.scan(KeyRange.within("room" + i)).stream().map(Document::value).toList();
      assertTrue(stays.size() > 0);
      stays.forEach(
          stay -> assertEquals(List.of(stay), stays.stream().filter(stay::overlaps).toList()));
    }
  }

  @Test
  void anInsertConflictsOnlyWithinTheRangeThatWasRead(
      Gamut gamut, @NewTable(strategy = StrategyKind.SINGLE_LEADER) Table table) {
    Documents<Stay> stays = booked(table);
    Filter late = Filter.gte("first", 5);
    assertEquals(
        List.of(0L, 1L),
        attempts(gamut, stays, in -> in.scan(ROOM).count(), () -> booked(table, 5)));
    assertEquals(
        List.of(1L),
        attempts(gamut, stays, in -> in.scan(ROOM).limit(1).count(), () -> booked(table, 6)));
    assertEquals(
        List.of(1L),
        attempts(
            gamut,
            stays,
            in -> in.scan(ROOM).descending().limit(1).count(),
            () -> booked(table, 4)));
    assertEquals(
        List.of(1L, 1L),
        attempts(gamut, stays, in -> in.scan(ROOM).limit(1).count(), () -> booked(table, 3)));
    assertEquals(
        List.of(2L),
        attempts(gamut, stays, in -> in.scan(ROOM).where(late).count(), () -> booked(table, 2)));
    assertEquals(
        List.of(5L, 4L),
        attempts(
            gamut, stays, in -> in.scan(KeyRange.all()).count(), () -> stays.delete(night(2))));
  }

  @Test
  void queriesOfLocalAndSynchronousIndexesDetectPhantoms(Gamut gamut, Table table) {
    table.createIndex("by-first", "first");
    table.openSynchronousIndex("by-last", "last");
    Documents<Stay> stays = booked(table);
    int night = 0;
    for (String index : List.of("by-first", "by-last")) {
      int wanted = ++night;
      Function<TransactionTable<Stay>, Long> query = in -> in.query(index).equalTo(wanted).count();
      assertEquals(List.of(0L), attempts(gamut, stays, query, () -> booked(table, 9)));
      assertEquals(List.of(0L, 1L), attempts(gamut, stays, query, () -> booked(table, wanted)));
      Consumer<TransactionTable<Stay>> move =
          in -> in.change(night(9), Change.set("first", wanted).set("last", wanted));
      Consumer<TransactionTable<Stay>> findsOne = in -> assertEquals(1L, query.apply(in));
      assertAffected(gamut, stays, move, findsOne);
      assertUnaffected(gamut, stays, in -> in.put(night(8), new Stay(8, 8)), findsOne);
    }
  }

  @Test
  void aFunctionThatThrowsAfterAPhantomRunsAgain(Gamut gamut, Table table) {
    Documents<Stay> stays = booked(table);
    Runnable insert = once(() -> booked(table, 1));
    Stay found =
        run(
            gamut,
            stays,
            in -> {
              Optional<Stay> first = in.scan(ROOM).stream().findFirst();
              insert.run();
              return first.orElseThrow();
            });
    assertEquals(new Stay(1, 1), found);
  }

  @Test
  void resultsHaveTheOrderAndFieldsOfOrdinaryReads(
      Gamut gamut, @NewTable(partitionBy = PartitionBy.RANGE, splitAt = "s") Table table) {
    Documents<Stay> stays = booked(table, 1, 2, 3);
    stays.put("suite", new Stay(4, 4));
    gamut.transaction(
        tx -> {
          TransactionTable<Stay> in = tx.in(stays);
          var last = in.scan(KeyRange.from("a")).descending().limit(2).select("last");
          assertEquals(
              List.of("{\"last\":4}", "{\"last\":3}"), last.stream().map(Row::text).toList());
          assertEquals(Optional.of(new Stay(3, 3)), in.get(night(3)));
          assertEquals(List.of(Optional.of(new Stay(4, 4))), in.getAll(List.of("suite")));
          assertEquals(0, in.scan(KeyRange.between("b", "b")).count());
          for (Document<Stay> each : in.scan(ROOM).where(Filter.lt("last", 3)).withKeys()) {
            in.put(each.key(), new Stay(0, each.value().last()));
          }
        });
    assertEquals(2, stays.scan().where(Filter.eq("first", 0)).count());
  }

  @Test
  void aFunctionNeverSeesTwoStatesOfOneKey(Gamut gamut, Table table) {
    Documents<Stay> stays = booked(table, 1);
    Function<TransactionTable<Stay>, Object> get = in -> in.get(night(1)).stream().toList();
    Function<TransactionTable<Stay>, Object> scan = in -> in.scan(ROOM).stream().toList();
    List<Runnable> writes =
        List.of(
            () -> stays.put(night(1), new Stay(0, 1)),
            () -> stays.delete(night(1)),
            () -> booked(table, 1));
    for (var reads : List.of(List.of(get, scan), List.of(scan, get))) {
      for (Runnable write : writes) {
        Runnable interfere = once(write);
        List<Boolean> agreements = new ArrayList<>();
        gamut.transaction(
            tx -> {
              Object first = reads.getFirst().apply(tx.in(stays));
              interfere.run();
              agreements.add(first.equals(reads.getLast().apply(tx.in(stays))));
            });
        assertEquals(List.of(true), agreements.stream().distinct().toList());
      }
    }
  }

  @Test
  void aFunctionThatCatchesAContradictionStillRunsAgain(Gamut gamut, Table table) {
    Documents<Stay> stays = booked(table, 1);
    Runnable update = once(() -> stays.put(night(1), new Stay(0, 1)));
    int first =
        run(
            gamut,
            stays,
            in -> {
              assertEquals(1, in.scan(ROOM).count());
              update.run();
              try {
                return in.get(night(1)).orElseThrow().first();
              } catch (GamutException.TransactionConflictException _) {
                return -1;
              }
            });
    assertEquals(0, first);
  }

  @Test
  void aRangeDeleteIsAtomic(Gamut gamut, Table table) {
    Session session = gamut.session();
    Documents<Stay> stays = booked(session.table(table.name()), 1, 2, 3);
    Filter late = Filter.gte("first", 2);
    assertEquals(
        List.of(2L, 3L),
        attempts(gamut, stays, in -> in.deleteRange(ROOM, late), () -> booked(table, 4)));
    gamut.transaction(
        tx -> {
          assertEquals(1, tx.in(stays).deleteRange(ROOM));
          assertEquals(Optional.empty(), tx.in(stays).get(night(1)));
          tx.in(stays).put(night(7), new Stay(7, 7));
        });
    assertEquals(List.of(night(7)), stays.scan().stream().map(Document::key).toList());
    assertThrows(
        IllegalArgumentException.class,
        () -> run(gamut, stays, in -> in.deleteRange(KeyRange.prefix(""))));
  }

  private static void assertUnaffected(
      Gamut gamut,
      Documents<Stay> stays,
      Consumer<TransactionTable<Stay>> write,
      Consumer<TransactionTable<Stay>> read) {
    gamut.transaction(tx -> write.andThen(read).accept(tx.in(stays)));
  }

  private static void assertAffected(
      Gamut gamut,
      Documents<Stay> stays,
      Consumer<TransactionTable<Stay>> write,
      Consumer<TransactionTable<Stay>> read) {
    var thrown =
        assertThrows(
            GamutException.BadRequestException.class,
            () -> assertUnaffected(gamut, stays, write, read));
    assertTrue(thrown.toString().contains("earlier write"), thrown.toString());
  }

  @Test
  void aRangeIsRejectedOnlyIfAnEarlierWriteAffectsIt(Gamut gamut, Table table) {
    Documents<Stay> stays = booked(table, 1, 6);
    Consumer<TransactionTable<Stay>> late =
        in -> assertEquals(1, in.scan(ROOM).where(Filter.gte("last", 5)).count());
    assertAffected(gamut, stays, in -> in.put(night(7), new Stay(7, 7)), late);
    assertAffected(gamut, stays, in -> in.put(night(6), new Stay(0, 0)), late);
    assertAffected(gamut, stays, in -> in.delete(night(6)), late);
    assertAffected(gamut, stays, in -> in.change(night(1), Change.add("last", 4)), late);
    Consumer<TransactionTable<Stay>> first = in -> assertEquals(1, in.scan(ROOM).limit(1).count());
    assertAffected(gamut, stays, in -> in.put(night(0), new Stay(0, 0)), first);
    assertUnaffected(gamut, stays, in -> in.put(night(3), new Stay(3, 3)), first);
    table.createIndex("by-last", "last");
    Consumer<TransactionTable<Stay>> latest =
        in -> assertEquals(1, in.query("by-last").descending().limit(1).count());
    assertAffected(gamut, stays, in -> in.put("new", new Stay(7, 7)), latest);
    assertUnaffected(gamut, stays, in -> in.put("new", new Stay(5, 5)), latest);
    assertUnaffected(gamut, stays, in -> in.put("other", new Stay(7, 7)), late);
    assertUnaffected(gamut, stays, in -> in.put(night(2), new Stay(2, 2)), late);
    assertUnaffected(gamut, stays, in -> in.delete(night(2)), late);
    assertUnaffected(gamut, stays, in -> in.change(night(1), Change.add("last", 3)), late);
  }

  @Test
  void resultsCountAsKeysAndRangesHaveTheirOwnLimit(Gamut gamut, Table table) {
    Map<Key, Value> items = new HashMap<>();
    IntStream.range(0, 501).forEach(i -> items.put(night(i), Value.document("{}")));
    table.putAll(items, WriteOptions.DEFAULT).forEach(each -> assertTrue(each.get().isApplied()));
    Documents<Stay> stays = booked(table);
    Function<TransactionTable<Stay>, Long> most = in -> in.scan(ROOM).limit(500).count();
    Function<Integer, Function<TransactionTable<Stay>, Long>> ranges =
        n ->
            in ->
                IntStream.range(0, n)
                    .mapToLong(i -> in.scan(KeyRange.within("r" + i)).count())
                    .sum();
    assertEquals(500L, run(gamut, stays, most));
    assertEquals(0L, run(gamut, stays, ranges.apply(100)));
    for (var body :
        List.<Function<TransactionTable<Stay>, Long>>of(
            in -> in.scan(ROOM).count(),
            in -> in.deleteRange(ROOM),
            in -> in.get("other").isEmpty() ? most.apply(in) : 0,
            ranges.apply(101))) {
      assertThrows(GamutException.LimitException.class, () -> run(gamut, stays, body));
    }
  }

  @Test
  void anAsynchronousOrUnknownIndexIsRejected(Gamut gamut) {
    Table table = gamut.createTable(TableSpec.consensus("fed").withChanges(Duration.ofHours(1)));
    table.openIndex(IndexSpec.global("by-last", "last"));
    Documents<Stay> stays = booked(table);
    var thrown =
        assertThrows(
            GamutException.BadRequestException.class,
            () -> run(gamut, stays, in -> in.query("by-last").equalTo(1).count()));
    assertTrue(thrown.toString().contains("asynchronously"), thrown.toString());
    assertThrows(
        GamutException.NoSuchIndexException.class,
        () -> run(gamut, stays, in -> in.query("missing").count()));
  }
}
