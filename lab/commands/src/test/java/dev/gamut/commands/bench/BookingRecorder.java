package dev.gamut.commands.bench;

import dev.gamut.checker.history.History;
import dev.gamut.commands.bench.BookingStore.Attempt;
import dev.gamut.commands.bench.BookingStore.Booking;
import dev.gamut.commands.bench.BookingStore.Selection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Runs a seeded booking workload with concurrent clients, and records it for the history checker.
///
/// Clients book, confirm, reassign, cancel and list stays, using ranges, an index, filters, limits
/// and both directions. In the first transaction, all clients read the same empty range before any
/// of them writes. A database that allows phantoms therefore has one with any thread schedule.
final class BookingRecorder {
  private static final int DAYS = 12;
  private static final int NIGHTS = 2;
  private static final int GUESTS = 2;
  private static final int GUEST_BOOKINGS_MAX = 2;
  private static final int NO_LIMIT = 100;

  /// After this many transactions, a client moves on by one room and one guest.
  private static final int PHASE_LENGTH = 10;

  /// A room that only the first transactions use.
  private static final int FIRST_ROOM = 999;

  private final History.Builder history = History.builder();
  private final AtomicLong ids = new AtomicLong();
  private final CountDownLatch firstReads;

  private BookingRecorder(int clients) {
    firstReads = new CountDownLatch(clients);
  }

  /// Returns the history of one client for each store. The table must be empty.
  ///
  /// @param transactions of each client
  static History record(List<? extends BookingStore> stores, int transactions, long seed)
      throws Exception {
    BookingRecorder recorder = new BookingRecorder(stores.size());
    List<Callable<Boolean>> clients = new ArrayList<>();
    for (int i = 0; i < stores.size(); i++) {
      int client = i;
      Random random = new Random(seed * 1000 + client);
      clients.add(
          () -> {
            recorder.transact(client, stores.get(client), tx -> recorder.race(tx, client));
            for (int step = 0; step < transactions; step++) {
              recorder.transact(client, stores.get(client), choose(random, step / PHASE_LENGTH));
            }
            return true;
          });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(stores.size())) {
      for (Future<Boolean> client : threads.invokeAll(clients)) {
        client.get();
      }
    }
    return recorder.history.build();
  }

  @FunctionalInterface
  private interface Program {
    void run(Recorded tx) throws Exception;
  }

  private void race(Recorded tx, int client) throws Exception {
    boolean isFree = tx.read(room(FIRST_ROOM, 0, DAYS)).isEmpty();
    firstReads.countDown();
    if (!firstReads.await(1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("a client did not complete its first read");
    }
    if (isFree) {
      tx.put(FIRST_ROOM, client, FIRST_ROOM, false);
    }
  }

  private static Program choose(Random random, int phase) {
    int room = phase + random.nextInt(2);
    int guest = phase + random.nextInt(GUESTS);
    int day = random.nextInt(DAYS);
    boolean isDescending = random.nextBoolean();
    Selection next = new Selection(false, room, day, DAYS, false, isDescending, 1);
    Selection pending = new Selection(false, room, 0, DAYS, true, isDescending, 1);
    Selection ofGuest = new Selection(true, guest, 0, DAYS, true, isDescending, GUEST_BOOKINGS_MAX);
    return switch (random.nextInt(8)) {
      case 0 ->
          tx -> {
            for (Booking booking : tx.read(pending)) {
              tx.put(room, booking.day(), booking.guest(), true);
            }
          };
      case 1 ->
          tx -> {
            for (Booking booking : tx.read(next)) {
              tx.put(room, booking.day(), guest, false);
            }
          };
      case 2, 3 ->
          tx -> {
            for (Booking booking : tx.read(next)) {
              tx.write(room, booking.day(), null);
            }
          };
      case 4 ->
          tx -> {
            tx.read(ofGuest);
            tx.read(room(room, 0, DAYS));
            tx.read(ofGuest);
          };
      default ->
          tx -> {
            if (tx.read(room(room, Math.max(0, day - NIGHTS + 1), day + NIGHTS)).isEmpty()
                && tx.read(ofGuest).size() < GUEST_BOOKINGS_MAX) {
              tx.put(room, day, guest, false);
            }
          };
    };
  }

  private static Selection room(int room, int from, int to) {
    return new Selection(false, room, from, to, false, false, NO_LIMIT);
  }

  /// Records only the attempt that commits. A read of another attempt's write is therefore reported
  /// as a value that was never written.
  private void transact(int client, BookingStore store, Program program) throws Exception {
    List<List<?>> steps = new ArrayList<>();
    History.Pending pending;
    synchronized (history) {
      pending = history.invoke(client, 0, null, "txn", null);
    }
    store.transact(
        attempt -> {
          steps.clear();
          program.run(new Recorded(attempt, steps));
        });
    synchronized (history) {
      pending.ok(steps, 0);
    }
  }

  /// An attempt that appends its reads and writes to a list, in the checker's notation.
  private final class Recorded {
    private final Attempt attempt;
    private final List<List<?>> steps;

    Recorded(Attempt attempt, List<List<?>> steps) {
      this.attempt = attempt;
      this.steps = steps;
    }

    List<Booking> read(Selection selection) throws Exception {
      List<Booking> found = attempt.read(selection);
      List<?> results =
          found.stream().map(each -> List.of(key(each.room(), each.day()), value(each))).toList();
      steps.add(List.of("query", predicate(selection), results));
      return found;
    }

    void put(int room, int day, int guest, boolean confirmed) throws Exception {
      write(room, day, Booking.of(room, day, guest, confirmed, ids.incrementAndGet()));
    }

    void write(int room, int day, @Nullable Booking booking) throws Exception {
      attempt.write(room, day, booking);
      steps.add(Arrays.asList("w", key(room, day), booking == null ? null : value(booking)));
    }
  }

  private static List<Long> key(long room, long day) {
    return List.of(room, day);
  }

  private static Map<String, Object> value(Booking booking) {
    return new TreeMap<>(
        Map.of(
            "id", booking.id(),
            "guest", booking.guest(),
            "confirmed", booking.confirmed(),
            "slot", booking.slot()));
  }

  private static Map<String, Object> predicate(Selection selection) {
    Map<String, Object> predicate = new TreeMap<>();
    Map<String, Object> where = new TreeMap<>();
    if (selection.isByGuest()) {
      where.put("guest", selection.owner());
      predicate.put("order-by", "slot");
    } else {
      predicate.put("from", key(selection.owner(), selection.from()));
      predicate.put("to", key(selection.owner(), selection.to()));
    }
    if (selection.isPendingOnly()) {
      where.put("confirmed", false);
    }
    predicate.put("where", where);
    predicate.put("descending", selection.isDescending());
    predicate.put("limit", selection.limit());
    return predicate;
  }
}
