package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Token;
import dev.gamut.node.statemachine.DeduplicationTable;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.statemachine.MigratedWriteOutcomes.Rule;
import dev.gamut.node.statemachine.MigrationRemovalRecorder;
import dev.gamut.node.statemachine.PartitionFencingTokens;
import dev.gamut.node.statemachine.ReplicaMigrationProgress;
import dev.gamut.node.statemachine.StateMachineLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.storage.Store;
import dev.gamut.wire.FencePage.Position;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.Adopted;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Applies the migration steps ([MigrationRequest]) in the log of a leaderless replica. Their
/// records have format 3, whereas a [LeaderlessLogRecord] has format 1: `format u8 = 3 · request`.
///
/// Each replica of the target table receives every item independently. The items retain their dots,
/// and the replica counts all dots of their origins as seen, up to the highest that it has
/// received. The protocol therefore treats them as old writes of former replicas: new writes
/// supersede them as usual, and a replica that joins later copies them in a full sync.
public final class MigrationRecords {
  private static final int FORMAT = 3;

  private final Store store;
  private final PartitionDescriptor descriptor;
  private final ItemStore itemStore;
  private final MerkleTree tree;
  private final ChangeFeedWriter changes;
  private final ReplicaMigrationProgress marks;
  private final MigrationRemovalRecorder watch;
  private final PartitionFencingTokens fences;

  /// The outcomes of writes to the table that this one replaced.
  private final DeduplicationTable inherited;

  MigrationRecords(
      Store store,
      PartitionDescriptor descriptor,
      ItemStore itemStore,
      MerkleTree tree,
      ChangeFeedWriter changes,
      MigrationRemovalRecorder watch) {
    this.watch = watch;
    this.changes = changes;
    this.store = store;
    this.descriptor = descriptor;
    this.itemStore = itemStore;
    this.tree = tree;
    this.marks = new ReplicaMigrationProgress(descriptor);
    this.fences = new PartitionFencingTokens(store, descriptor);
    this.inherited = new DeduplicationTable(StoreKeys.protocol(descriptor));
  }

  public static Bytes encode(MigrationRequest request) {
    ByteWriter out = new ByteWriter(128 + request.size()).u8(FORMAT);
    request.write(out);
    return out.take();
  }

  public static boolean isRecord(Bytes record) {
    return !record.isEmpty() && record.get(0) == FORMAT;
  }

  private static MigrationRequest decode(Bytes record) {
    try {
      return MigrationRequest.read(new ByteReader(record.slice(1, record.length())));
    } catch (MalformedException e) {
      throw new IllegalStateException("a step of a table's copy cannot be read", e);
    }
  }

  public ReplicaMigrationProgress marks() {
    return marks;
  }

  /// Returns the fencing tokens inherited from the ordered tables that this one replaced. They are
  /// kept so that a later migration to an ordered table can enforce them again.
  public PartitionFencingTokens fences() {
    return fences;
  }

  public DeduplicationTable inherited() {
    return inherited;
  }

  /// Returns the encoded keys of the items that applying an entry reads.
  static List<Bytes> itemsToRead(LogEntry entry) {
    return decode(entry.payload()) instanceof MigrationRequest.Adopt(_, List<Adopted> items)
        ? items.stream().map(Adopted::encodedKey).toList()
        : List.of();
  }

  /// Applies a log entry that contains a step of a migration.
  ///
  /// @param done receives the result, and the dots that the entry adds to the frontier
  void apply(LogEntry entry, Store.Batch batch, BiConsumer<Result, Frontier> done) {
    MigrationRequest request = decode(entry.payload());
    Result.Refused refused =
        request instanceof MigrationRequest.ForTarget step ? marks.admit(step) : null;
    if (refused != null) {
      done.accept(refused, Frontier.EMPTY);
    } else if (request instanceof MigrationRequest.Adopt(_, List<Adopted> items)) {
      itemStore.read(
          items.stream().map(Adopted::encodedKey).distinct().toList(),
          old -> done.accept(new Result.Missing(), adopt(items, old, batch)));
    } else if (request instanceof MigrationRequest.Backfill page) {
      itemStore.read(
          page.encodedKeys(),
          items -> {
            changes.backfill(entry, page, items, batch);
            done.accept(new Result.Missing(), Frontier.EMPTY);
          });
    } else if (request instanceof MigrationRequest.Announce(_, List<Bytes> keys)) {
      itemStore.read(
          keys,
          items -> {
            changes.announced(entry, keys, items, batch);
            done.accept(new Result.MigrationState(Bytes.EMPTY, Version.NONE), Frontier.EMPTY);
          });
    } else {
      if (request instanceof MigrationRequest.MergeFences) {
        fences.retainAll(batch);
      }
      fences.fetch(
          PartitionFencingTokens.locksOf(new Operation.MigrationOperation(request)),
          position(entry.index()),
          () ->
              done.accept(
                  new Result.MigrationState(applyStep(request, entry, batch), Version.NONE),
                  Frontier.EMPTY));
    }
  }

  /// Converts an index of a leaderless replica's log to a position. That log has no terms.
  public static Position position(long index) {
    return new Position(0, index);
  }

  /// Stores the fencing tokens that a log record has copied from another replica, if any, and then
  /// runs `done`.
  void adoptFences(LogEntry entry, LeaderlessLogRecord record, Store.Batch batch, Runnable done) {
    if (!(record instanceof LeaderlessLogRecord.Removals page) || page.fences().isEmpty()) {
      done.run();
      return;
    }
    FencingTokens tokens = PartitionFencingTokens.decode(page.fences());
    fences.retainAll(batch);
    fences.fetch(
        List.copyOf(tokens.tokens().keySet()),
        position(entry.index()),
        () -> {
          fences.adopt(tokens, batch);
          done.run();
        });
  }

  private Bytes applyStep(MigrationRequest request, LogEntry entry, Store.Batch batch) {
    Consumer<FencingTokens> adoptFences = tokens -> fences.adopt(tokens, batch);
    switch (request) {
      case MigrationRequest.LockAll lock -> marks.lock(lock.attempt());
      case MigrationRequest.AdoptState(_, _, Bytes page) ->
          MigratedWriteOutcomes.adopt(
              page, Rule.OVERWRITE_WITHOUT_FINGERPRINTS, inherited, adoptFences);
      case MigrationRequest.MergeOutcomes(_, List<Bytes> pages) ->
          pages.forEach(
              page -> MigratedWriteOutcomes.adopt(page, Rule.MERGE, inherited, adoptFences));
      case MigrationRequest.MergeFences(FencingTokens tokens) -> adoptFences.accept(tokens);
      case MigrationRequest.NoteProgress progress -> {
        return marks.recordProgress(progress);
      }
      case MigrationRequest.Open(_, long attempt, long watchUntilMillis) -> {
        watch.recordUntil(watchUntilMillis, batch);
        marks.open(attempt, entry.index());
        return new ByteWriter(Long.BYTES).i64(marks.hash()).take();
      }
      case MigrationRequest.Adopt _,
          MigrationRequest.Announce _,
          MigrationRequest.Backfill _,
          MigrationRequest.Converge _,
          MigrationRequest.ReadOutcomes _,
          MigrationRequest.ReadLosses _,
          MigrationRequest.ReadFences _,
          MigrationRequest.UnlockAll _,
          MigrationRequest.DropItems _ ->
          throw Invariant.unreachable("not noted by a leaderless replica: " + request);
    }
    return Bytes.EMPTY;
  }

  private Frontier adopt(List<Adopted> items, Map<Bytes, Item> old, Store.Batch batch) {
    Frontier seen = Frontier.EMPTY;
    Map<Bytes, Item> current = new HashMap<>(old);
    for (Adopted each : items) {
      Bytes key = each.encodedKey();
      Item before = current.getOrDefault(key, Item.NOTHING);
      Item received = Objects.requireNonNullElse(each.item(), Item.NOTHING);
      Item item = each.isAddition() ? before.merge(received) : received;
      current.put(key, item);
      marks.toggle(hash(key, before) ^ hash(key, item));
      tree.replace(key, before, item);
      itemStore.put(key, before, item, batch);
      for (Item.Sibling sibling : item.siblings()) {
        Dot dot = sibling.dot();
        if (!seen.covers(dot)) {
          seen = seen.join(Frontier.ofRange(dot.origin(), 1, dot.sequence()));
        }
      }
    }
    return seen;
  }

  private static long hash(Bytes encodedKey, Item item) {
    return item.isNothing() ? 0 : Token.of(Bytes.concat(encodedKey, item.encode()));
  }

  void save(Store.Batch batch) {
    marks.save(batch);
    inherited.save(batch);
  }

  void load(boolean isSuccessor, Runnable done) {
    inherited.clear();
    Runnable last =
        () -> {
          if (!marks.hasBeenFilled() && !isSuccessor) {
            done.run();
          } else {
            fences.load(() -> watch.load(done));
          }
        };
    StateMachineLoader.load(store, inherited, descriptor, () -> marks.load(store, last));
  }
}
