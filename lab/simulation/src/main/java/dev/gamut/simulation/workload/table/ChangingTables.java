package dev.gamut.simulation.workload.table;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.model.Change;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Right;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Exercises table features concurrently with schema changes. All clients use two tables in every
/// way, while their options and indexes change and they are dropped and recreated.
///
/// Each call may be refused, and what it finds depends on what the table is at that moment. Judged
/// are the invariants of all tables: whatever happened, replicas are equal in the end, their
/// indexes and changes fit their items, and nothing stays locked.
public final class ChangingTables extends LogicalProcess {
  private static final List<String> TABLES = List.of("changing", "renewed");
  private static final List<String> FIELDS = List.of("n", "group", "list");
  private static final List<String> INDEXES = List.of("by-one", "by-two");
  private static final int KEYS = 6;

  /// Of a flag and a user that nobody uses.
  private static final String NAME = "passing";

  private static final long PAUSE_NANOS_MAX = 200 * MILLI;

  /// Values of options that are altered; each is a mix of what hardly matters and what is reached.
  private static final Map<String, List<String>> OPTIONS =
      Map.of(
          "changes", List.of("never", "2s", "1h", "7d"),
          "ttl", List.of("never", "300ms", "7d"),
          "maxValueSize", List.of("60", "200", "64KiB", "1MiB"),
          "defaultLevel", List.of("table", "eventual", "linearizable"),
          "whenOverloaded", List.of("none", "level=eventual", "scans=off"));

  private final TableSpec like;
  private ChangePosition position = ChangePosition.START;

  /// @param like the load's table
  public ChangingTables(Seat seat, TableSpec like, RandomSource entropy) {
    super(seat, entropy);
    this.like = like;
  }

  public void begin() {
    script(
        () -> {
          TABLES.forEach(table -> create(drawn(table)));
          takeTurns(PAUSE_NANOS_MAX, this::next);
        });
  }

  private <T> T any(List<T> of) {
    return of.get(entropy.below(of.size()));
  }

  /// A table with options of its own, each as usual in half of the cases, and now and then of
  /// another strategy than the load's.
  private TableSpec drawn(String name) {
    TableSpec table =
        switch (entropy.below(6)) {
          case 0 -> ofAnotherStrategy(name, like);
          case 1 -> cutLater(name, like);
          default -> BasicWorkload.another(name, like);
        };
    for (String option : List.of("changes", "ttl", "maxValueSize")) {
      if (entropy.chance(0.5)) {
        table = set(table, option, any(options(option)));
      }
    }
    return table;
  }

  private static TableSpec ofAnotherStrategy(String name, TableSpec like) {
    TableSpec other =
        like.strategy().ordersWrites() ? TableSpec.leaderless(name) : TableSpec.consensus(name);
    return other.withPartitions(1).withReplicas(like.replicaCount());
  }

  /// Whoever uses it first cuts it.
  private static TableSpec cutLater(String name, TableSpec like) {
    return TableSpec.consensus(name).byRange().withPartitions(3).withReplicas(like.replicaCount());
  }

  private static TableSpec set(TableSpec table, String option, String value) {
    return TableAlteration.parse(Map.of(option, value)).of(table);
  }

  private static List<String> options(String name) {
    return OPTIONS.getOrDefault(name, List.of());
  }

  private void next() {
    String table = any(TABLES);
    switch (entropy.below(20)) {
      case 0 -> changeTable(table);
      case 1 -> follow(table);
      case 2 -> await(scan(table));
      case 3 -> administer(table);
      case 4, 5 -> await(query(table));
      case 6, 7, 8 -> await(new Call.Get(table, key(), reads()));
      case 9 -> await(new Call.GetMany(table, List.of(key(), Key.of("k")), reads()));
      case 10, 11, 12, 13, 14 -> transact();
      case 15 -> await(new Call.GetConflicts(table, null, 10, BasicWorkload.TIMEOUT_NANOS));
      default -> await(write(table, key()));
    }
  }

  // What is done to a table.

  private void changeTable(String table) {
    switch (entropy.below(8)) {
      case 0 -> {
        await(new Call.DropTable(table, BasicWorkload.TIMEOUT_NANOS));
        create(drawn(table));
      }
      case 1, 2 -> change(new CatalogChange.CreateIndex(table, index()));
      case 3 -> change(new CatalogChange.DropIndex(table, any(INDEXES)));
      default -> {
        String option = any(OPTIONS.keySet().stream().sorted().toList());
        Map<String, String> wanted = Map.of(option, any(options(option)));
        change(new CatalogChange.AlterTable(table, TableAlteration.parse(wanted)));
      }
    }
  }

  /// What administrators do beside it, none of which changes a table.
  private void administer(String table) {
    await(
        switch (entropy.below(6)) {
          case 0, 1 -> new Call.GetStatus(BasicWorkload.TIMEOUT_NANOS);
          case 2 -> changed(new CatalogChange.SetFlag(Flag.on(NAME)));
          case 3 -> changed(new CatalogChange.RemoveFlag(NAME));
          case 4 -> {
            Bytes digest = Bytes.wrap(new byte[User.DIGEST_SIZE]);
            User user = new User(NAME, digest, Map.of(table, Right.READ));
            yield changed(new CatalogChange.SetUser(user, CatalogChange.SetUser.Part.NEW));
          }
          default -> changed(new CatalogChange.RemoveUser(NAME));
        });
  }

  private static Call changed(CatalogChange change) {
    return new Call.Change(change, BasicWorkload.TIMEOUT_NANOS);
  }

  /// Under one name now this index and now another one.
  private IndexSpec index() {
    List<String> fields = new ArrayList<>(List.of(any(FIELDS)));
    String second = any(FIELDS);
    if (!fields.contains(second) && entropy.chance(0.3)) {
      fields.add(second);
    }
    IndexSpec index = new IndexSpec(any(INDEXES), fields);
    return entropy.chance(0.3) ? index.with(IndexSpec.Scope.GLOBAL) : index;
  }

  // What is done with its items.

  /// Begins with a `k` and a digit, by which range tables are split.
  private static Key key(int number) {
    return Key.of("k" + number + "-changing");
  }

  private Key key() {
    return key(entropy.below(KEYS));
  }

  private ReadTerms reads() {
    Level level = any(List.of(Level.ofTable(), Level.linearizable(), Level.eventual()));
    return new ReadTerms(level, entropy.chance(0.5), BasicWorkload.TIMEOUT_NANOS);
  }

  private Call.ItemWrite write(String table, Key key) {
    WriteTerms terms = WriteTerms.within(BasicWorkload.TIMEOUT_NANOS);
    Condition condition =
        any(List.of(new Condition.Always(), new Condition.Present(), new Condition.Absent()));
    return switch (entropy.below(5)) {
      case 0 -> new Call.Delete(table, key, new Condition.Always(), terms);
      case 1, 2 -> new Call.Put(table, key, document(), condition, terms);
      default -> {
        DocumentChange change =
            entropy.chance(0.5)
                ? Change.add("n", 1)
                : Change.append("list", "x".repeat(1 + entropy.below(20)));
        DocumentChange orNew = entropy.chance(0.8) ? change.orCreate("{}") : change;
        yield new Call.Update(table, key, orNew, new Condition.Always(), terms);
      }
    };
  }

  private Value document() {
    Value value =
        Value.document(
            Text.format(
                "{\"n\":%d,\"group\":\"g%d\",\"list\":[]}", entropy.below(9), entropy.below(3)));
    return entropy.chance(0.3)
        ? value.expiringAfter(Duration.ofMillis(entropy.between(1, 1_000)))
        : value;
  }

  /// Some parts only read; two of one key are refused.
  private void transact() {
    List<Call.Part> parts = new ArrayList<>();
    for (int i = 0; i <= 1 + entropy.below(3); i++) {
      String table = any(TABLES);
      Key key = key();
      boolean isRead = entropy.chance(0.3);
      Condition read =
          any(List.of(new Condition.Always(), new Condition.Present(), new Condition.Absent()));
      parts.add(new Call.Part(table, key, read, isRead ? null : write(table, key)));
    }
    if (parts.stream().map(part -> part.table() + part.key()).distinct().count() == parts.size()) {
      await(new Call.Transact(parts, WriteTerms.within(BasicWorkload.TIMEOUT_NANOS)));
    }
  }

  private Call scan(String table) {
    PageRequest page = PageRequest.first(1 + entropy.below(KEYS));
    return new Call.Scan(table, new ScanRange.All(), page, reads());
  }

  private Call query(String table) {
    String index = any(INDEXES);
    IndexRange range =
        entropy.chance(0.5)
            ? IndexRange.all(index)
            : IndexRange.equalTo(index, List.of("g" + entropy.below(3)));
    return new Call.Query(table, range, PageRequest.first(10), reads());
  }

  /// Reads a page with a reader of its own, as whoever asks over HTTP does.
  private void follow(String table) {
    ChangeReader reader = follow(table, position);
    long wait = entropy.below(2) * SECOND / 2;
    Reply reply = await(answer -> reader.nextOrNone(wait, answer));
    reader.close();
    position =
        reply instanceof Reply.Changes page && entropy.chance(0.8)
            ? ChangePosition.parse(page.position().toString())
            : any(List.of(ChangePosition.START, ChangePosition.NOW));
  }
}
