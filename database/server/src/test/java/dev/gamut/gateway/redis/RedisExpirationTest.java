package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class RedisExpirationTest {
  private static final List<String> WRITES =
      List.of(
          "append k 0",
          "setrange k 0 1",
          "set k 2 keepttl",
          "incrbyfloat k 0.5",
          "rename k moved",
          "rename moved k");

  private static long expirationAfterWrites(RespClient client, long time) throws IOException {
    assertEquals("+OK", client.ask("set k 1 pxat " + time));
    for (int i = 0; i < 20; i++) {
      for (String write : WRITES) {
        client.ask(write);
      }
    }
    assertEquals("\"2.5\"", client.ask("get k"));
    return client.number("pexpiretime k");
  }

  private static long uptimeSeconds(RespClient client) throws IOException {
    return Long.parseLong(
        client.ask("info server").replaceAll("(?s).*uptime_in_seconds:(\\d+).*", "$1"));
  }

  @Test
  @Timeout(60)
  void anExpirationTimeSurvivesPutsAndTransactions(@TempDir Path folder) throws IOException {
    try (RealRedisNode node = RealRedisNode.start(folder);
        RespClient client = node.connect()) {
      long time = client.number("eval \"return redis.call('time')[1] * 1000 + 500123\" 0");
      // The gateway checks once per second whether all nodes accept expiration times.
      // Its uptime includes the start of the node, during which the answer is no.
      long serving = uptimeSeconds(client);
      while (uptimeSeconds(client) < serving + 3) {
        var _ = expirationAfterWrites(client, time);
      }
      assertEquals(time, expirationAfterWrites(client, time));
    }
  }
}
