package dev.gamut.wire;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.RequestShape.Guard;
import dev.gamut.wire.RequestShape.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RequestRulesTest {
  @Test
  void aRejectedCounterDeleteNamesWhatToOmit() {
    assertTrue(counterDeleteMessage(Guard.CONTEXT).endsWith("omit the context"));
    assertTrue(counterDeleteMessage(Guard.CONDITION).endsWith("omit the condition"));
  }

  /// Clients that do not know a table's strategy report this rejection for a transaction's read.
  @Test
  void aRejectedLinearizableReadStatesThatTransactionsAreNotSupported() {
    for (Kind kind : List.of(Kind.SCAN, Kind.QUERY)) {
      for (TableSpec table : List.of(TableSpec.leaderless("t"), TableSpec.multiLeader("t"))) {
        String message = readMessage(kind, Level.Kind.LINEARIZABLE, table);
        assertTrue(message.contains("transactions require a consensus"), message);
        assertFalse(readMessage(kind, Level.Kind.ATOMIC, table).contains("transactions"));
      }
    }
  }

  private static String readMessage(Kind kind, Level.Kind level, TableSpec table) {
    RequestShape read = new RequestShape(kind, Guard.NONE, level, 0, 0, false);
    return requireNonNull(RequestRules.admit(read, table)).response().message();
  }

  private static String counterDeleteMessage(Guard guard) {
    RequestShape delete = new RequestShape(Kind.DELETE, guard, Level.Kind.OF_TABLE, 0, 0, false);
    TableSpec table = TableSpec.leaderless("t").counters();
    return requireNonNull(RequestRules.admit(delete, table)).response().message();
  }
}
