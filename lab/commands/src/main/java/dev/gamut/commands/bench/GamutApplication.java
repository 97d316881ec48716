package dev.gamut.commands.bench;

import dev.gamut.bench.application.ApplicationDatabase;
import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Table;
import dev.gamut.client.Transaction;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/// The application workloads through the public Java client. Transactions run on virtual threads.
final class GamutApplication implements ApplicationDatabase, AutoCloseable {
  private static final String INDEX = "by-email";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Gives all nights the same number of digits, so that they sort as text.
  private static final int NIGHT_OFFSET = 100_000;

  private final Gamut gamut;
  private final Function<String, TableSpec> specs;
  private final boolean hasUniqueIndex;
  private final Documents<Stay> stays;
  private final Map<String, Documents<User>> users = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final LongAdder retries = new LongAdder();

  /// @param gamut closed with this object
  /// @param specs returns the specification of the table with a name
  GamutApplication(Gamut gamut, Function<String, TableSpec> specs, boolean hasUniqueIndex) {
    this.gamut = gamut;
    this.specs = specs;
    this.hasUniqueIndex = hasUniqueIndex;
    this.stays = gamut.table("stays").within(TIMEOUT).as(Stay.class);
  }

  @Override
  public void createStays() {
    gamut.createTable(specs.apply(stays.table().name()));
  }

  @Override
  public void addStays(List<Stay> all) {
    CompletableFuture.allOf(
            all.stream()
                .map(stay -> stays.async().put(key(stay), stay))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  private static Key key(Stay stay) {
    return Key.of(room(stay), night(stay.lastNight()));
  }

  private static String room(Stay stay) {
    return Integer.toString(stay.room());
  }

  private static String night(int night) {
    return Integer.toString(NIGHT_OFFSET + night);
  }

  @Override
  public CompletableFuture<Boolean> book(int client, Stay stay) {
    return CompletableFuture.supplyAsync(
        () -> {
          retries.decrement(); // The first attempt is not a retry.
          return gamut.inTransaction(TIMEOUT, tx -> tryBook(tx, stay));
        },
        threads);
  }

  private boolean tryBook(Transaction tx, Stay stay) {
    retries.increment();
    KeyRange later = KeyRange.within(room(stay)).sortFrom(night(stay.firstNight()));
    boolean isFree = tx.in(stays).scan(later).limit(1).stream().noneMatch(stay::overlaps);
    if (isFree) {
      tx.in(stays).put(key(stay), stay);
    }
    return isFree;
  }

  @Override
  public void forEachStay(Consumer<Stay> action) {
    stays.scan().forEach(stay -> action.accept(stay.value()));
  }

  @Override
  public long retries() {
    return retries.sum();
  }

  @Override
  public boolean hasUniqueIndex() {
    return hasUniqueIndex;
  }

  @Override
  public void createUsers(String name) {
    Table table = gamut.createTable(specs.apply(name));
    if (hasUniqueIndex) {
      table.openUniqueIndex(INDEX, "email");
    }
  }

  private Documents<User> users(String table) {
    return users.computeIfAbsent(table, _ -> gamut.table(table).within(TIMEOUT).as(User.class));
  }

  @Override
  public CompletableFuture<Boolean> insert(int client, String table, User user) {
    return unlessDuplicate(users(table).async().putIfAbsent(user.id(), user));
  }

  @Override
  public CompletableFuture<Boolean> put(int client, String table, User user) {
    return unlessDuplicate(users(table).async().put(user.id(), user).thenApply(_ -> true));
  }

  private static CompletableFuture<Boolean> unlessDuplicate(CompletableFuture<Boolean> write) {
    return write.exceptionally(
        failure -> {
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          if (cause instanceof GamutException.DuplicateValueException) {
            return false;
          }
          throw new CompletionException(cause);
        });
  }

  @Override
  public void forEachUser(String table, Consumer<User> action) {
    users(table).scan().forEach(user -> action.accept(user.value()));
  }

  @Override
  public List<User> findByEmail(String table, String email) {
    return gamut.table(table).query(INDEX).equalTo(email).stream()
        .flatMap(row -> users(table).get(row.key()).stream())
        .toList();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    gamut.close();
  }
}
