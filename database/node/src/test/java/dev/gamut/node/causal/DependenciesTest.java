package dev.gamut.node.causal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Key;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.node.causal.CausalDependency.Scope;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DependenciesTest {
  private static final Dot DOT = new Dot(5, 7);
  private static final WriteName WRITE = new WriteName(4, 2);
  private static final Scope KEY = Scope.of(3, Key.of("k1"));
  private static final Dot WILDCARD = new Dot(CausalPast.WILDCARD, 99);

  private final Dependencies all = new Dependencies();

  private static List<CausalDependency> overflow(IntFunction<CausalDependency> entry) {
    Dependencies full = new Dependencies();
    IntStream.rangeClosed(2, 12).mapToObj(entry).forEach(full::add);
    full.limitTo(10, () -> WILDCARD);
    return List.copyOf(full.byPosition().values());
  }

  @Test
  void tooManyEntriesAreReplacedByOneThatImpliesThem() {
    assertEquals(
        List.of(new CausalDependency(KEY.wholeTable(), new Dot(5, 12))),
        overflow(
            i -> CausalDependency.of(Scope.of(3, Key.of("k" + i)), new Dot(5, i), i % 2, WRITE)));
    assertEquals(
        List.of(new CausalDependency(Scope.EVERYTHING, WILDCARD)),
        overflow(i -> new CausalDependency(Scope.of(i, Key.of("k1")), DOT)));
  }

  @Test
  void theOnlyEntryOfAnOriginStaysExact() {
    CausalDependency only = new CausalDependency(KEY, new Dot(6, 1));
    assertEquals(
        List.of(only, new CausalDependency(KEY.wholeTable(), DOT)),
        overflow(i -> i == 2 ? only : new CausalDependency(Scope.of(3, Key.of("k" + i)), DOT)));
  }

  @Test
  void aWithdrawalCancelsOnlyTheCopiesOfItsOwnAttempt() {
    CausalDependency first = CausalDependency.of(KEY, new Dot(5, 8), 1, WRITE);
    all.add(first);
    all.add(CausalDependency.of(KEY, DOT, 2, WRITE));
    all.withdraw(WRITE, 1);
    all.add(first);
    all.activate(WRITE);
    assertEquals(SessionMark.NONE.and(DOT), all.of(KEY));
  }

  @Test
  void confirmedDotsAreRemovedAlthoughFewAreSampled() {
    for (int i = 1; i <= 2000; i++) {
      all.add(new CausalDependency(Scope.of(3, Key.of("k" + i)), new Dot(5 + i % 2, i)));
    }
    assertEquals(2 * 92, all.sampleDots().size());
    all.removeConfirmed(dot -> dot.sequence() <= 1500);
    assertEquals(500, all.byPosition().size());
    assertEquals(SessionMark.of(5, 2000).and(new Dot(6, 1999)), all.of(KEY.wholeTable()));
  }

  @Test
  void aPageKeepsAReplacedEntryUntilItIsPruned() {
    DependencyPages pages = new DependencyPages();
    CausalDependency pending = CausalDependency.of(KEY, DOT, 9, WRITE);
    CausalDependency active = new CausalDependency(KEY, DOT);
    all.add(pending);
    pages.apply(all.takeChanges());
    all.activate(WRITE);
    assertEquals(
        Map.of(0, DependencyPages.encode(List.of(pending, active))),
        pages.apply(all.takeChanges()));
    assertEquals(Map.of(0, DependencyPages.encode(List.of(active))), pages.prune());
  }

  @Test
  void theJournalFormatIsStable() {
    List<CausalDependency> sample =
        List.of(CausalDependency.of(new Scope(3, Bytes.utf8("k")), DOT, 9, WRITE).withdrawn());
    Bytes golden = Bytes.wrap(HexFormat.of().parseHex("010103016b050709040201"));
    assertEquals(golden, DependencyPages.encode(sample));
    assertEquals(sample, DependencyPages.decode(golden));
    for (int length = 1; length < golden.length(); length++) {
      Bytes truncated = golden.slice(0, length);
      assertThrows(IllegalStateException.class, () -> DependencyPages.decode(truncated));
    }
  }

  @Test
  void aPastFollowsEveryFormOfSessionNeed() throws MalformedException {
    CausalPast past = new CausalPast(SessionMark.of(5, 7), SessionMark.of(6, 8));
    Bytes need = SessionNeed.encodeUntracked(HybridTime.ZERO, List.of(new NodeId(4)));
    assertEquals(
        "0000000000000000020104010507010608",
        HexFormat.of().formatHex(past.appendTo(need).toByteArray()));
    for (Bytes form :
        List.of(
            need,
            new SessionNeed(HybridTime.ZERO, null).encode(),
            new SessionNeed(HybridTime.ZERO, past.own()).encode())) {
      assertNull(SessionNeed.causalPast(form));
      assertEquals(past, SessionNeed.causalPast(past.appendTo(form)));
      assertEquals(SessionNeed.decode(form), SessionNeed.decode(past.appendTo(form)));
    }
  }

  @Test
  void aDotIsInheritedOnlyOnceItsOwnWriteIsApplied() {
    CausalDependency pending = CausalDependency.of(KEY, DOT, 9, WRITE);
    all.add(pending);
    all.activate(new WriteName(4, 3));
    assertEquals(SessionMark.NONE, all.of(KEY));
    all.activate(WRITE);
    all.add(pending);
    assertEquals(List.of(new CausalDependency(KEY, DOT)), List.copyOf(all.byPosition().values()));
  }
}
