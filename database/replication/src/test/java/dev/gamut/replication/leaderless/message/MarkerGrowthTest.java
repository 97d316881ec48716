package dev.gamut.replication.leaderless.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.model.internal.PackedDots;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One key is overwritten many times while an unreachable replica prevents garbage collection.
final class MarkerGrowthTest {
  private static final MergeRules RULES =
      new MergeRules(ConflictPolicy.SIBLINGS, Item.SIBLING_COUNT_MAX, true);

  private Item item = Item.NOTHING;
  private long lastDot;

  private static Item.Sibling attempt(Dot dot, WriteName name) {
    return new Item.Sibling(
        new Version(HybridTime.ofMillis(dot.sequence()), dot), Value.text("v"), name);
  }

  private boolean overwrite(WriteName name, boolean isRetry) {
    return overwrite(name, new Marking(isRetry, Frontier.EMPTY, Frontier.EMPTY, List.of()));
  }

  private boolean overwrite(WriteName name, Marking marking) {
    Item.Sibling put = attempt(new Dot(1, ++lastDot), name);
    Write write =
        RULES.coordinate(
            new LeaderlessLogRecord.CoordinatedWrite(
                Bytes.utf8("k"), put, Context.of(item), marking),
            item);
    item = write == null ? item : item.merge(write.item());
    return write != null;
  }

  private boolean survives(WriteName name) {
    Dot remote = new Dot(2, 1);
    return item.merge(new Item(List.of(attempt(remote, name)), Frontier.EMPTY)).sibling(remote)
        != null;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacedPutsAreRecordedExactlyInAFewBytesEach(boolean areRetries) {
    for (int number = 2; number <= 1_400; number += 2) {
      assertTrue(overwrite(new WriteName(7, number), areRetries));
    }

    for (int number = 1; number < 1_400; number += 7) {
      assertEquals(number % 2 == 1, survives(new WriteName(7, number)), "put " + number);
    }
    assertTrue(item.encode().length() < 2_500, () -> item.encode().length() + " bytes");
    assertTrue(overwrite(new WriteName(7, 2), true));
    assertEquals(new WriteName(7, 1_400), item.shown().single().name());
    assertFalse(Markers.areIn(item.withoutTombstones(item.seen())));
  }

  @Test
  void putsWithVeryLargeNumbersAreCombined() {
    for (int i = 1; i <= 50; i++) {
      assertTrue(overwrite(new WriteName(7, Long.MAX_VALUE - i), true));
    }

    assertTrue(Markers.of(item).size() < 12);
    assertFalse(survives(new WriteName(7, Long.MAX_VALUE - 1)));
  }

  /// The client writes other keys between the puts, at regular or irregular intervals.
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void aWeekOfOverwritesFitsIntoAnItem(int variation) {
    RandomSource entropy = RandomSource.seeded(1);
    List<Long> numbers = new ArrayList<>(List.of(1L));
    List<Item> states = new ArrayList<>();
    int archives = 0;
    while (archives < 2 && numbers.size() < 6_000) {
      numbers.add(numbers.getLast() + 2 + entropy.below(variation));
      assertTrue(overwrite(new WriteName(7, numbers.getLast()), true));
      states.add(item);
      archives = (int) Markers.of(item).stream().filter(Marker.Archived.class::isInstance).count();
    }

    long weekBytes = Markers.sizeBytes(item) * 604_800L / numbers.size();
    assertTrue(weekBytes < (variation == 1 ? 40 << 10 : 700 << 10), weekBytes + " bytes");
    for (int i = 1; i < numbers.size() - 1; i += 37) {
      assertFalse(survives(new WriteName(7, numbers.get(i))));
      assertTrue(survives(new WriteName(7, numbers.get(i) + 1)));
      assertEquals(item, states.get(i).merge(item));
    }
    assertTrue(overwrite(new WriteName(7, numbers.get(1)), true));
    assertEquals(new WriteName(7, numbers.getLast()), item.shown().single().name());
    assertFalse(Markers.areIn(item.withoutTombstones(item.seen())));
  }

  @Test
  void theAttemptsOfAPutCountOnceTowardTheSiblingLimit() {
    MergeRules rules = new MergeRules(ConflictPolicy.SIBLINGS, 2, true);
    WriteName retried = new WriteName(7, 1);
    item =
        new Item(
            List.of(attempt(new Dot(2, 1), retried), attempt(new Dot(3, 1), retried)),
            Frontier.EMPTY);

    for (int number = 2; number <= 3; number++) {
      Item.Sibling put = attempt(new Dot(1, number), new WriteName(7, number));
      Write write =
          rules.coordinate(
              new LeaderlessLogRecord.CoordinatedWrite(Bytes.utf8("k"), put, null, Marking.PLAIN),
              item);
      item = write == null ? item : item.merge(write.item());
      assertEquals(2, item.shown().siblings().size());
    }
  }

  @Test
  void theAttemptsOfAPutCountOnceTowardTheSizeLimitAndAreStoredOnce() throws MalformedException {
    Value large = Value.bytes(Bytes.wrap(new byte[Item.SIBLING_BYTES_MAX / 2]));
    for (int origin = 2; origin <= 5; origin++) {
      Version version = new Version(HybridTime.ofMillis(1), new Dot(origin, 1));
      item =
          item.merge(
              new Item(
                  List.of(
                      new Item.Sibling(
                          version, large.withTtl(origin * 1_000L), new WriteName(7, 1))),
                  Frontier.EMPTY));
    }
    for (int number = 2; number <= 3; number++) {
      Item.Sibling put =
          new Item.Sibling(
              new Version(HybridTime.ofMillis(2), new Dot(1, number)),
              large,
              new WriteName(7, number));
      Write write =
          RULES.coordinate(
              new LeaderlessLogRecord.CoordinatedWrite(Bytes.utf8("k"), put, null, Marking.PLAIN),
              item);
      item = write == null ? item : item.merge(write.item());
      assertEquals(2, item.shown().siblings().size());
    }

    item = item.withoutTombstones(item.seen());
    Bytes stored = item.encode();
    assertTrue(stored.length() < Item.SIBLING_BYTES_MAX + 1_000);
    assertEquals(4, stored.get(0));
    // The last attempt: its sequence number and ID, the position of the first attempt, and its TTL.
    assertTrue(stored.toHex().contains("0100000000000000" + "0701" + "02" + "8827"));
    assertEquals(item, Item.decode(stored));
    assertEquals(5_001, Item.decode(stored).live().getLast().deadlineMillis());
    assertTrue(overwrite(new WriteName(7, 4), false));
    assertFalse(Markers.areIn(item.withoutTombstones(item.seen())));
  }

  @Test
  void aFullItemRejectsRetriesAndAcceptsFirstAttemptsWithoutGrowing() {
    addMarkers(1_535 << 10);
    long number = 1L << 50;
    long client = WriteName.OWN_CLIENT_MIN;
    while (overwrite(new WriteName(client, number), true)) {
      assertTrue(
          ++client < WriteName.OWN_CLIENT_MIN + 2_000, "the item accepts retries without a limit");
    }

    for (int i = 1; i <= 200; i++) {
      assertTrue(overwrite(new WriteName(client + i, number), false));
    }

    assertFalse(survives(new WriteName(client - 1, number)));
    assertTrue(item.encode().length() < (1_540 << 10), () -> item.encode().length() + " bytes");
  }

  @Test
  void aFullItemRejectsALeasedPutInsteadOfOmittingItsMarker() throws MalformedException {
    Marking leased = new Marking(false, true, Frontier.EMPTY, Frontier.EMPTY, List.of());
    ByteWriter out = new ByteWriter();
    leased.write(out);
    Bytes encoded = out.take();
    assertEquals("02000000", encoded.toHex());
    assertEquals(leased, Marking.read(new ByteReader(encoded)));

    addMarkers(1_535 << 10);
    long client = WriteName.OWN_CLIENT_MIN;
    while (overwrite(new WriteName(client, 1L << 50), leased)) {
      assertTrue(++client < WriteName.OWN_CLIENT_MIN + 2_000, "the item grows without a limit");
    }
    assertTrue(overwrite(new WriteName(client, 1), false));
    assertFalse(survives(new WriteName(client - 1, 1L << 50)));
  }

  @Test
  void aFrontierWithoutALeaseHasItsGoldenBytes() throws MalformedException {
    var update =
        new LeaderlessMessage.FrontierUpdate(
            Frontier.EMPTY, new HybridTime(1), false, Frontier.ofRange(2, 1, 7));
    ByteWriter out = new ByteWriter();
    LeaderlessCodec.write(out, update);
    Bytes encoded = out.take();
    assertEquals("1e010000000000000000" + "00" + "0102010006", encoded.toHex());
    assertEquals(update, LeaderlessCodec.read(new ByteReader(encoded)));
  }

  @Test
  void aKeyWithThousandsOfRecentOverwritesAcceptsLeasedPuts() {
    addMarkers(128 << 10);

    assertTrue(
        overwrite(
            new WriteName(7, 1),
            new Marking(false, true, Frontier.EMPTY, Frontier.EMPTY, List.of())));
  }

  @Test
  void aFullItemMarksAnUnconfirmedAttempt() {
    addMarkers(1_536 << 10);
    WriteName name = new WriteName(7, 1);
    assertTrue(overwrite(name, false));
    Marker marker = Marker.Attempt.of(item.shown().single());
    assertTrue(overwrite(new WriteName(7, 2), false));

    Item.Sibling carrier = marker.carriedBy(new Version(HybridTime.ZERO, new Dot(1, ++lastDot)));
    Write write =
        RULES.coordinate(
            new LeaderlessLogRecord.CoordinatedWrite(Bytes.utf8("k"), carrier, null, Marking.PLAIN),
            item);
    item = write == null ? item : item.merge(write.item());

    assertFalse(survives(name));
  }

  private void addMarkers(int bytes) {
    Frontier names = Frontier.EMPTY;
    for (long i = 1; i <= 1_000; i++) {
      names = names.join(OperationIdDots.of(new WriteName(8, (i * i) << 35)));
    }
    Marker large = new Marker.Archived(PackedDots.of(names));
    Marker small = new Marker.Archived(PackedDots.of(OperationIdDots.of(new WriteName(8, 1))));
    List<Item.Sibling> markers = new ArrayList<>();
    while (Markers.sizeBytes(item) < bytes) {
      Marker marker = bytes - Markers.sizeBytes(item) > 8_000 ? large : small;
      markers.add(marker.carriedBy(new Version(HybridTime.ZERO, new Dot(1, ++lastDot))));
      item = new Item(markers, Frontier.EMPTY);
    }
  }
}
