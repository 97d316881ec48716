package dev.gamut.client.core.operation;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ToyCluster;
import dev.gamut.client.core.call.ToyNode;
import dev.gamut.client.core.operation.OutcomeTracker.Verdict;
import dev.gamut.model.Condition;
import dev.gamut.model.Outcome;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.Result.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What may be said of an operation after every sequence of attempts, and that the whole client
/// says just that.
final class OutcomeTrackerTest {
  private static final Operation READ = new Operation.Get(Bytes.EMPTY);
  private static final Operation WRITE = new Operation.Delete(Bytes.EMPTY, new Condition.Always());

  /// What can become of one attempt.
  enum Event {
    APPLIED,
    REJECTED,
    LEADER_CHANGED,
    FORGOTTEN,
    NOT_LEADER,
    OVERLOADED,
    TOO_LATE,
    BAD_REQUEST,
    FENCED,
    LOST,
    SILENCE;

    @Nullable Result result() {
      return switch (this) {
        case APPLIED -> ToyCluster.applied();
        case REJECTED -> new Result.Written(new Outcome.Rejected(Version.NONE));
        case LEADER_CHANGED ->
            new Result.Written(new Outcome.Unknown(Outcome.Cause.LEADER_CHANGED));
        case FORGOTTEN -> new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN));
        case NOT_LEADER -> ToyCluster.refused(Reason.NOT_LEADER);
        case OVERLOADED -> ToyCluster.refused(Reason.OVERLOADED);
        case TOO_LATE -> ToyCluster.refused(Reason.TOO_LATE);
        case BAD_REQUEST -> ToyCluster.refused(Reason.BAD_REQUEST);
        case FENCED -> ToyCluster.refused(Reason.FENCED);
        case LOST, SILENCE -> null;
      };
    }
  }

  /// The words of a reply that matter here.
  enum Said {
    APPLIED,
    REJECTED,
    UNKNOWN,
    FAILED
  }

  /// The rule itself, written once more and otherwise: look for the first event that ends the
  /// operation; without one, it is unknown as soon as anything was lost.
  private static Said rule(List<Event> events) {
    boolean inDoubt = false;
    boolean unanswered = false;
    for (Event event : events) {
      switch (event) {
        case APPLIED -> {
          return Said.APPLIED;
        }
        case REJECTED -> {
          return Said.REJECTED;
        }
        case FORGOTTEN -> {
          return Said.UNKNOWN;
        }
        case BAD_REQUEST -> {
          if (!unanswered) {
            return inDoubt ? Said.UNKNOWN : Said.FAILED;
          }
          return Said.UNKNOWN;
        }
        case FENCED -> {
          return Said.FAILED;
        }
        case LEADER_CHANGED, LOST -> inDoubt = true;
        case SILENCE -> unanswered = true;
        case NOT_LEADER, OVERLOADED, TOO_LATE -> {}
      }
    }
    return inDoubt || unanswered ? Said.UNKNOWN : Said.FAILED;
  }

  private static void forAllSequences(int lengthMax, Consumer<List<Event>> check) {
    for (int length = 1; length <= lengthMax; length++) {
      int count = (int) Math.pow(Event.values().length, length);
      for (int number = 0; number < count; number++) {
        List<Event> events = new ArrayList<>();
        for (int rest = number, i = 0; i < length; i++, rest /= Event.values().length) {
          events.add(Event.values()[rest % Event.values().length]);
        }
        check.accept(events);
      }
    }
  }

  private static Said judge(List<Event> events) {
    OutcomeTracker outcome = new OutcomeTracker(WRITE);
    for (Event event : events) {
      outcome.sent();
      Result result = event.result();
      Verdict verdict =
          result != null
              ? outcome.answered(result)
              : event == Event.LOST ? outcome.lost(Outcome.Cause.DISCONNECTED) : Verdict.TRY_AGAIN;
      switch (verdict) {
        case SETTLED -> {
          return event == Event.APPLIED ? Said.APPLIED : Said.REJECTED;
        }
        case FAILED -> {
          return Said.FAILED;
        }
        case UNKNOWN -> {
          return Said.UNKNOWN;
        }
        case WAIT -> {
          return said(outcome.finalVerdict());
        }
        case TRY_AGAIN -> {}
      }
    }
    return said(outcome.finalVerdict());
  }

  private static Said said(Verdict verdict) {
    return verdict == Verdict.FAILED ? Said.FAILED : Said.UNKNOWN;
  }

  @Test
  void everySequenceOfAttemptsIsJudgedByTheRule() {
    forAllSequences(4, events -> assertEquals(rule(events), judge(events), events::toString));
  }

  @Test
  void theWholeClientSaysWhatTheRuleSays() {
    forAllSequences(3, events -> assertEquals(rule(events), play(events), events::toString));
  }

  @Test
  void reportingALostWriteAsFailedIsDetected() {
    List<Event> events = List.of(Event.LOST, Event.OVERLOADED);
    String check = "expected: <UNKNOWN> but was: <FAILED>";
    assertDetected(
        Defect.SETTLE_UNKNOWN_BY_LATER_REFUSAL,
        check,
        () -> assertEquals(rule(events), judge(events)));
    assertDetected(
        Defect.SETTLE_UNKNOWN_BY_LATER_REFUSAL,
        check,
        () -> assertEquals(rule(events), play(events)));
  }

  /// Lets a client meet these events, one an attempt, and then refusals until its time is up.
  private static Said play(List<Event> events) {
    ToyCluster cluster = new ToyCluster(7);
    cluster.warm();
    List<Event> left = new ArrayList<>(events);
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              act(node, received, left.isEmpty() ? Event.NOT_LEADER : left.removeFirst());
            }
          };
    }
    cluster.put("k", 10_000);
    cluster.world.runMillis(10_001);
    return switch (cluster.onlyReply()) {
      case Reply.Written(Outcome.Applied unused, var unused2) -> Said.APPLIED;
      case Reply.Written(Outcome.Rejected unused, var unused2) -> Said.REJECTED;
      case Reply.Written(Outcome.Unknown unused, var unused2) -> Said.UNKNOWN;
      case Reply.Failed unused -> Said.FAILED;
      default -> throw new AssertionError(cluster.onlyReply());
    };
  }

  private static void act(ToyNode node, ToyNode.Received received, Event event) {
    Result result = event.result();
    if (result != null) {
      received.answer(result);
    } else if (event == Event.LOST) {
      node.breakConnections();
    }
  }

  @Test
  void aSlowAttemptIsNotALostOne() {
    OutcomeTracker outcome = new OutcomeTracker(WRITE);
    outcome.sent();
    outcome.sent();
    assertFalse(outcome.isCertain());
    assertEquals(Verdict.TRY_AGAIN, outcome.answered(ToyCluster.refused(Reason.NOT_LEADER)));
    assertFalse(outcome.isCertain());
    assertEquals(Verdict.TRY_AGAIN, outcome.answered(ToyCluster.refused(Reason.NOT_LEADER)));
    assertTrue(outcome.isCertain());
    assertEquals(Verdict.FAILED, outcome.finalVerdict());
  }

  @Test
  void aReadIsNeverUnknown() {
    OutcomeTracker outcome = new OutcomeTracker(READ);
    outcome.sent();
    outcome.lost(Outcome.Cause.DISCONNECTED);
    outcome.sent();
    assertEquals(Verdict.FAILED, outcome.finalVerdict());
  }

  @Test
  void aMissingPartitionIsAskedForAgainButAMissingTableIsFinal() {
    OutcomeTracker read = new OutcomeTracker(READ);
    read.sent();
    assertEquals(Verdict.TRY_AGAIN, read.answered(ToyCluster.refused(Reason.NOT_FOUND)));
    OutcomeTracker drop = new OutcomeTracker(new CatalogChange.DropTable("t"));
    drop.sent();
    assertEquals(Verdict.FAILED, drop.answered(ToyCluster.refused(Reason.NOT_FOUND)));
  }
}
