package dev.gamut.tutorial.live;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import shop.Shop;

/// The state of the shop's invariants. Stock, money and orders must balance in every snapshot.
/// Mails and likes converge eventually: they are broken only if they still do not match after all
/// nodes have been reachable for a while.
final class ShopRules {
  private static final long CALM_MILLIS = 15_000;

  /// In the order in which the shop tells its rules.
  private static final List<String> IDS = List.of("sold-once", "money", "orders", "mails", "likes");

  /// The first rules are evaluated on a consistent snapshot, so a single violation is conclusive.
  private static final int EXACT_RULES = 3;

  /// How a rule is.
  enum Verdict {
    HOLDS,
    WAITS,
    BROKEN
  }

  /// @param failures how many times in a row it did not hold
  private record Judged(Shop.Rule rule, Verdict verdict, int failures) {}

  private List<Judged> judged = List.of();
  private long calmSinceMillis;

  /// Takes a new look at the rules into account.
  ///
  /// @param isCalm whether all nodes serve and reach each other
  synchronized void judge(List<Shop.Rule> rules, boolean isCalm, long nowMillis) {
    if (!isCalm) {
      calmSinceMillis = nowMillis;
    }
    boolean isLongCalm = nowMillis - calmSinceMillis >= CALM_MILLIS;
    List<Judged> all = new ArrayList<>();
    for (int i = 0; i < rules.size(); i++) {
      int before = i < judged.size() ? judged.get(i).failures() : 0;
      int failures = rules.get(i).holds() ? 0 : before + 1;
      Verdict verdict =
          i < EXACT_RULES && failures > 0 ? Verdict.BROKEN : verdict(failures, isCalm, isLongCalm);
      all.add(new Judged(rules.get(i), verdict, failures));
    }
    judged = all;
  }

  /// One look may come between an order and its mail. The second tells whether that is so.
  private static Verdict verdict(int failures, boolean isCalm, boolean isLongCalm) {
    if (failures == 0 || (isCalm && failures == 1)) {
      return Verdict.HOLDS;
    }
    return isLongCalm && failures > 2 ? Verdict.BROKEN : Verdict.WAITS;
  }

  /// Nobody could tell: what held waits until somebody can.
  synchronized void unreadable() {
    judged =
        judged.stream()
            .map(
                each ->
                    each.verdict() == Verdict.HOLDS
                        ? new Judged(each.rule(), Verdict.WAITS, each.failures() + 1)
                        : each)
            .toList();
  }

  /// Whether every confirmed like has arrived, and with it what was written beside it.
  synchronized boolean isShared() {
    int likes = IDS.indexOf("likes");
    return likes < judged.size() && judged.get(likes).failures() == 0;
  }

  /// @param waitingLikes how many likes only a site has, by its name
  synchronized List<Map<String, Object>> toFields(Map<String, Long> waitingLikes) {
    List<Map<String, Object>> all = new ArrayList<>();
    for (int i = 0; i < judged.size(); i++) {
      Judged each = judged.get(i);
      String id = i < IDS.size() ? IDS.get(i) : "rule-" + (i + 1);
      String text = each.rule().text() + ".";
      if (id.equals("likes") && each.verdict() == Verdict.WAITS) {
        text += where(waitingLikes);
      }
      all.add(
          JsonFields.of(
              "id",
              id,
              "title",
              each.rule().title(),
              "state",
              each.verdict().name().toLowerCase(Locale.ROOT),
              "text",
              text));
    }
    return all;
  }

  private static String where(Map<String, Long> waitingLikes) {
    StringBuilder text = new StringBuilder();
    waitingLikes.forEach(
        (site, likes) ->
            text.append(Text.format(" Not yet replicated from %s: %,d.", site, likes)));
    return text.toString();
  }
}
