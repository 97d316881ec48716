package dev.gamut.wire;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.RequestShape.Guard;
import dev.gamut.wire.RequestShape.Kind;
import org.junit.jupiter.api.Test;

final class RequestRulesTest {
  @Test
  void aRejectedCounterDeleteNamesWhatToOmit() {
    assertTrue(counterDeleteMessage(Guard.CONTEXT).endsWith("omit the context"));
    assertTrue(counterDeleteMessage(Guard.CONDITION).endsWith("omit the condition"));
  }

  private static String counterDeleteMessage(Guard guard) {
    RequestShape delete = new RequestShape(Kind.DELETE, guard, Level.Kind.OF_TABLE, 0, 0, false);
    TableSpec table = TableSpec.leaderless("t").counters();
    return requireNonNull(RequestRules.admit(delete, table)).response().message();
  }
}
