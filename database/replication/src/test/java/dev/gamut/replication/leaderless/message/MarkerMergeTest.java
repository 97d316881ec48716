package dev.gamut.replication.leaderless.message;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.model.internal.PackedDots;
import dev.gamut.testing.Cases;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compares items with markers against a model in which each write replaces a set of writes.
@Tag("randomized")
final class MarkerMergeTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final int REPLICAS = 3;

  /// Replicas of one key that exchange single writes and whole items in any order.
  private static final class History {
    final MergeRules rules;
    final RandomSource random;
    final List<Item> items = new ArrayList<>(Collections.nCopies(REPLICAS, Item.NOTHING));
    final List<Item> states = new ArrayList<>(List.of(Item.NOTHING));
    final List<Write> writes = new ArrayList<>();

    /// The dots in the view of any delete.
    Frontier deleted = Frontier.EMPTY;

    Frontier assigned = Frontier.EMPTY;

    History(ConflictPolicy policy, long seed) {
      rules = new MergeRules(policy, Item.SIBLING_COUNT_MAX, true);
      random = RandomSource.seeded(seed);
    }

    Item anyState() {
      return states.get(random.below(states.size()));
    }

    void step() {
      int at = random.below(REPLICAS);
      WriteName name = new WriteName(7, writes.size() + 1);
      switch (random.below(7)) {
        case 0, 1 -> write(at, amount(name), name, Marking.PLAIN, Context.NOTHING);
        case 2 -> delete(at, name);
        case 3 -> retry(at);
        default -> items.set(at, items.get(at).merge(anyState()));
      }
      states.add(items.get(at));
    }

    private static Value amount(WriteName name) {
      return CounterTotal.amount(BigDecimal.valueOf(1L << name.sequence()));
    }

    private void delete(int at, WriteName name) {
      Item view = items.get(at).merge(anyState());
      Frontier past = rules.counts() ? Frontier.EMPTY : anyState().seen().withoutGaps();
      List<Marker> inherited = Marking.PLAIN.replacing(view, view.seen(), rules.counts());
      deleted = deleted.join(view.seen()).join(past);
      write(
          at,
          Value.TOMBSTONE,
          name,
          new Marking(false, past, Frontier.EMPTY, inherited),
          Context.of(view));
    }

    /// Executes a put again, and marks the earlier attempt as its coordinator eventually does.
    private void retry(int at) {
      List<Item.Sibling> values = anyState().live();
      if (!rules.counts() && !values.isEmpty()) {
        Item.Sibling put = values.getFirst();
        Marking marking =
            new Marking(true, Frontier.EMPTY, Frontier.EMPTY, List.of(Marker.Attempt.of(put)));
        write(at, put.value(), put.name(), marking, Context.NOTHING);
      }
    }

    private void write(int at, Value value, WriteName name, Marking marking, Context context) {
      Dot dot = new Dot(at + 1, assigned.last(at + 1) + 1);
      assigned = assigned.with(dot);
      Version version = new Version(HybridTime.ofMillis(1 + random.below(1_000)), dot);
      var record =
          new LeaderlessLogRecord.CoordinatedWrite(
              KEY, new Item.Sibling(version, value, name), context, marking);
      Write write = requireNonNull(rules.coordinate(record, items.get(at)));
      writes.add(write);
      states.add(Item.NOTHING.merge(write.item()));
      items.set(at, items.get(at).merge(write.item()));
    }

    /// Returns the sum of the values of which no delete has seen any attempt.
    long expectedSum() {
      long written = 0;
      long replaced = 0;
      for (Write write : writes) {
        long bit =
            write.sibling().value().isTombstone() ? 0 : 1L << write.sibling().name().sequence();
        written |= bit;
        replaced |= deleted.covers(write.dot()) ? bit : 0;
      }
      return written & ~replaced;
    }

    long sum(Item item) {
      return rules.shown(item).siblings().stream()
          .mapToLong(each -> Long.parseLong(each.value().asText()))
          .sum();
    }
  }

  private static History history(ConflictPolicy policy, long seed) {
    History history = new History(policy, seed);
    for (int i = 0; i < 40; i++) {
      history.step();
    }
    return history;
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "ADD_WINS", "COUNTER"})
  void mergingIsCommutativeAssociativeAndIdempotent(ConflictPolicy policy)
      throws MalformedException {
    for (long seed = 1; seed <= Cases.count(300); seed++) {
      History history = history(policy, seed);
      for (int i = 0; i < 10; i++) {
        Item a = history.anyState();
        Item b = history.anyState();
        Item c = history.anyState();
        assertEquals(a.merge(b), b.merge(a), "seed " + seed);
        assertEquals(a.merge(b).merge(c), a.merge(b.merge(c)), "seed " + seed);
        assertEquals(a, a.merge(a), "seed " + seed);
        assertEquals(a, Item.decode(a.encode()), "seed " + seed);
        assertTrue(history.rules.shown(a).encode().get(0) < 3, "clients read formats 1 and 2");
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "COUNTER"})
  void aDeleteReplacesExactlyTheWritesInItsView(ConflictPolicy policy) {
    for (long seed = 1; seed <= Cases.count(500); seed++) {
      History history = history(policy, seed);
      Item merged = history.items.stream().reduce(Item.NOTHING, Item::merge);
      Item collected = merged.withoutTombstones(history.assigned);
      Item released =
          history.rules.counts()
              ? CounterTotal.withResetsApplied(merged)
              : Markers.removeAll(merged);
      for (Item item : List.of(merged, collected, released)) {
        assertEquals(history.expectedSum(), history.sum(item), "seed " + seed);
      }
      assertTrue(Markers.of(collected).size() <= collected.live().size(), "seed " + seed);
    }
  }

  @Test
  void archivesMergeInAnyOrder() {
    RandomSource random = RandomSource.seeded(1);
    for (int run = 0; run < 2_000; run++) {
      Item a = anyMarker(random, 1);
      Item b = anyMarker(random, 2);
      Item c = anyMarker(random, 3);
      assertEquals(a.merge(b), b.merge(a));
      assertEquals(a.merge(b).merge(c), a.merge(b.merge(c)));
      assertEquals(a.merge(b), a.merge(b).merge(a));
    }
  }

  private static Item anyMarker(RandomSource random, long origin) {
    Version version = new Version(HybridTime.ofMillis(random.below(3)), new Dot(origin, 1));
    WriteName name = new WriteName(7, 1L + random.below(2));
    Frontier names =
        OperationIdDots.of(name).join(OperationIdDots.of(new WriteName(7, 1L + random.below(2))));
    // These names make the marker large enough to be sealed.
    for (long i = random.below(2) * 70L; i > 0; i--) {
      names = names.join(OperationIdDots.of(new WriteName(8, i << 49)));
    }
    Marker marker =
        switch (random.below(3)) {
          case 0 -> new Marker.Attempt(Version.NONE, name, 1);
          case 1 -> new Marker.Replaced(names);
          default -> new Marker.Archived(PackedDots.of(names));
        };
    return new Item(List.of(marker.carriedBy(version)), Frontier.EMPTY);
  }

  @Test
  void formatsHaveTheirGoldenBytes() throws MalformedException {
    Version version = new Version(new HybridTime(1), new Dot(2, 3));
    WriteName name = new WriteName(4, 5);
    Frontier dots = Frontier.ofRange(6, 1, 7);
    List<Marker> markers =
        List.of(
            new Marker.Reset(new Dot(6, 7), BigDecimal.TEN),
            new Marker.SessionPast(dots, name),
            new Marker.Attempt(version, name, 8));
    Item.Sibling sibling = new Item.Sibling(version, Value.TOMBSTONE, name);
    Write write = new Write(KEY, sibling, dots, markers);
    String stamp = "010000000000000002000000000000000300000000000000";
    String frontier = "0106010006";
    String reset = "010607023130";
    String past = "02" + frontier + "0405";
    String attempt = "03" + stamp + "040508000000";
    String delete = stamp + "0405ff00";
    String list = "03" + reset + past + attempt;
    assertGolden(
        String.join(stamp + "00ff", "0304" + delete, "06" + reset, "08" + past, "0706040508000000")
            + frontier,
        write.item().encode());
    assertGolden(
        "010e016b" + delete + frontier + list, new LeaderlessLogRecord.ReplicatedWrite(write));
    assertGolden(
        "010d016b" + delete + "0001" + frontier + "00" + list,
        new LeaderlessLogRecord.CoordinatedWrite(
            KEY, sibling, null, new Marking(true, dots, Frontier.EMPTY, markers)));
  }

  @Test
  void aMarkerOfReplacedPutsHasItsGoldenBytes() throws MalformedException {
    Marker puts = new Marker.Replaced(OperationIdDots.of(new WriteName(4, 5)));
    Item.Sibling stored = puts.carriedBy(Version.NONE);
    assertGolden("0501848080808080808001010400", stored.value().bytes());
    assertEquals(puts, Marker.decode(stored));
  }

  private static void assertGolden(String hex, Bytes bytes) {
    assertEquals(hex, HexFormat.of().formatHex(bytes.toByteArray()));
  }

  private static void assertGolden(String hex, LeaderlessLogRecord record)
      throws MalformedException {
    Bytes bytes = record.encode();
    assertGolden(hex, bytes);
    assertEquals(record, LeaderlessLogRecord.decode(bytes));
    for (int length = 0; length < bytes.length(); length++) {
      Bytes truncated = bytes.slice(0, length);
      assertThrows(MalformedException.class, () -> LeaderlessLogRecord.decode(truncated));
    }
  }
}
