package dev.gamut.jobs.migration;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.model.Catalog;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.Adopted;
import dev.gamut.wire.MigrationRequest.Copier;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Writes to the tables that are filled under a lease, one step after the other.
final class MigrationWriter {
  /// A replica has the items of one announcement in memory together.
  private static final int ANNOUNCED_COUNT_MAX = 64;

  private static final RarePath SHORT_ENTRY = new RarePath("jobs.short-entry");

  private final JobLease lease;
  private long step;
  private long catalogVersion;

  MigrationWriter(JobLease lease) {
    this.lease = lease;
  }

  /// In this catalog the table has its place, and nobody tries to change that.
  void knows(Catalog catalog) {
    catalogVersion = catalog.version();
  }

  /// For the requests of the next step: all earlier ones have been answered.
  Copier nextStep() {
    return new Copier(lease.token(), ++step, catalogVersion);
  }

  /// Notes how far the target is, and answers with what was noted last.
  ///
  /// @param progress empty to ask only
  void note(Table table, MigrationRequest.Figures figures, Bytes progress, Consumer<Bytes> done) {
    MigrationRequest note = new MigrationRequest.NoteProgress(nextStep(), figures, progress);
    MigrationDestination first =
        MigrationDestination.of(table, table.partitions().getFirst()).getFirst();
    lease.ask(
        lease.context().client(),
        first.ask(note, JobLease.TIMEOUT_NANOS),
        reply ->
            done.accept(
                reply instanceof Reply.Part(Result.MigrationState state)
                    ? state.state()
                    : Bytes.EMPTY));
  }

  /// Has a table hold these from now on; null for nothing.
  void adopt(Table table, Map<Key, @Nullable Item> items, Runnable then) {
    List<Adopted> replacements = new ArrayList<>();
    List<Adopted> additions = new ArrayList<>();
    items.forEach(
        (key, item) -> {
          List<Adopted> parts =
              new Adopted(key.encodedKey(table.spec().partitionBy()), item).split();
          replacements.add(new Adopted(parts.getFirst().encodedKey(), parts.getFirst().item()));
          additions.addAll(parts.subList(1, parts.size()));
        });
    // The additions take a later step, so that a delayed replacement cannot remove them.
    send(table, replacements, additions.isEmpty() ? then : () -> send(table, additions, then));
  }

  private void send(Table table, List<Adopted> items, Runnable then) {
    send(table, items, Adopted::encodedKey, Adopted::size, MigrationRequest.Adopt::new, then);
  }

  /// Adds the states of keys to the change feed of an opened table.
  void announce(Table table, List<Key> keys, Runnable then) {
    List<Bytes> encodedKeys =
        keys.stream().map(key -> key.encodedKey(table.spec().partitionBy())).toList();
    int sizeMin = lease.context().entryBytes() / ANNOUNCED_COUNT_MAX;
    send(
        table,
        encodedKeys,
        key -> key,
        key -> Math.max(sizeMin, key.length()),
        MigrationRequest.Announce::new,
        then);
  }

  /// Sends each element to the partition of its key, in one step.
  private <T> void send(
      Table table,
      List<T> elements,
      Function<T, Bytes> keyOf,
      ToIntFunction<T> sizeOf,
      BiFunction<Copier, List<T>, MigrationRequest> request,
      Runnable then) {
    Map<Integer, List<T>> byPartition = new TreeMap<>();
    for (T each : elements) {
      byPartition
          .computeIfAbsent(table.indexOf(keyOf.apply(each)), _ -> new ArrayList<>())
          .add(each);
    }
    Copier copier = nextStep();
    List<Call> calls = new ArrayList<>();
    byPartition.forEach(
        (index, all) -> {
          for (MigrationDestination part :
              MigrationDestination.of(table, table.partitions().get(index))) {
            for (List<T> entry : entries(all, sizeOf)) {
              calls.add(part.ask(request.apply(copier, entry), JobLease.TIMEOUT_NANOS));
            }
          }
        });
    lease.askAll(lease.context().client(), calls, then);
  }

  /// So many together as one entry of a log takes.
  <T> List<List<T>> entries(List<T> all, ToIntFunction<T> sizeOf) {
    List<List<T>> entries = new ArrayList<>();
    long size = 0;
    for (T each : all) {
      size += sizeOf.applyAsInt(each);
      if (entries.isEmpty() || size > lease.context().entryBytes() || SHORT_ENTRY.isTaken()) {
        entries.add(new ArrayList<>());
        size = sizeOf.applyAsInt(each);
      }
      entries.getLast().add(each);
    }
    return entries;
  }
}
