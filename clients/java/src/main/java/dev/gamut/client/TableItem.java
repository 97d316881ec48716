package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Key;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Identifies an item by its table and key, for [Gamut#readAll(List)]. Create one with
/// [Table#item(Key)]. Immutable and thread-safe.
public final class TableItem {
  private final Table table;
  private final Key key;

  TableItem(Table table, Key key) {
    this.table = table;
    this.key = requireGiven(key, "key");
  }

  /// Reads the items in the sessions of their table handles, within the shortest of the handles'
  /// deadlines.
  static List<ReadResult> readAll(Gamut gamut, List<TableItem> items) {
    if (items.isEmpty()) {
      return List.of();
    }
    ConsistentRead read = new ConsistentRead();
    items.forEach(item -> read.add(item.table.name(), item.key));
    Duration deadline =
        items.stream()
            .map(item -> item.table.deadline())
            .min(Comparator.naturalOrder())
            .orElseThrow();
    WriteTerms plain = WriteTerms.within(deadline.toNanos());
    WriteTerms terms =
        items.stream()
            .<SessionView>flatMap(item -> Stream.ofNullable(item.table.async().session()))
            .distinct()
            .reduce(Transaction.SessionPair::new)
            .map(plain::in)
            .orElse(plain);
    return ClientReplyConverter.reads(read.results(gamut.call(read.call(terms)))).stream()
        .map(PerItem::get)
        .toList();
  }

  @Override
  public String toString() {
    return "'" + key + "' of " + table;
  }
}
