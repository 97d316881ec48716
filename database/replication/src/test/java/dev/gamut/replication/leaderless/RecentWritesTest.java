package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Now;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.OperationIdDots;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What a replica remembers of writes by their names.
final class RecentWritesTest {
  private static final Bytes PLACE = Bytes.utf8("k");
  private static final Value VALUE = Value.text("a");
  private static final long KEPT = 1_000;

  private final RecentWrites recentWrites = new RecentWrites(1_024, KEPT, _ -> true);

  private static Now at(long nanos) {
    return new Now(nanos, 5);
  }

  private static Version version(long sequence) {
    return new Version(HybridTime.ofMillis(5), new Dot(3, sequence));
  }

  private void note(WriteName name, Version version, Now now) {
    recentWrites.note(
        PLACE, new Item.Sibling(version, VALUE, name), RecentWrites.fingerprint(VALUE), now);
  }

  @Test
  void aPutThatAMarkerListedIsNeverRuledOut() {
    int count = 3_000;
    for (int i = 1; i <= count; i++) {
      recentWrites.noteReplaced(
          new Marker.Replaced(OperationIdDots.of(new WriteName(1, 2L * i))), i);
    }
    for (int i = 1; i <= count; i++) {
      assertTrue(
          recentWrites.isUsed(new WriteName(1, 2L * i), PLACE) || !recentWrites.isCompleteSince(i),
          "put " + i);
      assertFalse(recentWrites.isUsed(new WriteName(1, 2L * i + 1), PLACE));
    }
    assertFalse(recentWrites.isCompleteSince(1));
    assertTrue(recentWrites.isCompleteSince(count - 1_000));
  }

  @Test
  void overwritingAnEntryDoesNotRuleOutTheWritesOfAPredecessor() {
    for (int i = 1; i <= 1_024; i++) {
      note(new WriteName(1, i), version(i), at(1));
    }
    recentWrites.begin(100);
    note(new WriteName(2, 1), version(2_000), at(101));
    assertFalse(recentWrites.isCompleteSince(99));
  }

  @Test
  void anotherValueWithTheSameNameIsAnotherWrite() {
    WriteName name = new WriteName(1, 1);
    note(name, version(1), at(1));
    assertFalse(recentWrites.isOfAnother(name, PLACE, RecentWrites.fingerprint(Value.text("a"))));
    for (Value other :
        List.of(
            Value.text("b"),
            Value.document("a"),
            Value.text("a").withTtl(60_000),
            Value.TOMBSTONE)) {
      assertTrue(
          recentWrites.isOfAnother(name, PLACE, RecentWrites.fingerprint(other)), "" + other);
    }
    assertFalse(recentWrites.isOfAnother(new WriteName(1, 2), PLACE, 5), "an unused name");
  }

  @Test
  void onlyExpiredClientsAreEvicted() {
    RecentWrites writes = new RecentWrites(256, KEPT, name -> name.client() > 10);
    for (int client = 1; client <= 20_000; client++) {
      writes.note(
          PLACE, new Item.Sibling(version(client), VALUE, new WriteName(client, 1)), 1, at(0));
    }
    assertFalse(writes.mayHaveForgotten(new WriteName(10, 1)));
    assertTrue(writes.mayHaveForgotten(new WriteName(11, 1)));
  }

  @Test
  void anEmptyMemoryKnowsNothingAndSaysSinceWhen() {
    recentWrites.begin(50);
    assertNull(recentWrites.find(new WriteName(1, 1), PLACE));
    assertTrue(recentWrites.isCompleteSince(50));
    assertFalse(recentWrites.isCompleteSince(49));
  }

  @Test
  void theSameNameInAnotherPlaceIsAnotherWrite() {
    note(new WriteName(1, 1), version(1), at(1));
    assertEquals(version(1), recentWrites.find(new WriteName(1, 1), PLACE));
    assertNull(recentWrites.find(new WriteName(1, 1), Bytes.utf8("other")));
    assertNull(recentWrites.find(new WriteName(1, 2), PLACE));
    assertNull(recentWrites.find(new WriteName(2, 1), PLACE));
  }

  @Test
  void aWriteWithoutANameIsNotRemembered() {
    note(WriteName.NONE, version(1), at(1));
    assertNull(recentWrites.find(WriteName.NONE, PLACE));
  }

  @Test
  void youngNamesTakeMoreRoomUpToTheBoundAndThenTheOldestGoes() {
    recentWrites.begin(0);
    for (int i = 1; i <= 1_024; i++) {
      note(new WriteName(7, i), version(i), at(10));
    }
    assertEquals(version(1), recentWrites.find(new WriteName(7, 1), PLACE));
    assertTrue(recentWrites.isCompleteSince(0));
    note(new WriteName(7, 1_025), version(1_025), at(20));
    assertNull(recentWrites.find(new WriteName(7, 1), PLACE));
    assertEquals(version(2), recentWrites.find(new WriteName(7, 2), PLACE));
    assertFalse(recentWrites.isCompleteSince(10));
    assertTrue(recentWrites.isCompleteSince(11));
  }

  @Test
  void oldNamesMakeRoomThemselves() {
    for (int i = 1; i <= 256; i++) {
      note(new WriteName(7, i), version(i), at(0));
    }
    note(new WriteName(7, 257), version(257), at(KEPT));
    assertNull(recentWrites.find(new WriteName(7, 1), PLACE));
    note(new WriteName(7, 258), version(258), at(KEPT));
    assertNull(recentWrites.find(new WriteName(7, 2), PLACE));
  }

  @Test
  void whatACallerMayHaveSentBeforeIsNotTakenForNew() {
    for (int i = 1; i <= 256; i++) {
      note(new WriteName(i % 2 == 0 ? 7 : WriteName.OWN_CLIENT_MIN, i), version(i), at(0));
    }
    assertFalse(recentWrites.mayHaveForgotten(new WriteName(7, 2)), "it is known");
    for (int i = 257; i <= 260; i++) {
      note(new WriteName(7, i), version(i), at(KEPT));
    }
    assertTrue(recentWrites.mayHaveForgotten(new WriteName(7, 1)), "numbers may come in any order");
    assertTrue(recentWrites.mayHaveForgotten(new WriteName(7, 4)));
    assertFalse(recentWrites.mayHaveForgotten(new WriteName(7, 5)));
    assertFalse(recentWrites.mayHaveForgotten(new WriteName(8, 1)), "a new caller");
    assertFalse(recentWrites.mayHaveForgotten(new WriteName(WriteName.OWN_CLIENT_MIN, 1)));
  }

  @Test
  void aForgottenNameIsGoneAndTheOthersOfItsBucketAreNot() {
    for (int i = 1; i <= 1_024; i++) {
      note(new WriteName(7, i), version(i), at(0));
    }
    for (int i = 1; i <= 1_024; i += 2) {
      recentWrites.forget(new WriteName(7, i), PLACE, version(i).dot());
    }
    for (int i = 1_025; i <= 1_300; i++) {
      note(new WriteName(7, i), version(i), at(0));
    }
    for (int i = 1; i <= 1_300; i++) {
      Version expected = i <= 276 || (i <= 1_024 && i % 2 == 1) ? null : version(i);
      assertEquals(expected, recentWrites.find(new WriteName(7, i), PLACE));
    }
  }

  @Test
  void toForgetOneAttemptLeavesTheOther() {
    WriteName name = new WriteName(7, 1);
    note(name, version(1), at(0));
    note(name, version(2), at(0));
    recentWrites.forget(name, PLACE, version(1).dot());
    assertEquals(version(2), recentWrites.find(name, PLACE));
  }

  /// Beside a plain map of the last so many.
  @Test
  void anyMixIsRememberedAsAMapWould() {
    RandomSource entropy = RandomSource.seeded(9);
    Map<WriteName, Version> model = new LinkedHashMap<>();
    for (int i = 1; i <= 20_000; i++) {
      WriteName name = new WriteName(1L << 55 | entropy.below(40), i);
      note(name, version(i), at(i / 100));
      model.put(name, version(i));
      if (model.size() > 1_024) {
        model.remove(model.keySet().iterator().next());
      }
    }
    Map<WriteName, Version> found = new HashMap<>();
    model.keySet().forEach(name -> found.put(name, recentWrites.find(name, PLACE)));
    assertEquals(model, found);
  }
}
