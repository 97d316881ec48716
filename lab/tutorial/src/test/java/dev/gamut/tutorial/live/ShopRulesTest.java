package dev.gamut.tutorial.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import shop.Shop;

final class ShopRulesTest {
  private final ShopRules rules = new ShopRules();

  private String judge(boolean holds, boolean isCalm, long seconds) {
    List<Shop.Rule> found =
        List.of("sold", "money", "orders", "mails", "likes").stream()
            .map(title -> new Shop.Rule(title, holds || !title.equals("likes"), "5 of 7"))
            .toList();
    rules.judge(found, isCalm, 1_000 * seconds);
    Map<String, Object> likes = rules.toFields(Map.of("n3", 2L)).getLast();
    assertEquals("likes", likes.get("id"));
    return likes.get("state") + ": " + likes.get("text");
  }

  @Test
  void whatIsMissingWhileANodeIsAwayIsWaitedFor() {
    assertEquals("holds: 5 of 7.", judge(true, true, 0));
    assertTrue(rules.isShared());
    assertEquals("waits: 5 of 7. Not yet replicated from n3: 2.", judge(false, false, 1));
    assertEquals("waits: 5 of 7. Not yet replicated from n3: 2.", judge(false, false, 100));
    assertFalse(rules.isShared());
    assertEquals("waits: 5 of 7. Not yet replicated from n3: 2.", judge(false, true, 101));
    assertEquals("holds: 5 of 7.", judge(true, true, 103));
  }

  @Test
  void onlyWhatIsStillMissingWhenAllHaveBeenThereForLongIsBroken() {
    judge(true, false, 0);
    assertTrue(judge(false, true, 2).startsWith("holds"), "it may be under way");
    assertTrue(judge(false, true, 4).startsWith("waits"));
    assertTrue(judge(false, true, 14).startsWith("waits"));
    assertTrue(judge(false, true, 16).startsWith("broken"));
  }

  @Test
  void aSnapshotThatDoesNotBalanceIsBrokenImmediately() {
    rules.judge(List.of(new Shop.Rule("sold", false, "5 of 7")), false, 0);
    assertEquals("broken", rules.toFields(Map.of()).getFirst().get("state"));
  }

  @Test
  void withoutAMajorityWhatHeldWaits() {
    judge(true, true, 0);
    rules.unreadable();
    assertEquals("waits", rules.toFields(Map.of()).getFirst().get("state"));
    assertEquals("holds: 5 of 7.", judge(true, true, 5));
  }

  @Test
  void aSiteThatIsAloneWarnsOfWhatOnlyItHas() {
    UnreplicatedShopWrites unshared = new UnreplicatedShopWrites();
    unshared.update(List.of("n3"), true);
    assertEquals(Optional.empty(), unshared.warning("n3"));
    unshared.in("n3").orElseThrow().like();
    unshared.in("n3").orElseThrow().cart("ann");
    unshared.in("n3").orElseThrow().cart("ann");
    unshared.update(List.of(), false);
    assertEquals(
        Optional.of("Wiping n3 now would lose unreplicated writes: 1 like and 1 cart"),
        unshared.warning("n3"));
    assertEquals(Map.of("n3", 1L), unshared.likes());
    unshared.update(List.of(), true);
    assertEquals(Optional.empty(), unshared.warning("n3"));
  }
}
