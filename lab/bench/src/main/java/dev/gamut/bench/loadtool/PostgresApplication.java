package dev.gamut.bench.loadtool;

import dev.gamut.bench.application.ApplicationDatabase;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// The application workloads over JDBC. Each pooled connection has its own thread and prepared
/// statements. Bookings run at `SERIALIZABLE`, and other statements at `READ COMMITTED`.
final class PostgresApplication implements ApplicationDatabase, AutoCloseable {
  private static final String UNIQUE_VIOLATION = "23505";
  private static final String INSERT_STAY = "INSERT INTO stays VALUES (?, ?, ?, ?)";
  private static final String NEXT_STAY =
      "SELECT * FROM stays WHERE room = ? AND last_night >= ? ORDER BY last_night LIMIT 1";

  private final List<Session> pool = new ArrayList<>();
  private final LongAdder retries = new LongAdder();

  @FunctionalInterface
  private interface Work<T> {
    T run(Session session) throws SQLException;
  }

  @FunctionalInterface
  private interface RowAction {
    void accept(ResultSet row) throws SQLException;
  }

  private static final class Session {
    final Connection connection;
    final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Map<String, PreparedStatement> statements = new HashMap<>();

    Session(Connection connection) {
      this.connection = connection;
    }

    PreparedStatement bind(String sql, Object... parameters) throws SQLException {
      PreparedStatement statement = statements.get(sql);
      if (statement == null) {
        statement = connection.prepareStatement(sql);
        statements.put(sql, statement);
      }
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      return statement;
    }

    /// Switches between serializable transactions and single statements.
    void useTransactions(boolean isOn) throws SQLException {
      if (connection.getAutoCommit() == isOn) {
        connection.setAutoCommit(!isOn);
        connection.setTransactionIsolation(
            isOn ? Connection.TRANSACTION_SERIALIZABLE : Connection.TRANSACTION_READ_COMMITTED);
      }
    }
  }

  /// Adds a connection to the pool, which closes it. Call before any operation.
  void add(Connection connection) {
    pool.add(new Session(connection));
  }

  private <T> CompletableFuture<T> submit(int client, boolean isTransaction, Work<T> work) {
    Session session = pool.get(client % pool.size());
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            session.useTransactions(isTransaction);
            return work.run(session);
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        },
        session.thread);
  }

  private void await(boolean isTransaction, Work<?> work) throws IOException {
    try {
      submit(0, isTransaction, work).join();
    } catch (CompletionException e) {
      throw new IOException("a PostgreSQL statement failed: " + e.getCause(), e);
    }
  }

  private void execute(String sql) throws IOException {
    await(
        false,
        session -> {
          try (Statement statement = session.connection.createStatement()) {
            return statement.execute(sql);
          }
        });
  }

  /// Uses a transaction, because the driver otherwise reads the whole result into memory.
  private void query(RowAction action, String sql, Object... parameters) throws IOException {
    await(
        true,
        session -> {
          PreparedStatement statement = session.bind(sql, parameters);
          statement.setFetchSize(1000);
          try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
              action.accept(rows);
            }
          }
          session.connection.commit();
          return true;
        });
  }

  @Override
  public void createStays() throws IOException {
    execute(
        "CREATE TABLE stays (room int, first_night int, last_night int, guest text,"
            + " PRIMARY KEY (room, last_night))");
  }

  @Override
  public void addStays(List<Stay> stays) throws IOException {
    await(
        false,
        session -> {
          for (Stay stay : stays) {
            bindInsert(session, stay).addBatch();
          }
          return session.bind(INSERT_STAY).executeBatch();
        });
  }

  private static PreparedStatement bindInsert(Session session, Stay stay) throws SQLException {
    return session.bind(
        INSERT_STAY, stay.room(), stay.firstNight(), stay.lastNight(), stay.guest());
  }

  @Override
  public CompletableFuture<Boolean> book(int client, Stay stay) {
    return submit(
        client,
        true,
        session -> {
          while (true) {
            try {
              return tryBook(session, stay);
            } catch (SQLException e) {
              session.connection.rollback();
              // A concurrent booking with the same last night can also violate the primary key.
              if (!PostgresSystem.isRetryable(e) && !UNIQUE_VIOLATION.equals(e.getSQLState())) {
                throw e;
              }
              retries.increment();
            }
          }
        });
  }

  private static boolean tryBook(Session session, Stay stay) throws SQLException {
    boolean isFree;
    try (ResultSet next = session.bind(NEXT_STAY, stay.room(), stay.firstNight()).executeQuery()) {
      isFree = !next.next() || !stay(next).overlaps(stay);
    }
    if (isFree) {
      bindInsert(session, stay).executeUpdate();
    }
    session.connection.commit();
    return isFree;
  }

  private static Stay stay(ResultSet row) throws SQLException {
    return new Stay(row.getInt(1), row.getInt(2), row.getInt(3), row.getString(4));
  }

  @Override
  public void forEachStay(Consumer<Stay> action) throws IOException {
    query(row -> action.accept(stay(row)), "SELECT * FROM stays ORDER BY room, last_night");
  }

  @Override
  public long retries() {
    return retries.sum();
  }

  @Override
  public boolean hasUniqueIndex() {
    return true;
  }

  @Override
  public void createUsers(String table) throws IOException {
    execute("CREATE TABLE " + table + " (id text PRIMARY KEY, email text UNIQUE, profile text)");
  }

  @Override
  public CompletableFuture<Boolean> insert(int client, String table, User user) {
    return write(client, "INSERT INTO " + table + " VALUES (?, ?, ?)", user);
  }

  @Override
  public CompletableFuture<Boolean> put(int client, String table, User user) {
    return write(
        client,
        "INSERT INTO "
            + table
            + " VALUES (?, ?, ?) ON CONFLICT (id)"
            + " DO UPDATE SET email = excluded.email, profile = excluded.profile",
        user);
  }

  private CompletableFuture<Boolean> write(int client, String sql, User user) {
    return submit(
        client,
        false,
        session -> {
          try {
            return session.bind(sql, user.id(), user.email(), user.profile()).executeUpdate() == 1;
          } catch (SQLException e) {
            if (UNIQUE_VIOLATION.equals(e.getSQLState())) {
              return false;
            }
            throw e;
          }
        });
  }

  private static User user(ResultSet row) throws SQLException {
    return new User(row.getString(1), row.getString(2), row.getString(3));
  }

  @Override
  public void forEachUser(String table, Consumer<User> action) throws IOException {
    query(row -> action.accept(user(row)), "SELECT * FROM " + table);
  }

  @Override
  public List<User> findByEmail(String table, String email) throws IOException {
    List<User> users = new ArrayList<>();
    query(row -> users.add(user(row)), "SELECT * FROM " + table + " WHERE email = ?", email);
    return users;
  }

  @Override
  public void close() {
    for (Session session : pool) {
      session.thread.shutdownNow();
      try {
        session.connection.close();
      } catch (SQLException _) {
        // The server is stopped next.
      }
    }
  }
}
