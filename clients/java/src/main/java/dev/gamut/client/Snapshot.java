package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanBounds;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TrackedPosition;
import dev.gamut.model.internal.FeedPositionClusterTag;
import dev.gamut.model.internal.RestoreUndoMark;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.TrackedChanges;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// A consistent, read-only snapshot of one or more tables. Thread-safe.
///
/// ```java
/// try (Snapshot snapshot = gamut.snapshot("accounts", "orders")) {
///   for (SnapshotSplit split : snapshot.splits("accounts")) {
///     for (Row row : gamut.read(split)) { // in any thread or process
///       System.out.println(row);
///     }
///   }
/// }
/// ```
///
/// A snapshot contains every write that was acknowledged before it was taken, and each transaction
/// entirely or not at all. Leaderless and multi-leader tables are merged from their replicas when
/// they are read, so they may also show later writes.
///
/// Nodes retain overwritten data while a snapshot is open. The client renews the snapshot's lease
/// until [#close] is called. If the client fails, nodes release each partition five minutes after
/// it was last read.
///
/// A partition allows 100 open snapshots. Beyond that, each user can still run 10 backups, so
/// snapshots never block a backup. Taking a snapshot delays the writes to its consensus and
/// single-leader tables for about three round trips, or for up to 3.5 seconds plus 12 round trips
/// if the client fails at that moment.
///
/// The nodes that had a partition's replicas retain its snapshot, even after a replica move or a
/// migration. Reading a table that has been renamed requires the privilege on its new name.
public final class Snapshot implements AutoCloseable {
  private final Gamut gamut;
  private final ClusterSnapshot reader;
  private final List<String> tables;
  private final Map<String, ChangePosition> positions = new ConcurrentHashMap<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private Snapshot(Gamut gamut, List<String> tables) {
    this.gamut = gamut;
    this.tables = tables;
    reader = new ClusterSnapshot(new ClientSnapshotCalls(gamut));
  }

  static Snapshot take(Gamut gamut, List<String> names) {
    Invariant.require(!names.isEmpty(), "a snapshot requires at least one table");
    for (String name : names) {
      // Reports an unknown table or a missing privilege in the usual way.
      var unused = gamut.table(name).spec();
      if (name.equals(LocksTable.NAME)) {
        throw new GamutException.BadRequestException(
            "table " + name + " has no snapshots; list the locks instead");
      }
    }
    Snapshot snapshot = new Snapshot(gamut, names.stream().distinct().toList());
    try {
      if (ClientSnapshotCalls.unchecked(snapshot::open)) {
        return snapshot;
      }
    } catch (RuntimeException e) {
      snapshot.close();
      throw e;
    }
    snapshot.close();
    return take(gamut, names);
  }

  /// Returns false if a table was migrated or replaced meanwhile.
  private boolean open() throws InterruptedException {
    reader.openCurrent(
        tables, Math.min(ClusterSnapshot.OPEN_NANOS, gamut.longestDeadline().toNanos()));
    for (String name : tables) {
      ClientSnapshotCalls.requireComplete(name, reader.missing(name));
      TableSpec spec = spec(name);
      // Without a view, the position must be fixed before any row is read.
      if (spec.strategy().hasQuorums() && withOwnFeed(spec).changesMillis() > 0) {
        ChangePosition position;
        try {
          position = currentPosition(table(name));
        } catch (GamutException.BadRequestException e) {
          // An alteration or a migration is switching the feed. The rows do not depend on it.
          continue;
        }
        if (!position.table().equals(table(name).id())) {
          return false;
        }
        positions.put(name, position);
      }
    }
    return true;
  }

  /// A migration enables a temporary feed, which some replicas of a convergent table can lack.
  private static TableSpec withOwnFeed(TableSpec spec) {
    return spec.strategy().hasQuorums() ? TableCopy.forNew(spec) : spec;
  }

  private ChangePosition currentPosition(dev.gamut.model.Table table) {
    if (!table.isCut()) {
      return ChangePosition.of(table.id());
    }
    try (Changes changes = gamut.table(table.name()).changes(ChangePosition.NOW)) {
      return changes.position();
    }
  }

  /// Returns the names of the tables in this snapshot.
  public List<String> tables() {
    return tables;
  }

  /// Returns the time at which the snapshot was taken. Items that had expired by then are omitted.
  public Instant time() {
    return Instant.ofEpochMilli(reader.snapshotMillis());
  }

  /// Returns the definition of a table as of this snapshot.
  ///
  /// @throws IllegalArgumentException if the table is not in this snapshot
  public TableSpec spec(String table) {
    return table(table).spec();
  }

  /// Returns one split for each partition of a table, in key order.
  public List<SnapshotSplit> splits(String table) {
    return splits(table, KeyRange.all());
  }

  /// Returns the splits that contain a range of keys: one for each partition that overlaps it.
  ///
  /// @throws GamutException.BadRequestException if the table does not support the [KeyRange]
  public List<SnapshotSplit> splits(String table, KeyRange range) {
    dev.gamut.model.Table found = table(table);
    ScanRange keys = requireGiven(range, "range").range();
    RequestRules.Rejection rejection =
        keys instanceof ScanRange.Between ? RequestRules.rangeScan(found.spec()) : null;
    if (rejection != null) {
      throw new GamutException.BadRequestException(rejection.response().message());
    }
    PartitionBy order = found.spec().partitionBy();
    ScanBounds all = ScanBounds.of(keys, order);
    Map<PartitionId, ViewAddress> views = new HashMap<>();
    reader.viewsOf(found).forEach(view -> views.put(view.partition(), ViewAddress.of(view)));
    List<SnapshotSplit> splits = new ArrayList<>();
    for (int i = 0; i < found.partitions().size(); i++) {
      PartitionDescriptor partition = found.partitions().get(i);
      ScanBounds bounds = all.within(partition.from(), partition.to());
      if (!bounds.isEmpty()) {
        TableId id = partition.isLeaderless() ? TableIdentity.of(found).table() : found.id();
        var source = new SnapshotSplit.Source(table, id, order, i, views.get(partition.id()));
        splits.add(new SnapshotSplit(source, bounds));
      }
    }
    return List.copyOf(splits);
  }

  /// Returns the position in a table's change feed at which this snapshot was taken.
  ///
  /// For a consensus, single-leader or local table, the feed after this position has exactly the
  /// writes that the snapshot lacks. For other tables, it can also repeat writes of the snapshot.
  ///
  /// @throws GamutException.BadRequestException if the table has no change feed
  /// @throws GamutException.SnapshotLostException if the snapshot no longer exists
  public ChangePosition position(String table) {
    dev.gamut.model.Table found = table(table);
    String fault = FollowedTables.fault(withOwnFeed(found.spec()));
    if (fault != null) {
      throw new GamutException.BadRequestException(fault);
    }
    if (found.spec().strategy().hasQuorums() && !positions.containsKey(table)) {
      throw new GamutException.BadRequestException(
          "the change feed of table "
              + table
              + " was being enabled or disabled: take a new snapshot");
    }
    return positions.computeIfAbsent(table, unused -> positionOfViews(found));
  }

  private ChangePosition positionOfViews(dev.gamut.model.Table table) {
    SortedMap<PartitionId, Bytes> partitions = new TreeMap<>();
    SortedMap<PartitionId, ChangeWitness> witnesses = new TreeMap<>();
    for (Reply.PartitionView view : reader.viewsOf(table)) {
      TrackedPosition tracked = positionOf(view);
      long index = tracked.position().index();
      partitions.put(view.partition(), tracked.position().encode());
      if (tracked.witnessIndex() > 0 && tracked.witnessIndex() <= index) {
        witnesses.put(
            view.partition(),
            new ChangeWitness(0, tracked.witnessIndex(), tracked.witnessMillis(), index));
      }
    }
    ChangePosition position =
        RestoreUndoMark.marked(
            new ChangePosition(ChangePosition.Kind.OF_TABLE, table.id(), partitions, witnesses),
            RestoreUndoMark.millis(table.spec()));
    return FeedPositionClusterTag.marked(position, reader.catalog().instance());
  }

  private TrackedPosition positionOf(Reply.PartitionView view) {
    BackupCall read =
        new BackupCall.ReadChangedItems(
            view, Bytes.EMPTY, Bytes.EMPTY, 1, 1, gamut.deadline().toNanos());
    Reply reply = ClientSnapshotCalls.unchecked(() -> reader.readView(read));
    if (!(reply instanceof Reply.Part(TrackedChanges changes))) {
      throw reply instanceof Reply.Failed(Failure failure)
              && failure.reason() == Failure.Reason.BAD_REQUEST
          ? new GamutException.SnapshotLostException(failure.message())
          : ClientReplyConverter.failure(reply);
    }
    if (changes.state() == TrackedChanges.State.UNTRACKED) {
      throw new GamutException.SnapshotLostException(
          "the change feed of table " + view.table().name() + " had not started yet");
    }
    try {
      return TrackedPosition.decode(changes.position());
    } catch (MalformedException e) {
      throw new GamutException.BrokenException(e, false);
    }
  }

  private dev.gamut.model.Table table(String name) {
    Invariant.require(
        tables.contains(requireGiven(name, "table")),
        "table %s is not in this snapshot of %s",
        name,
        tables);
    return requireNonNull(reader.table(name));
  }

  /// Releases the snapshot on all nodes. Do not read its splits afterward. This method is
  /// idempotent.
  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      reader.close();
    }
  }
}
