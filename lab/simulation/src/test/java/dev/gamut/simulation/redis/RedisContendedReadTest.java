package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.OTHER_TABLE;
import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `MGET` is atomic while another interface changes its keys faster than it can read them.
@Tag("slow")
final class RedisContendedReadTest {

  /// With one partition, the table has an executor.
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void mgetSeesWholeTransactions(int partitions) {
    RedisScenario.run(
        it -> {
          TableSpec spec = TableSpec.consensus(OTHER_TABLE).withPartitions(partitions);
          assertInstanceOf(
              Reply.Changed.class,
              it.admin.await(new Call.CreateTable(spec.withReplicas(3), 10 * SECOND)));
          it.world.runFor(2 * SECOND);
          Gateway node = it.gateway(1);
          List<RedisCaller.Answer> answers = new ArrayList<>();
          write(node, 0, answers);
          it.world.runFor(SECOND / 10);
          RedisCaller caller =
              new RedisCaller(
                  new SimulatedTableClient(node.host, node.service, node.commands),
                  new RedisRunProgress(),
                  1);
          String missing = IntStream.range(0, 300).mapToObj(i -> " m" + i).collect(joining());
          node.host
              .loop()
              .post(
                  () ->
                      node.host
                          .steps()
                          .start(
                              () ->
                                  caller.submit(
                                      OTHER_TABLE, caller.command("mget a" + missing + " b")),
                              answers::add));
          it.await(() -> !answers.isEmpty());
          List<String> values = answers.getFirst().strings();
          assertTrue(values.size() == 2, answers::toString);
          assertEquals(values.getFirst(), values.getLast());
        });
  }

  /// Writes both keys in one transaction after another, until there is an answer.
  private static void write(Gateway node, int round, List<RedisCaller.Answer> answers) {
    WriteTerms terms = WriteTerms.within(5 * SECOND);
    Value value = Value.text("v" + round);
    List<Call.Part> parts =
        List.of("a", "b").stream()
            .map(
                key -> new Call.Put(OTHER_TABLE, Key.of(key), value, new Condition.Always(), terms))
            .map(Call.Part::of)
            .toList();
    if (answers.isEmpty()) {
      node.host
          .loop()
          .post(
              () ->
                  node.host.call(
                      "", new Call.Transact(parts, terms), _ -> write(node, round + 1, answers)));
    }
  }
}
