package dev.gamut.commands.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

final class ClusterTargetTest {

  @Test
  void theCleanupAfterAFailedClientDoesNotHideItsFailure() {
    ClusterTarget target = new ClusterTarget(List.of(), List.of(), 1, _ -> {});
    RuntimeException bug = new IllegalStateException();
    for (Runnable task :
        List.<Runnable>of(
            () -> {
              throw bug;
            },
            target::beforeCall)) {
      assertEquals(
          bug,
          assertThrows(CompletionException.class, () -> target.runAll(List.of(task))).getCause());
    }
  }
}
