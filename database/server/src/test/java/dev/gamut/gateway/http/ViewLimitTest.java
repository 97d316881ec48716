package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange.SetUser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The limit of open snapshots, on a secure node.
@Tag("slow")
@Timeout(300)
final class ViewLimitTest {
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  @TempDir Path folder;

  /// Opens views until the node rejects one for its limit.
  private static int countOpened(Gamut gamut, boolean isBackup) {
    int count = 0;
    while (true) {
      Call open = new BackupCall.OpenViews(List.of("orders"), 1, isBackup, TIMEOUT_NANOS);
      Reply.Views opened = assertInstanceOf(Reply.Views.class, gamut.call(open));
      if (opened.gaps().stream().anyMatch(gap -> gap.reason().contains("already open"))) {
        return count;
      }
      count += opened.views().size();
    }
  }

  private static void assertBetween(int min, int max, int count) {
    assertTrue(min <= count && count <= max, count + " views");
  }

  @Test
  void theSnapshotsAndBackupsOfOneUserDoNotBlockTheBackupOfAnother() throws IOException {
    TestCertificates authority = new TestCertificates(folder.resolve("certificates"));
    RealGateway gateway =
        RealGateway.start(folder.resolve("data"), new TlsConfig(authority.node(1), false));
    ClientOptions options =
        ClientOptions.of(gateway.node().config().self().frameAddress())
            .withDeadline(Duration.ofSeconds(30));
    try (gateway;
        Gamut admin = Gamut.connect(options.withCredentials(authority.administrator()))) {
      admin.createTable(TableSpec.singleLeader("orders").withPartitions(1)).put("o1", "1");
      User user = new User("reader", User.digest("token"), Map.of("orders", Right.READ));
      assertInstanceOf(
          Reply.Changed.class,
          admin.call(new Call.Change(new SetUser(user, SetUser.Part.NEW), 10 * TIMEOUT_NANOS)));
      try (Gamut reader = Gamut.connect(options.withCredentials(authority.none(), "token"))) {
        // A retried request can open a view that is not counted here.
        assertBetween(1, 100, countOpened(reader, false));
        assertBetween(1, 10, countOpened(reader, true));
      }
      assertEquals(0, countOpened(admin, false));
      assertBetween(1, 10, countOpened(admin, true));
    }
  }
}
