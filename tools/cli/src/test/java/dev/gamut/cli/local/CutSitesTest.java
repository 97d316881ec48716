package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.cli.Run;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Priority;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.server.config.SiteLinksFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Six processes in two sites that are 80 ms apart, and then cut off from each other.
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class CutSitesTest {
  private static final String TABLE = "profiles";
  private static final int MEMORY_MEBIBYTES = 192;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final int KEYS = 10;

  @TempDir private Path folder = Path.of("replaced");

  private void run(String... command) {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(List.of("--data", folder.resolve("cluster").toString()));
    Run run = Run.gamut(all.toArray(String[]::new));
    assertEquals(0, run.exit(), run::err);
  }

  private static void put(TcpClient site, String key, String value) {
    Call.Put put =
        new Call.Put(
            TABLE,
            Key.of(key),
            Value.bytes(Bytes.utf8(value)),
            new Condition.Always(),
            WriteTerms.within(TIMEOUT_NANOS));
    Reply reply = site.submit(put).join();
    assertTrue(reply instanceof Reply.Written(Outcome.Applied _, _), () -> key + ": " + reply);
  }

  private static String get(TcpClient site, String key) {
    Reply reply =
        site.submit(new Call.Get(TABLE, Key.of(key), ReadTerms.within(TIMEOUT_NANOS))).join();
    Reply.Read read = assertInstanceOf(Reply.Read.class, reply);
    return read.item() == null ? "" : read.item().latest().siblings().toString();
  }

  /// Each site writes keys of its own and one of both, and reads what it has written.
  private static void work(TcpClient eu, TcpClient us, String round) {
    for (int i = 0; i < KEYS; i++) {
      put(eu, "eu" + i, round + i);
      put(us, "us" + i, round + i);
      put(eu, "both" + i, "eu " + round);
      put(us, "both" + i, "us " + round);
      assertTrue(get(eu, "eu" + i).contains(round + i), () -> "eu does not read its own write");
      assertTrue(get(us, "us" + i).contains(round + i), () -> "us does not read its own write");
    }
  }

  private static List<String> everything(TcpClient site) {
    List<String> items = new ArrayList<>();
    for (String keys : List.of("eu", "us", "both")) {
      for (int i = 0; i < KEYS; i++) {
        items.add(get(site, keys + i));
      }
    }
    return items;
  }

  @Test
  void bothSitesReadAndWriteWhileTheyAreCutOffAndAreEqualSoonAfter() throws Exception {
    SiteLinksFile links = new SiteLinksFile(List.of(new SiteLinksFile.Link("eu", "us", 80, false)));
    try (ScratchCluster scratch =
            ScratchCluster.start(
                folder.resolve("cluster"), List.of("eu", "us"), links, MEMORY_MEBIBYTES);
        TcpClient eu = scratch.cluster().connect(Priority.INTERACTIVE, "eu", null);
        TcpClient us = scratch.cluster().connect(Priority.INTERACTIVE, "us", null)) {
      eu.change(
          new Call.CreateTable(
              TableSpec.multiLeader(TABLE)
                  .withPartitions(2)
                  .with(new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS))
                  .withReplicas(3),
              TIMEOUT_NANOS));
      work(eu, us, "before ");
      run("cut", "eu", "us");
      work(eu, us, "cut ");
      run("kill", "n5");
      work(eu, us, "killed ");
      run("heal", "eu", "us");
      long healed = System.nanoTime();
      while (!everything(eu).equals(everything(us))) {
        assertTrue(System.nanoTime() - healed < TIMEOUT_NANOS, "the sites still differ");
      }
      System.out.printf(
          Locale.ROOT, "the sites were equal after %.1f s%n", (System.nanoTime() - healed) / 1e9);
    }
  }
}
