package dev.gamut.jobs.lease;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The ways in which a [Backfill] reads a table.
public final class BackfillPageSource {
  /// Partitions that are read at a time. It bounds the memory of a round, and its share of the
  /// cluster's capacity.
  private static final Limit PARALLELISM = new Limit("jobs.parallel-partitions", 4, 1, 2);

  /// 1,000 means that the backfill is complete.
  private static final int PERMILLE_MAX = 999;

  private BackfillPageSource() {}

  /// Reads one page at a time, as clients see the items.
  public static Backfill.Pages sequential(JobTableReader reader, int countMax, int sizeMax) {
    return sequential(
        reader.table(), (resume, done) -> reader.page(countMax, sizeMax, resume, done));
  }

  /// Reads one page at a time, so that the progress has format 1.
  ///
  /// @param source reads the page at a resume key, which is null for the first page
  public static Backfill.Pages sequential(
      Table table, BiConsumer<@Nullable Bytes, Consumer<Reply.Page>> source) {
    return (from, done) ->
        source.accept(
            from.resume(),
            page -> {
              List<Reply.Row> rows = page.rows();
              int permille =
                  rows.isEmpty()
                      ? from.permille()
                      : permille(
                          table, rows.getLast().key().encodedKey(table.spec().partitionBy()));
              done.accept(rows, from.with(rows.size(), permille, page.resume(), List.of()));
            });
  }

  /// Reads in rounds, each with one page from several partitions. A round is written as a whole
  /// before any later change, like a single page.
  ///
  /// @param source reads a page of one partition from an encoded key. The page resumes at an
  ///   encoded key
  public static Backfill.Pages parallel(
      Table table, BiConsumer<Bytes, Consumer<Reply.Page>> source) {
    return (from, done) -> {
      List<Bytes> starts = new ArrayList<>(from.started());
      Bytes rest = from.isPartway() ? from.resume() : Bytes.EMPTY;
      while (rest != null && !PARALLELISM.isReachedBy(starts.size())) {
        starts.add(rest);
        rest = table.locate(rest).to();
      }
      Bytes resume = rest;
      Map<Bytes, Reply.Page> pages = new TreeMap<>();
      for (Bytes start : starts) {
        source.accept(
            start,
            page -> {
              pages.put(start, page);
              if (pages.size() == starts.size()) {
                List<Reply.Row> rows =
                    pages.values().stream().flatMap(each -> each.rows().stream()).toList();
                List<Bytes> unread = unread(table, pages);
                done.accept(
                    rows, from.with(rows.size(), permille(table, resume, unread), resume, unread));
              }
            });
      }
    };
  }

  /// Returns the next key of each partition that has more after its page.
  private static List<Bytes> unread(Table table, Map<Bytes, Reply.Page> pages) {
    List<Bytes> unread = new ArrayList<>();
    pages.forEach(
        (start, page) -> {
          Bytes next = page.resume();
          if (next != null && table.indexOf(next) == table.indexOf(start)) {
            unread.add(next);
          }
        });
    return unread;
  }

  private static int permille(Table table, @Nullable Bytes resume, List<Bytes> started) {
    int permille = permille(table, resume);
    for (Bytes next : started) {
      permille -= permille(table, table.locate(next).to()) - permille(table, next);
    }
    return Math.clamp(permille, 0, PERMILLE_MAX);
  }

  /// Returns the share of the hashes, or of the partitions, before an encoded key.
  ///
  /// @param encodedKey null for the end of the table
  public static int permille(Table table, @Nullable Bytes encodedKey) {
    if (encodedKey == null) {
      return 1_000;
    }
    if (table.spec().partitionBy() == PartitionBy.RANGE) {
      return table.indexOf(encodedKey) * 1_000 / table.partitions().size();
    }
    return encodedKey.length() < 2
        ? 0
        : ((((encodedKey.get(0) & 0xff) << 8) | (encodedKey.get(1) & 0xff)) * 1_000) >> 16;
  }
}
