package dev.gamut.commands.faults.workload;

import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;

/// An application that uses the cluster for one round, and knows what its tables must contain.
/// Implementations are thread-safe, and report violations to [FaultTestFindings].
public interface Workload {
  /// A user of the application, which runs in a thread of its own.
  ///
  /// @param name the workload and the interface, such as `bank/http`
  record User(String name, Operation operation) {}

  /// What a user does, repeatedly.
  interface Operation {
    /// Returns whether a write was acknowledged.
    boolean perform(RandomGenerator random) throws InterruptedException;
  }

  /// The second half of requests that began before a table conversion.
  interface Continuation {
    void finish() throws InterruptedException;
  }

  /// Returns the tables that are created, empty, at the start of a round.
  List<TableSpec> tables();

  /// Whether a table is one of [#tables], or was derived from one, as `carts-siblings` is.
  default boolean owns(String table) {
    return tables().stream().anyMatch(spec -> table.startsWith(spec.name()));
  }

  /// Writes the initial items.
  default void load() throws IOException, InterruptedException {}

  List<User> users();

  /// Begins requests that are to span the conversion of a table, which may be of any workload.
  /// Ordinary traffic seldom does so, because the cutover is brief.
  default Continuation beforeConversion(String table) throws InterruptedException {
    return () -> {};
  }

  /// Checks the tables at the end of a round, or a restored backup.
  void verify(FaultTestTableContents contents);

  /// Saves the history in a directory and runs the checker on it, after all users have stopped.
  void checkHistory(Path directory)
      throws IOException, InterruptedException, HistoryFormatException;
}
