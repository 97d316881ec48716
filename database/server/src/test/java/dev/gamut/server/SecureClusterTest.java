package dev.gamut.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.testing.FreePorts;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster whose connections come to be encrypted, and whose certificates change, while clients
/// write: none of them may notice.
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("slow")
final class SecureClusterTest {
  private static final int NODES = 3;
  private static final int MEBIBYTE = 1 << 20;
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final JournalConfig JOURNAL =
      new JournalConfig(
          16 * MEBIBYTE,
          1,
          256L * MEBIBYTE,
          128L * MEBIBYTE,
          16 * MEBIBYTE,
          8 * MEBIBYTE,
          4096,
          5_000_000,
          500_000_000,
          false);

  @TempDir Path folder;
  private final List<MemberAddress> members = new ArrayList<>();
  private final @Nullable ServerNode[] nodes = new @Nullable ServerNode[NODES];
  private final List<Writer> writers = new ArrayList<>();
  private TestCertificates authority;

  /// A new client has no previous credentials to use, so none starts while files are half replaced.
  private final Object replacement = new Object();

  @BeforeEach
  void prepare() throws IOException {
    authority = new TestCertificates(folder.resolve("certificates"));
    for (int i = 1; i <= NODES; i++) {
      members.add(
          new MemberAddress(new NodeId(i), "127.0.0.1", FreePorts.next(), FreePorts.next()));
    }
  }

  @AfterEach
  void close() throws IOException {
    writers.forEach(Writer::stop);
    for (ServerNode node : nodes) {
      if (node != null) {
        node.close();
      }
    }
  }

  private void start(int index, @Nullable TlsConfig tls) throws IOException {
    MemberAddress self = members.get(index);
    Path data = folder.resolve("data" + index);
    NodeConfig config =
        new NodeConfig(7, self.id(), members, data, 1, 128, null, AllowedOrigins.NONE, tls);
    nodes[index] =
        ServerNode.start(
            new ServerNodeSetup(
                config,
                RaftConfig.defaults(),
                ConsistencyCheckConfig.defaults(),
                new DirectoryStorage(config, JOURNAL, MEBIBYTE),
                SiteLinkEmulation.NONE,
                (where, cause) -> {
                  throw new AssertionError(where, cause);
                }));
  }

  private void startAll(boolean isSecure, @Nullable Path credentials) throws IOException {
    for (int i = 0; i < NODES; i++) {
      Path certificates = authority.node(i + 1);
      start(i, isSecure ? new TlsConfig(certificates, false) : null);
    }
    awaitServing();
    try (Gamut gamut = Gamut.connect(options(credentials))) {
      gamut.createTable(TableSpec.consensus("carts"));
    }
  }

  private void awaitServing() throws IOException {
    for (ServerNode node : nodes) {
      while (node != null && !node.mode().equals("serving")) {
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  /// One after the other, as an administrator does.
  private void restartAll(boolean acceptPlain) throws IOException {
    for (int i = 0; i < NODES; i++) {
      ServerNode node = nodes[i];
      if (node != null) {
        while (node.resign()) {
          LockSupport.parkNanos(5_000_000);
        }
        node.close();
      }
      start(i, new TlsConfig(folder.resolve("certificates/n" + (i + 1)), acceptPlain));
      awaitServing();
    }
  }

  private ClientOptions options(@Nullable Path credentials) {
    ClientOptions options =
        ClientOptions.of(members.stream().map(MemberAddress::frameAddress).toArray(String[]::new))
            .withDeadline(DEADLINE);
    return credentials == null ? options : options.withCredentials(credentials);
  }

  /// Writes all the time, each few writes over new connections.
  private final class Writer {
    private static final int WRITES = 20;

    private final @Nullable Path credentials;
    private final AtomicInteger written = new AtomicInteger();
    private final CompletableFuture<Void> ended;
    private volatile boolean stopping;

    Writer(@Nullable Path credentials) {
      this.credentials = credentials;
      ended = CompletableFuture.runAsync(this::run, task -> Thread.ofPlatform().start(task));
      writers.add(this);
    }

    private Gamut connect() {
      synchronized (replacement) {
        return Gamut.connect(options(credentials));
      }
    }

    private void run() {
      while (!stopping) {
        try (Gamut gamut = connect()) {
          Table table = gamut.table("carts");
          for (int i = 0; i < WRITES && !stopping; i++) {
            assertTrue(table.put("key" + i, "value").isApplied());
            written.incrementAndGet();
          }
        }
      }
    }

    /// Fails when a write did.
    void awaitMore(int count) {
      int end = written.get() + count;
      while (written.get() < end && !ended.isDone()) {
        LockSupport.parkNanos(1_000_000);
      }
      if (ended.isDone()) {
        ended.join();
      }
    }

    void stop() {
      stopping = true;
      ended.join();
    }
  }

  @Test
  void aPlainClusterComesToEncryptNodeByNodeWhileClientsWrite() throws Exception {
    startAll(false, null);
    Writer plain = new Writer(null);
    plain.awaitMore(20);
    restartAll(true);
    plain.awaitMore(20);
    Writer secure = new Writer(authority.administrator());
    secure.awaitMore(20);
    plain.stop();
    restartAll(false);
    secure.awaitMore(20);
    try (Gamut gamut = Gamut.connect(options(null).withDeadline(Duration.ofSeconds(5)))) {
      String reason =
          assertThrows(GamutException.class, () -> gamut.table("carts").get("key1")).getMessage();
      assertTrue(String.valueOf(reason).contains("accepts only TLS connections"), reason);
    }
  }

  @Test
  void aRestartedNodeMayLackUsersUntilItHasCaughtUpWithAQuorum() throws Exception {
    Path administrator = authority.administrator();
    startAll(true, administrator);
    stop(0);
    User ann = new User("ann", User.digest("token"), new TreeMap<>());
    try (Gamut gamut = Gamut.connect(options(administrator))) {
      CatalogChange added = new CatalogChange.SetUser(ann, CatalogChange.SetUser.Part.NEW);
      assertInstanceOf(Reply.Changed.class, gamut.call(new Call.Change(added, DEADLINE.toNanos())));
    }
    stop(1);
    stop(2);

    start(0, new TlsConfig(folder.resolve("certificates/n1"), false));
    awaitServing();
    ServerNode restarted = requireNonNull(nodes[0]);
    assertNull(restarted.access().user(ann.digest()));
    assertTrue(restarted.mayLackUsers());

    start(1, new TlsConfig(folder.resolve("certificates/n2"), false));
    while (restarted.mayLackUsers()) {
      LockSupport.parkNanos(1_000_000);
    }
    assertNotNull(restarted.access().user(ann.digest()));
  }

  private void stop(int index) throws IOException {
    requireNonNull(nodes[index]).close();
    nodes[index] = null;
  }

  /// Waits until each node answers somebody with these credentials, and is believed by it.
  private void awaitKnown(Path credentials) {
    for (MemberAddress member : members) {
      ClientOptions options =
          ClientOptions.of(member.frameAddress())
              .withDeadline(Duration.ofSeconds(1))
              .withCredentials(credentials);
      boolean isKnown = false;
      while (!isKnown) {
        try (Gamut gamut = Gamut.connect(options)) {
          gamut.catalog();
          isKnown = true;
        } catch (GamutException notYet) {
          LockSupport.parkNanos(100_000_000);
        }
      }
    }
  }

  private static void awaitRefused(Gamut gamut) {
    boolean isRefused = false;
    while (!isRefused) {
      try {
        gamut.catalog();
        LockSupport.parkNanos(100_000_000);
      } catch (GamutException refused) {
        isRefused = String.valueOf(refused.getMessage()).contains("was issued by a CA");
      }
    }
  }

  private void copy(Path from, Path to, String... names) throws IOException {
    synchronized (replacement) {
      for (String name : names) {
        Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /// As it is done by hand: everybody believes both, then everybody shows the new one, then the old
  /// one is forgotten.
  @Test
  void certificatesAndTheirAuthorityAreReplacedWhileClientsWrite() throws Exception {
    Path administrator = authority.administrator();
    startAll(true, administrator);
    Writer writer = new Writer(administrator);
    writer.awaitMore(20);
    TestCertificates next = new TestCertificates(folder.resolve("next"));
    Path newcomer = next.administrator();
    List<Path> old = new ArrayList<>(List.of(administrator));
    List<Path> renewed = new ArrayList<>(List.of(newcomer));
    for (int i = 1; i <= NODES; i++) {
      old.add(folder.resolve("certificates/n" + i));
      renewed.add(next.node(i));
    }

    for (Path each : old) {
      next.addTo(each);
    }
    Path stolen = Files.createDirectories(folder.resolve("stolen"));
    copy(administrator, stolen, "ca.crt", "tls.crt", "tls.key");
    Path both = Files.createDirectories(folder.resolve("both"));
    copy(newcomer, both, "tls.crt", "tls.key");
    copy(administrator, both, "ca.crt");
    awaitKnown(both);
    writer.awaitMore(20);

    for (int i = 0; i < old.size(); i++) {
      copy(renewed.get(i), old.get(i), "tls.crt", "tls.key");
    }
    awaitKnown(newcomer);
    writer.awaitMore(20);

    try (Gamut thief = Gamut.connect(options(stolen).withDeadline(Duration.ofSeconds(2)))) {
      thief.catalog();
      for (int i = 0; i < old.size(); i++) {
        copy(renewed.get(i), old.get(i), "ca.crt");
      }
      awaitRefused(thief);
    }
    writer.awaitMore(20);
    restartAll(false);
    writer.awaitMore(20);
  }
}
