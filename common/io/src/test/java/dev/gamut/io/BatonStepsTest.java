package dev.gamut.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BatonStepsTest {
  private final BatonSteps steps = new BatonSteps();
  private final List<String> log = new ArrayList<>();
  private final List<Consumer<String>> questions = new ArrayList<>();

  private void answer(int question, String answer) {
    log.add("answer " + answer);
    questions.get(question).accept(answer);
    log.add("answered " + answer);
  }

  @Test
  void workGoesOnWithinTheTurnThatAnswersIt() {
    steps.start(
        () -> {
          log.add("one " + steps.<String>await(questions::add));
          return "two " + steps.<String>await(questions::add);
        },
        log::add);
    log.add("started");
    answer(0, "a");
    answer(1, "b");
    assertEquals(
        List.of("started", "answer a", "one a", "answered a", "answer b", "two b", "answered b"),
        log);
  }

  @Test
  void answersToSeveralQuestionsComeInTheirOrder() {
    steps.start(
        () ->
            steps
                .<Integer, String>awaitAll(
                    List.of(1, 2, 3), (unused, answer) -> questions.add(answer))
                .toString(),
        log::add);
    answer(2, "c");
    answer(0, "a");
    answer(1, "b");
    assertEquals("[a, b, c]", log.get(log.size() - 2));
  }

  @Test
  void onlyTheFirstAnswerToAQuestionCounts() {
    steps.start(
        () -> steps.<String>await(questions::add) + steps.<String>await(questions::add), log::add);
    answer(0, "a");
    answer(0, "late");
    answer(1, "b");
    assertEquals(
        List.of("answer a", "answered a", "answer late", "answered late", "answer b", "ab"),
        log.subList(0, 6));
  }

  @Test
  void workMayAnswerOtherWork() {
    steps.start(() -> "first " + steps.<String>await(questions::add), log::add);
    steps.start(
        () -> {
          answer(0, "a");
          return "second";
        },
        log::add);
    assertEquals(List.of("answer a", "first a", "answered a", "second"), log);
  }

  /// With as many worlds as processors, none is left for the work if they spin.
  @Test
  void interruptedWorldsGoOn() throws Exception {
    List<Thread> worlds = new ArrayList<>();
    AtomicInteger ended = new AtomicInteger();
    for (int i = 0; i < 4 * Runtime.getRuntime().availableProcessors(); i++) {
      worlds.add(
          Thread.startVirtualThread(
              () -> {
                Thread.currentThread().interrupt();
                for (int turn = 0; turn < 1_000; turn++) {
                  new BatonSteps().start(() -> "done", unused -> {});
                }
                if (Thread.interrupted()) {
                  ended.incrementAndGet();
                }
              }));
    }
    for (Thread world : worlds) {
      assertTrue(world.join(Duration.ofSeconds(30)));
    }
    assertEquals(worlds.size(), ended.get());
  }

  @Test
  void whatWorkThrowsReachesWhoeverLetItGoOn() {
    steps.start(
        () -> {
          String answer = steps.await(questions::add);
          log.add(answer);
          if (!answer.isEmpty()) {
            throw new IllegalArgumentException(answer);
          }
          return answer;
        },
        log::add);
    assertThrows(IllegalArgumentException.class, () -> answer(0, "a"));
  }

  @Test
  void nothingGoesOnAfterTheEnd() {
    steps.start(
        () -> {
          try {
            return steps.<String>await(questions::add);
          } finally {
            log.add("unwound");
          }
        },
        log::add);
    steps.end();
    answer(0, "a");
    assertEquals(List.of("unwound", "answer a", "answered a"), log);
  }
}
