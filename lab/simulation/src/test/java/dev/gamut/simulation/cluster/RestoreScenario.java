package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.jobs.migration.StagedTable;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Replaces two tables from a "backup" and then renames one, while clients with cached catalogs
/// write, nodes lose power, and messages are lost, duplicated and reordered.
final class RestoreScenario {
  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT = 5 * SECOND;
  private static final int ITEMS = 30;
  private static final List<String> RESTORED = List.of("a", "b");
  private static final NodeId STOPPED = new NodeId(3);

  private final SimulatedWorld world;
  private final SimulatedServerCluster cluster;
  private final RandomSource entropy;
  private final TableSpec spec;
  private final boolean stopsNode;
  private final SimulatedColocatedClient operator;
  private final List<String> violations = new ArrayList<>();

  /// When each acknowledged write to table `a` was submitted, by its key.
  private final Map<String, Long> acknowledged = new TreeMap<>();

  private boolean isCrashing;
  private boolean isWriting = true;
  private int writes;

  /// @param stopsNode whether one node is down from before the load until after the publication
  RestoreScenario(long seed, TableSpec kind, boolean stopsNode) {
    FaultMix mix =
        FaultMix.quiet()
            .with(FaultKind.FRAME_LOST, 0.02)
            .with(FaultKind.FRAME_DUPLICATED, 0.1)
            .with(FaultKind.FRAME_REORDERED, 0.1);
    this.world = new SimulatedWorld(seed, mix);
    this.cluster = new SimulatedServerCluster(world, 3, SimulatedServerCluster.Setup.USUAL);
    this.entropy = world.entropy("restore");
    this.spec = kind.withPartitions(2).withChanges(Duration.ofDays(1)).forNodes(3);
    this.stopsNode = stopsNode;
    cluster.start();
    this.operator = client(0);
  }

  /// Returns the guarantees that were violated.
  List<String> run() {
    for (String name : RESTORED) {
      create(spec.named(name));
    }
    create(TableSpec.consensus("other").withPartitions(1).withReplicas(3));
    world.takeChances(true);
    write(client(1), false);
    if (TransactionTables.fault(spec) == null) {
      write(client(2), true);
    }
    List<Call> loads = new ArrayList<>();
    List<TableId> staged = prepare(loads);
    change(new RestoreStep.Publish(staged, true));
    long replacedNanos = world.nowNanos();
    change(new RestoreStep.End(staged));
    cluster.machines().getLast().restart();
    overwrite();
    // As a second run of the restore, or a late duplicate, would.
    loads.forEach(call -> operator.submit(call, _ -> {}));
    disturb(3 * SECOND);
    awaitRebuilt();
    change(new CatalogChange.RenameTable("a", "c"));
    long renamedNanos = world.nowNanos();
    create(spec.named("a"));
    world.runFor(2 * SECOND);
    isWriting = false;
    world.takeChances(false);
    world.runFor(2 * TIMEOUT);
    check(replacedNanos, renamedNanos);
    return violations;
  }

  private SimulatedColocatedClient client(int machine) {
    return new SimulatedColocatedClient(
        world, cluster.machines().get(machine), cluster.addresses());
  }

  private void create(TableSpec table) {
    operator.await(
        new Call.CreateTable(table, TIMEOUT),
        reply -> reply instanceof Reply.Changed || isRefused(reply, Failure.Reason.TABLE_EXISTS));
  }

  private static boolean isRefused(Reply reply, Failure.Reason reason) {
    return reply instanceof Reply.Failed(Failure failure) && failure.reason() == reason;
  }

  private void change(RestoreStep step) {
    change(new CatalogChange.OfRestore(step));
  }

  private void change(CatalogChange change) {
    operator.await(new Call.Change(change, 4 * TIMEOUT), reply -> reply instanceof Reply.Changed);
  }

  private <R extends Reply> R ask(Call call, Class<R> expected) {
    List<R> replies = new ArrayList<>();
    operator.await(call, reply -> expected.isInstance(reply) && replies.add(expected.cast(reply)));
    return replies.getFirst();
  }

  private Catalog catalog() {
    return ask(new Call.GetCatalog(TIMEOUT), Reply.CatalogIs.class).catalog();
  }

  /// Writes new keys to table `a`. A transaction is coordinated by a table that keeps its name.
  private void write(SimulatedColocatedClient client, boolean inTransaction) {
    String key = "written-" + ++writes;
    long submitted = world.nowNanos();
    Call call =
        inTransaction
            ? new Call.Transact(List.of(part("other", key), part("a", key)), terms())
            : put("a", key, "new");
    client.submit(
        call,
        reply -> {
          if (reply instanceof Reply.Written(Outcome outcome, _) && outcome.written() != null) {
            acknowledged.put(key, submitted);
          }
          if (isWriting) {
            world.after(entropy.below(200) * 1_000_000L, () -> write(client, inTransaction));
          }
        });
  }

  private static WriteTerms terms() {
    return WriteTerms.within(TIMEOUT);
  }

  private static Call.Put put(String table, String key, String value) {
    return new Call.Put(table, Key.of(key), Value.text(value), new Condition.Always(), terms());
  }

  private static Call.Part part(String table, String key) {
    return new Call.Part(table, Key.of(key), new Condition.Always(), put(table, key, "new"));
  }

  private void crashRepeatedly() {
    if (isCrashing) {
      SimulatedMachine machine = cluster.machines().get(entropy.below(3));
      machine.crash();
      world.after(entropy.below(1_500) * 1_000_000L, machine::restart);
      world.after(2 * SECOND, this::crashRepeatedly);
    }
  }

  private void disturb(long nanos) {
    isCrashing = true;
    crashRepeatedly();
    world.runFor(nanos);
    settle();
  }

  /// A node that has not heard of a rename may still serve the previous name, as after a drop.
  private void settle() {
    isCrashing = false;
    world.runFor(5 * SECOND);
  }

  private List<TableId> prepare(List<Call> loads) {
    if (stopsNode) {
      cluster.machines().getLast().crash();
    } else {
      isCrashing = true;
      crashRepeatedly();
    }
    List<TableId> ids = new ArrayList<>();
    for (String name : RESTORED) {
      change(new RestoreStep.Stage(spec.named(name), null, "backup/" + name));
      if (stopsNode) {
        askAll(staged(name).probe(List.of(STOPPED)));
        change(new RestoreStep.Exclude(staged(name).table().id(), STOPPED));
      }
      StagedTable table = staged(name);
      Map<Key, Item> items = new LinkedHashMap<>();
      for (int i = 1; i <= ITEMS; i++) {
        Item.Sibling value = table.sibling(Value.text("saved"), Long.MAX_VALUE, i);
        items.put(Key.of("saved-" + i), new Item(List.of(value), Frontier.EMPTY));
      }
      List<Call> load = table.load(items);
      askAll(load);
      loads.addAll(load);
      table.table().partitions().forEach(partition -> askAll(table.open(partition)));
      ids.add(table.table().id());
    }
    if (!stopsNode) {
      settle();
    }
    return ids;
  }

  private StagedTable staged(String name) {
    return new StagedTable(requireNonNull(TableRestore.stagedFor(catalog(), name)), 64, TIMEOUT);
  }

  private void askAll(List<Call> calls) {
    for (Call call : calls) {
      operator.await(
          call, reply -> !(reply instanceof Reply.Failed || reply instanceof Reply.Written));
      world.runFor(SECOND / 20);
    }
  }

  private void overwrite() {
    operator.await(put("b", "saved-1", "later"), SimulatedColocatedClient::isApplied);
  }

  private void awaitRebuilt() {
    for (int seconds = 0; isRebuilding(); seconds++) {
      Invariant.check(seconds < 120, "the excluded replicas were not rebuilt");
      world.runFor(SECOND);
    }
  }

  private boolean isRebuilding() {
    return catalog().partitions().values().stream().anyMatch(each -> each.isRebuilding(STOPPED));
  }

  private void check(long replacedNanos, long renamedNanos) {
    Map<String, String> kept = items("a-before-restore");
    Map<String, String> restored = items("c");
    Map<String, String> created = items("a");
    acknowledged.forEach(
        (key, submitted) -> {
          boolean isThere =
              created.containsKey(key)
                  || (submitted < renamedNanos && restored.containsKey(key))
                  || (submitted < replacedNanos && kept.containsKey(key));
          require(isThere, key + " is not in a table that had the name when it was written");
        });
    require(!created.isEmpty() && restored.size() > ITEMS, "writes did not resume");
    Map<String, String> second = items("b");
    for (int i = 1; i <= ITEMS; i++) {
      require("saved".equals(restored.get("saved-" + i)), "item " + i + " of a is missing");
      require((i == 1 ? "later" : "saved").equals(second.get("saved-" + i)), "b has other items");
    }
    Set<String> changed = changedKeys(requireNonNull(catalog().table("b")));
    require(changed.equals(Set.of("saved-1")), "the change feed of b has " + changed);
    if (stopsNode) {
      checkRebuiltReplicas();
    }
  }

  /// Reads table `b` with only the node running that was excluded from the load.
  private void checkRebuiltReplicas() {
    for (SimulatedMachine machine : cluster.machines().subList(0, 2)) {
      machine.crash();
    }
    int count = scan("b", new ReadTerms(Level.eventual(), false, 1, TIMEOUT)).size();
    require(count == ITEMS, "the rebuilt replicas have " + count + " items");
  }

  private void require(boolean condition, String violation) {
    if (!condition) {
      violations.add(violation);
    }
  }

  private Map<String, String> items(String table) {
    return scan(table, ReadTerms.within(TIMEOUT));
  }

  private Map<String, String> scan(String table, ReadTerms terms) {
    Map<String, String> items = new TreeMap<>();
    Bytes resume = null;
    do {
      PageRequest request = new PageRequest(1_000, 1 << 20, resume);
      Reply.Page page =
          ask(new Call.Scan(table, new ScanRange.All(), request, terms), Reply.Page.class);
      for (Reply.Row row : page.rows()) {
        items.put(row.key().partitionKey().toUtf8(), row.item().latest().single().value().asText());
      }
      resume = page.resume();
    } while (resume != null);
    return items;
  }

  private Set<String> changedKeys(Table table) {
    Set<String> keys = new TreeSet<>();
    for (PartitionDescriptor partition : table.partitions()) {
      Bytes after = Operation.ReadChanges.FROM_START;
      for (int page = 0; page < 3; page++) {
        Call read = new Call.ReadChanges(table.name(), partition.id(), after, 1 << 20, 0, TIMEOUT);
        Reply.PartitionChanges changes = ask(read, Reply.PartitionChanges.class);
        changes.records().forEach(record -> addKeys(table, record, keys));
        after = changes.next();
      }
    }
    return keys;
  }

  private static void addKeys(Table table, Result.EncodedChange encoded, Set<String> keys) {
    try {
      for (ChangeRecord.ItemChange change : ChangeRecord.decode(encoded.record()).changes()) {
        keys.add(
            Key.fromEncodedKey(table.spec().partitionBy(), change.encodedKey())
                .partitionKey()
                .toUtf8());
      }
    } catch (MalformedException e) {
      throw new IllegalStateException(e);
    }
  }
}
