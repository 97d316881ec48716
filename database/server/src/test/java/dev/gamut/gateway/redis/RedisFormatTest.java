package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads internal items as an earlier build has stored them. Each line of the sample has a
/// partition key, a sort key, a kind and a value in hexadecimal, separated by tabs.
final class RedisFormatTest {
  @Test
  void format1StaysReadable(@TempDir Path folder) throws IOException {
    try (RealRedisNode node = RealRedisNode.start(folder);
        RespClient client = node.connect()) {
      load(node, "redis-format-1.txt");
      assertEquals(
          List.of(
              "\"v130\"",
              ":1",
              "[\"m2\" \"m3\"]",
              ":130",
              "[\"e129\" \"e130\"]",
              "[[\"2-0\" [\"f\" \"v\"]]]",
              "[:1 \"1-0\" \"1-0\" [[\"ann\" \"1\"]]]",
              "\"applied\"",
              "[\"jobs\" \"undelivered\"]"),
          client.pipeline(
              List.of(
                  "hget hash f130",
                  "sismember set m7",
                  "zrange zset 1 2",
                  "zrank zset " + "x".repeat(60),
                  "lrange list -2 -1",
                  "xrange stream 2 +",
                  "xpending stream g",
                  "get staged",
                  "blpop jobs 20")));
    }
  }

  @Test
  void aStagedCommitInFormat2IsFinished(@TempDir Path folder) throws IOException {
    try (RealRedisNode node = RealRedisNode.start(folder);
        RespClient client = node.connect()) {
      load(node, "redis-format-2.txt");
      assertEquals(
          List.of("[\"new\" \"new\" \"new\" \"later\"]", ":0"),
          client.pipeline(
              List.of(
                  "mget created replaced expired written-later", "exists removed deleted-later")));
    }
  }

  @Test
  void aJobWithWatchesOfAnotherDatabaseKeepsItsEncoding() throws MalformedException {
    Job job =
        new Job.Transaction(
            List.of(),
            List.of(),
            List.of(
                new ForeignWatch(
                    "t",
                    Bytes.utf8("k"),
                    new Version(new HybridTime(5), new Dot(2, 3)),
                    Bytes.utf8("d"))));
    ByteWriter out = new ByteWriter();
    job.write(out);
    Bytes encoded = out.take();
    assertEquals(
        "040000010174016b0500000000000000020000000000000003000000000000000164", encoded.toHex());
    assertEquals(job, Job.read(new ByteReader(encoded), new RedisCommandTable()));
  }

  private static void load(RealRedisNode node, String sample) throws IOException {
    // The table becomes a database only when it is complete, as after a restore.
    node.gamut().createTable(TableSpec.consensus("sample").withPartitions(1));
    for (String line : Files.readAllLines(Path.of("src", "test", "resources", sample))) {
      List<String> fields = List.of(line.split("\t", -1));
      Value value =
          new Value(
              Value.Kind.valueOf(fields.get(2)),
              Bytes.wrap(HexFormat.of().parseHex(fields.get(3))));
      assertTrue(
          node.gamut()
              .table("sample")
              .put(Key.of(fields.get(0), fields.get(1)), value)
              .isApplied());
    }
    assertInstanceOf(
        Reply.Changed.class,
        node.gamut()
            .send(
                new Call.Change(new CatalogChange.RenameTable("sample", "redis"), 10_000_000_000L))
            .join());
  }
}
