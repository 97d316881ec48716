package dev.gamut.node.catalog;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.FormerNames;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.NameChangePrerequisites;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.node.statemachine.StateMachineLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.ReportSequences;
import dev.gamut.wire.FindFormerWrite;
import dev.gamut.wire.FindFormerWrite.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Retains the sequence numbers that clients had used in a table when it was dropped, renamed or
/// replaced. They show whether a write to the table's name is new, or retries one that the former
/// table may have applied.
///
/// When a table loses its name, the catalog creates a record called a departure ([NameDeparture]).
/// Each node with a replica of the table then adds the write numbers that it has seen. This is
/// replicated state of the catalog's group, so it survives restarts and membership changes, and any
/// node can respond alone. It is not part of the [Catalog], which every client downloads. A
/// departure is retained for as long as a client id can be valid.
public final class FormerWrites {
  /// The size limit for the write numbers that are retained for all dropped, renamed or replaced
  /// tables. Beyond it, the oldest records retain only the highest number of each client that
  /// existed when the table lost its name.
  private static final Limit BYTES_MAX = new Limit("catalog.departure-bytes", 2 << 20, 20, 200);

  /// The size limit for the records of dropped, renamed or replaced tables whose write numbers have
  /// already been summarized, or are incomplete. Beyond it, the oldest of those records discard all
  /// their numbers.
  private static final int REMAINING_BYTES_MAX = 2 << 20;

  private static final String PREFIX = "departure/";

  private static final Limit LOAD_COUNT = new Limit("catalog.departure-load-count", 256, 1, 3);

  private final Store store;
  private final PartitionDescriptor descriptor;
  private final Bytes headerKey;
  private final SortedMap<Long, NameDeparture> departures = new TreeMap<>();
  private final Set<Long> changed = new TreeSet<>();
  private long lastNumber;
  private boolean isHeaderChanged;
  private boolean isLoading;

  /// Whether the cluster granted any client IDs before it had its random instance ID. Later client
  /// IDs include the instance ID, so these earlier ones must be recognized as this cluster's in
  /// another way.
  private boolean hasUnmarkedIds;

  FormerWrites(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.descriptor = descriptor;
    this.headerKey = StoreKeys.state(descriptor, "departures");
  }

  /// Returns the records of dropped, renamed or replaced tables for which a node has yet to report
  /// its write numbers.
  public List<NameDeparture> awaiting(NodeId node) {
    return departures.values().stream().filter(each -> each.pending().contains(node)).toList();
  }

  /// Returns whether this state is being loaded from the store, at startup or after a Raft
  /// snapshot, and is therefore incomplete.
  public boolean isLoading() {
    return isLoading;
  }

  /// Returns whether a table that formerly had the name in `write` may have applied that write, or
  /// null while a running node has yet to report its write numbers.
  public @Nullable Verdict find(FindFormerWrite write, Catalog catalog, Predicate<NodeId> isDown) {
    OperationId id = write.id();
    long grantedMillis = OperationId.grantedMillis(id.expires());
    Table table = catalog.table(write.name());
    if (table != null
        && TableRestore.restoredMillis(table.spec()) > grantedMillis
        && !isOwn(id, catalog)) {
      // The cluster that made the backup may have applied the write.
      return Verdict.UNKNOWN;
    }
    // Check even the tables that lost the name before the client id was granted: the recorded time
    // precedes the commit of the change, and a table can accept writes in between.
    List<NameDeparture> former =
        departures.values().stream()
            .filter(
                each -> each.name().equals(write.name()) && !each.table().equals(write.current()))
            .toList();
    Predicate<NameDeparture> isUsed =
        write.isFirst()
            ? each -> each.hasApplied(id)
            : each -> each.mayHaveReceived(WriteName.of(id));
    if (former.stream().filter(each -> !each.isSummarized(id)).anyMatch(isUsed)) {
      return Verdict.USED;
    }
    if (former.stream().anyMatch(each -> each.mayHaveApplied(id))) {
      return Verdict.UNTRACKED;
    }
    boolean isPending = false;
    boolean isLater = true;
    for (NameDeparture each : former) {
      boolean isBlocked = each.pending().stream().anyMatch(isDown);
      if ((isBlocked && each.millis() > grantedMillis) || each.mayLack(id)) {
        return Verdict.UNKNOWN;
      }
      isPending |= !isBlocked && !each.pending().isEmpty();
      isLater &=
          id.sequence() > each.highestOf(id.client())
              && each.pending().stream().allMatch(node -> catalog.member(node) == null);
    }
    return isPending ? null : isLater ? Verdict.LATER : Verdict.UNUSED;
  }

  private boolean isOwn(OperationId id, Catalog catalog) {
    long granted = catalog.counters().client();
    return ClientIdAllocator.isOf(id, catalog.instance(), granted)
        || (hasUnmarkedIds && ClientIdAllocator.isOf(id, 0, granted));
  }

  /// Updates the records of tables that have lost their names, after a change that the catalog has
  /// accepted. Creates a record for each table that the change drops, renames or replaces, or adds
  /// the write numbers that a node has reported.
  void track(Catalog before, Catalog after, CatalogChange change, long millis) {
    if (!after.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return;
    }
    if (!before.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      hasUnmarkedIds = before.counters().client() != Catalog.Counters.FIRST.client();
      isHeaderChanged |= hasUnmarkedIds;
      for (Table table : after.userTables()) {
        FormerNames.events(table)
            .forEach(event -> start(after, table, event.name(), event.millis()));
      }
    } else if (change instanceof ReportSequences report) {
      add(report, after.instance());
    } else if (change.removesName()) {
      TableHistoryRecorder.losingNames(before, after)
          .forEach(table -> start(after, table, table.name(), millis));
    } else {
      return;
    }
    trim(millis, after.instance());
  }

  private void start(Catalog catalog, Table table, String name, long millis) {
    Set<NodeId> nodes = new TreeSet<>();
    table.partitions().forEach(partition -> nodes.addAll(partition.participants()));
    isHeaderChanged = true;
    put(
        new NameDeparture(
            ++lastNumber,
            catalog.version(),
            millis,
            name,
            table.id(),
            false,
            table.isCut() && NameChangePrerequisites.isLockable(table.spec())
                ? Math.min(2, table.partitions().getFirst().replicas().size())
                : 1,
            new ArrayList<>(nodes),
            new TreeMap<>(),
            catalog.table(table.id()) == null && recoversAlone(table) ? table : null));
  }

  /// Returns whether each replica of a table can reapply its log without the others, which may have
  /// been removed already.
  private static boolean recoversAlone(Table table) {
    return table.partitions().stream()
        .allMatch(each -> each.isLeaderless() || each.participants().size() == 1);
  }

  private void add(ReportSequences report, long instance) {
    NameDeparture departure = departures.get(report.departure());
    if (departure == null || !departure.pending().contains(report.node())) {
      return;
    }
    report
        .clients()
        .forEach(
            (client, used) ->
                departure.clients().merge(client, used, (all, page) -> all.union(page, 1)));
    if (report.part() != ReportSequences.Page.MORE) {
      departure.pending().remove(report.node());
    }
    NameDeparture next =
        report.part() == ReportSequences.Page.LOST ? departure.withLostReport() : departure;
    next = next.pending().isEmpty() ? next.withoutDefinition() : next;
    put(next.isLost() ? next.lost(instance) : next);
  }

  private void put(NameDeparture departure) {
    departures.put(departure.number(), departure);
    changed.add(departure.number());
  }

  private void trim(long millis, long instance) {
    int size = 0;
    for (NameDeparture each : List.copyOf(departures.values()).reversed()) {
      boolean isEmpty = !each.isLost() && each.pending().isEmpty() && each.clients().isEmpty();
      if (isEmpty || each.millis() < millis - TableHistory.RETENTION_MILLIS) {
        departures.remove(each.number());
        changed.add(each.number());
      } else if (!each.isLost()) {
        NameDeparture kept = fitted(each, size, BYTES_MAX.get());
        if (BYTES_MAX.isExceededBy(size + kept.sizeBytes())) {
          put(each.lost(instance));
        } else {
          size += kept.sizeBytes();
        }
      }
    }
    trimLost(millis);
  }

  private void trimLost(long millis) {
    int size = 0;
    for (NameDeparture each :
        departures.reversed().values().stream().filter(NameDeparture::isLost).toList()) {
      int sizeBytes = fitted(each, size, REMAINING_BYTES_MAX).sizeBytes();
      if (size + sizeBytes > REMAINING_BYTES_MAX) {
        put(each.clearedAt(millis));
      } else {
        size += sizeBytes;
      }
    }
  }

  /// Shrinks the record of the write numbers that clients used in a dropped, renamed or replaced
  /// table, and returns the result. If possible, it then fits into `bytesMax` together with the
  /// `usedBytes` of other such records. The clients with the most write numbers are summarized
  /// first, so that one busy client does not displace the numbers of the others.
  private NameDeparture fitted(NameDeparture departure, int usedBytes, long bytesMax) {
    long excessBytes = usedBytes + departure.sizeBytes() - bytesMax;
    if (excessBytes <= 0) {
      return departure;
    }
    NameDeparture shrunk = departure.shrunkBy(excessBytes);
    put(shrunk);
    return shrunk;
  }

  void save(Store.Batch batch) {
    if (isHeaderChanged) {
      batch.put(headerKey, new ByteWriter(16).varint(lastNumber).bool(hasUnmarkedIds).take());
      isHeaderChanged = false;
    }
    for (long number : changed) {
      Bytes key = StoreKeys.state(descriptor, PREFIX + number);
      NameDeparture departure = departures.get(number);
      if (departure == null) {
        batch.delete(key);
      } else {
        batch.put(key, departure.encode());
      }
    }
    changed.clear();
  }

  void load(Runnable done) {
    departures.clear();
    changed.clear();
    lastNumber = 0;
    hasUnmarkedIds = false;
    isHeaderChanged = false;
    isLoading = true;
    // The header's key sorts after those of the departures, so one range covers both.
    Bytes from = StoreKeys.state(descriptor, PREFIX);
    Store.Range range =
        new Store.Range(from, StoreKeys.behind(headerKey), LOAD_COUNT.getInt(), 1 << 20);
    StateMachineLoader.page(
        store,
        range,
        this::loadPage,
        () -> {
          isLoading = false;
          done.run();
        });
  }

  private void loadPage(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      if (record.key().equals(headerKey)) {
        ByteReader in = new ByteReader(record.value());
        lastNumber = in.varint();
        hasUnmarkedIds = in.bool();
      } else {
        NameDeparture departure = NameDeparture.decode(record.value());
        departures.put(departure.number(), departure);
      }
    }
  }
}
