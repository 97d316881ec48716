package dev.gamut.openfeature;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.model.Flag;
import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.MutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.ProviderEvent;
import dev.openfeature.sdk.ProviderState;
import dev.openfeature.sdk.Reason;
import dev.openfeature.sdk.Structure;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.OpenFeatureError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Flags of a running cluster, asked for as programs that know only OpenFeature do.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class GamutProviderTest {
  private static EmbeddedCluster cluster;
  private static Client client;

  @BeforeAll
  static void start() {
    cluster = Gamut.embedded();
    OpenFeatureAPI.getInstance().setProviderAndWait(new GamutProvider(cluster.client()));
    client = OpenFeatureAPI.getInstance().getClient();
  }

  @AfterAll
  static void stop() {
    OpenFeatureAPI.getInstance().shutdown();
    cluster.close();
  }

  private static String bind(Socket socket) throws IOException {
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return "127.0.0.1:" + socket.getLocalPort();
  }

  private static void set(Flag flag) {
    cluster.client().flags().set(flag);
  }

  @Test
  void aFlagWithoutAValueIsABoolean() {
    set(Flag.on("dark"));
    assertTrue(client.getBooleanValue("dark", false));
    set(Flag.off("dark"));
    assertFalse(client.getBooleanValue("dark", true));
    assertTrue(client.getBooleanValue("unheard-of", true));
    assertEquals(
        ErrorCode.FLAG_NOT_FOUND, client.getBooleanDetails("unheard-of", true).getErrorCode());
  }

  @Test
  void aShareIsThatOfTheUsers() {
    Flag some = Flag.on("checkout", 25);
    set(some);
    for (String user : IntStream.range(0, 100).mapToObj(i -> "user-" + i).toList()) {
      assertEquals(
          some.isOn(user), client.getBooleanValue("checkout", false, new MutableContext(user)));
    }
  }

  @Test
  void valuesHaveTheirTypesAndDefaultsHoldWhereItIsOff() {
    set(Flag.on("limit").withValue("50"));
    assertEquals(50, client.getIntegerValue("limit", 10));
    assertEquals(50.0, client.getDoubleValue("limit", 10.0));
    assertEquals(ErrorCode.TYPE_MISMATCH, client.getStringDetails("limit", "").getErrorCode());
    set(Flag.off("limit").withValue("50"));
    assertEquals(10, client.getIntegerValue("limit", 10));
    set(Flag.on("theme").withValue("{\"name\": \"blue\", \"sizes\": [1, 2.5]}"));
    Value theme = client.getObjectValue("theme", new Value());
    assertEquals("blue", theme.asStructure().getValue("name").asString());
    assertEquals(
        List.of(1.0, 2.5),
        theme.asStructure().getValue("sizes").asList().stream().map(Value::asDouble).toList());
  }

  @Test
  void numbersHaveTheirTypesWhereverTheyAre() {
    set(Flag.on("big").withValue("5000000000"));
    assertEquals(5_000_000_000L, client.getLongValue("big", 1L));
    assertEquals(5e9, client.getDoubleValue("big", 1.0));
    assertEquals(ErrorCode.TYPE_MISMATCH, client.getIntegerDetails("big", 1).getErrorCode());
    set(Flag.on("whole").withValue("50.0"));
    assertEquals(50, client.getIntegerValue("whole", 1));
    assertEquals(50L, client.getLongValue("whole", 1L));
    set(Flag.on("part").withValue("50.5"));
    assertEquals(ErrorCode.TYPE_MISMATCH, client.getLongDetails("part", 1L).getErrorCode());
    set(
        Flag.on("nested")
            .withValue(
                """
                {"since": 1766000000000, "in": {"list": [5000000000, 1, 0.5, true, null, "x", [2]]},
                 "huge": 123456789012345678901234567890}\
                """));
    Structure nested = client.getObjectValue("nested", new Value()).asStructure();
    assertEquals(1_766_000_000_000L, nested.getValue("since").asLong());
    assertEquals(1.2345678901234568e29, nested.getValue("huge").asDouble());
    List<Value> list = nested.getValue("in").asStructure().getValue("list").asList();
    assertEquals(5_000_000_000L, list.get(0).asLong());
    assertEquals(1, list.get(1).asInteger());
    assertEquals(0.5, list.get(2).asDouble());
    assertTrue(list.get(3).asBoolean() && list.get(4).isNull());
    assertEquals("x", list.get(5).asString());
    assertEquals(2, list.get(6).asList().getFirst().asInteger());
    set(Flag.on("plain").withValue("7"));
    assertEquals(7, client.getObjectValue("plain", new Value()).asInteger());
  }

  @Test
  void aChangeIsAnEvent() throws InterruptedException {
    BlockingQueue<List<String>> changes = new ArrayBlockingQueue<>(100);
    client.onProviderConfigurationChanged(event -> changes.add(event.getFlagsChanged()));
    set(Flag.on("told"));
    while (!changes.take().contains("told")) {
      assertTrue(changes.size() < 100);
    }
  }

  @Test
  @Tag("slow")
  void withoutAClusterItIsSaidAndDefaultsHold() throws IOException {
    // The socket reserves a port on which nothing listens.
    try (Socket closed = new Socket();
        Gamut nobody = Gamut.connect(bind(closed))) {
      GamutProvider provider = new GamutProvider(nobody, Duration.ofMillis(50));
      assertThrows(
          dev.openfeature.sdk.exceptions.ProviderNotReadyError.class,
          () -> provider.initialize(new MutableContext()));
      var given = provider.getIntegerEvaluation("a", 7, new MutableContext("alice"));
      assertEquals(7, given.getValue());
      assertEquals(ErrorCode.PROVIDER_NOT_READY, given.getErrorCode());
      assertEquals(Reason.ERROR.name(), given.getReason());
    }
  }

  /// The cluster comes up after the program, goes away, and comes back.
  @Tag("slow")
  @Test
  void itGetsReadyByItselfAndSaysWhenItIsOutdated() throws Exception {
    OpenFeatureAPI api = OpenFeatureAPI.getInstance();
    Client late = api.getClient("late");
    BlockingQueue<ProviderEvent> events = new ArrayBlockingQueue<>(100);
    late.on(ProviderEvent.PROVIDER_ERROR, unused -> events.add(ProviderEvent.PROVIDER_ERROR));
    late.on(ProviderEvent.PROVIDER_STALE, unused -> events.add(ProviderEvent.PROVIDER_STALE));
    try (EmbeddedCluster own = Gamut.embedded()) {
      own.client().flags().set(Flag.on("here"));
      own.stop(1);
      try (Gamut gamut = Gamut.connect(own.addresses().getFirst())) {
        GamutProvider provider = new GamutProvider(gamut, Duration.ofMillis(50));
        assertThrows(OpenFeatureError.class, () -> api.setProviderAndWait("late", provider));
        assertEquals(ProviderEvent.PROVIDER_ERROR, events.take());
        assertEquals(ProviderState.ERROR, late.getProviderState());
        late.on(ProviderEvent.PROVIDER_READY, unused -> events.add(ProviderEvent.PROVIDER_READY));
        own.start(1);
        assertEquals(ProviderEvent.PROVIDER_READY, events.take());
        assertEquals(ProviderState.READY, late.getProviderState());
        assertTrue(late.getBooleanValue("here", false));
        own.stop(1);
        assertEquals(ProviderEvent.PROVIDER_STALE, events.take());
        assertTrue(late.getBooleanValue("here", false));
        own.start(1);
        assertEquals(ProviderEvent.PROVIDER_READY, events.take());
      }
    }
  }
}
