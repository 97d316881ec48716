package dev.gamut.bench.application;

import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.application.ApplicationDatabase.Stay;
import dev.gamut.bench.application.ApplicationDatabase.User;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One workload on one [ApplicationDatabase]. It creates and fills its own table, counts the
/// acknowledged inserts of all its runs, and compares the table with them at the end.
public final class ApplicationLoad {
  /// Enough nights that almost every booking succeeds, with the default number of rooms.
  private static final int NIGHTS = 36_500;

  private static final int STAY_NIGHTS_MAX = 3;

  /// PostgreSQL locks index pages, so an almost empty table would give it needless conflicts.
  private static final int INITIAL_STAYS_PER_ROOM = 10;

  private static final int ROOMS_PER_BATCH = 50;
  private static final int LOOKUPS = 100;

  private final ApplicationDatabase database;
  private final OperationType work;
  private final LoadPlan plan;
  private final String table;
  private final AtomicLong items = new AtomicLong();
  private final AtomicLong nextUser = new AtomicLong();
  private final AtomicLong occupied = new AtomicLong();

  /// Creates and fills the table of a workload for which [OperationType#isApplication] is true.
  public static ApplicationLoad prepare(
      ApplicationDatabase database, OperationType work, LoadPlan plan) throws IOException {
    ApplicationLoad load = new ApplicationLoad(database, work, plan);
    if (work == OperationType.BOOKING) {
      load.fillStays();
    } else {
      load.fillUsers();
    }
    return load;
  }

  private ApplicationLoad(ApplicationDatabase database, OperationType work, LoadPlan plan) {
    this.database = database;
    this.work = work;
    this.plan = plan;
    this.table = work == OperationType.INSERT_UNIQUE ? "registrations" : "profiles";
  }

  private void fillStays() throws IOException {
    database.createStays();
    RandomGenerator random = new SplittableRandom(plan.seed());
    int period = NIGHTS / INITIAL_STAYS_PER_ROOM;
    for (int first = 0; first < plan.keys(); first += ROOMS_PER_BATCH) {
      List<Stay> batch = new ArrayList<>();
      for (int room = first; room < Math.min(plan.keys(), first + ROOMS_PER_BATCH); room++) {
        for (int i = 0; i < INITIAL_STAYS_PER_ROOM; i++) {
          batch.add(stay(room, i * period + random.nextInt(period - STAY_NIGHTS_MAX), random));
        }
      }
      database.addStays(batch);
      items.addAndGet(batch.size());
    }
  }

  private void fillUsers() throws IOException {
    database.createUsers(table);
    for (int first = 0; first < plan.keys(); first += plan.clients()) {
      CompletableFuture.allOf(
              IntStream.range(0, Math.min(plan.clients(), plan.keys() - first))
                  .mapToObj(this::insert)
                  .toArray(CompletableFuture[]::new))
          .join();
    }
  }

  /// Repeats the workload's operation in a closed loop.
  public LoadResult run(LoadPlan load) throws InterruptedException {
    return ClosedLoop.run(
        load,
        (client, key) ->
            switch (work) {
              case BOOKING -> book(client, key);
              case INSERT_UNIQUE -> insert(client);
              default -> database.put(client, table, user(key));
            });
  }

  private CompletableFuture<Boolean> book(int client, int room) {
    RandomGenerator random = ThreadLocalRandom.current();
    return database
        .book(client, stay(room, random.nextInt(NIGHTS), random))
        .thenApply(
            isInserted -> {
              (isInserted ? items : occupied).incrementAndGet();
              return true;
            });
  }

  private CompletableFuture<Boolean> insert(int client) {
    return database
        .insert(client, table, user(nextUser.getAndIncrement()))
        .thenApply(
            isInserted -> {
              items.addAndGet(isInserted ? 1 : 0);
              return isInserted;
            });
  }

  private Stay stay(int room, int firstNight, RandomGenerator random) {
    return new Stay(room, firstNight, firstNight + random.nextInt(STAY_NIGHTS_MAX), padding());
  }

  /// Returns a user with a new profile. Consecutive numbers have unrelated IDs.
  private User user(long number) {
    String id = HexFormat.of().toHexDigits(number * 0x9E37_79B9_7F4A_7C15L);
    return new User(id, email(id), padding());
  }

  private static String email(String id) {
    return new StringBuilder(id).reverse().append("@example.com").toString();
  }

  private String padding() {
    byte[] bytes = new byte[plan.valueSize() / 2];
    ThreadLocalRandom.current().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /// Describes what all runs so far have done.
  public String summary() {
    return work == OperationType.BOOKING
        ? Text.format(
            "%,d stays; %,d requests found the room occupied; %,d transactions were retried",
            items.get(), occupied.get(), database.retries())
        : Text.format("%,d users", items.get());
  }

  /// Reads the whole table, and returns the first violation. No operation may be in flight.
  public Optional<String> verify() throws IOException {
    Findings findings = new Findings();
    if (work == OperationType.BOOKING) {
      database.forEachStay(findings::check);
    } else {
      database.forEachUser(table, findings::check);
    }
    findings.require(
        findings.count == items.get(),
        Text.format("%,d items were inserted, but %,d exist", items.get(), findings.count));
    if (work != OperationType.BOOKING && database.hasUniqueIndex()) {
      verifyIndex(findings);
    }
    return Optional.ofNullable(findings.violation);
  }

  private void verifyIndex(Findings findings) throws IOException {
    for (int i = 0; i < LOOKUPS; i++) {
      User user = user(nextUser.get() * i / LOOKUPS);
      List<String> ids = database.findByEmail(table, user.email()).stream().map(User::id).toList();
      findings.require(
          ids.equals(List.of(user.id())), "the index returned " + ids + " for " + user.email());
      User duplicate = new User("duplicate-" + i, user.email(), "");
      findings.require(
          !database.insert(0, table, duplicate).join(), "a second user registered " + user.email());
    }
  }

  private static final class Findings {
    long count;
    @Nullable String violation;
    private @Nullable Stay previous;

    void check(Stay stay) {
      count++;
      if (previous != null) {
        require(
            !previous.overlaps(stay),
            "room " + stay.room() + " is booked twice for night " + previous.lastNight());
      }
      previous = stay;
    }

    void check(User user) {
      count++;
      require(user.email().equals(email(user.id())), "user " + user.id() + " has a wrong address");
    }

    void require(boolean isSatisfied, String otherwise) {
      if (!isSatisfied && violation == null) {
        violation = otherwise;
      }
    }
  }
}
