package dev.gamut.sql;

import static java.util.Objects.requireNonNullElse;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;

/// An in-memory DuckDB database, and a private temporary directory for its input, output and spill
/// files. The directory holds table data, so it is also deleted when a signal ends the process.
final class DuckDb implements AutoCloseable {
  /// The defaults of the first two come from the machine's time zone and locale.
  private static final List<String> SETTINGS =
      List.of(
          "set TimeZone = 'UTC'",
          "set Calendar = 'gregorian'",
          "set autoinstall_known_extensions = false");

  private final Connection connection;
  private final Path directory;

  /// A small result as text. NULL is the empty string.
  record Rows(List<String> names, List<List<String>> rows) {}

  private DuckDb(Connection connection, Path directory) {
    this.connection = connection;
    this.directory = directory;
    Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory.toFile())));
  }

  /// @param setup statements to run first
  static DuckDb open(Consumer<String> progress, List<String> setup) throws IOException {
    Path jar = DuckDbJar.find(progress);
    try {
      // A native library cannot be unloaded, so the class loader stays open.
      URLClassLoader classes =
          new URLClassLoader(new URL[] {jar.toUri().toURL()}, DuckDb.class.getClassLoader());
      Driver driver =
          (Driver)
              classes.loadClass("org.duckdb.DuckDBDriver").getDeclaredConstructor().newInstance();
      DuckDb database =
          new DuckDb(
              driver.connect("jdbc:duckdb:", new Properties()),
              Files.createTempDirectory("gamut-sql"));
      database.execute(
          "set temp_directory = "
              + SqlText.literal(database.directory.resolve("spill").toString()));
      database.execute(String.join(";", SETTINGS));
      database.execute(String.join(";", setup));
      return database;
    } catch (ReflectiveOperationException | SQLException | LinkageError e) {
      throw QueryException.unavailable(
          "DuckDB does not run here: " + requireNonNullElse(e.getCause(), e).getMessage(),
          "It needs Linux with glibc, macOS or Windows, and a temporary directory from which it"
              + " can load a native library.");
    }
  }

  Path directory() {
    return directory;
  }

  void execute(String sql) throws SQLException {
    var _ = query(sql);
  }

  /// Returns the number of rows that the statement wrote.
  long update(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.executeLargeUpdate(sql);
    }
  }

  /// Evaluates an expression.
  String value(String expression) throws SQLException {
    return query("select " + expression).rows().getFirst().getFirst();
  }

  /// Runs a statement. The result has no columns if the statement is not a query.
  Rows query(String sql) throws SQLException {
    Rows result = new Rows(new ArrayList<>(), new ArrayList<>());
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return result;
      }
      try (ResultSet found = statement.getResultSet()) {
        for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
          result.names().add(found.getMetaData().getColumnLabel(i));
        }
        while (found.next()) {
          List<String> row = new ArrayList<>();
          for (int i = 1; i <= result.names().size(); i++) {
            row.add(requireNonNullElse(found.getString(i), ""));
          }
          result.rows().add(row);
        }
      }
    }
    return result;
  }

  @Override
  public void close() throws IOException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IOException(e);
    } finally {
      delete(directory.toFile());
    }
  }

  private static void delete(File file) {
    for (File child : requireNonNullElse(file.listFiles(), new File[0])) {
      delete(child);
    }
    var _ = file.delete();
  }
}
