package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.node.apply.EvaluatedWrite;
import dev.gamut.storage.Store;
import dev.gamut.wire.IndexDefinition;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The synchronous indexes that a partition maintains. They are replicated state, so neither a
/// client nor a node with an outdated catalog can write a document without its rows.
///
/// The record `transaction/indexes` is `format u8 = 1 · catalog version varint · IndexDefinition*`.
public final class IndexDefinitions {
  private static final int FORMAT = 1;

  private final Bytes key;
  private List<IndexDefinition> all = List.of();
  private long catalogVersion;

  IndexDefinitions(PartitionDescriptor descriptor) {
    this.key = StoreKeys.state(descriptor, "transaction/indexes");
  }

  public List<IndexDefinition> all() {
    return all;
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /// Returns the version of the catalog from which the definitions were copied.
  public long catalogVersion() {
    return catalogVersion;
  }

  void define(TransactionRequest.DefineIndexes request, Store.Batch batch) {
    if (request.catalogVersion() > catalogVersion) {
      catalogVersion = request.catalogVersion();
      all = request.indexes();
      batch.put(key, encode());
    }
  }

  /// Returns the rows that a single write changes.
  public List<RowChange> changesOf(
      Operation.Write write, @Nullable Item stored, EvaluatedWrite evaluated, long millis) {
    List<RowChange> changes = new ArrayList<>(0);
    if (evaluated.isStored()) {
      Value next = evaluated.next() == null ? null : evaluated.next().single().value();
      addChanges(0, write.encodedKey(), stored, next, millis, changes);
    }
    return changes;
  }

  /// Adds the rows that a write changes. The rows of an expired document are all added again,
  /// because another document may have taken its values.
  ///
  /// @param stored the stored item, which may have expired; null if there is none
  /// @param next the new value; null for a delete
  /// @param millis the time of the write
  void addChanges(
      int step,
      Bytes encodedKey,
      @Nullable Item stored,
      @Nullable Value next,
      long millis,
      List<RowChange> into) {
    if (all.isEmpty()) {
      return;
    }
    Key document = decode(encodedKey);
    boolean isLive =
        stored != null
            && (stored.deadlineMillis() > millis || Defect.TRUST_EXPIRED_ROWS.isPlanted());
    for (IndexDefinition each : all) {
      Set<Bytes> before =
          entriesOf(each, document, stored == null ? null : stored.single().value());
      Set<Bytes> after = entriesOf(each, document, next);
      for (Bytes entry : before) {
        if (!after.contains(entry)) {
          into.add(new RowChange(step, each.rows(), SynchronousRows.row(entry, document), false));
        }
      }
      for (Bytes entry : after) {
        if (!isLive || !before.contains(entry)) {
          into.add(new RowChange(step, each.rows(), SynchronousRows.row(entry, document), true));
        }
      }
    }
  }

  /// Adds all rows that an item has in one index, for the build of that index.
  void addRows(TableId rows, Step step, @Nullable Item stored, List<RowChange> into) {
    for (IndexDefinition each : all) {
      if (stored != null && each.rows().equals(rows)) {
        Key document = decode(step.encodedKey());
        for (Bytes entry : entriesOf(each, document, stored.single().value())) {
          into.add(new RowChange(step.number(), rows, SynchronousRows.row(entry, document), true));
        }
      }
    }
  }

  boolean contains(TableId rows) {
    return all.stream().anyMatch(each -> each.rows().equals(rows));
  }

  /// Returns why writes with these changes are rejected because of their size, or null.
  public Outcome.@Nullable Aborted fault(List<RowChange> changes, int keyCount) {
    for (RowChange change : changes) {
      if (change.isAdded() && change.row().partitionKey().equals(SynchronousRows.OVERSIZED)) {
        IndexDefinition of =
            all.stream().filter(each -> each.rows().equals(change.rows())).findAny().orElseThrow();
        return new Outcome.Aborted(
            change.step(), SynchronousRows.oversized(of.index().name(), of.isUnique()));
      }
    }
    return RowChange.excess(changes, keyCount);
  }

  private static Set<Bytes> entriesOf(IndexDefinition of, Key document, @Nullable Value value) {
    return value == null
        ? Set.of()
        : SynchronousRows.entriesOf(of.index().fields(), of.isUnique(), document, value);
  }

  private Key decode(Bytes encodedKey) {
    try {
      return Key.fromEncodedKey(all.getFirst().order(), encodedKey);
    } catch (MalformedException e) {
      throw new IllegalStateException("the key of a validated write cannot be read", e);
    }
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter().u8(FORMAT).varint(catalogVersion);
    return out.list(all, each -> each.write(out)).take();
  }

  Store.Range range() {
    return new Store.Range(key, key.successor(), Integer.MAX_VALUE, 1 << 20);
  }

  void clear() {
    all = List.of();
    catalogVersion = 0;
  }

  void load(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      ByteReader in = new ByteReader(record.value());
      int format = in.u8();
      if (format != FORMAT) {
        throw Transactions.unknown(format);
      }
      catalogVersion = in.varint();
      all = in.list(5, IndexDefinition::read);
    }
  }
}
