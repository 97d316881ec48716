package dev.gamut.tutorial.overload;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.CompactionDebt;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Three nodes, some of them with slow compaction, and a client that writes as fast as it can.
final class SlowCompactionRun {
  static final long SECOND = 1_000_000_000L;
  static final int VALUE_BYTES = 8 << 10;
  static final String TABLE = "items";

  private static final int WRITERS = 8;
  private static final int KEYS = 2_000;
  private static final int BATCH_ITEMS = 50;
  private static final long TIMEOUT_NANOS = 3 * SECOND;

  /// Caps the load at 6.5 MB/s, which keeps the runs short.
  private static final long THINK_NANOS = SECOND / 100;

  final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  final SimulatedApplicationClient client;
  final List<String> events = new ArrayList<>();
  private final SimulatedServerCluster cluster;
  private final Value value = Value.bytes(Bytes.copyOf(new byte[VALUE_BYTES]));
  private Results results = new Results();
  private int written;

  /// The writes that ended during one call of [#runFor].
  static final class Results {
    int applied;
    int overloaded;
    long longestNanos;
    final List<Reply> others = new ArrayList<>();
  }

  SlowCompactionRun(TableSpec table) {
    world.onNote(events::add);
    cluster = new SimulatedServerCluster(world, 3, setup(table));
    cluster.start();
    world.runFor(5 * SECOND);
    client =
        new SimulatedApplicationClient(world, "c", ClientConfig.of(cluster.addresses()), _ -> {});
    Call create = new Call.CreateTable(table.forNodes(3), 60 * SECOND);
    assertInstanceOf(Reply.Changed.class, client.await(create));
    world.runFor(3 * SECOND);
  }

  private static SimulatedServerCluster.Setup setup(TableSpec table) {
    return new SimulatedServerCluster.Setup() {
      @Override
      public String siteOf(NodeId node) {
        return table.strategy().isOfSites() ? "s" + node.value() : "";
      }
    };
  }

  void slowCompaction(int node, long bytesPerSecond, long debtBytesMax) {
    setDebt(node, new CompactionDebt(bytesPerSecond, debtBytesMax));
  }

  void setDebt(int node, @Nullable CompactionDebt debt) {
    requireNonNull(cluster.machines().get(node - 1).process())
        .stores()
        .getFirst()
        .slowCompaction(debt, null);
  }

  void flushStores() {
    world.runFor(2 * SECOND);
    cluster.machines().forEach(each -> requireNonNull(each.process()).stores().getFirst().flush());
  }

  void replaceDisk(int node) {
    SimulatedMachine machine = cluster.machines().get(node - 1);
    machine.kill();
    machine.restore(StorageImage.EMPTY);
    machine.restart();
  }

  /// Writes items with the same value, in batches that are too small to be shed.
  void load(int count, Value each) {
    List<Call.Entry> entries =
        IntStream.range(0, count)
            .mapToObj(i -> new Call.Entry(Key.of("k" + i), each, new Condition.Always()))
            .toList();
    for (int from = 0; from < count; from += BATCH_ITEMS) {
      List<Call.Entry> batch = entries.subList(from, Math.min(count, from + BATCH_ITEMS));
      client.await(new Call.PutMany(TABLE, batch, terms()));
    }
  }

  long delayedWrites() {
    return delayedWrites(1) + delayedWrites(2) + delayedWrites(3);
  }

  long delayedWrites(int node) {
    return metrics(node).shards().getFirst().load().pacing().delayedWrites();
  }

  Call.Put put() {
    Key key = Key.of("k" + written++ % KEYS);
    return new Call.Put(TABLE, key, value, new Condition.Always(), terms());
  }

  Call transaction() {
    return new Call.Transact(List.of(Call.Part.of(put()), Call.Part.of(put())), terms());
  }

  private static WriteTerms terms() {
    return WriteTerms.within(TIMEOUT_NANOS);
  }

  void startWriters(Supplier<Call> writes) {
    for (int i = 0; i < WRITERS; i++) {
      write(writes);
    }
  }

  private void write(Supplier<Call> writes) {
    long startNanos = world.nowNanos();
    client.submit(
        writes.get(),
        reply -> {
          record(reply, world.nowNanos() - startNanos);
          world.after(THINK_NANOS, () -> write(writes));
        });
  }

  private void record(Reply reply, long nanos) {
    results.longestNanos = Math.max(results.longestNanos, nanos);
    switch (reply) {
      case Reply.Written(Outcome outcome, _) when outcome.written() != null -> results.applied++;
      case Reply.Failed(Failure failure) when failure.reason() == Failure.Reason.OVERLOADED ->
          results.overloaded++;
      default -> results.others.add(reply);
    }
  }

  Results runFor(int seconds) {
    results = new Results();
    world.runFor(seconds * SECOND);
    return results;
  }

  boolean hasLogged(String regex) {
    return events.stream().anyMatch(Pattern.compile(regex).asPredicate());
  }

  NodeMetrics metrics(int node) {
    List<NodeMetrics> answer = new ArrayList<>();
    requireNonNull(cluster.node(new NodeId(node))).metrics(answer::add);
    world.runUntil(() -> !answer.isEmpty(), world.nowNanos() + SECOND);
    return answer.getFirst();
  }
}
