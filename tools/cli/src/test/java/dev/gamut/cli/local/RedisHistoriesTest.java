package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.CheckReport;
import dev.gamut.checker.CheckRequest;
import dev.gamut.checker.Checks;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.KeyCheckResult.Verdict;
import dev.gamut.cli.Run;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Redis clients of all nodes count and take locks, while each node is killed in turn and with it
/// the leaders that it has.
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class RedisHistoriesTest {
  private static final int CALLERS = 6;
  private static final int KEYS = 3;
  private static final long PHASE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

  /// Orders the beginnings and ends of all commands.
  private final AtomicLong clock = new AtomicLong();

  private final AtomicBoolean ended = new AtomicBoolean();
  private final Queue<Step> steps = new ConcurrentLinkedQueue<>();

  /// @param answer its last line; null if the command may or may not have been carried out
  private record Step(List<String> words, long begun, long end, @Nullable String answer) {}

  @Test
  void countersAndLocksAreLinearizableWhileLeadersAreKilled(@TempDir Path folder) throws Exception {
    String data = folder.resolve("cluster").toString();
    int port = ScratchCluster.freePorts(9);
    try {
      Run up =
          Run.gamut(
              "up",
              "--data",
              data,
              "--port",
              "" + port,
              "--redis-port",
              "" + (port + 6),
              "--memory",
              "400");
      assertTrue(up.out().contains("redis-cli -p " + (port + 6)), up.out() + up.err());
      List<Thread> callers =
          IntStream.range(0, CALLERS)
              .mapToObj(i -> Thread.ofVirtual().start(() -> work(port + 6, i)))
              .toList();
      for (String node : List.of("n1", "n2", "n3")) {
        LockSupport.parkNanos(PHASE_NANOS);
        assertEquals(0, Run.gamut("kill", node, "--data", data).exit());
        LockSupport.parkNanos(PHASE_NANOS);
        assertEquals(0, Run.gamut("start", node, "--data", data).exit());
      }
      ended.set(true);
      for (Thread caller : callers) {
        caller.join();
      }
    } finally {
      ended.set(true);
      Run.gamut("down", "--data", data);
    }
    judge(folder.resolve("history.jsonl"));
  }

  /// Goes on at the next node when one is away.
  private void work(int firstPort, int caller) {
    for (int turn = caller; !ended.get(); turn++) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), firstPort + turn % 3)) {
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        while (!ended.get()) {
          ask(socket, in, drawn());
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      } catch (IOException _) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private List<String> drawn() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int key = random.nextInt(KEYS);
    return switch (random.nextInt(6)) {
      case 0, 1 -> List.of("incr", "counter" + key);
      case 2, 3 -> List.of("set", "lock" + key, Long.toString(clock.incrementAndGet()), "nx");
      case 4 -> List.of("del", "lock" + key);
      default -> List.of("get", "lock" + key);
    };
  }

  private void ask(Socket socket, BufferedReader in, List<String> words) throws IOException {
    long begun = clock.incrementAndGet();
    String answer = null;
    try {
      socket
          .getOutputStream()
          .write((String.join(" ", words) + "\r\n").getBytes(StandardCharsets.UTF_8));
      String line = in.readLine();
      answer = line != null && line.matches("\\$\\d+") ? in.readLine() : line;
      if (answer == null) {
        throw new EOFException();
      }
    } finally {
      if (answer == null || !answer.startsWith("-TRYAGAIN")) {
        steps.add(
            new Step(
                words,
                begun,
                clock.incrementAndGet(),
                answer == null || answer.startsWith("-UNKNOWN") ? null : answer));
      }
    }
  }

  private void judge(Path file) throws Exception {
    List<Step> all = steps.stream().sorted(Comparator.comparingLong(Step::begun)).toList();
    Map<String, Set<Long>> counted = new HashMap<>();
    for (Step step : all) {
      if (step.words().getFirst().equals("incr") && step.answer() != null) {
        counted
            .computeIfAbsent(step.words().get(1), _ -> new HashSet<>())
            .add(Long.parseLong(step.answer().substring(1)));
      }
    }
    SortedMap<Long, String> lines = new TreeMap<>();
    for (int process = 0; process < all.size(); process++) {
      Step step = all.get(process);
      Event event = event(step, counted.getOrDefault(step.words().get(1), new HashSet<>()));
      String line =
          "{\"process\":"
              + process
              + ",\"key\":\""
              + step.words().get(1)
              + "\",\"f\":\""
              + event.function()
              + "\",\"value\":";
      lines.put(
          step.begun(),
          line
              + (event.function().equals("get") ? "null" : event.value())
              + ",\"type\":\"invoke\"}");
      lines.put(
          step.end(),
          line
              + event.value()
              + ",\"type\":\""
              + (step.answer() == null ? "info" : event.type())
              + "\"}");
    }
    CheckReport report =
        Checks.check(
            Files.write(file, lines.values()),
            CheckRequest.of(Model.ITEM)
                .withKeys(CheckRequest.Keys.FIELD)
                .withFailedConditions(CheckOptions.FailedConditions.ALWAYS)
                .withNilReads(CheckOptions.NilReads.ABSENT));
    assertEquals(Verdict.LINEARIZABLE, report.verdict(), () -> report.text(120));
    long unknown = all.stream().filter(step -> step.answer() == null).count();
    System.out.printf(
        Locale.ROOT,
        "%d commands, %d of them without an answer: linearizable%n",
        all.size(),
        unknown);
    assertTrue(all.size() - unknown > 500, "little was done: " + all.size());
  }

  /// A command in the words of the checker.
  private record Event(String function, String value, String type) {}

  /// An `INCR` replaces the number before its answer. Those without an answer get, in their order,
  /// the numbers that no answer had.
  ///
  /// @param counted the numbers of the step's counter that are taken
  private static Event event(Step step, Set<Long> counted) {
    String answer = step.answer();
    return switch (step.words().getFirst()) {
      case "incr" -> {
        long number =
            answer == null
                ? LongStream.iterate(1, n -> n + 1).filter(counted::add).findFirst().orElseThrow()
                : Long.parseLong(answer.substring(1));
        yield number == 1
            ? new Event("put-if-absent", "1", "ok")
            : new Event("cas", "[" + (number - 1) + "," + number + "]", "ok");
      }
      case "set" ->
          new Event("put-if-absent", step.words().get(2), "+OK".equals(answer) ? "ok" : "fail");
      case "del" -> new Event(":0".equals(answer) ? "get" : "delete", "null", "ok");
      default -> new Event("get", answer == null || answer.equals("$-1") ? "null" : answer, "ok");
    };
  }
}
