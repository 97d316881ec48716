package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.Gamut;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.LossReports;
import dev.gamut.model.LostValue;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks that the values that a table has lost remain listed after migrations (guarantee 25), and
/// that their entries report the deletes in later tables, and no others (17).
final class MigratedLostValueCheck {
  private static final int COUNT_MAX = 10_000;
  private static final String ADDED_PREFIX = "lost/";
  private static final int SAMPLE_COUNT = 4;
  private static final long TIMEOUT_NANOS = PostRunScenarios.DEADLINE.toNanos();

  private final Gamut gamut;
  private final Table original;
  private final List<Reply.Conflict> sample = new ArrayList<>();
  private final List<Reply.Conflict> overwritten = new ArrayList<>();
  private final Set<Key> deleted = new HashSet<>();

  MigratedLostValueCheck(Gamut gamut, Table original, Predicate<String> isSettled) {
    this.gamut = gamut;
    this.original = original;
    // The entries of earlier tables can expire at any time.
    if (LossReports.sources(gamut.catalog(), original).equals(List.of(original))) {
      list(original.name(), null, COUNT_MAX).stream()
          .filter(each -> isSettled.test(ContractKeyConverter.text(each.key())))
          .sorted(Comparator.comparing(each -> LostValue.Absence.of(each.lost())))
          .limit(SAMPLE_COUNT)
          .forEach(each -> sample.add(find(each, list(original.name(), each.key(), COUNT_MAX))));
      sample.stream().filter(this::isOverwritten).forEach(overwritten::add);
    }
  }

  /// A loss report does not record later puts, but a migration copies them with their versions.
  private boolean isOverwritten(Reply.Conflict loss) {
    return original.spec().strategy().ordersWrites()
        && gamut.table(original.name()).get(loss.key()).siblings().stream()
            .anyMatch(each -> each.version().compareTo(loss.lost().version()) > 0);
  }

  /// Makes values lose to writes that expire earlier. Most other entries need no lookup in later
  /// tables, because only a later write can remove their winner.
  static void addConflicts(PostRunScenarios epilogue, Table table) {
    Key first = ContractKeyConverter.parse(ADDED_PREFIX + "first");
    List<Gamut> clients =
        table.locate(first.encodedKey(table.spec().partitionBy())).replicas().stream()
            .limit(2)
            .map(node -> epilogue.connect(List.of(node.toString())))
            .toList();
    WriteTerms terms = new WriteTerms(false, 0, TIMEOUT_NANOS);
    // Connecting would keep the puts from being concurrent.
    clients.forEach(
        client ->
            ContractReplyConverter.require(
                Reply.Written.class,
                client.call(new Call.Delete(table.name(), first, new Condition.Always(), terms))));
    List<CompletableFuture<Reply>> puts = new ArrayList<>();
    for (int key = 0; key < SAMPLE_COUNT; key++) {
      for (int client = 0; client < clients.size(); client++) {
        Value value =
            Value.document("{\"v\":" + client + "}")
                .withTtl(Duration.ofHours(1 + (key + client) % 2).toMillis());
        puts.add(
            clients
                .get(client)
                .send(
                    new Call.Put(
                        table.name(),
                        ContractKeyConverter.parse(ADDED_PREFIX + key),
                        value,
                        new Condition.Always(),
                        terms)));
      }
    }
    do {
      SimulatedTarget.sleep(epilogue.process, Duration.ofSeconds(2).toNanos());
    } while (!puts.stream().allMatch(CompletableFuture::isDone));
    clients.forEach(Gamut::close);
  }

  boolean exist() {
    return !sample.isEmpty();
  }

  boolean includes(String key) {
    return key.startsWith(ADDED_PREFIX)
        || sample.stream().anyMatch(each -> ContractKeyConverter.text(each.key()).equals(key));
  }

  /// Writes and deletes some of the keys in the current table.
  void deleteSome(RandomSource random) {
    var table = gamut.session().table(original.name());
    for (Reply.Conflict loss : sample) {
      if (random.chance(0.4) && deleted.add(loss.key())) {
        Invariant.check(
            table.put(loss.key(), Value.document("{}")) instanceof WriteResult.Applied
                && table.delete(loss.key()) instanceof WriteResult.Applied,
            "a migrated table accepts writes");
      }
    }
  }

  void check() {
    for (Reply.Conflict before : sample) {
      String name = original.name();
      List<Reply.Conflict> ofKey = list(name, before.key(), COUNT_MAX);
      List<Reply.Conflict> newest = list(name, before.key(), 1);
      Invariant.check(newest.size() == 1, "a list of lost values obeys its limit: %s", newest);
      check(before, find(before, ofKey));
      check(
          before,
          find(before, conflicts(new MigrationCall.RefreshLoss(name, before, TIMEOUT_NANOS))));
    }
  }

  private void check(Reply.Conflict before, Reply.Conflict after) {
    LostValue.Absence expected = LostValue.Absence.of(before.lost());
    if (deleted.contains(before.key()) || overwritten.contains(before)) {
      expected = LostValue.Absence.LATER_WRITE;
    } else if (expected == LostValue.Absence.UNCHANGED
        && original.spec().strategy().ordersWrites()) {
      expected = LostValue.Absence.UNCHANGED_IN_SUCCESSORS;
    }
    Invariant.check(
        LostValue.Absence.of(after.lost()) == expected,
        "a lost value reports the later writes of its key: %s is %s instead of %s",
        after,
        LostValue.Absence.of(after.lost()),
        expected);
  }

  private static Reply.Conflict find(Reply.Conflict loss, List<Reply.Conflict> listed) {
    List<Reply.Conflict> same =
        listed.stream()
            .filter(each -> each.key().equals(loss.key()))
            .filter(each -> each.lost().dot().equals(loss.lost().dot()))
            .toList();
    Invariant.check(same.size() == 1, "a lost value is listed once: %s in %s", loss, listed);
    return same.getFirst();
  }

  private List<Reply.Conflict> list(String name, @Nullable Key key, int countMax) {
    return conflicts(new Call.GetConflicts(name, key, countMax, TIMEOUT_NANOS));
  }

  private List<Reply.Conflict> conflicts(Call call) {
    return ContractReplyConverter.require(Reply.Conflicts.class, gamut.call(call)).conflicts();
  }
}
