package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.ReadSelection;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class VariantRulesTest {
  private final Script script = new Script();

  @Test
  void aFieldChangeRetainsTheExpirationTime() {
    Script expiring = new Script("ttl=9s");
    expiring.put("a");
    expiring.time = 6_000;
    expiring.write(Action.CHANGE, "b", Guard.PRESENT, "", null);
    expiring.get("", "b");
    expiring.time = 11_000;
    expiring.assertViolatedBy(Guarantee.TTL, () -> expiring.get("", "b"));
  }

  @Test
  void aReplacedValueSatisfiesNoCondition() {
    script.put("a");
    ContractExchange read = script.get("", "a");
    script.write(Action.PUT, "b", Guard.VALUE, "a", read);
    script.assertViolatedBy(
        Guarantee.CONDITIONS, () -> script.write(Action.PUT, "c", Guard.VALUE, "a", read));
  }

  @Test
  void aScanReturnsEveryKeyOfItsRange() {
    script.key = "k1/5";
    script.put("a");
    read(Path.SCAN, "k1/3-k1/5");
    script.assertViolatedBy(Guarantee.EVERY_READ_PATH, () -> read(Path.SCAN, "k1/5-k1/6"));
  }

  @Test
  void aScanReturnsNoKeyOutsideItsRange() {
    script.put("a");
    read(Path.SCAN, "k", script.item("a"));
    script.assertViolatedBy(
        Guarantee.EVERY_READ_PATH, () -> read(Path.SCAN, "k1", script.item("a")));
  }

  @Test
  void aFilterOmitsExactlyTheItemsThatDoNotMatch() {
    String document = "{\"v\":5}";
    script.put(document);
    select("", new ReadSelection(false, 6));
    select("", new ReadSelection(false, 5), script.item(document));
    script.assertViolatedBy(
        Guarantee.EVERY_READ_PATH, () -> select("", new ReadSelection(false, 5)));
  }

  @Test
  void aFilterReturnsNoOtherItem() {
    String document = "{\"v\":5}";
    script.put(document);
    script.assertViolatedBy(
        Guarantee.EVERY_READ_PATH,
        () -> select("", new ReadSelection(false, 6), script.item(document)));
  }

  @Test
  void aDescendingScanIsInReverseOrder() {
    script.key = "k1/4";
    script.put("a");
    ContractResult.Item low = script.item("a");
    script.key = "k1/5";
    script.put("b");
    ContractResult.Item high = script.item("b");
    ReadSelection descending = new ReadSelection(true, 0);
    select("k1/3-k1/6", descending, high, low);
    script.assertViolatedBy(
        Guarantee.EVERY_READ_PATH, () -> select("k1/3-k1/6", descending, low, high));
  }

  private ContractExchange select(
      String range, ReadSelection selection, ContractResult.Item... items) {
    Request read = new Request.Read("t", Path.SCAN, List.of(), range, "", 0, null, selection);
    return script.add(read, ContractResult.ok(List.of(items), ""), null);
  }

  @Test
  void aFeedFromNowOmitsOnlyEarlierWrites() {
    script.put("a");
    ContractExchange start = read(Path.FEED, Request.NOW);
    script.key = "k2";
    script.put("b");
    Request next = new Request.Read("t", Path.FEED, List.of(), "1", "", 0, null);
    script.assertViolatedBy(
        Guarantee.CAUGHT_UP, () -> script.add(next, ContractResult.ok(List.of(), ""), start));
  }

  @Test
  void aChangeReportsTheValueThatItReplaced() {
    script.put("a");
    script.put("b");
    read(Path.FEED, "", change("a"), change("b", "a"));
    script.assertViolatedBy(
        Guarantee.CHANGE_FEEDS, () -> read(Path.FEED, "", change("a"), change("b")));
  }

  @Test
  void aDroppedIndexIsNotServed() {
    script.command(Verb.CREATE_INDEX, Map.of("name", "local"));
    read(Path.QUERY, "local");
    script.command(Verb.DROP_INDEX, Map.of("name", "local"));
    script.assertViolatedBy(Guarantee.SETTINGS, () -> read(Path.QUERY, "local"));
  }

  @Test
  void onlyARevokedHolderExceedsThePermits() {
    ContractExchange first = acquire("1");
    ContractExchange second = acquire("2");
    script.command(Verb.REVOKE_LOCK, Map.of("token", "1"));
    ContractExchange third = acquire("3");
    acquire("4");
    release(first);
    release(second);
    script.assertViolatedBy(Guarantee.LOCKS, () -> release(third));
  }

  private ContractExchange acquire(String token) {
    return script.add(
        new Request.Acquire("lock", 5_000, 0, 2), ContractResult.ok(List.of(), token), null);
  }

  private void release(ContractExchange grant) {
    script.add(
        new Request.Release("lock", grant.result().token()),
        ContractResult.of(ContractStatus.OK, ""),
        grant);
  }

  private ContractResult.Item change(String value, String... before) {
    return new ContractResult.Item(
        script.key,
        ContractStatus.OK,
        script.item(value).values(),
        "",
        null,
        script.item(before).values());
  }

  private ContractExchange read(Path path, String argument, ContractResult.Item... items) {
    return script.add(
        new Request.Read("t", path, List.of(), argument, "", 0, null),
        ContractResult.ok(List.of(items), ""),
        null);
  }
}
