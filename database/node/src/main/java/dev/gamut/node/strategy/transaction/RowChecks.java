package dev.gamut.node.strategy.transaction;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.node.statemachine.RowChange;
import dev.gamut.node.strategy.replica.LockedRangeReader;
import dev.gamut.node.strategy.transaction.SynchronousIndexes.Index;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Turns the index changes of a transaction into writes of rows, and enforces unique indexes.
///
/// For each new row of a unique index, the transaction locks all rows with the same entry. Another
/// document's row there is only a *suspect*, because that document may have expired. The next
/// attempt also locks the document. If it still has the entry, the write is a duplicate. Otherwise
/// the transaction deletes the row.
final class RowChecks {
  /// The number of suspects that the first attempt can add. One live document suffices to reject a
  /// write, so the limit rises only with the number of suspects that have turned out to be stale.
  private static final int FIRST_SUSPECTS_MAX = 16;

  private static final int SUSPECTS_GROWTH = 8;

  private final SynchronousIndexes indexes;
  private final List<Step> steps;

  /// The suspects, with the tables of their documents.
  private final Map<Row, TableId> suspects = new LinkedHashMap<>();

  /// For each suspect that this attempt has checked, whether its document has the entry.
  private final Map<Row, Boolean> checked = new LinkedHashMap<>();

  private int suspectCountMax;

  /// The indexes whose builds are known to have started their search for duplicates.
  private final Set<TableId> sealed = new HashSet<>();

  private record Row(TableId rows, Key key) {}

  private record Entry(TableId rows, Bytes entry) {}

  RowChecks(SynchronousIndexes indexes, List<Step> steps) {
    this.indexes = indexes;
    this.steps = steps;
  }

  /// Adds the locks on the documents of the suspects to the first wave of a new attempt.
  void addTo(PrepareWave wave, Catalog catalog) {
    checked.clear();
    suspectCountMax = Math.max(FIRST_SUSPECTS_MAX, SUSPECTS_GROWTH * suspects.size());
    suspects.forEach(
        (row, tableId) -> {
          Index index = indexes.find(row.rows());
          Table table = catalog.table(tableId);
          if (index != null && table != null) {
            Bytes key = index.documentOf(row.key()).encodedKey(table.spec().partitionBy());
            Bytes entry = index.entryOf(row.key());
            RangeLock.IndexBounds bounds = index.bounds(entry, entry.successor(), false);
            wave.lock(
                table,
                new RangeLock(key, key.successor(), null, null, bounds),
                matches ->
                    checked.put(
                        row, !matches.isEmpty() || Defect.TRUST_ROW_WITHOUT_DOCUMENT.isPlanted()));
          }
        });
  }

  /// Adds the writes of rows, and the locks that enforce uniqueness, to the second wave.
  ///
  /// @param isBackfill whether duplicates are permitted
  void addRowsTo(PrepareWave wave, List<RowChange> changes, boolean isBackfill) {
    // A query is validated first, because its conflict takes precedence over a duplicate.
    boolean hasQueries = !wave.participants.isEmpty();
    Set<Row> written = new HashSet<>();
    Map<Entry, RowChange> added = new HashMap<>();
    Map<TableId, Boolean> exempt = new HashMap<>();
    for (RowChange change : changes) {
      Index index = indexes.find(change.rows());
      if (index == null) {
        if (!indexes.isDropped(change.rows())) {
          wave.abort(Outcome.Aborted.unavailable(-1, "an index is not known to this node yet"));
        }
        continue;
      }
      written.add(new Row(change.rows(), change.row()));
      write(wave, index, change);
      if (change.isAdded()
          && index.definition().isUnique()
          && !isBackfill
          && !exempt.computeIfAbsent(change.rows(), _ -> tryToExempt(wave, index))) {
        Bytes entry = index.entryOf(change.row());
        RowChange other = added.putIfAbsent(new Entry(change.rows(), entry), change);
        if (other != null && !Defect.IGNORE_OWN_DUPLICATES.isPlanted()) {
          wave.abort(duplicate(index, change, other.row()));
        }
        requireUnique(wave, index, change, entry, written);
      }
    }
    checked.forEach(
        (row, hasEntry) -> {
          Index index = indexes.find(row.rows());
          if (index != null && !hasEntry && written.add(row)) {
            write(wave, index, new RowChange(0, row.rows(), row.key(), false));
          } else if (index != null && !written.contains(row) && !hasQueries) {
            // The locked document proves the duplicate without another turn for the rows.
            RowChange rival = added.get(new Entry(row.rows(), index.entryOf(row.key())));
            if (rival != null) {
              wave.abort(duplicate(index, rival, row.key()));
            }
          }
        });
  }

  /// Returns whether the transaction may add duplicates to an index, as the backfill does. A large
  /// Redis commit that was decided before the index existed can no longer be rejected. The lock on
  /// the build's seal ensures that the build has yet to search for duplicates, and so finds these.
  private boolean tryToExempt(PrepareWave wave, Index index) {
    if (sealed.contains(index.rows().id()) || !RedisItems.advancesCommit(steps)) {
      return false;
    }
    Bytes seal = SynchronousRows.FIRST_SEAL.encodedKey(PartitionBy.HASH);
    wave.lock(
        index.rows(),
        RangeLock.of(seal, seal.successor()),
        matches -> {
          if (!matches.isEmpty()) {
            sealed.add(index.rows().id());
            wave.retry();
          }
        });
    return true;
  }

  private static void write(PrepareWave wave, Index index, RowChange change) {
    Bytes key = change.row().encodedKey(PartitionBy.HASH);
    Condition always = new Condition.Always();
    Operation.Write write =
        change.isAdded()
            ? new Operation.Put(key, always, SynchronousRows.VALUE)
            : new Operation.Delete(key, always);
    wave.at(index.rows().locate(key).id())
        .steps
        .add(new Step(change.step(), change.rows(), key, always, write));
  }

  /// @param written the rows that the transaction writes; complete by the time of the check
  private void requireUnique(
      PrepareWave wave, Index index, RowChange change, Bytes entry, Set<Row> written) {
    Bytes first = change.row().partitionKey();
    Bytes prefix =
        new Key(first, entry.slice(first.length(), entry.length())).encodedKey(PartitionBy.HASH);
    wave.lock(
        index.rows(),
        RangeLock.of(prefix, prefix.prefixEnd()),
        matches -> {
          boolean hasUnchecked = false;
          for (Bytes encodedKey : matches) {
            Row row = new Row(change.rows(), Index.decodeRow(encodedKey));
            if (!written.contains(row) && checked.containsKey(row)) {
              wave.abort(duplicate(index, change, row.key()));
              return;
            }
            hasUnchecked |= !written.contains(row);
            if (!written.contains(row) && suspects.size() < suspectCountMax) {
              suspects.put(row, steps.get(change.step()).table());
            }
          }
          if (hasUnchecked) {
            wave.suspectDuplicate();
          } else if (matches.size() >= LockedRangeReader.MATCH_COUNT_MAX) {
            wave.abort(
                Outcome.Aborted.unavailable(change.step(), "many documents have just expired"));
          }
        });
  }

  private static Outcome.Aborted duplicate(Index index, RowChange change, Key existingRow) {
    String name = index.definition().index().name();
    return new Outcome.Aborted(
        change.step(), new DuplicateValue(name, index.documentOf(existingRow)).reason());
  }
}
