package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Connection;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.RealClientWorld;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.server.config.ServeSetting;
import dev.gamut.testing.ClosedPort;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import dev.gamut.world.ClientWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A client that can reach only one port of a secure cluster.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class RelayTest {
  private static final String TOKEN = "reader-token";

  @TempDir private static Path folder = Path.of("replaced");

  private static SeededNodes nodes;
  private static ClosedPort closed;
  private static Path admin;
  private static Path anonymous;

  @BeforeAll
  static void start() throws IOException {
    TestCertificates authority = new TestCertificates(folder.resolve("certificates"));
    Path shared = authority.make("node", "uri:gamut:node", "dns:localhost", "ip:127.0.0.1");
    admin = authority.administrator();
    anonymous = authority.none();
    closed = new ClosedPort();
    nodes = new SeededNodes(folder);
    for (int i = 0; i < 3; i++) {
      nodes.start(i, Map.of(ServeSetting.TLS, shared.toString(), ServeSetting.SITE, "zone-" + i));
    }
    nodes.await(
        () -> IntStream.range(0, 3).allMatch(i -> Files.exists(nodes.data(i).resolve("members"))));
    try (Gamut gamut = connect(admin, "")) {
      gamut.createTable(TableSpec.consensus("orders"));
      User reader =
          new User("reader", User.digest(TOKEN), new TreeMap<>(Map.of("orders", Right.READ)));
      Reply reply =
          gamut.call(
              new Call.Change(
                  new CatalogChange.SetUser(reader, CatalogChange.SetUser.Part.NEW),
                  TimeUnit.SECONDS.toNanos(30)));
      assertTrue(reply instanceof Reply.Changed, reply.toString());
    }
  }

  @AfterAll
  static void stop() throws IOException {
    nodes.close();
    closed.close();
  }

  /// Connects through an alias of the first node. Every advertised address refuses connections.
  private static Gamut connect(Path credentials, String token) {
    String seed = nodes.address(0).replace("127.0.0.1", "localhost");
    ClientWorld world = new RealClientWorld().open(new Credentials(credentials.toString(), token));
    Connection.Dialer outside =
        new Connection.Dialer() {
          @Override
          public void dial(String address, Connection.Handler handler) {
            world.dialer().dial(address.equals(seed) ? seed : closed.address(), handler);
          }

          @Override
          public void dial(String address, Connection.Destination to, Connection.Handler handler) {
            world.dialer().dial(closed.address(), to, handler);
          }
        };
    return Gamut.connect(
        ClientOptions.of(seed).withDeadline(Duration.ofSeconds(30)),
        new ClientWorld(
            world.loop(),
            world.clock(),
            world.entropy(),
            outside,
            world.alarm(),
            world.resources()));
  }

  @Test
  void everyNodeIsReachedAndLargeValuesPassInBothDirections() {
    try (Gamut gamut = connect(admin, "")) {
      Reply.Statuses statuses =
          (Reply.Statuses) gamut.call(new Call.GetStatus(TimeUnit.SECONDS.toNanos(30)));
      assertEquals(3, statuses.members().stream().filter(each -> each.status() != null).count());
      Table orders = gamut.table("orders");
      String value = "x".repeat(900_000);
      IntStream.range(0, 24)
          .parallel()
          .forEach(
              i -> {
                orders.put("large" + i, value + i);
                assertEquals(value + i, orders.get("large" + i).text().orElseThrow());
              });
    }
  }

  @Test
  void aRelayedUserHasOnlyItsOwnPrivileges() {
    try (Gamut gamut = connect(anonymous, TOKEN)) {
      Table orders = gamut.table("orders");
      assertTrue(orders.get("absent").text().isEmpty());
      long accepted = IntStream.range(0, 32).filter(i -> isAccepted(orders, "k" + i)).count();
      assertEquals(0, accepted, "writes accepted from a reader");
    }
  }

  private static boolean isAccepted(Table table, String key) {
    try {
      return table.put(key, "v").isApplied();
    } catch (GamutException e) {
      assertTrue(String.valueOf(e.getMessage()).contains("reader"), e.getMessage());
      return false;
    }
  }
}
