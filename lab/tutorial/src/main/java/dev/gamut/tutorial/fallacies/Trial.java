package dev.gamut.tutorial.fallacies;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Node;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A cluster with one table, and what all runs do with it.
abstract class Trial {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;
  static final String TABLE = "items";

  /// Of a call that is to end by itself.
  static final long PATIENT_NANOS = 60 * SECOND;

  final SimulatedWorld world;
  final SimulatedServerCluster cluster;

  /// Whose machine is near all nodes, unless somebody takes it elsewhere.
  final SimulatedApplicationClient program;

  /// @param faults that strike from [SimulatedWorld#takeChances] on
  Trial(long seed, int nodes, FaultMix faults) {
    world = new SimulatedWorld(seed, faults);
    world.takeChances(false);
    cluster = new SimulatedServerCluster(world, nodes, SimulatedServerCluster.Setup.USUAL);
    cluster.start();
    program = client("program", ClientConfig.of(cluster.addresses()));
  }

  SimulatedApplicationClient client(String name, ClientConfig config) {
    return new SimulatedApplicationClient(world, name, config, _ -> {});
  }

  /// Creates the table, and writes to it once: nodes and the client know their way then.
  void open(TableSpec spec) {
    Reply made = program.await(new Call.CreateTable(spec, PATIENT_NANOS));
    Invariant.check(made instanceof Reply.Changed, "no table: %s", made);
    Invariant.check(isDone(program.await(put("first", "1"))), "%s takes no writes", spec);
  }

  static Call put(String key, String value) {
    return put(key, Value.text(value));
  }

  static Call put(String key, Value value) {
    return put(key, value, PATIENT_NANOS);
  }

  static Call put(String key, Value value, long timeoutNanos) {
    return new Call.Put(
        TABLE, Key.of(key), value, new Condition.Always(), WriteTerms.within(timeoutNanos));
  }

  static Call get(String key) {
    return get(key, PATIENT_NANOS);
  }

  static Call get(String key, long timeoutNanos) {
    return new Call.Get(TABLE, Key.of(key), ReadTerms.within(timeoutNanos));
  }

  /// The text that was read; empty when there is none.
  static String text(Reply reply) {
    return reply instanceof Reply.Read(Item item, _) && item != null && !item.siblings().isEmpty()
        ? item.siblings().getFirst().value().asText()
        : "";
  }

  /// Whether it was read or written for certain.
  static boolean isDone(Reply reply) {
    return reply instanceof Reply.Read || reply instanceof Reply.Written(Outcome.Applied _, _);
  }

  /// How long a call takes, which must succeed.
  long time(SimulatedApplicationClient client, Call call) {
    long from = world.nowNanos();
    Reply reply = client.await(call);
    Invariant.check(isDone(reply) || reply instanceof Reply.Many, "%s: %s", call, reply);
    return world.nowNanos() - from;
  }

  /// How many of these keys hold nothing.
  long missing(SimulatedApplicationClient client, List<String> keys) {
    long missing = 0;
    for (String key : keys) {
      missing += client.await(get(key)) instanceof Reply.Read(var item, _) && item != null ? 0 : 1;
    }
    return missing;
  }

  /// Who leads the first partition, or coordinates it.
  SimulatedMachine server() {
    WriteTerms terms = new WriteTerms(true, 0, PATIENT_NANOS);
    Call put = new Call.Put(TABLE, Key.of("first"), Value.text("1"), new Condition.Always(), terms);
    return program.await(put) instanceof Reply.Written(_, Receipt receipt) && receipt != null
        ? Objects.requireNonNull(world.node(receipt.servedBy()))
        : Objects.requireNonNull(null, "no receipt");
  }

  /// The table as a node knows it; null when it knows none.
  @Nullable Table tableAt(SimulatedMachine machine, String name) {
    Node node = cluster.node(Objects.requireNonNull(machine.id()));
    Catalog catalog = node == null ? null : node.catalog();
    return catalog == null ? null : catalog.table(name);
  }

  /// The table's first partition as a node knows it.
  PartitionDescriptor partitionAt(SimulatedMachine machine) {
    return Objects.requireNonNull(tableAt(machine, TABLE), "no table").partitions().getFirst();
  }

  static long percentile(List<Long> nanos, int percent) {
    List<Long> sorted = new ArrayList<>(nanos);
    Collections.sort(sorted);
    return sorted.get((sorted.size() - 1) * percent / 100);
  }

  static Value filled(int bytes) {
    return Value.bytes(Bytes.copyOf(new byte[bytes]));
  }
}
