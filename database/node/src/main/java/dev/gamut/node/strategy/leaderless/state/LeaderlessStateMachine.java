package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.ConflictLedger;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.MigrationRemovalRecorder;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.CatchUpState;
import dev.gamut.replication.leaderless.message.LeaderlessApplyResult;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.Marking;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies the log of a leaderless replica or handoff node. Reads the items that a record affects,
/// and writes those that [LeaderlessApplyResult] computes. The frontier is updated in the same
/// batch.
///
/// The state record `sync` is a `CatchUpState`. The record `seen` is the frontier, which can be
/// followed by two timestamps (i64): the latest to which values can lose, and the latest that was
/// raised.
public final class LeaderlessStateMachine implements StateMachine {
  private static final String SEEN = "seen";
  private static final String SYNC = "sync";

  private final Store store;
  private final TableSpec table;
  private final Bytes seenKey;
  private final Bytes syncKey;
  private final ItemStore itemStore;
  private final FutureTimestamps stamps;
  private final LocalIndexes indexes;
  private final DotLog dotLog = new DotLog();
  private final Acceptor acceptor;
  private final ChangeFeed feed;
  private final ChangeFeedWriter changes;
  private final RejectedDots refused;
  private final ClientSequences sequences;
  private final ProposedDots proposedDots;
  private final ConflictLedger ledger;
  private final ReplicaIdentity identity;
  private final LogRecordCache records;
  private final MigrationRecords migrationRecords;
  private final MigrationRemovalRecorder migration;

  /// The results of the applied writes that this replica coordinates, by log index. Each remains
  /// until the replica takes it to respond to the client.
  private final Map<Long, Coordinated> coordinated = new HashMap<>();

  private final PendingItemReads pendingReads = new PendingItemReads();
  private final MerkleTree tree;
  private MergeRules rules;
  private DotLogWriter dotLogWriter;
  private Frontier seen = Frontier.EMPTY;
  private Frontier written = Frontier.EMPTY;
  private CatchUpState sync = CatchUpState.NONE;
  private CatchUpState writtenSync = CatchUpState.NONE;
  private boolean changed;
  private boolean hasStoredMarkers;
  private long crowdedWrites;
  private Consumer<Write> watcher = _ -> {};

  /// Creates the state machine of one leaderless replica or handoff node.
  ///
  /// @param feed the replica's change feed, which a handoff node does not retain
  public LeaderlessStateMachine(
      Store store,
      PartitionDescriptor descriptor,
      TableSpec table,
      NodeId self,
      ConflictLedger ledger,
      LocalIndexes indexes,
      ChangeFeed feed) {
    this.store = store;
    this.indexes = indexes;
    this.table = table;
    this.identity = new ReplicaIdentity(store, descriptor, self);
    boolean isReplica = !identity.isHandoffNode();
    this.rules = new MergeRules(table.quorums().conflict(), Item.SIBLING_COUNT_MAX, isReplica);
    this.dotLogWriter = new DotLogWriter(dotLog, isReplica);
    this.tree =
        new MerkleTree(new MerkleBuckets(table.partitionBy(), descriptor.from(), descriptor.to()));
    this.seenKey = seenKey(descriptor);
    this.syncKey = StoreKeys.state(descriptor, SYNC);
    this.migration = new MigrationRemovalRecorder(store, descriptor);
    ItemWriter writer = new ItemWriter(descriptor.table(), indexes, null, migration);
    this.stamps = new FutureTimestamps(rules.conflict());
    this.itemStore = new ItemStore(store, descriptor.table(), writer, stamps);
    this.acceptor = new Acceptor(store, descriptor);
    this.refused = new RejectedDots(store, descriptor);
    this.sequences = new ClientSequences(store, descriptor);
    this.proposedDots = new ProposedDots(store, descriptor, descriptor.originOf(self));
    this.ledger = ledger;
    this.feed = feed;
    this.changes = new ChangeFeedWriter(feed, rules, table);
    this.records = new LogRecordCache(descriptor.id());
    this.migrationRecords =
        new MigrationRecords(store, descriptor, itemStore, tree, changes, migration);
    feed.setFirstClientIndex(migrationRecords.marks()::openedAt);
  }

  /// Restores whether this node is a full replica or a handoff node, from the `ReplicaMarker` that
  /// the previous process stored in the journal. The role determines how writes are merged, so call
  /// this before any log entry is replayed.
  public void resumeRole(Bytes mark) {
    identity.resumeRole(mark);
    rules = new MergeRules(rules.conflict(), rules.siblingsMax(), !identity.isHandoffNode());
    dotLogWriter = new DotLogWriter(dotLog, rules.replica());
  }

  /// Returns the store key of a replica's frontier.
  public static Bytes seenKey(PartitionDescriptor partition) {
    return StoreKeys.state(partition, SEEN);
  }

  public TableSpec table() {
    return table;
  }

  public MergeRules rules() {
    return rules;
  }

  public DotLog dotLog() {
    return dotLog;
  }

  public ReplicaIdentity identity() {
    return identity;
  }

  public ConflictLedger ledger() {
    return ledger;
  }

  public MigrationRemovalRecorder migration() {
    return migration;
  }

  /// Returns whether the table may have inherited state, such as fencing tokens, from a table that
  /// it replaced. This reflects the table's definition when the replica started.
  public boolean isSuccessor() {
    return FencingTokens.mayBeInheritedBy(table);
  }

  /// Returns the Merkle tree of the stored items. It stays empty on a handoff node.
  public MerkleTree tree() {
    return tree;
  }

  /// Returns a key in readable form for messages, or the encoded key if it is malformed.
  public Object keyAt(Bytes encodedKey) {
    try {
      return Key.fromEncodedKey(table.partitionBy(), encodedKey);
    } catch (MalformedException e) {
      return encodedKey;
    }
  }

  /// Returns the item reads that are in flight.
  public PendingItemReads pendingReads() {
    return pendingReads;
  }

  /// Returns the frontier of the items in the store.
  public Frontier seen() {
    return written;
  }

  /// Returns the progress of this replica's catch-up from its peers, as stored together with
  /// [#seen].
  public CatchUpState sync() {
    return writtenSync;
  }

  /// Returns an upper bound on the writes in the store. It is [#seen] plus, for each origin, the
  /// highest dot that was copied from a peer and that `seen` does not list yet.
  public Frontier applied() {
    return written.join(writtenSync.unlisted());
  }

  /// Returns whether the items may contain writes that [#seen] does not list.
  public boolean hasUnlistedDots() {
    return !writtenSync.unlisted().isEmpty();
  }

  public Acceptor acceptor() {
    return acceptor;
  }

  /// Sets an observer that receives each coordinated write as it is applied, before it is visible.
  public void watch(Consumer<Write> newWatcher) {
    watcher = newWatcher;
  }

  /// The outcome of a write that this replica coordinated.
  ///
  /// @param item the key's stored item after the write
  public record Coordinated(Write write, Item item) {}

  /// Removes and returns the outcome of a log entry, or null if it applied no coordinated write.
  public @Nullable Coordinated takeCoordinatedWrite(long index) {
    return coordinated.remove(index);
  }

  public LogRecordCache records() {
    return records;
  }

  public MigrationRecords migrationRecords() {
    return migrationRecords;
  }

  @Override
  public void apply(LogEntry entry, Store.Batch batch, Done done) {
    stamps.applying(entry.time());
    if (ClientSequences.isRecord(entry.payload())) {
      sequences.apply(entry.payload());
      done.result(new Result.Missing());
      return;
    }
    if (MigrationRecords.isRecord(entry.payload())) {
      migrationRecords.apply(
          entry,
          batch,
          (result, dots) -> {
            changed |= !dots.isEmpty();
            seen = seen.join(dots);
            done.result(result);
          });
      return;
    }
    PaxosMessage request = records.paxosRequest(entry);
    if (request != null) {
      acceptor.apply(
          entry.index(), request, batch, () -> applyPaxosEffect(entry, request, batch, done));
      return;
    }
    apply(entry, records.record(entry), batch, done);
  }

  /// Applies the effects that a Paxos request has beyond the acceptor's state. A commit writes its
  /// value to the item. A prepare request has the current item attached to its promise. A proposal
  /// of this replica has its dot recorded.
  private void applyPaxosEffect(
      LogEntry entry, PaxosMessage request, Store.Batch batch, Done done) {
    switch (request) {
      case PaxosMessage.Commit commit ->
          apply(entry, PaxosRecord.proposal(commit.proposal()), batch, done);
      case PaxosMessage.Prepare(_, Bytes key, _) -> {
        itemStore.read(
            List.of(key),
            items -> {
              Item item = items.getOrDefault(key, Item.NOTHING).fill(rules.known(seen));
              acceptor.attachItem(entry.index(), item.encode());
              done.result(new Result.Missing());
            });
      }
      case PaxosMessage.Accept accept -> {
        proposedDots.proposed(accept, batch);
        done.result(new Result.Missing());
      }
      default -> done.result(new Result.Missing());
    }
  }

  private void apply(LogEntry entry, LeaderlessLogRecord record, Store.Batch batch, Done done) {
    List<Bytes> keys = HandoffConflicts.keysToRead(record);
    Runnable then = () -> itemStore.read(keys, items -> apply(entry, record, items, batch, done));
    migrationRecords.adoptFences(entry, record, batch, then);
  }

  private void apply(
      LogEntry entry,
      LeaderlessLogRecord record,
      Map<Bytes, Item> items,
      Store.Batch batch,
      Done done) {
    if (record instanceof LeaderlessLogRecord.Removals(long untilMillis, var writes, _)) {
      migration.adopt(untilMillis, writes, batch);
    }
    migration.advance(entry.time(), batch);
    Frontier before = seen;
    LeaderlessApplyResult applied =
        LeaderlessApplyResult.of(
            record, encodedKey -> items.getOrDefault(encodedKey, Item.NOTHING), before, rules);
    var lost = HandoffConflicts.recordable(applied.lost(), items, before, rules.replica());
    ledger.add(lost, !(record instanceof LeaderlessLogRecord.Conflicts), batch);
    applied
        .items()
        .forEach(
            (encodedKey, item) -> {
              Item old = items.getOrDefault(encodedKey, Item.NOTHING);
              put(encodedKey, old, item, batch);
              changes.changed(entry, record, encodedKey, old, item);
            });
    changes.applied(entry, record, before.join(sync.unlisted()), batch);

    CatchUpState.Step step = sync.apply(record, applied.seen());
    seen = step.seen();
    sync = step.sync();
    changed |= !seen.equals(before);
    Write write = applied.coordinated();
    sequences.applied(record, write);
    if (write != null) {
      Item item = applied.items().getOrDefault(write.encodedKey(), Item.NOTHING);
      coordinated.put(entry.index(), new Coordinated(write, item));
      stamps.coordinated(record, write);
      watcher.accept(write);
    } else if (record instanceof LeaderlessLogRecord.CoordinatedWrite rejected) {
      refused.add(rejected.dot());
    } else if (!(record instanceof LeaderlessLogRecord.ReplicatedWrite) && !seen.equals(before)) {
      sequences.copiedItems();
    }
    dotLogWriter.add(entry.index(), record, before, applied.items());
    ledger.writeAhead().flush(() -> done.result(new Result.Missing()));
  }

  @Override
  public List<Bytes> keysToRead(LogEntry entry) {
    if (ClientSequences.isRecord(entry.payload())) {
      return List.of();
    }
    if (MigrationRecords.isRecord(entry.payload())) {
      return itemStore.storeKeys(MigrationRecords.itemsToRead(entry));
    }
    PaxosMessage request = records.paxosRequest(entry);
    if (request == null) {
      return itemStore.storeKeys(HandoffConflicts.keysToRead(records.peek(entry)));
    }
    List<Bytes> keys = new ArrayList<>(acceptor.keysToRead(request));
    keys.addAll(
        itemStore.storeKeys(
            switch (request) {
              case PaxosMessage.Prepare prepare -> List.of(prepare.key());
              case PaxosMessage.Commit commit -> List.of(commit.key());
              default -> List.of();
            }));
    return keys;
  }

  public boolean isAppliedAsLogged(Item.Sibling write) {
    return !refused.contains(write.dot()) && !stamps.mayBeRaised(write.version());
  }

  public FutureTimestamps stamps() {
    return stamps;
  }

  public RejectedDots refused() {
    return refused;
  }

  @Override
  public void listSequences(BiConsumer<Long, SequenceWindow> each) {
    sequences.list(each);
    migrationRecords.inherited().listSequences(each);
  }

  public ClientSequences sequences() {
    return sequences;
  }

  /// Returns whether this process has stored an item with a marker, such as one that deduplicates
  /// retries. Markers are written only if all nodes can read them, so this proves that no node runs
  /// an earlier release that cannot.
  public boolean hasStoredMarkers() {
    return hasStoredMarkers;
  }

  public ChangeFeedWriter shownChanges() {
    return changes;
  }

  /// Returns how often this process has stored an item with many markers, which indicates that
  /// markers are accumulating on frequently written keys.
  public long crowdedWrites() {
    return crowdedWrites;
  }

  public ProposedDots proposedDots() {
    return proposedDots;
  }

  private void put(Bytes encodedKey, Item old, Item item, Store.Batch batch) {
    if (rules.replica()) {
      tree.replace(encodedKey, old, item);
    }
    itemStore.put(encodedKey, old, item, batch);
    ledger.changed(encodedKey, old, item, batch);
    migration.changed(encodedKey, old, item, batch);
    sequences.applied(old, item);
    hasStoredMarkers |= Markers.areIn(old) || Markers.areIn(item);
    crowdedWrites += Marking.isCrowded(item) ? 1 : 0;
  }

  /// Restores the dot log entries of an already applied log entry during recovery.
  public void restoreDotLog(LogEntry entry) {
    if (ClientSequences.isRecord(entry.payload()) || MigrationRecords.isRecord(entry.payload())) {
      return;
    }
    PaxosMessage request = records.paxosRequest(entry);
    if (request instanceof PaxosMessage.Commit commit) {
      LeaderlessLogRecord decided = PaxosRecord.proposal(commit.proposal());
      dotLogWriter.add(entry.index(), decided, Frontier.EMPTY, Map.of());
    } else if (request == null) {
      dotLogWriter.add(entry.index(), records.record(entry), Frontier.EMPTY, Map.of());
    }
  }

  @Override
  public void save(Store.Batch batch) {
    identity.save(batch);
    if (changed || stamps.needsSaving()) {
      batch.put(seenKey, stamps.save(seen));
      changed = false;
    }
    saveSync(batch);
    refused.save(batch);
    sequences.save(batch);
    acceptor.save(batch);
    proposedDots.save(seen, batch);
    ledger.save(batch);
    feed.save(batch);
    migrationRecords.save(batch);
  }

  private void saveSync(Store.Batch batch) {
    if (sync.equals(writtenSync)) {
      return;
    }
    if (sync.equals(CatchUpState.NONE)) {
      batch.delete(syncKey);
    } else {
      ByteWriter out = new ByteWriter(64);
      sync.write(out);
      batch.put(syncKey, out.take());
    }
  }

  @Override
  public void written() {
    pendingReads.changing(itemStore.written());
    tree.written();
    acceptor.written();
    migrationRecords.fences().written();
    written = seen;
    writtenSync = sync;
  }

  @Override
  public void load(Runnable done) {
    store.get(
        seenKey,
        found -> {
          seen = stamps.load(found);
          written = seen;
          Runnable last = () -> identity.load(() -> indexes.load(store, () -> feed.load(done)));
          Runnable others = () -> proposedDots.load(() -> ledger.load(() -> sequences.load(last)));
          refused.load(
              () ->
                  acceptor.load(
                      () -> migrationRecords.load(isSuccessor(), () -> loadSync(others))));
        });
  }

  private void loadSync(Runnable done) {
    store.get(
        syncKey,
        found -> {
          try {
            sync = found == null ? CatchUpState.NONE : CatchUpState.read(new ByteReader(found));
          } catch (MalformedException e) {
            throw new IllegalStateException("the state of a full sync cannot be read", e);
          }
          writtenSync = sync;
          done.run();
        });
  }

  @Override
  public LocalIndexes indexes() {
    return indexes;
  }

  @Override
  public ChangeFeed changes() {
    return feed;
  }

  /// Returns no ranges, because leaderless replicas transfer items, not snapshots.
  @Override
  public List<Store.Range> snapshotRanges() {
    return new ArrayList<>();
  }
}
