package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.OTHER_TABLE;
import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.SubmittedRedisJob;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Redis commands succeed in time while their quorum is connected (guarantee 30).
final class RedisAvailabilityTest {
  enum Fault {
    NONE,
    KILL,
    PAUSE,
    ISOLATE,
    CUT_LINK
  }

  private final List<String> failures = new ArrayList<>();
  private long lastConnection = 1_000_000;
  private int pendingCount;

  /// @param victim counts from the first leader
  /// @param migratedMillis how long before the fault a migration starts; 0 for none
  /// @param partitions after the migration; with one, it changes the strategy
  @ParameterizedTest
  @CsvSource({
    "sync, 200, ISOLATE, 0, 0, 1",
    "sync, 200, KILL, 1, 0, 1",
    "consensus, 802, PAUSE, 0, 4932, 1",
    "semi-sync, 402, NONE, 1, 670, 1",
    "consensus, 802, CUT_LINK, 0, 7027, 2",
    "semi-sync, 802, ISOLATE, 0, 6856, 1"
  })
  void commandsSucceedDuringAFault(
      String mode,
      int roundTripMillis,
      Fault fault,
      int victim,
      int migratedMillis,
      int partitions) {
    RedisScenario.run(
        it -> {
          Gateway failing = create(it, mode);
          for (int i = 0; i < victim; i++) {
            failing = it.after(failing);
          }
          separate(it, roundTripMillis);
          if (migratedMillis > 0) {
            TableSpec wanted =
                partitions > 1
                    ? spec(mode).withPartitions(partitions)
                    : spec(mode.equals("consensus") ? "semi-sync" : "consensus");
            assertInstanceOf(
                Reply.Changed.class,
                it.admin.await(
                    new Call.Change(new CatalogChange.MigrateTable(wanted), 20 * SECOND)));
          }
          List<Gateway> healthy = List.of(it.after(failing), it.after(it.after(failing)));
          long faultNanos = it.world.nowNanos() + migratedMillis * 1_000_000L;
          long limitNanos = 5 * SECOND + roundTripMillis * 20_000_000L;
          it.world.after(faultNanos - it.world.nowNanos(), injection(it, fault, failing));
          while (it.world.nowNanos() < faultNanos + 20 * SECOND) {
            // The outcome of a write can be unknown if a node has just failed.
            boolean mayBeUnknown =
                fault != Fault.NONE && it.world.nowNanos() < faultNanos + 10 * SECOND;
            for (Gateway gateway : healthy) {
              probe(it, gateway, limitNanos, "", "get", "created");
              probe(
                  it,
                  gateway,
                  limitNanos,
                  mode.equals("sync") ? "UNKNOWN|TRYAGAIN|LATE" : mayBeUnknown ? "UNKNOWN" : "",
                  "set",
                  "k",
                  "v");
            }
            it.world.runFor(SECOND);
          }
          it.await(() -> pendingCount == 0);
          assertEquals(List.of(), failures);
        });
  }

  @Test
  void collectionsAreReadableWhileTheTableAcceptsNoWrites() {
    RedisScenario.run(
        it -> {
          Gateway leader = create(it, "sync");
          String[] push =
              Stream.concat(
                      Stream.of("rpush", "list"), IntStream.range(0, 1_000).mapToObj(i -> "e" + i))
                  .toArray(String[]::new);
          assertEquals("1000", leader.ask(push));
          injection(it, Fault.KILL, leader).run();
          Gateway other = it.after(leader);
          assertEquals("[e500, e501]", other.ask("lrange", "list", "500", "501"));
          assertEquals("[1, nil]", other.ask("mget", "created", "missing"));
          assertEquals("2", other.ask("dbsize"));
          assertEquals("1", other.ask("eval_ro", "return redis.call('get', 'created')", "0"));
          String denied = other.send("guest", other.command("get", "created")).received();
          assertTrue(denied.startsWith("NOPERM") || denied.startsWith("TRYAGAIN"), denied);
        });
  }

  /// The transaction watches a key of the table that accepts no writes.
  @Test
  void aLargeReadDoesNotWaitForAStalledTransactionOfAnotherDatabase() {
    RedisScenario.run(
        it -> {
          Gateway leader = create(it, "sync");
          String large = "x".repeat(100_000);
          List<String> words = new ArrayList<>(List.of("mget"));
          for (int i = 0; i < 50; i++) {
            words.add("large" + i);
            Job fill = leader.command("set", words.getLast(), large);
            for (String table : List.of(TABLE, OTHER_TABLE)) {
              assertEquals("OK", leader.send(table, RedisHost.NODE, fill).received());
            }
          }
          Job.Command mget = leader.command(words.toArray(String[]::new));
          Gateway node =
              it.gateway(requireNonNull(leader.service.master(OTHER_TABLE)).node().value());
          injection(it, Fault.KILL, it.after(node)).run();
          it.world.runFor(12 * SECOND);

          ForeignWatch watch = new ForeignWatch(TABLE, Bytes.utf8("k"), Version.NONE, Bytes.EMPTY);
          List<Job.Command> commands = List.of(mget, node.command("set", "k", "v"));
          node.send(
              OTHER_TABLE,
              RedisHost.NODE,
              new Job.Transaction(List.of(), commands, List.of(watch)));
          it.world.runFor(SECOND / 2);
          long startNanos = it.world.nowNanos();
          String reply = node.send(RedisHost.NODE, mget).received();
          assertTrue(reply.length() > 50 * large.length(), () -> reply);
          assertTrue(it.world.nowNanos() - startNanos < 3 * SECOND);
        });
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 2", "true, 400"})
  void watchesScriptsAndBlockingReadsNeedNoWrites(boolean killsLeader, int roundTripMillis) {
    RedisScenario.run(
        it -> {
          Gateway leader = create(it, "sync");
          Gateway node = it.after(leader);
          assertEquals("1-1", node.ask("xadd", "s", "1-1", "f", "v"));
          separate(it, roundTripMillis);
          SimulatedMachine victim = (killsLeader ? leader : it.after(node)).machine();
          victim.supervise(false);
          victim.kill();
          it.world.runFor(20 * SECOND);
          var write = node.send("eval", "return redis.call('incr', 'n')", "0");
          it.world.runFor(SECOND);
          long limitNanos = 5 * SECOND + roundTripMillis * 20_000_000L;
          probe(it, node, limitNanos, "", "eval", "return redis.call('get', 'created')", "0");
          probe(it, node, limitNanos, "", "xread", "block", "0", "streams", "s", "0");
          var blocked = node.send("xread", "block", "0", "streams", "s", "$");
          Job watch = new Job.Watch(List.of(Bytes.utf8("created"), Bytes.utf8("missing")));
          Resp versions = node.send(RedisHost.NODE, watch).reply();
          it.await(() -> pendingCount == 0);
          assertEquals(List.of(), failures);
          Job exec =
              new Job.Transaction(
                  Job.Watch.result(assertInstanceOf(Resp.Bulk.class, versions).bytes()),
                  List.of(node.command("get", "created")));
          assertEquals("[1]", node.send(RedisHost.NODE, exec).received());
          assertEquals("nil", node.ask("xread", "block", "15000", "streams", "s", "$"));
          assertInstanceOf(Resp.Fault.class, write.reply());
          victim.restart();
          it.world.runFor(15 * SECOND);
          assertEquals("2-1", node.ask("xadd", "s", "2-1", "f", "v"));
          assertEquals("[s, [[2-1, [f, v]]]]", blocked.received());
        });
  }

  @Test
  void aScriptThatOnlyReadsOutlastsAStalledCommit() {
    RedisScenario.run(
        it -> {
          Gateway leader = create(it, "sync");
          Gateway node = it.after(leader);
          it.world.runFor(3 * SECOND);
          injection(it, Fault.PAUSE, it.after(node)).run();
          var write = node.send("eval", "return redis.call('setnx', 'k', 1)", "0");
          it.world.runFor(SECOND / 2);
          probe(it, node, 5 * SECOND, "", "eval", "return redis.call('get', 'created')", "0");
          it.await(() -> pendingCount == 0);
          assertEquals(List.of(), failures);
          assertTrue(write.received().startsWith("UNKNOWN"));
        });
  }

  @Test
  void aReadDoesNotOvertakeAWriteOfItsPipeline() {
    RedisScenario.run(
        it -> {
          Gateway leader = create(it, "sync");
          Gateway other = it.after(leader);
          it.after(other).machine().pause(4 * SECOND);
          var _ = leader.send("set", "stalled", "1");
          it.world.runFor(SECOND / 10);
          List<Resp> replies = new ArrayList<>();
          submit(other, lastConnection, replies::add, "strlen", "k");
          it.world.runFor(3 * SECOND);
          assertEquals(List.of(new Resp.Int(0)), replies);
          submit(other, lastConnection, replies::add, "append", "k", "v");
          submit(other, lastConnection, replies::add, "strlen", "k");
          it.after(other).machine().pause(3_500_000_000L);
          it.await(() -> replies.size() == 3);
          assertEquals(List.of(new Resp.Int(0), new Resp.Int(1), new Resp.Int(1)), replies);
        });
  }

  private static TableSpec spec(String mode) {
    TableSpec spec =
        switch (mode) {
          case "consensus" -> TableSpec.consensus(TABLE);
          case "sync" -> TableSpec.singleLeader(TABLE).with(Acknowledgement.SYNC);

          default -> TableSpec.singleLeader(TABLE);
        };
    return spec.withPartitions(1).withReplicas(3);
  }

  /// Creates the database, and returns its leader.
  private static Gateway create(RedisScenario it, String mode) {
    for (TableSpec table : List.of(LocksTable.spec().withReplicas(3), spec(mode))) {
      assertInstanceOf(
          Reply.Changed.class, it.admin.await(new Call.CreateTable(table, 10 * SECOND)));
    }
    return it.leader();
  }

  /// Places the nodes at three unequal distances.
  private static void separate(RedisScenario it, int roundTripMillis) {
    List<Integer> eighths = List.of(8, 1, 7);
    for (int node = 1; node <= 3; node++) {
      Gateway gateway = it.gateway(node);
      long delayNanos = roundTripMillis * 500_000L * eighths.get(node - 1) / 8;
      it.world
          .network()
          .between(
              gateway.machine(),
              it.after(gateway).machine(),
              new LinkProfile(delayNanos, 0, 1L << 30, 1L << 26));
    }
    it.world.runFor(12 * SECOND);
  }

  private static Runnable injection(RedisScenario it, Fault fault, Gateway node) {
    SimulatedMachine machine = node.machine();
    SimulatedMachine next = it.after(node).machine();
    SimulatedMachine last = it.after(it.after(node)).machine();
    machine.supervise(false);
    return switch (fault) {
      case NONE -> () -> {};
      case KILL -> machine::kill;
      case PAUSE -> () -> machine.pause(600 * SECOND);
      case ISOLATE -> () -> it.world.network().partition(List.of(machine), List.of(next, last));
      case CUT_LINK -> () -> it.world.network().partition(List.of(machine), List.of(next));
    };
  }

  /// @param permitted matches the first word of the permitted errors; `LATE` is a late success
  private void probe(
      RedisScenario it, Gateway gateway, long limitNanos, String permitted, String... words) {
    long startNanos = it.world.nowNanos();
    pendingCount++;
    submit(
        gateway,
        ++lastConnection,
        reply -> {
          pendingCount--;
          long nanos = it.world.nowNanos() - startNanos;
          String error =
              reply instanceof Resp.Fault(String text) ? text : nanos > limitNanos ? "LATE" : null;
          if (error != null && !error.split(" ", 2)[0].matches(permitted)) {
            failures.add(
                words[0]
                    + " at "
                    + startNanos / 1_000_000
                    + " ms took "
                    + nanos / 1_000_000
                    + " ms: "
                    + error);
          }
        },
        words);
  }

  private static void submit(
      Gateway gateway, long connection, Consumer<Resp> done, String... words) {
    SubmittedRedisJob[] ticket = new SubmittedRedisJob[1];
    SubmittedRedisJob.Listener listener =
        new SubmittedRedisJob.Listener() {
          @Override
          public void replied(Resp reply, SubmittedRedisJob.Hold hold) {
            gateway.host.loop().post(() -> gateway.service.release(ticket[0], true));
            done.accept(reply);
          }

          @Override
          public void blocked() {}

          @Override
          public void rerouted() {
            done.accept(new Resp.Status("rerouted"));
          }
        };
    ticket[0] =
        new SubmittedRedisJob(
            TABLE, connection, RedisHost.NODE, gateway.command(words), 100, listener);
    gateway.host.loop().post(() -> gateway.service.submit(ticket[0]));
  }
}
