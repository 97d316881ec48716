package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a session does not wait for the cause of an effect that it has not observed.
final class FalseDependenciesTest extends CausalScenario {
  private static final Key OLD = Key.of("old");

  static List<TableSpec> tables() {
    return List.of(ordered(), ordered().byRange("m"), leaderless("effects", 1));
  }

  private String causeAfterScan(ScanRange range, int count) {
    User user = new User();
    Call scan =
        new Call.Scan("effects", range, PageRequest.first(count), user.reading(Level.session()));
    assertInstanceOf(Reply.Page.class, user.call(MAJORITY, scan));
    return user.readCause();
  }

  private String causeAfterGet(Key key) {
    User user = new User();
    user.observe(MAJORITY, key);
    return user.readCause();
  }

  private static ScanRange within(String partitionKey, String prefix) {
    return new ScanRange.Within(Bytes.utf8(partitionKey), Bytes.utf8(prefix));
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aScanObservesOnlyItsPage(TableSpec effects) {
    writeCause(effects);
    reader.put(MAJORITY, "effects", Key.of("k", "a"));
    reader.put(MAJORITY, "effects", Key.of("k", "b"));
    author.put(MAJORITY, "effects", Key.of("k", "c"));
    String longKey = "x".repeat(100);
    author.put(MAJORITY, "effects", Key.of(longKey, "c"));
    world.runFor(SECOND);
    for (String key : List.of("k", longKey)) {
      assertEquals("UNAVAILABLE", causeAfterScan(within(key, "c"), 1));
      assertEquals("UNAVAILABLE", causeAfterScan(new ScanRange.Prefix(Bytes.utf8(key)), 9));
    }
    assertEquals("missing", causeAfterScan(within("old", ""), 9));
    assertEquals("missing", causeAfterScan(within("k", "b"), 9));
    assertEquals("missing", causeAfterScan(within("k", "cc"), 9));
    assertEquals("missing", causeAfterScan(within("k", ""), 1));
    assertEquals("missing", causeAfterScan(new ScanRange.Prefix(Bytes.utf8("o")), 9));
  }

  private static Call.Part put(String table, String key) {
    return new Call.Part(table, Key.of(key), ALWAYS, MigratingCluster.put(table, key, "v", ALWAYS));
  }

  private void transact(User user, String home, Call.Part... others) {
    List<Call.Part> parts = Stream.concat(Stream.of(put(home, "h")), Stream.of(others)).toList();
    user.write(MAJORITY, new Call.Transact(parts, user.writing(0)));
    world.runFor(SECOND);
  }

  @ParameterizedTest
  @ValueSource(strings = {"effects", "home"})
  void aTransactionPassesNothingToAKeyThatItOnlyReads(String home) {
    cluster.create(ordered().named("home"));
    writeCause(ordered().withPartitions(1));
    Call.Part check = new Call.Part("effects", OLD, new Condition.Present(), null);
    transact(author, home, put("effects", "k"), check);
    assertEquals("UNAVAILABLE", causeAfterGet(KEY));
    assertEquals("missing", causeAfterGet(OLD));
  }

  @ParameterizedTest
  @ValueSource(strings = {"effects", "home"})
  void aTransactionDoesNotObserveAKeyThatItOnlyWrites(String home) {
    cluster.create(ordered().named("home"));
    writeCause(ordered().withPartitions(1));
    author.put(MAJORITY, "effects", KEY);
    transact(reader, home, put("effects", "k"), put("effects", "old"));
    assertEquals("missing", causeAfterGet(OLD));
    assertEquals("missing", reader.readCause());
  }

  @Test
  void aCrashWithAFullDiskAddsNoDependency() {
    cluster.create(leaderless("filler", 1));
    writeCause(leaderless("effects", 1));
    SimulatedMachine full = nodes.getLast();
    full.disk().full(true);
    Value large = Value.text("v".repeat(1_000));
    NodeId id = requireNonNull(full.id());
    for (int i = 0; !requireNonNull(cluster.cluster.node(id)).mode().startsWith("read-only"); i++) {
      assertTrue(i < 2_000, "the disk never becomes full");
      User user = new User();
      user.write(MAJORITY, new Call.Put("filler", Key.of("k" + i), large, ALWAYS, user.writing(1)));
    }
    author.write(MAJORITY, new Call.Put("effects", KEY, VALUE, ALWAYS, author.writing(1)));
    world.runFor(SECOND);
    full.crash();
    full.disk().full(false);
    full.restart();
    world.runFor(20 * SECOND);
    assertEquals("missing", causeAfterGet(OLD));
    assertEquals("UNAVAILABLE", causeAfterGet(KEY));
  }
}
