package dev.gamut.commands.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.loadtool.PostgresSystem;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.ConsistencyVerdict.Answer;
import dev.gamut.checker.history.History;
import dev.gamut.checker.transaction.Isolation;
import dev.gamut.checker.transaction.TransactionChecker;
import dev.gamut.checker.transaction.TransactionModel;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Validates the checker's predicate reads against PostgreSQL, whose isolation levels are known.
/// The first run downloads the JDBC driver, and Debian's server if none is installed.
@Tag("slow")
final class PostgresHistoryTest {
  private static final int CLIENTS = 6;
  private static final int TRANSACTIONS = Integer.getInteger("transactions", 60);
  private static final long SEED = Long.getLong("seed", 1);

  @TempDir private static Path folder;
  private static PostgresSystem postgres;

  @BeforeAll
  static void startServer() throws Exception {
    postgres =
        new PostgresSystem(
            new PeerSettings(ExternalPrograms.cache(), folder, CLIENTS, false, 0, _ -> {}));
    postgres.start();
  }

  @AfterAll
  static void stopServer() {
    postgres.close();
  }

  @Test
  void serializableIsAccepted() throws Exception {
    assertAccepted(record(Connection.TRANSACTION_SERIALIZABLE), Isolation.SERIALIZABLE);
  }

  @Test
  void repeatableReadIsSnapshotIsolationWithPhantoms() throws Exception {
    History history = record(Connection.TRANSACTION_REPEATABLE_READ);
    assertAccepted(history, Isolation.SNAPSHOT_ISOLATION);
    assertPhantom(history);
  }

  @Test
  void readCommittedHasPhantoms() throws Exception {
    History history = record(Connection.TRANSACTION_READ_COMMITTED);
    assertAccepted(history, Isolation.READ_COMMITTED);
    assertPhantom(history);
  }

  private static History record(int isolation) throws Exception {
    List<PostgresBookings> stores = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        Connection connection = postgres.connect();
        stores.add(new PostgresBookings(connection));
        connection.setAutoCommit(false);
        connection.setTransactionIsolation(isolation);
      }
      stores.getFirst().reset();
      return BookingRecorder.record(stores, TRANSACTIONS, SEED);
    } finally {
      for (PostgresBookings store : stores) {
        store.connection().close();
      }
    }
  }

  static void assertAccepted(History history, Isolation level) throws Exception {
    ConsistencyVerdict verdict =
        TransactionChecker.check(history, TransactionModel.RW_REGISTER, level);
    assertEquals(Answer.KEPT, verdict.answer(), () -> verdict.text(200));
  }

  private static void assertPhantom(History history) throws Exception {
    ConsistencyVerdict verdict =
        TransactionChecker.check(history, TransactionModel.RW_REGISTER, Isolation.SERIALIZABLE);
    assertTrue(
        verdict.anomalies().stream().anyMatch(each -> each.name().contains("phantom")),
        () -> verdict.text(200));
  }
}
