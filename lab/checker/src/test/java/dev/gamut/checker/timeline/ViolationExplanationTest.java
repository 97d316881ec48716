package dev.gamut.checker.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.checker.CheckReport;
import dev.gamut.checker.CheckRequest;
import dev.gamut.checker.Checks;
import dev.gamut.checker.linearizability.model.Model;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ViolationExplanationTest {
  /// @param events a line each: process, type, function and value, as Jepsen logs them
  private static @Nullable String broken(Model model, String events) throws Exception {
    String log = events.replaceAll("(?m)^", "INFO jepsen.util - ");
    CheckReport report = Checks.check(log, CheckRequest.of(model));
    return ViolationExplanation.of(report.keys().getFirst(), report.history());
  }

  @Test
  void aStaleReadIsToldByTheWriteThatHadFinished() throws Exception {
    assertEquals(
        "read returned 1, but write 2 had finished before it began, and write 1 before that",
        broken(
            Model.CAS_REGISTER,
            """
            0 :invoke :write 1
            0 :ok :write 1
            0 :invoke :write 2
            0 :ok :write 2
            1 :invoke :read nil
            1 :ok :read 1\
            """));
  }

  @Test
  void aReadOlderThanAnotherOneIsToldByThatOne() throws Exception {
    assertEquals(
        "read returned 1, but read had returned 2 before it began, and write 1 before that",
        broken(
            Model.CAS_REGISTER,
            """
            0 :invoke :write 1
            0 :ok :write 1
            0 :invoke :write 2
            1 :invoke :read nil
            1 :ok :read 2
            1 :invoke :read nil
            1 :ok :read 1\
            """));
  }

  @Test
  void aValueFromNowhereAndOneThatIsGoneAreTold() throws Exception {
    assertEquals(
        "read returned 3, which was never written",
        broken(Model.REGISTER, "1 :invoke :read nil\n1 :ok :read 3"));
    assertEquals(
        "get returned nothing, but put 1 had finished before it began",
        broken(Model.KV, "0 :invoke :put 1\n0 :ok :put 1\n1 :invoke :get nil\n1 :ok :get nil"));
    assertEquals(
        "cas [1 2] found 1, but write 3 had finished before it began, and write 1 before that",
        broken(
            Model.CAS_REGISTER,
            """
            0 :invoke :write 1
            0 :ok :write 1
            0 :invoke :write 3
            0 :ok :write 3
            1 :invoke :cas [1 2]
            1 :ok :cas [1 2]\
            """));
  }

  /// Each of the reads can be ordered with the writes, but not both.
  @Test
  void whatTakesALongerArgumentIsNotTold() throws Exception {
    assertNull(
        broken(
            Model.REGISTER,
            """
            0 :invoke :write 1
            1 :invoke :write 2
            2 :invoke :read nil
            2 :ok :read 1
            2 :invoke :read nil
            2 :ok :read 2
            2 :invoke :read nil
            2 :ok :read 1\
            """));
  }
}
