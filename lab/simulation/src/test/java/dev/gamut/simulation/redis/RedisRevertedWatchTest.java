package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.OTHER_TABLE;
import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.data.Absence;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.redis.RedisScenario.Sent;
import dev.gamut.wire.RequestIntent;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Writes that leave a watched key as it was can be detected without the key's executor.
final class RedisRevertedWatchTest {
  private static void transact(Gateway node, String lines) {
    List<Job.Command> commands =
        Stream.of(lines.split("; ")).map(line -> node.command(line.split(" "))).toList();
    String reply = node.send(RedisHost.NODE, new Job.Transaction(List.of(), commands)).received();
    assertTrue(reply.startsWith("[") && !reply.contains("ERR"), reply);
  }

  /// Watches the stream `s`, changes it, and returns the reply of a commit in another database.
  private static String execAfter(Gateway node, String change) {
    Sent sent = node.send(RedisHost.NODE, new Job.Watch(List.of(Bytes.utf8("s"))));
    Job.Watched state =
        Job.Watch.result(assertInstanceOf(Resp.Bulk.class, sent.reply()).bytes()).getFirst();
    sent.release(true);
    transact(node, change);
    ForeignWatch watch =
        new ForeignWatch(TABLE, state.key(), state.version(), state.streamDigest());
    Job exec =
        new Job.Transaction(List.of(), List.of(node.command("set", "k", "1")), List.of(watch));
    return node.send(OTHER_TABLE, RedisHost.NODE, exec).received();
  }

  private static Absence absence(RedisScenario it, RequestIntent intent) {
    ReadTerms terms = new ReadTerms(Level.linearizable(), true, 10 * SECOND).withIntent(intent);
    Reply reply = it.admin.await(new Call.Get(TABLE, Key.of("k"), terms));
    return Absence.of(requireNonNull(assertInstanceOf(Reply.Read.class, reply).receipt()));
  }

  @Test
  void aRevertedStreamAbortsTheCommitOfAnotherDatabase() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          transact(node, "xadd s 1 f v; xgroup create s g 0");
          for (String change :
              List.of("xsetid s 1", "expire s 999; persist s", "rename s t; rename t s")) {
            assertEquals("nil", execAfter(node, change), change);
          }
          assertEquals("[OK]", execAfter(node, "xreadgroup group g c streams s >"));
          String header = requireNonNull(it.get(Key.of("s"))).toUtf8();
          assertTrue(header.endsWith(",\"deleted\":\"0-0\",\"revision\":4}}"), header);
        });
  }

  @Test
  void replicasRecordAKeyThatOneCommitCreatesAndDeletes() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          for (String change : List.of("zadd k 1 m; zpopmax k", "xadd k 1 f v; del k")) {
            long position = absence(it, RequestIntent.WATCH).position();
            transact(node, change);
            assertTrue(absence(it, RequestIntent.REVALIDATE).isWrittenSince(position), change);
          }
          long position = absence(it, RequestIntent.WATCH).position();
          transact(node, "del k; zpopmax k");
          assertTrue(absence(it, RequestIntent.REVALIDATE).hasLastedSince(position));
        });
  }
}
