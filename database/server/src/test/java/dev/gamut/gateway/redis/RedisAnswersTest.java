package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each line of `redis/*.txt` is a command, ` -> `, and the answer that Redis 7.0.15 gives.
///
/// To add a command, write it without an answer, start an empty Redis on this machine, and run this
/// test with `-Dredis.port=PORT`: that writes the answers of that server into the files.
final class RedisAnswersTest {
  private static final Path SCRIPTS = Path.of("src", "test", "resources", "redis");
  private static final String ARROW = " -> ";

  @Test
  void answersAreThoseOfRedis(@TempDir Path folder) throws IOException {
    Integer other = Integer.getInteger("redis.port");
    try (RealRedisNode node = RealRedisNode.start(folder);
        Stream<Path> files = Files.list(SCRIPTS)) {
      List<String> wrong = new ArrayList<>();
      List<Path> scripts = files.sorted().toList();
      assertFalse(scripts.isEmpty(), "no scripts in " + SCRIPTS);
      for (Path file : scripts) {
        if (other != null) {
          Files.write(file, run(other, Files.readAllLines(file)));
        }
        List<String> expected = Files.readAllLines(file);
        List<String> found = differences(node.port(), expected);
        // TTL rounds to seconds, so a stall of half a second changes its answer.
        for (int i = 0; i < 3 && isOnlyTtl(found); i++) {
          found = differences(node.port(), expected);
        }
        wrong.addAll(found);
      }
      assertEquals("", String.join("\n", wrong));
    }
  }

  private static boolean isOnlyTtl(List<String> differences) {
    return !differences.isEmpty() && differences.stream().allMatch(line -> line.startsWith("ttl "));
  }

  private static List<String> differences(int port, List<String> expected) throws IOException {
    List<String> found = run(port, expected);
    List<String> wrong = new ArrayList<>();
    for (int i = 0; i < expected.size(); i++) {
      if (!expected.get(i).equals(found.get(i))) {
        wrong.add(expected.get(i) + "\n  but " + found.get(i));
      }
    }
    return wrong;
  }

  private static List<String> run(int port, List<String> lines) throws IOException {
    List<String> answered = new ArrayList<>();
    try (RespClient client = new RespClient(port)) {
      assertEquals("+OK", client.ask("flushdb"));
      for (String line : lines) {
        String command = line.contains(ARROW) ? line.substring(0, line.indexOf(ARROW)) : line;
        String answer = line.isEmpty() || line.startsWith("#") ? null : client.ask(command);
        // It names the connection and the release.
        answered.add(
            answer == null || command.startsWith("hello") ? line : command + ARROW + answer);
      }
    }
    return answered;
  }
}
