package dev.gamut.replication.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;

import dev.gamut.base.Defect;
import dev.gamut.model.ConflictPolicy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Random schedules detect bugs that are injected into the leaderless core.
class PlantedDefectsTest {
  /// The rarest of these bugs is detected by about one seed in 120.
  private static final int SCHEDULES_MAX = 5_000;

  /// What concerns all policies shows soonest with the first two.
  private static List<ConflictPolicy> policies(Defect defect) {
    return switch (defect) {
      case COUNT_AGAIN_AFTER_QUORUM, COUNT_WHAT_OTHERS_COUNTED -> List.of(ConflictPolicy.COUNTER);
      case DELETE_UNSEEN_ADDS -> List.of(ConflictPolicy.ADD_WINS);
      default -> List.of(ConflictPolicy.SIBLINGS, ConflictPolicy.LAST_WRITER_WINS);
    };
  }

  @ParameterizedTest
  @CsvSource({
    "SKIP_GAP_OF_FRONTIER, unexpected Differs",
    "SKIP_READ_QUORUM, not seen by",
    "FORGET_BEFORE_HANDED_OVER, is lost from",
    "END_WALK_EARLY, unexpected Differs",
    "RETRY_WITHOUT_LOOKING, was acknowledged and is to take effect again",
    "TAKE_FORGOTTEN_FOR_NEW, was acknowledged and is to take effect again",
    "IGNORE_TWINS, took effect once more",
    "COUNT_REFUSED_ATTEMPT, is lost from",
    "COUNT_AGAIN_AFTER_QUORUM, counted more than once",
    "COUNT_WHAT_OTHERS_COUNTED, counted more than once",
    "LOSE_WITHOUT_LEDGER, is lost and in no ledger",
    "DELETE_UNSEEN_ADDS, and was to delete",
    "ANSWER_BEFORE_WRITE_BACK, inversion: .* was read before"
  })
  @Tag("bug-search")
  void schedulesFind(Defect defect, String check) {
    assertDetected(defect, check, SCHEDULES_MAX, seed -> run(seed, policies(defect)));
  }

  private static void run(long seed, List<ConflictPolicy> policies) {
    int replicas = seed % 4 == 0 ? 5 : 3;
    for (ConflictPolicy policy : policies) {
      new LeaderlessSchedule(seed, replicas, policy).run(400);
      if (policy != ConflictPolicy.COUNTER) {
        int handoffNodes = 1 + (int) (seed % replicas);
        new LeaderlessSchedule(seed, replicas, handoffNodes, policy).run(400);
      }
    }
  }

  /// Replicas find by themselves that they differ, whatever else does.
  @ParameterizedTest
  @EnumSource(names = {"LOSE_TAKEN_VALUE", "CORRUPT_TAKEN_VALUE", "SKIP_GAP_OF_FRONTIER"})
  void comparingFinds(Defect defect) {
    for (ConflictPolicy policy : policies(defect)) {
      assertDetected(
          defect,
          "unexpected Differs",
          SCHEDULES_MAX,
          seed -> new LeaderlessSchedule(seed, 3, policy).run(400));
    }
  }
}
