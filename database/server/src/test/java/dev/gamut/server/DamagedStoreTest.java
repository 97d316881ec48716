package dev.gamut.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Row;
import dev.gamut.client.core.Reply;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes as processes run them, one of which has damaged blocks in its store.
@Tag("slow")
final class DamagedStoreTest {
  private static final int NODES = 3;
  private static final int KEYS = 200;

  /// Those that need no sites.
  private static final List<StrategyKind> KINDS =
      Stream.of(StrategyKind.values()).filter(kind -> !kind.isOfSites()).toList();

  private static final int VALUE_SIZE = 10_000;
  private static final int DAMAGE_STEP = 200_000;
  private static final ReadOptions PATIENT = ReadOptions.DEFAULT.within(Duration.ofSeconds(60));

  private final List<NodeProcess> nodes = new ArrayList<>();
  private final List<NodeConfig> configs;

  DamagedStoreTest(@TempDir Path folder) throws IOException {
    List<MemberAddress> members = members();
    configs =
        members.stream()
            .map(m -> new NodeConfig(5, m.id(), members, folder.resolve("" + m.id()), 1, 64))
            .toList();
  }

  private static List<MemberAddress> members() throws IOException {
    List<MemberAddress> members = new ArrayList<>();
    for (int i = 1; i <= NODES; i++) {
      members.add(
          new MemberAddress(new NodeId(i), "127.0.0.1", FreePorts.next(), FreePorts.next()));
    }
    return members;
  }

  /// With small files, and flushed after each mebibyte.
  private static NodeProcess start(NodeConfig config) throws IOException {
    int mebibyte = 1 << 20;
    JournalConfig journal =
        new JournalConfig(
            mebibyte,
            1,
            128L * mebibyte,
            64L * mebibyte,
            mebibyte,
            mebibyte / 2,
            4096,
            5_000_000,
            500_000_000,
            false);
    NodeProcess node =
        new NodeProcess(
            config,
            new DirectoryStorage(config, journal, mebibyte),
            SiteLinkEmulation.NONE,
            (where, cause) -> {
              throw new AssertionError(where, cause);
            });
    node.start();
    return node;
  }

  private static String value(int key) {
    byte[] noise = new byte[VALUE_SIZE / 2];
    RandomSource entropy = RandomSource.seeded(key);
    for (int i = 0; i < noise.length; i++) {
      noise[i] = (byte) entropy.nextLong();
    }
    return HexFormat.of().formatHex(noise);
  }

  private static void write(Gamut gamut, StrategyKind kind) {
    int replicas = kind == StrategyKind.LOCAL ? 1 : NODES;
    var table =
        gamut.createTable(
            new TableSpec(kind.label(), kind, PartitionBy.HASH, 1, replicas, List.of()));
    for (int key = 0; key < KEYS; key++) {
      table.put("" + key, value(key));
    }
  }

  private static void assertWhole(Gamut gamut) {
    for (StrategyKind kind : KINDS) {
      int count = 0;
      for (Row row : gamut.table(kind.label()).scan().with(PATIENT)) {
        int key = Integer.parseInt(row.keyText());
        assertEquals(value(key), row.text());
        count++;
      }
      assertEquals(KEYS, count, kind.label());
    }
  }

  /// From all replicas of the leaderless table: one that meets damage answers when it is mended.
  private static void readEverywhere(Gamut gamut) {
    for (int key = 0; key < KEYS; key++) {
      ReadResult found =
          gamut.table(StrategyKind.LEADERLESS.label()).get(Key.of("" + key), PATIENT.quorum(NODES));
      assertEquals(value(key), found.text().orElseThrow());
    }
  }

  private static Path store(NodeConfig config) {
    return config.dataDirectory().resolve("store-0");
  }

  /// What RocksDB calls the store: a rescued one is another.
  private static String identity(NodeConfig config) throws IOException {
    return Files.readString(store(config).resolve("IDENTITY"));
  }

  private static List<Path> tables(NodeConfig config) throws IOException {
    try (Stream<Path> files = Files.list(store(config))) {
      return files.filter(file -> file.toString().endsWith(".sst")).toList();
    }
  }

  /// Writes on until the store has the items of all replicated tables in its files, which hold what
  /// was written first.
  ///
  /// A replica applies late, and what the journal still holds is not read from the store's files.
  private static void fill(Gamut gamut, NodeConfig config) throws IOException {
    var filler =
        gamut.createTable(
            new TableSpec(
                "filler", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, NODES, List.of()));
    long written = (KINDS.size() - 1L) * KEYS * VALUE_SIZE;
    for (int key = 0; size(config) < written * 3 / 2; key++) {
      filler.put("" + key, value(key));
    }
  }

  private static long size(NodeConfig config) throws IOException {
    long size = 0;
    for (Path table : tables(config)) {
      size += table.toFile().length();
    }
    return size;
  }

  /// Changes a byte in every so many, in all tables of the store.
  private static void damage(NodeConfig config) throws IOException {
    List<Path> tables = tables(config);
    assertFalse(tables.isEmpty());
    for (Path table : tables) {
      byte[] content = Files.readAllBytes(table);
      for (int at = DAMAGE_STEP; at < content.length; at += DAMAGE_STEP) {
        content[at] ^= 1;
      }
      Files.write(table, content);
    }
  }

  private static boolean isHealed(Gamut gamut, NodeId node) {
    return gamut.status().stream()
        .map(Reply.MemberStatus::status)
        .anyMatch(
            status ->
                status != null
                    && status.node().equals(node)
                    && status.mode().equals("serving")
                    && status.replicas().stream().noneMatch(r -> r.role().equals("damaged")));
  }

  private void startAll() throws Exception {
    try (ExecutorService starters = Executors.newFixedThreadPool(NODES)) {
      List<Callable<NodeProcess>> starts = new ArrayList<>();
      configs.forEach(config -> starts.add(() -> start(config)));
      for (Future<NodeProcess> node : starters.invokeAll(starts)) {
        nodes.add(node.get());
      }
    }
  }

  private Gamut connect() {
    return Gamut.connect(
        configs.stream()
            .map(config -> config.self().host() + ":" + config.self().framePort())
            .toArray(String[]::new));
  }

  /// The place among the nodes of the one that has the local table.
  private static int homeOfLocal(Gamut gamut) {
    Catalog catalog = gamut.catalog();
    Table local = requireNonNull(catalog.tables().get(StrategyKind.LOCAL.label()));
    return local.partitions().getFirst().replicas().getFirst().value() - 1;
  }

  @Test
  @Timeout(120)
  void damagedBlocksAreRebuiltFromOtherReplicas() throws Exception {
    startAll();
    try (Gamut gamut = connect()) {
      for (StrategyKind kind : KINDS) {
        write(gamut, kind);
      }
      int home = homeOfLocal(gamut);
      int hurt = (home + 1) % NODES;
      int other = (home + 2) % NODES;
      NodeConfig config = configs.get(hurt);
      fill(gamut, config);
      nodes.get(hurt).stop();
      String before = identity(config);
      damage(config);
      nodes.set(hurt, start(config));
      readEverywhere(gamut);
      assertNotEquals(before, identity(config), "the damage was not met");
      while (!isHealed(gamut, config.nodeId())) {
        assertWhole(gamut);
      }
      nodes.get(other).stop();
      assertWhole(gamut);
    }
  }

  /// Corrupts a node's manifest, so that it loses its whole store, and waits for the rebuild.
  private void loseStore(Gamut gamut, int node) throws IOException {
    NodeConfig config = configs.get(node);
    nodes.get(node).stop();
    String before = identity(config);
    Path manifest =
        store(config).resolve(Files.readString(store(config).resolve("CURRENT")).strip());
    byte[] content = Files.readAllBytes(manifest);
    content[20] ^= 1;
    Files.write(manifest, content);
    nodes.set(node, start(config));
    assertNotEquals(before, identity(config), "the damage was not met");
    readEverywhere(gamut);
    while (!isHealed(gamut, config.nodeId())) {
      readEverywhere(gamut);
    }
  }

  @Test
  @Timeout(120)
  void rebuiltReplicasAndLaterTablesSurviveARestartOfTheCluster() throws Exception {
    startAll();
    try (Gamut gamut = connect()) {
      KINDS.stream().filter(StrategyKind::isReplicated).forEach(kind -> write(gamut, kind));
      for (int node = 0; node < NODES; node++) {
        loseStore(gamut, node);
      }
      gamut.createTable(TableSpec.consensus("solo").withReplicas(1)).put("k", "v");
    }
    restartAll();
    try (Gamut gamut = connect()) {
      assertEquals("v", gamut.table("solo").get(Key.of("k"), PATIENT).text().orElseThrow());
      write(gamut, StrategyKind.LOCAL);
      assertWhole(gamut);
    }
  }

  private void restartAll() throws Exception {
    stop();
    nodes.clear();
    startAll();
  }

  @AfterEach
  void stop() {
    nodes.forEach(NodeProcess::stop);
  }
}
