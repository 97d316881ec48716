package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Blocking commands and pub/sub between the connections of one node with two event loops.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class RedisQueuesTest {
  private final RealRedisNode node;
  private final RespClient client;

  RedisQueuesTest(@TempDir Path folder) throws IOException {
    node = RealRedisNode.start(folder, 2);
    client = node.connect();
  }

  @AfterAll
  void close() throws IOException {
    client.close();
    node.close();
  }

  private void await(String command, String part) throws IOException {
    while (!client.ask(command).contains(part)) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  private void awaitBlocked(int count) throws IOException {
    await("info clients", "blocked_clients:" + count + "\\x0d");
  }

  private RespClient block(String command, int blockedAfterward) throws IOException {
    RespClient waiter = node.connect();
    waiter.sendRaw(command + "\r\n");
    awaitBlocked(blockedAfterward);
    return waiter;
  }

  @Test
  void blockedClientsAreServedInOrderAndWakeEachOther() throws IOException {
    try (RespClient first = block("blmove jobs taken left right 0", 1);
        RespClient second = block("blpop other jobs 0\r\nllen jobs", 2);
        RespClient third = block("brpop taken 0", 3)) {
      assertEquals(":3", client.ask("rpush jobs a b c"));
      assertEquals("\"a\"", first.next());
      assertEquals(List.of("[\"jobs\" \"b\"]", ":1"), List.of(second.next(), second.next()));
      assertEquals("[\"taken\" \"a\"]", third.next());
    }
  }

  @Test
  void aBlockedPopDoesNotHideAGroupReaderWhoseStreamIsDeleted() throws IOException {
    try (RespClient worker = block("blpop mixed 0", 1)) {
      assertEquals("+OK", client.ask("xgroup create mixed g $ mkstream"));
      try (RespClient reader = block("xreadgroup group g ann block 5000 streams mixed >", 2)) {
        assertEquals(":1", client.ask("del mixed"));
        assertEquals("-UNBLOCKED the stream key no longer exists", reader.next());
      }
      assertEquals(":1", client.ask("rpush mixed a"));
      assertEquals("[\"mixed\" \"a\"]", worker.next());
    }
  }

  @Test
  void aTransactionWakesAClientOnlyWithWhatItLeaves() throws IOException {
    try (RespClient waiter = block("bzpopmin due 0", 1)) {
      client.pipeline(
          List.of(
              "multi",
              "zadd due 1 a",
              "del due",
              "exec",
              "set due text",
              "del due",
              "zadd due 2 b"));
      assertEquals("[\"due\" \"b\" \"2\"]", waiter.next());
    }
  }

  @Test
  void aClientThatHasLeftTakesNoElement() throws IOException {
    for (int i = 1; i <= 50; i++) {
      block("brpop left 0", 1).close();
      assertEquals(":1", client.ask("lpush left job"));
      awaitBlocked(0);
      assertEquals("[\"left\" \"job\"]", client.ask("brpop left 10"));
    }
  }

  @Test
  void aStreamWakesAllReadersAndOneConsumerOfAGroup() throws IOException {
    assertEquals("+OK", client.ask("xgroup create events g $ mkstream"));
    try (RespClient reader = block("xread block 0 streams events $", 1);
        RespClient ann = block("xreadgroup group g ann block 0 streams events >", 2);
        RespClient bob = block("xreadgroup group g bob block 0 streams events >", 3)) {
      client.ask("xadd events 1-1 f v");
      String entry = "[[\"events\" [[\"1-1\" [\"f\" \"v\"]]]]]";
      assertEquals(List.of(entry, entry), List.of(reader.next(), ann.next()));
      client.ask("del events");
      assertTrue(bob.next().startsWith("-UNBLOCKED"));
    }
  }

  @Test
  void watchDetectsAKeyThatWasCreatedAndDeleted() throws IOException {
    try (RespClient other = node.connect()) {
      assertEquals("+OK", client.ask("watch ghost"));
      other.pipeline(List.of("set ghost 1", "del ghost"));
      assertEquals("*-1", client.pipeline(List.of("multi", "ping", "exec")).getLast());
      assertEquals(
          "[+PONG]", client.pipeline(List.of("watch ghost", "multi", "ping", "exec")).getLast());
    }
  }

  @Test
  void aMessageIsDeliveredOnlyIfItsScriptCommits() throws IOException {
    try (RespClient subscriber = node.connect()) {
      subscriber.pipeline(List.of("subscribe news", "psubscribe n?ws"));
      assertTrue(
          client
              .ask("eval \"redis.call('publish', 'news', 'lost') while true do end\" 0")
              .contains("aborted"));
      assertEquals(":2", client.ask("publish news kept"));
      assertEquals(
          List.of("[\"message\" \"news\" \"kept\"]", "[\"pmessage\" \"n?ws\" \"news\" \"kept\"]"),
          List.of(subscriber.next(), subscriber.next()));
    }
    await("pubsub numsub news", ":0");
  }

  @Test
  void aResp3SubscriberReceivesMessagesWhileItIsBlocked() throws IOException {
    try (RespClient subscriber = node.connect()) {
      subscriber.pipeline(List.of("hello 3", "subscribe alerts"));
      subscriber.sendRaw("blpop never 0\r\n");
      awaitBlocked(1);
      client.ask("publish alerts fire");
      assertEquals(">[\"message\" \"alerts\" \"fire\"]", subscriber.next());
    }
    awaitBlocked(0);
  }

  @Test
  void aSubscriberThatReadsNothingIsDisconnected() throws IOException {
    try (RespClient deaf = node.connect()) {
      deaf.ask("subscribe flood");
      String publish = "eval \"return redis.call('publish', 'flood', ('x'):rep(1000000))\" 0";
      int sent = 0;
      while (client.number(publish) == 1) {
        assertTrue(++sent < 40, "the node keeps more than 40 MB for one subscriber");
      }
    }
  }

  @Test
  void everyNodeIsASentinel() throws IOException {
    String address = "[\"127.0.0.1\" \"" + node.port() + "\"]";
    assertEquals(address, client.ask("sentinel get-master-addr-by-name mymaster"));
    assertTrue(client.ask("sentinel masters").contains("\"name\" \"cache\""));
    assertEquals("[]", client.ask("sentinel sentinels mymaster"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"set brief 1 px 1", "set brief 1\r\nflushdb"})
  void watchDetectsAKeyThatHasExpiredOrWasFlushed(String commands) throws IOException {
    try (RespClient other = node.connect()) {
      assertEquals("+OK", other.ask("watch brief"));
      client.pipeline(commands.lines().toList());
      await("exists brief", ":0");
      assertEquals("*-1", other.pipeline(List.of("multi", "ping", "exec")).getLast());
    }
  }

  @Test
  void aClientThatHasLeftTakesNoMember() throws IOException {
    for (int i = 1; i <= 50; i++) {
      block(i % 2 == 0 ? "bzpopmin ranks 0" : "bzmpop 0 1 ranks max", 1).close();
      assertEquals(":1", client.ask("zadd ranks 1.5 job"));
      awaitBlocked(0);
      assertEquals("[\"ranks\" \"job\" \"1.5\"]", client.ask("bzpopmin ranks 10"));
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "xread block 0 streams wide $|'xadd', 'wide', '*', 'f'",
        "subscribe wide|'publish', 'wide'"
      })
  void aLargeValueReachesManyWaitingClients(String wait, String send) throws IOException {
    client.ask("del wide");
    List<RespClient> readers = new ArrayList<>();
    for (int i = 1; i <= 300; i++) {
      readers.add(wait.startsWith("xread") ? block(wait, i) : node.connect());
      if (!wait.startsWith("xread")) {
        readers.getLast().ask(wait);
      }
    }
    client.ask("eval \"return redis.call(" + send + ", ('x'):rep(900000))\" 0");
    for (RespClient reader : readers) {
      try (reader) {
        assertTrue(reader.next().length() > 900_000);
      }
    }
  }

  @Test
  void aBlockedCommandWaitsForItsTableWithoutCreatingIt() throws IOException {
    try (RespClient waiter = node.connect();
        RespClient writer = node.connect()) {
      waiter.ask("select 2");
      assertEquals("*-1", waiter.ask("blpop jobs 0.05"));
      waiter.sendRaw("blpop jobs 0\r\n");
      awaitBlocked(1);
      node.gamut().createTable(TableSpec.consensus("carts").withPartitions(1));
      writer.pipeline(List.of("select 2", "rpush jobs a"));
      assertEquals("[\"jobs\" \"a\"]", waiter.next());
    }
  }

  @Test
  void aClientCanTurnItsRepliesOff() throws IOException {
    client.sendRaw(
        "client reply off\r\nincr quiet\r\nclient reply on\r\nclient reply skip\r\nincr quiet\r\n");
    assertEquals(List.of("+OK", ":3"), List.of(client.next(), client.ask("incr quiet")));
  }

  @Tag("slow")
  @Test
  void theMemoryLimitOfAScriptIgnoresTemporaryValues() throws IOException {
    assertEquals(
        ":200000",
        client.ask(
            "eval \"local s = '' for i = 1, 20000 do s = s .. '0123456789' end return #s\" 0"));
    for (String kept :
        List.of("text", "text:gmatch('x')", "function() return text end", "{[text] = 1}")) {
      String reply =
          client.ask(
              "eval \"local t = {} for i = 1, 99 do local text = ('x'):rep(1e6) .. i t[i] = "
                  + kept
                  + " end\" 0");
      assertTrue(reply.contains("more than 32 MiB"), reply);
    }
  }

  @Test
  void clientsCannotPublishSentinelEvents() throws IOException {
    for (String command :
        List.of(
            "publish +switch-master x",
            "publish -sdown x",
            "eval \"return redis.call('publish', '+switch-master', 'x')\" 0")) {
      String reply = client.ask(command);
      assertTrue(reply.contains("reserved for Sentinel events"), reply);
    }
    assertEquals(":0", client.ask("publish +news x"));
  }
}
