package dev.gamut.jobs.migration;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.Value;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.Adopted;
import dev.gamut.wire.MigrationRequest.Copier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Builds the calls that load a staged table, see [TableRestore]. The caller sends them, and
/// repeats each until it succeeds.
///
/// Items are stored as given, without the limits for new writes. Their versions depend only on the
/// staged table and the position in the backup, so a repeated call, a resumed restore and a
/// concurrent run of the same restore all store the same. Once a partition is [opened][#open], it
/// rejects further items and its change feed starts.
///
/// @param entryBytes the approximate size of one call
public record StagedTable(Table table, int entryBytes, long timeoutNanos) {
  /// Rejected by a partition that has been opened.
  private static final Copier LOADING = new Copier(0, 0, 0);

  private static final Copier OPENED = new Copier(0, 0, TableRestore.LOADED);

  /// Returns the time of all restored versions. Values that expire by then are not restored.
  public long millis() {
    return TableRestore.restoredMillis(table.spec());
  }

  /// Returns a value as it is stored.
  ///
  /// @param deadlineMillis when it expires, which is after [#millis]; [Long#MAX_VALUE] for never
  /// @param number from 1, and different for each value of the table
  public Item.Sibling sibling(Value value, long deadlineMillis, long number) {
    long ttl =
        deadlineMillis == Long.MAX_VALUE
            ? 0
            : Math.min(deadlineMillis - millis(), Value.STORED_TTL_MILLIS_MAX);
    Dot dot = new Dot(TableRestore.origin(table.spec()), number);
    return new Item.Sibling(new Version(HybridTime.ofMillis(millis()), dot), value.withTtl(ttl));
  }

  /// Returns the calls that store items.
  public List<Call> load(Map<Key, Item> items) {
    Map<Integer, List<Adopted>> byPartition = new TreeMap<>();
    items.forEach(
        (key, item) -> {
          Bytes encodedKey = key.encodedKey(table.spec().partitionBy());
          byPartition
              .computeIfAbsent(table.indexOf(encodedKey), _ -> new ArrayList<>())
              .addAll(new Adopted(encodedKey, item).split());
        });
    List<Call> calls = new ArrayList<>();
    byPartition.forEach(
        (index, all) -> {
          for (List<Adopted> entry : entries(all)) {
            calls.addAll(
                ask(table.partitions().get(index), new MigrationRequest.Adopt(LOADING, entry)));
          }
        });
    return calls;
  }

  private List<List<Adopted>> entries(List<Adopted> all) {
    List<List<Adopted>> entries = new ArrayList<>();
    long size = 0;
    for (Adopted each : all) {
      size += each.size();
      if (entries.isEmpty() || size > entryBytes) {
        entries.add(new ArrayList<>());
        size = each.size();
      }
      entries.getLast().add(each);
    }
    return entries;
  }

  /// Returns the calls that save how far the load is.
  public List<Call> saveProgress(long items, int permille, Bytes progress) {
    var figures = new MigrationRequest.Figures(items, permille, 0, 0);
    return ask(
        table.partitions().getFirst(),
        new MigrationRequest.NoteProgress(LOADING, figures, progress));
  }

  /// Returns the call that answers with the saved progress; empty if there is none.
  public Call readProgress() {
    return ask(table.partitions().getFirst(), MigrationRequest.NoteProgress.ask(OPENED)).getFirst();
  }

  /// Returns calls without effect that only a partition that has been opened rejects.
  ///
  /// @param skipped nodes whose leaderless replicas are not asked
  public List<Call> probe(List<NodeId> skipped) {
    MigrationRequest probe = MigrationRequest.NoteProgress.ask(LOADING);
    return table.partitions().stream()
        .flatMap(partition -> loaded(partition).stream())
        .filter(part -> part.replica() == null || !skipped.contains(part.replica()))
        .map(part -> part.ask(probe, timeoutNanos))
        .toList();
  }

  /// Returns the calls that end the load of a partition. The replicas of a leaderless one answer
  /// with a hash of their items.
  public List<Call> open(PartitionDescriptor partition) {
    return ask(partition, new MigrationRequest.Open(OPENED, TableRestore.LOADED));
  }

  private List<Call> ask(PartitionDescriptor partition, MigrationRequest request) {
    return loaded(partition).stream().map(part -> part.ask(request, timeoutNanos)).toList();
  }

  /// Leaves out the replicas that [dev.gamut.wire.RestoreStep.Exclude] has excluded.
  private List<MigrationDestination> loaded(PartitionDescriptor partition) {
    return MigrationDestination.of(table, partition).stream()
        .filter(part -> part.replica() == null || !partition.isRebuilding(part.replica()))
        .toList();
  }

  /// Returns the calls that make every partition reject fencing tokens below the given ones, for a
  /// cluster with nodes of release 0.5.0.
  public List<Call> fence(FencingTokens tokens) {
    List<Call> calls = new ArrayList<>();
    if (table.spec().strategy().ordersWrites() && !tokens.equals(FencingTokens.NONE)) {
      ByteWriter fences = new ByteWriter();
      // The tokens of all partitions together can exceed the size of a request.
      tokens.forPartition().write(fences);
      Bytes state = new ByteWriter().bytes(fences.take()).varint(0).take();
      MigrationRequest adopt = new MigrationRequest.AdoptState(OPENED, false, state);
      table.partitions().forEach(partition -> calls.addAll(ask(partition, adopt)));
    }
    return calls;
  }
}
