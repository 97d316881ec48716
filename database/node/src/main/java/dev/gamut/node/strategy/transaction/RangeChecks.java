package dev.gamut.node.strategy.transaction;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.Token;
import dev.gamut.model.Value;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.replica.LockedRangeReader;
import dev.gamut.node.strategy.transaction.SynchronousIndexes.Index;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns the range steps of a transaction into locks, and compares the items under these locks with
/// those that the transaction has listed.
///
/// Two kinds of step need more than one attempt. A range delete first learns its keys. A query of a
/// synchronous index locks rows, which cannot show whether a document has expired or passes the
/// filter. The next attempt therefore checks the documents of the unlisted rows.
final class RangeChecks {
  private final List<Step> steps;

  /// By step, the last document that a query has returned, if it reached its limit.
  private final Map<Integer, Value> lastResults = new HashMap<>();

  /// By step, the documents that have rows in the range of a query but are not listed.
  private final Map<Integer, Set<Key>> unlisted = new HashMap<>();

  /// By step, the encoded keys that a range delete found in the previous attempt.
  private Map<Integer, Set<Bytes>> deleted = new TreeMap<>();

  private Map<Integer, Set<Bytes>> found = new TreeMap<>();

  /// The locks on index rows, which belong to the attempt's second wave.
  private final List<Consumer<PrepareWave>> rowLocks = new ArrayList<>();

  RangeChecks(List<Step> steps) {
    this.steps = steps;
  }

  /// Returns the step of the last result of a query that has reached its limit, or null for any
  /// other step. The caller passes that document to [#setLastResult].
  @Nullable Step lastResultOf(Step step) {
    RangeRead range = step.range();
    return range != null && range.span() instanceof RangeRead.Entries && range.isTruncated()
        ? steps.get(lastOf(range.items()))
        : null;
  }

  private static int lastOf(List<Integer> items) {
    return Defect.LOCK_THROUGH_FIRST_RESULT.isPlanted() ? items.getFirst() : items.getLast();
  }

  void setLastResult(Step query, Value document) {
    lastResults.put(query.number(), document);
  }

  /// Adds the locks in the tables of documents to the first wave of a new attempt.
  void addTo(PrepareWave wave, Catalog catalog) {
    rowLocks.clear();
    found = new TreeMap<>();
    Set<Map.Entry<TableId, Bytes>> written = new HashSet<>();
    for (Step step : steps) {
      if (step.write() != null && step.range() == null) {
        written.add(Map.entry(step.table(), step.encodedKey()));
      }
    }
    for (Step step : steps) {
      RangeRead range = step.range();
      Table table = range == null ? null : catalog.table(step.table());
      if (range != null && table == null) {
        wave.abort(Outcome.Aborted.DROPPED);
      } else if (range != null && table != null) {
        switch (range.span()) {
          case RangeRead.Keys keys when step.write() != null ->
              addDelete(wave, step, table, lockOf(keys, table, range.filter()), written);
          case RangeRead.Keys keys -> addScan(wave, step, range, table, keys);
          case RangeRead.Entries(IndexRange query) -> addQuery(wave, catalog, step, table, query);
          case RangeRead.Backfill(String index) -> addBackfill(wave, catalog, step, table, index);
        }
      }
    }
  }

  /// Adds the locks in index tables to the second wave.
  void addRowsTo(PrepareWave wave) {
    rowLocks.forEach(each -> each.accept(wave));
  }

  /// Checks the first wave after its last vote. Returns true if a range delete has found other keys
  /// than it has locked.
  boolean updateDeletes(PrepareWave wave) {
    if (found.equals(deleted)) {
      return false;
    }
    deleted = found;
    long count = steps.stream().filter(step -> step.range() == null).count();
    for (Map.Entry<Integer, Set<Bytes>> each : deleted.entrySet()) {
      count += each.getValue().size();
      if (count > Limits.TRANSACTION_KEY_COUNT_MAX) {
        wave.abort(tooManyKeys(each.getKey(), "the items to delete"));
        return false;
      }
    }
    wave.retry();
    return true;
  }

  private static Outcome.Aborted tooManyKeys(int step, String what) {
    return new Outcome.Aborted(
        step,
        Text.format(
            "with %s, the transaction would have more than %d keys",
            what, Limits.TRANSACTION_KEY_COUNT_MAX));
  }

  private static RangeLock lockOf(RangeRead.Keys keys, Table table, @Nullable Filter filter) {
    if (table.spec().partitionBy() == PartitionBy.RANGE) {
      return new RangeLock(keys.from(), keys.to(), null, filter, null);
    }
    Bytes partitionKey = keys.partitionKey();
    if (partitionKey == null) {
      return new RangeLock(Bytes.EMPTY, null, keys, filter, null);
    }
    Bytes token = Key.encodedToken(Token.of(partitionKey));
    Bytes to = keys.to();
    return new RangeLock(
        Bytes.concat(token, keys.from()),
        to == null ? token.prefixEnd() : Bytes.concat(token, to),
        null,
        filter,
        null);
  }

  private void addScan(
      PrepareWave wave, Step step, RangeRead range, Table table, RangeRead.Keys keys) {
    RangeLock all = lockOf(keys, table, range.filter());
    NavigableSet<Bytes> listed = listedKeys(range);
    Bytes from = all.from();
    Bytes to = all.to();
    if (range.isTruncated()) {
      // A migration may have changed the order since the read, so the last result is recomputed.
      boolean isFirst = range.isDescending() != Defect.LOCK_THROUGH_FIRST_RESULT.isPlanted();
      Bytes last = isFirst ? listed.first() : listed.last();
      if (range.isDescending()) {
        from = last.compareTo(from) > 0 ? last : from;
      } else {
        to = to == null || last.compareTo(to) < 0 ? last.successor() : to;
      }
    }
    RangeLock lock = new RangeLock(from, to, all.hashed(), all.filter(), null);
    wave.lock(table, lock, requiring(listed, wave, step));
  }

  private NavigableSet<Bytes> listedKeys(RangeRead range) {
    NavigableSet<Bytes> keys = new TreeSet<>();
    range.items().forEach(item -> keys.add(steps.get(item).encodedKey()));
    return keys;
  }

  /// Returns the check that aborts the transaction if an item other than `listed` matches.
  private static Consumer<List<Bytes>> requiring(Set<Bytes> listed, PrepareWave wave, Step step) {
    return matches -> {
      if (!listed.containsAll(matches) && !Defect.TRUST_RANGE_READ.isPlanted()) {
        wave.abort(new Outcome.Aborted(step.number(), ""));
      }
    };
  }

  /// @param written the keys that other steps write, to which this step's are added
  private void addDelete(
      PrepareWave wave,
      Step step,
      Table table,
      RangeLock lock,
      Set<Map.Entry<TableId, Bytes>> written) {
    Set<Map.Entry<TableId, Bytes>> retained = Set.copyOf(written);
    Condition always = new Condition.Always();
    for (Bytes key : deleted.getOrDefault(step.number(), Set.of())) {
      if (written.add(Map.entry(step.table(), key))) {
        wave.at(table.locate(key).id())
            .steps
            .add(
                new Step(
                    step.number(), step.table(), key, always, new Operation.Delete(key, always)));
      }
    }
    wave.lock(
        table,
        lock,
        matches ->
            matches.stream()
                .filter(key -> !retained.contains(Map.entry(step.table(), key)))
                .forEach(
                    key -> found.computeIfAbsent(step.number(), _ -> new TreeSet<>()).add(key)));
  }

  private void addQuery(
      PrepareWave wave, Catalog catalog, Step step, Table table, IndexRange query) {
    RangeRead range = requireNonNull(step.range());
    if (TableState.of(table).isReplaced()) {
      // Its indexes now belong to its successor.
      wave.abort(VotingCommit.OUTDATED);
      return;
    }
    IndexSpec local = table.index(query.index());
    Table rows = rowsOf(catalog, table, query.index());
    Index index = rows != null && SynchronousIndex.isTable(rows.spec()) ? Index.of(rows) : null;
    IndexSpec spec = index == null ? local : index.definition().index();
    String fault = new RangeRead.Entries(query).fault(spec, rows);
    if (fault != null || spec == null) {
      wave.abort(new Outcome.Aborted(step.number(), requireNonNull(fault)));
      return;
    }
    RangeLock.IndexBounds bounds =
        index == null
            ? new RangeLock.IndexBounds(spec, query.from(), query.to(), null, range.isDescending())
            : index.bounds(query.from(), query.to(), range.isDescending());
    Step last = lastResultOf(step);
    Value document = lastResults.get(step.number());
    Bytes lastEntry = document == null ? null : bounds.entryOf(document);
    if (last != null && lastEntry == null) {
      wave.abort(new Outcome.Aborted(step.number(), ""));
    } else if (index != null) {
      Key lastRow =
          last == null ? null : SynchronousRows.row(requireNonNull(lastEntry), keyOf(last, table));
      addDocumentChecks(wave, step, table, index, bounds, lastRow);
      rowLocks.add(second -> lockRows(second, step, table, index, query, lastRow));
    } else {
      Bytes position =
          last == null ? null : Bytes.concat(requireNonNull(lastEntry), last.encodedKey());
      wave.lock(
          table,
          new RangeLock(Bytes.EMPTY, null, null, range.filter(), bounds.through(position)),
          requiring(listedKeys(range), wave, step));
    }
  }

  /// Returns the table that stores a global index, or null. If this node has yet to learn of a
  /// cutover, the table is still a migration's target, whose synchronous indexes have the name of
  /// its source.
  private static @Nullable Table rowsOf(Catalog catalog, Table table, String index) {
    for (Table rows : SynchronousIndex.tablesOf(catalog, table)) {
      if (Index.of(rows).definition().index().name().equals(index)) {
        return rows;
      }
    }
    return catalog.table(GlobalIndex.tableName(table.name(), index));
  }

  private static Key keyOf(Step step, Table table) {
    try {
      return Key.fromEncodedKey(table.spec().partitionBy(), step.encodedKey());
    } catch (MalformedException e) {
      throw new IllegalStateException("the key of a validated step cannot be read", e);
    }
  }

  /// Requires that the query does not return the documents of the unlisted rows.
  private void addDocumentChecks(
      PrepareWave wave,
      Step step,
      Table table,
      Index index,
      RangeLock.IndexBounds bounds,
      @Nullable Key lastRow) {
    Filter filter = requireNonNull(step.range()).filter();
    for (Key document : unlisted.getOrDefault(step.number(), Set.of())) {
      Bytes key = document.encodedKey(table.spec().partitionBy());
      Bytes position = null;
      if (lastRow != null) {
        // Rows with equal entries are in range order. Choose a position that has the same relation
        // to this document's in the table's order.
        Bytes entry = index.entryOf(lastRow);
        int order = SynchronousRows.row(entry, document).sortKey().compareTo(lastRow.sortKey());
        position = order > 0 ? entry : Bytes.concat(entry, key.successor());
      }
      wave.lock(
          table,
          new RangeLock(key, key.successor(), null, filter, bounds.through(position)),
          requiring(Set.of(), wave, step));
    }
  }

  private void lockRows(
      PrepareWave wave,
      Step step,
      Table table,
      Index index,
      IndexRange query,
      @Nullable Key lastRow) {
    RangeRead range = requireNonNull(step.range());
    SynchronousRows.Range rows = requireNonNull(SynchronousRows.rangeOf(query));
    Bytes prefix = Key.of(rows.partitionKey()).encodedKey(PartitionBy.HASH);
    Bytes end = rows.to();
    Bytes from = Bytes.concat(prefix, rows.from());
    Bytes to = end == null ? prefix.prefixEnd() : Bytes.concat(prefix, end);
    if (lastRow != null && range.isDescending()) {
      from = lastRow.encodedKey(PartitionBy.HASH);
    } else if (lastRow != null) {
      to = lastRow.encodedKey(PartitionBy.HASH).successor();
    }
    Set<Bytes> listed = listedKeys(range);
    Set<Key> checked = unlisted.computeIfAbsent(step.number(), _ -> new LinkedHashSet<>());
    wave.lock(
        index.rows(),
        RangeLock.of(from, to),
        matches -> {
          boolean isIncomplete = false;
          for (Bytes row : Defect.TRUST_RANGE_READ.isPlanted() ? List.<Bytes>of() : matches) {
            Key document = index.documentOf(Index.decodeRow(row));
            if (!listed.contains(document.encodedKey(table.spec().partitionBy()))) {
              isIncomplete |= checked.add(document);
            }
          }
          if (checked.size() > Limits.TRANSACTION_KEY_COUNT_MAX
              || matches.size() >= LockedRangeReader.MATCH_COUNT_MAX) {
            wave.abort(tooManyKeys(step.number(), "the documents that the query examines"));
          } else if (isIncomplete) {
            wave.retry();
          }
        });
  }

  private void addBackfill(
      PrepareWave wave, Catalog catalog, Step step, Table table, String index) {
    Table rows = rowsOf(catalog, table, index);
    if (rows == null || !SynchronousIndex.isTable(rows.spec())) {
      wave.abort(Outcome.Aborted.unavailable(step.number(), "the index is not known to this node"));
      return;
    }
    wave.backfill = rows.id();
    if (steps.size() == 1) {
      for (PartitionDescriptor each : table.partitions()) {
        wave.participants.putIfAbsent(each.id(), new PrepareWave.Participant());
      }
    }
  }
}
