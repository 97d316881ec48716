package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Consistent reads and the writes of their keys both succeed, also between distant nodes.
final class ConsistentReadProgressTest {
  private static final Condition ALWAYS = new Condition.Always();

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<Reply> failures = new ArrayList<>();
  private WriteTerms terms = WriteTerms.within(5 * SECOND);

  /// Creates the table, and sets the timeout within which an uncontended request must succeed.
  private void create(int partitions, int roundTripMillis) {
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(partitions));
    cluster.world.runFor(5 * SECOND);
    long roundTripNanos = roundTripMillis * 1_000_000L;
    cluster.setRoundTrip(roundTripNanos);
    cluster.world.runFor(15 * SECOND);
    terms = WriteTerms.within(5 * SECOND + 20 * roundTripNanos);
  }

  private Call readAll(int keyCount) {
    ConsistentRead read = new ConsistentRead();
    IntStream.range(0, keyCount).forEach(i -> read.add("t", Key.of("k" + i)));
    return read.call(terms);
  }

  private Call.Update add(int key, long amount) {
    return new Call.Update("t", Key.of("k" + key), Change.add(amount), ALWAYS, terms);
  }

  private Call transfer(int from, int to) {
    return new Call.Transact(
        Stream.of(add(from, -1), add(to, 1))
            .map(add -> new Call.Part("t", add.key(), ALWAYS, add))
            .toList(),
        terms);
  }

  /// Repeats a call until the test ends, and counts its successes.
  private void repeat(String name, Call call) {
    cluster.client.submit(
        call,
        reply -> {
          if (reply instanceof Reply.Many
              || (reply instanceof Reply.Written written && written.outcome().written() != null)) {
            counts.merge(name, 1, Integer::sum);
          } else {
            failures.add(reply);
          }
          repeat(name, call);
        });
  }

  private void assertProgress(String... names) {
    cluster.world.runFor(terms.timeoutNanos() * 2);
    assertEquals(List.of(), failures.stream().distinct().toList(), counts::toString);
    assertTrue(counts.keySet().containsAll(List.of(names)), counts::toString);
  }

  @ParameterizedTest
  @CsvSource({"8, 20", "48, 500"})
  void aReadOfManyDistantPartitionsSucceeds(int partitions, int keyCount) {
    create(partitions, 400);
    repeat("read", readAll(keyCount));
    assertProgress("read");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 400})
  void overlappingReadsDoNotStarveAWrite(int roundTripMillis) {
    create(4, roundTripMillis);
    for (int i = 0; i < 12; i++) {
      repeat("read", readAll(1 + i % 6));
      cluster.world.runFor(roundTripMillis * 700_000L);
    }
    repeat("write", add(0, 0));
    assertProgress("read", "write");
  }

  @Test
  void aReadSucceedsAfterItsTableIsAlteredOrRenamed() {
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(2));
    cluster.change(new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("ttl", "1h"))));
    assertInstanceOf(Reply.Many.class, cluster.call(readAll(4)));
    cluster.create(TableSpec.consensus("u").withReplicas(3).withPartitions(2));
    cluster.change(new CatalogChange.DropTable("t"));
    cluster.change(new CatalogChange.RenameTable("u", "t"));
    assertInstanceOf(Reply.Many.class, cluster.call(readAll(4)));
  }

  @Test
  void aReadDoesNotWaitForItsOwnLockOfAnItemThatExpires() {
    create(4, 400);
    for (int ttlMillis = 500; ttlMillis <= 5_000; ttlMillis += 250) {
      Value value = Value.text("v").withTtl(ttlMillis);
      cluster.call(new Call.Put("t", Key.of("k0"), value, ALWAYS, terms));
      long startNanos = cluster.world.nowNanos();
      assertInstanceOf(Reply.Many.class, cluster.call(readAll(2)));
      long millis = (cluster.world.nowNanos() - startNanos) / 1_000_000;
      assertTrue(millis < 5_000, "TTL " + ttlMillis + " ms: the read took " + millis + " ms");
    }
  }

  /// The link between the leaders of the keys is cut, so a relay makes their round trip 1.5 s.
  @Test
  void aReadWaitsForOneTransferOverARelayedLink() {
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(3));
    cluster.world.runFor(5 * SECOND);
    List<SimulatedMachine> nodes = cluster.cluster.machines();
    List<SimulatedMachine> west = List.of(nodes.get(2), cluster.client.machine());
    setRoundTrip(nodes.get(0), nodes.get(1), 800);
    for (SimulatedMachine each : west) {
      setRoundTrip(each, nodes.get(0), 100);
      setRoundTrip(each, nodes.get(1), 700);
    }
    cluster.world.runFor(15 * SECOND);
    terms = WriteTerms.within(21 * SECOND);
    var _ = cluster.world.network().partition(List.of(nodes.get(0)), west);
    cluster.world.runFor(10 * SECOND);
    Map<Integer, Reply> failed = new TreeMap<>();
    for (int i = 0; i <= 12; i++) {
      int delayMillis = i * 500;
      cluster.call(transfer(0, 1));
      cluster.client.submit(readAll(2), reply -> failed.put(delayMillis, reply));
      cluster.world.runFor(delayMillis * 1_000_000L);
      cluster.client.submit(transfer(0, 1), _ -> {});
      cluster.world.runFor(30 * SECOND);
      assertTrue(failed.containsKey(delayMillis));
    }
    failed.values().removeIf(Reply.Many.class::isInstance);
    assertEquals(Map.of(), failed);
  }

  private void setRoundTrip(SimulatedMachine one, SimulatedMachine other, long millis) {
    LinkProfile link = new LinkProfile(millis * 500_000, 0, 1L << 30, 1L << 26);
    cluster.world.network().between(one, other, link);
  }

  @Test
  void sixteenWritersDoNotStarveARead() {
    create(4, 40);
    for (int i = 0; i < 16; i++) {
      repeat("write", i % 2 == 0 ? add(i % 3, 0) : transfer(i % 3, (i + 1) % 3));
    }
    repeat("read", readAll(3));
    assertProgress("read", "write");
  }

  @Test
  void oneHotKeyDoesNotStarveAReadOfManyDistantPartitions() {
    create(24, 400);
    repeat("transfer", transfer(0, 1));
    repeat("read", readAll(50));
    assertProgress("read", "transfer");
  }

  @Test
  void aReadWhoseClientIsGoneReleasesItsLocks() {
    create(4, 40);
    var gone =
        new SimulatedApplicationClient(
            cluster.world, "gone", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    gone.submit(readAll(8), _ -> {});
    cluster.world.runFor(5 * SECOND);
    gone.submit(readAll(8), failures::add);
    cluster.world.runFor(SECOND / 10);
    var others = cluster.world.machines().stream().filter(each -> each != gone.machine()).toList();
    var _ = cluster.world.network().partition(List.of(gone.machine()), others);
    terms = WriteTerms.within(SECOND);
    repeat("write", add(0, 0));
    assertProgress("write");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 400})
  void readsAndTransfersDoNotStarveEachOther(int roundTripMillis) {
    create(4, roundTripMillis);
    repeat("read", readAll(4));
    repeat("read", readAll(4));
    repeat("transfer", transfer(0, 1));
    repeat("transfer", transfer(2, 3));
    repeat("write", add(0, 0));
    assertProgress("read", "transfer", "write");
  }
}
