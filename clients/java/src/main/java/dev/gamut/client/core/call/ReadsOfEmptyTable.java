package dev.gamut.client.core.call;

import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Outcome;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TransactionTables;
import dev.gamut.wire.RangeRead;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Separates the parts of a read-only transaction that concern a table without partitions, so that
/// the transaction need not split that table.
final class ReadsOfEmptyTable {
  private final Call.Transact transact;

  /// The positions of the parts that concern other tables.
  private final List<Integer> others;

  ReadsOfEmptyTable(Call.Transact transact, Table table) {
    this.transact = transact;
    this.others =
        IntStream.range(0, transact.parts().size())
            .filter(i -> !transact.parts().get(i).table().equals(table.name()))
            .boxed()
            .toList();
  }

  /// Returns whether a transaction only reads, and the table supports transactions.
  static boolean applies(Call.Transact transact, Table table) {
    return TransactionTables.fault(table.spec()) == null
        && transact.parts().stream().noneMatch(RangePart::modifies);
  }

  /// Returns the abort that the empty table causes, or null if its parts hold.
  Outcome.@Nullable Aborted abort(Table table, Catalog catalog) {
    for (int i = 0; i < transact.parts().size(); i++) {
      String why = others.contains(i) ? null : fault(transact.parts().get(i), table, catalog);
      if (why != null) {
        return new Outcome.Aborted(i, why);
      }
    }
    return null;
  }

  /// Returns the reason of a part's abort, which is empty for an unsatisfied condition, or null.
  private static @Nullable String fault(Call.Part part, Table table, Catalog catalog) {
    RangePart range = RangePart.of(part);
    if (range == null) {
      return part.read() instanceof Condition.Always || part.read() instanceof Condition.Absent
          ? null
          : "";
    }
    if (!(range.range().span() instanceof RangeRead.Entries entries)) {
      return null;
    }
    String name = entries.range().index();
    SynchronousIndex synchronous = SynchronousIndex.find(catalog, table.name(), name);
    IndexSpec found = table.index(name);
    IndexSpec local = found != null && found.scope() == IndexSpec.Scope.LOCAL ? found : null;
    return entries.fault(
        synchronous == null ? local : synchronous.index(),
        catalog.table(GlobalIndex.tableName(table.name(), name)));
  }

  /// Returns the transaction on the other tables, or null if there are none.
  Call.@Nullable Transact withoutTable() {
    List<Call.Part> parts = others.stream().map(transact.parts()::get).map(this::renumber).toList();
    return parts.isEmpty() ? null : new Call.Transact(parts, transact.terms());
  }

  private Call.Part renumber(Call.Part part) {
    RangePart range = RangePart.of(part);
    if (range == null) {
      return part;
    }
    RangeRead read = range.range();
    List<Integer> items = read.items().stream().map(others::indexOf).toList();
    var renumbered =
        new RangeRead(read.span(), read.filter(), read.isDescending(), read.limit(), items);
    return new RangePart(range.table(), renumbered, false).part();
  }

  /// Returns the result of a transaction that has no other tables.
  Reply result() {
    return ConsistentRead.includes(transact)
        ? result(new Reply.Many(List.of()))
        : new Reply.Written(new Outcome.Applied(Version.NONE), null);
  }

  /// Converts the reply to [#withoutTable] to the result of the whole transaction.
  Reply result(Reply reply) {
    if (reply instanceof Reply.Many(List<Reply> found)) {
      List<Reply> all =
          new ArrayList<>(Collections.nCopies(transact.parts().size(), new Reply.Read(null, null)));
      for (int i = 0; i < found.size(); i++) {
        all.set(others.get(i), found.get(i));
      }
      return new Reply.Many(all);
    }
    if (reply instanceof Reply.Written(Outcome.Aborted(int step, String why), var receipt)
        && step >= 0) {
      return new Reply.Written(new Outcome.Aborted(others.get(step), why), receipt);
    }
    return reply;
  }
}
