package dev.gamut.node.causal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.CausalPast;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.WriteName;
import dev.gamut.node.causal.Dependencies.Entry;
import dev.gamut.node.causal.Dependencies.Scope;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DependenciesTest {
  private static final Dot DOT = new Dot(5, 7);
  private static final WriteName WRITE = new WriteName(4, 2);
  private static final List<WriteName> APPLIED = List.of(WRITE);
  private static final Dot WILDCARD = new Dot(CausalPast.WILDCARD, 99);

  private static List<Entry> overflow(IntFunction<Entry> entry) {
    return Dependencies.NONE
        .and(IntStream.rangeClosed(2, CausalPast.DOTS_MAX + 2).mapToObj(entry).toList(), WILDCARD)
        .entries();
  }

  @Test
  void tooManyEntriesAreReplacedByOneThatImpliesThem() {
    Scope table = new Scope(3, Scope.ANY);
    assertEquals(List.of(new Entry(table, DOT)), overflow(i -> new Entry(new Scope(3, i), DOT)));
    assertEquals(
        List.of(new Entry(table, WILDCARD)), overflow(i -> new Entry(table, new Dot(i, 1))));
    assertEquals(
        List.of(new Entry(Scope.EVERYTHING, WILDCARD)),
        overflow(i -> new Entry(new Scope(i, 1), DOT)));
  }

  @Test
  void theOnlyEntryOfAnOriginStaysExact() {
    List<Entry> entries =
        IntStream.range(2, CausalPast.DOTS_MAX + 2)
            .mapToObj(i -> new Entry(new Scope(3, i), new Dot(i, 1), i, WRITE, false))
            .toList();
    assertEquals(entries, Dependencies.NONE.and(entries, WILDCARD).entries());
  }

  @Test
  void aWithdrawalCancelsOnlyTheCopiesOfItsOwnAttempt() {
    Scope key = new Scope(3, 1);
    Dependencies first = new Dependencies(List.of(new Entry(key, DOT, 1, WRITE, false)));
    Dependencies withdrawn = first.withdraw(attempt -> attempt == 1);
    assertEquals(
        SessionMark.NONE, withdrawn.and(first.entries(), WILDCARD).activate(APPLIED).of(key));
    assertEquals(withdrawn, first.and(withdrawn.entries(), WILDCARD));
    Dependencies both = first.and(List.of(new Entry(key, DOT, 2, WRITE, false)), WILDCARD);
    assertEquals(
        SessionMark.NONE.and(DOT),
        both.withdraw(attempt -> attempt == 1).activate(APPLIED).of(key));
    assertEquals(
        first.activate(APPLIED).of(key),
        both.withdraw(attempt -> attempt == 2).activate(APPLIED).of(key));
  }

  @Test
  void theJournalFormatIsStable() {
    Dependencies sample =
        new Dependencies(List.of(new Entry(new Scope(3, 300), DOT, 9, WRITE, true)));
    Bytes golden = Bytes.wrap(HexFormat.of().parseHex("010103ac02050709040201"));
    assertEquals(golden, DependencyJournal.encode(sample));
    assertEquals(sample, DependencyJournal.decode(golden));
    for (int length = 1; length < golden.length(); length++) {
      Bytes truncated = golden.slice(0, length);
      assertThrows(IllegalStateException.class, () -> DependencyJournal.decode(truncated));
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
    Scope key = new Scope(3, 1);
    Dependencies pending = new Dependencies(List.of(new Entry(key, DOT, 9, WRITE, false)));
    assertEquals(SessionMark.NONE, pending.activate(List.of(new WriteName(4, 3))).of(key));
    assertEquals(
        List.of(new Entry(key, DOT)),
        pending.activate(APPLIED).and(pending.entries(), WILDCARD).entries());
  }
}
