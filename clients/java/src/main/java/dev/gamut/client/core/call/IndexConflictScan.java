package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Searches a synchronous index for the documents that keep it from becoming ready. The build job
/// and the duplicates report both use it. Not thread-safe.
///
///     select    scan a page of rows. Equal entries are adjacent, so an entry is a candidate if it
///               repeats, ends the page, or marks oversized documents
///     resolve   read a candidate's rows and their documents, because rows outlast expired ones
///     confirm   read two of those documents atomically, to show that they had the value together
///
/// Once all rows exist, writes cannot add conflicts. The part of the index before [#position] then
/// has none but those that were reported.
public final class IndexConflictScan {
  private static final Limit ROW_COUNT = new Limit("client.index-checked-rows", 2_000, 1, 4);
  private static final Limit DOCUMENT_COUNT = new Limit("client.index-checked-documents", 16, 1, 3);
  private static final int PAGE_SIZE = 128 << 10;

  private final BiConsumer<Call, Consumer<Reply>> client;
  private final Table table;
  private final Table rows;
  private final SynchronousIndex index;
  private final LongSupplier timeoutNanos;
  private final Consumer<Reply> failed;
  private final ArrayDeque<Bytes> candidates = new ArrayDeque<>();

  /// The position after the rows from which the candidates were selected; null at the end.
  private @Nullable Bytes unread;

  /// Creates a search.
  ///
  /// @param rows the table that stores the index
  /// @param from a [#position]; empty for the beginning
  /// @param timeoutNanos returns the timeout of the next call
  /// @param failed receives the reply to a failed call, which ends the search
  public IndexConflictScan(
      BiConsumer<Call, Consumer<Reply>> client,
      Table table,
      Table rows,
      Bytes from,
      LongSupplier timeoutNanos,
      Consumer<Reply> failed) {
    this.client = client;
    this.table = table;
    this.rows = rows;
    this.index = requireNonNull(SynchronousIndex.of(rows.spec()));
    this.timeoutNanos = timeoutNanos;
    this.failed = failed;
    if (index.isUnique()) {
      unread = from;
    } else {
      candidates.add(SynchronousRows.OVERSIZED);
    }
  }

  /// Returns the encoded row key at which the search continues, or null at its end.
  public @Nullable Bytes position() {
    return candidates.isEmpty() ? unread : startOf(candidates.getFirst());
  }

  /// Examines one page of rows or one candidate. Requires that [#position] is not null.
  ///
  /// @param done receives the conflict at the previous position, if there is one
  public void advance(Consumer<Optional<IndexDuplicate>> done) {
    if (candidates.isEmpty()) {
      Bytes token = ScanPlan.tokenAt(rows.id(), requireNonNull(unread));
      select(token, () -> done.accept(Optional.empty()));
      return;
    }
    Consumer<Optional<IndexDuplicate>> resolved =
        found -> {
          candidates.removeFirst();
          done.accept(found);
        };
    new Candidate(candidates.getFirst(), resolved).read(null);
  }

  private void select(Bytes token, Runnable then) {
    scan(
        new ScanRange.All(),
        new PageRequest(ROW_COUNT.getInt(), PAGE_SIZE, token),
        page -> {
          Bytes previous = null;
          for (Reply.Row row : page.rows()) {
            if (row.key().partitionKey().get(0) != 0) {
              Bytes entry = SynchronousRows.entryOf(row.key(), fieldCount());
              if (entry.equals(previous) || entry.equals(SynchronousRows.OVERSIZED)) {
                add(entry);
              }
              previous = entry;
            }
          }
          Bytes next = page.resume();
          if (next != null && previous == null) {
            select(next, then);
            return;
          }
          if (next == null) {
            unread = null;
          } else {
            add(requireNonNull(previous));
            unread = startOf(previous).prefixEnd();
          }
          then.run();
        });
  }

  private void add(Bytes entry) {
    if (!entry.equals(candidates.peekLast())) {
      candidates.add(entry);
    }
  }

  private int fieldCount() {
    return index.index().fields().size();
  }

  /// Returns the common prefix of the keys of an entry's rows.
  private static Key prefixOf(Bytes entry) {
    int end = IndexValues.end(entry, 1);
    return new Key(entry.slice(0, end), entry.slice(end, entry.length()));
  }

  private static Bytes startOf(Bytes entry) {
    return prefixOf(entry).encodedKey(PartitionBy.HASH);
  }

  private ReadTerms linearizable() {
    return new ReadTerms(Level.linearizable(), false, timeoutNanos.getAsLong())
        .withIntent(RequestIntent.INTERNAL);
  }

  private void scan(ScanRange range, PageRequest page, Consumer<Reply.Page> done) {
    client.accept(
        new TableBoundCall(rows.id(), new Call.Scan(rows.name(), range, page, linearizable())),
        reply -> {
          if (reply instanceof Reply.Page found) {
            done.accept(found);
          } else {
            failed.accept(reply);
          }
        });
  }

  /// The search for the live documents that have one entry.
  private final class Candidate {
    private final Bytes entry;
    private final Consumer<Optional<IndexDuplicate>> done;
    private final List<Key> holders = new ArrayList<>();

    Candidate(Bytes entry, Consumer<Optional<IndexDuplicate>> done) {
      this.entry = entry;
      this.done = done;
    }

    private boolean isOversized() {
      return entry.equals(SynchronousRows.OVERSIZED);
    }

    void read(@Nullable Bytes token) {
      Key prefix = prefixOf(entry);
      scan(
          new ScanRange.Within(prefix.partitionKey(), prefix.sortKey()),
          new PageRequest(DOCUMENT_COUNT.getInt(), PAGE_SIZE, token),
          page -> {
            List<Key> keys = page.rows().stream().map(row -> documentOf(row.key())).toList();
            boolean isAlone =
                keys.size() == 1 && holders.isEmpty() && page.resume() == null && !isOversized();
            if (keys.isEmpty() || isAlone) {
              proceed(page.resume());
              return;
            }
            client.accept(
                new TableBoundCall(
                    table.id(), new Call.GetMany(table.name(), keys, linearizable())),
                reply ->
                    selectHolders(
                        keys,
                        reply,
                        found -> {
                          holders.addAll(found);
                          proceed(page.resume());
                        }));
          });
    }

    private Key documentOf(Key row) {
      try {
        return SynchronousRows.documentOf(row, fieldCount());
      } catch (MalformedException e) {
        throw new IllegalStateException("a row of the index " + rows.name() + " is corrupt", e);
      }
    }

    private void selectHolders(List<Key> keys, Reply reply, Consumer<List<Key>> then) {
      List<Reply> replies = reply instanceof Reply.Many(List<Reply> all) ? all : List.of(reply);
      List<Key> found = new ArrayList<>();
      for (int i = 0; i < replies.size(); i++) {
        if (!(replies.get(i) instanceof Reply.Read read)) {
          failed.accept(replies.get(i));
          return;
        }
        Item item = read.item();
        if (item != null && index.entriesOf(keys.get(i), item).contains(entry)) {
          found.add(keys.get(i));
        }
      }
      then.accept(found);
    }

    private void proceed(@Nullable Bytes token) {
      if (token != null && holders.size() <= IndexDuplicate.KEY_COUNT_MAX) {
        read(token);
      } else if (holders.size() < (isOversized() ? 1 : 2)) {
        done.accept(Optional.empty());
      } else if (isOversized() || TableState.of(table).isStaged()) {
        report();
      } else {
        confirm(List.copyOf(holders.subList(0, 2)));
      }
    }

    private void confirm(List<Key> pair) {
      ConsistentRead read = new ConsistentRead();
      pair.forEach(key -> read.add(table.name(), key));
      client.accept(
          new TableBoundCall(table.id(), read.call(WriteTerms.within(timeoutNanos.getAsLong()))),
          reply -> {
            if (reply instanceof Reply.Failed(Failure why)
                && why.reason() == Failure.Reason.LIMIT) {
              // The documents are too large to be read together.
              report();
              return;
            }
            selectHolders(
                pair,
                reply,
                found -> {
                  if (found.equals(pair)) {
                    report();
                  } else {
                    holders.clear();
                    read(null);
                  }
                });
          });
    }

    private void report() {
      int count = Math.min(holders.size(), IndexDuplicate.KEY_COUNT_MAX);
      List<Object> values = isOversized() ? List.of() : IndexValues.decode(entry);
      done.accept(
          Optional.of(
              new IndexDuplicate(values, holders.subList(0, count), count < holders.size())));
    }
  }
}
