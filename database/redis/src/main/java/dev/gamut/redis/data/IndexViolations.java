package dev.gamut.redis.data;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.model.internal.SynchronousRows;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes and predicts the writes that a synchronous index rejects.
public final class IndexViolations {
  private IndexViolations() {}

  /// Returns why a reply reports that an index has rejected a document, or null if it does not.
  public static @Nullable String reason(Reply reply) {
    String why =
        switch (reply) {
          case Reply.Written(Outcome.Aborted aborted, _) -> aborted.why();
          case Reply.Written(Outcome.Impossible impossible, _) -> impossible.why();
          default -> "";
        };
    return DuplicateValue.parse(why) != null || SynchronousRows.isOversized(why) ? why : null;
  }

  /// Returns why writes must not be applied after their commit is decided, or null if they can be.
  /// An index could reject one of them, and the commit could then be neither finished nor undone.
  public static @Nullable String ofStaging(Catalog catalog, Table table, List<ItemWrite> writes) {
    for (Table rows : SynchronousIndex.tablesOf(catalog, table)) {
      SynchronousIndex index = requireNonNull(SynchronousIndex.of(rows.spec()));
      String name = index.index().name();
      for (ItemWrite write : writes) {
        Set<Bytes> entries = entriesOf(index, write.key(), write.value());
        if (entries.contains(SynchronousRows.OVERSIZED)) {
          return SynchronousRows.oversized(name, index.isUnique());
        }
        if (index.isUnique() && !entries.isEmpty()) {
          return Text.format(
              "a command, transaction or script that writes values of the unique index '%s' is"
                  + " limited to one commit of 2 MiB, and to 10,000 index entries of 512 KiB in"
                  + " total",
              name);
        }
      }
    }
    return null;
  }

  /// Returns the unique indexes of a table.
  public static List<SynchronousIndex> uniqueIndexes(Catalog catalog, Table table) {
    return SynchronousIndex.tablesOf(catalog, table).stream()
        .map(rows -> requireNonNull(SynchronousIndex.of(rows.spec())))
        .filter(SynchronousIndex::isUnique)
        .toList();
  }

  /// Returns the entries of a value in an index; none for null.
  public static Set<Bytes> entriesOf(SynchronousIndex index, Key key, @Nullable Value value) {
    return value == null
        ? Set.of()
        : SynchronousRows.entriesOf(index.index().fields(), index.isUnique(), key, value);
  }
}
