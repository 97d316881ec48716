package dev.gamut.bench.application;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.application.ApplicationDatabase.Stay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ApplicationLoadTest {
  private static final LoadPlan PLAN = new LoadPlan(4, 10, 16, Duration.ofMillis(50), 1);

  private final InMemory database = new InMemory();

  @Test
  void aCorrectDatabasePassesEveryVerification() throws Exception {
    for (OperationType work : OperationType.values()) {
      if (work.isApplication()) {
        ApplicationLoad load = ApplicationLoad.prepare(new InMemory(), work, PLAN);
        assertEquals(0, load.run(PLAN).failures());
        assertEquals(Optional.empty(), load.verify());
      }
    }
  }

  @Test
  void aDoubleBookingIsReported() throws Exception {
    ApplicationLoad load = ApplicationLoad.prepare(database, OperationType.BOOKING, PLAN);
    Stay first = database.stays.getFirst();
    database.stays.set(1, new Stay(first.room(), first.lastNight(), first.lastNight() + 1, ""));
    assertTrue(load.verify().orElseThrow().contains("is booked twice"));
  }

  @Test
  void aLostInsertIsReported() throws Exception {
    ApplicationLoad load = ApplicationLoad.prepare(database, OperationType.BOOKING, PLAN);
    database.stays.removeLast();
    assertEquals(Optional.of("100 items were inserted, but 99 exist"), load.verify());
  }

  @Test
  void anIndexThatAcceptsDuplicatesIsReported() throws Exception {
    ApplicationLoad load = ApplicationLoad.prepare(database, OperationType.INSERT_UNIQUE, PLAN);
    database.acceptsDuplicates = true;
    assertTrue(load.verify().orElseThrow().startsWith("a second user registered"));
  }

  private static final class InMemory implements ApplicationDatabase {
    final List<Stay> stays = new ArrayList<>();
    final Map<String, User> users = new TreeMap<>();
    boolean acceptsDuplicates;

    @Override
    public void createStays() {}

    @Override
    public void addStays(List<Stay> all) {
      stays.addAll(all);
    }

    @Override
    public CompletableFuture<Boolean> book(int client, Stay stay) {
      return completedFuture(stays.stream().noneMatch(stay::overlaps) && stays.add(stay));
    }

    @Override
    public void forEachStay(Consumer<Stay> action) {
      stays.stream()
          .sorted(Comparator.comparingInt(Stay::room).thenComparingInt(Stay::lastNight))
          .forEach(action);
    }

    @Override
    public long retries() {
      return 0;
    }

    @Override
    public boolean hasUniqueIndex() {
      return true;
    }

    @Override
    public void createUsers(String table) {}

    @Override
    public CompletableFuture<Boolean> insert(int client, String table, User user) {
      return acceptsDuplicates || findByEmail(table, user.email()).isEmpty()
          ? put(client, table, user)
          : completedFuture(false);
    }

    @Override
    public CompletableFuture<Boolean> put(int client, String table, User user) {
      users.put(user.id(), user);
      return completedFuture(true);
    }

    @Override
    public void forEachUser(String table, Consumer<User> action) {
      users.values().forEach(action);
    }

    @Override
    public List<User> findByEmail(String table, String email) {
      return users.values().stream().filter(user -> user.email().equals(email)).toList();
    }
  }
}
