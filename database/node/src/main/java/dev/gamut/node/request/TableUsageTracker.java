package dev.gamut.node.request;

import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import dev.gamut.wire.TransactionRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Records when each table last served each kind of request ([TableUse]), so that users can see
/// which of their requests a migration could break. Confined to one event loop.
public final class TableUsageTracker {
  /// The maximum number of distinct kinds of request that are recorded for a table. Clients choose
  /// the code that identifies each kind, so their number needs a bound.
  static final int USES_MAX = 256;

  private final Map<TableId, LastUses> tables = new HashMap<>();

  /// When one table last served each kind of request. There are usually a handful of kinds, so a
  /// linear search is the cheapest.
  private static final class LastUses {
    private long[] codes = new long[0];
    private long[] nanos = new long[0];

    void record(long code, long atNanos) {
      int oldest = 0;
      for (int i = 0; i < codes.length; i++) {
        if (codes[i] == code) {
          nanos[i] = Math.max(nanos[i], atNanos);
          return;
        }
        oldest = nanos[i] < nanos[oldest] ? i : oldest;
      }
      int slot = codes.length < USES_MAX ? codes.length : oldest;
      if (slot == codes.length) {
        codes = Arrays.copyOf(codes, slot + 1);
        nanos = Arrays.copyOf(nanos, slot + 1);
      }
      codes[slot] = code;
      nanos[slot] = atNanos;
    }
  }

  /// Records how a completed request used its tables. A rejected request is ignored, because a
  /// migration cannot break what fails already.
  public void answered(@Nullable TableId table, Request request, Result result, long atNanos) {
    long code = table == null || result instanceof Result.Refused ? 0 : TableUse.codeOf(request);
    if (table == null || code == 0) {
      return;
    }
    if (request.operation() instanceof Operation.OfTransaction(TransactionRequest.Commit commit)) {
      commit.steps().forEach(step -> usesOf(step.table()).record(code, atNanos));
    } else if (request.operation()
        instanceof Operation.OfTransaction(TransactionRequest.Batch batch)) {
      usesOf(batch.steps().getFirst().table()).record(code, atNanos);
    } else {
      usesOf(table).record(code, atNanos);
    }
  }

  private LastUses usesOf(TableId table) {
    return tables.computeIfAbsent(table, _ -> new LastUses());
  }

  /// Transfers the record of served requests from each migrated table to the table that has
  /// replaced it.
  public void follow(Map<TableId, TableSpec> specs) {
    specs.forEach(
        (id, spec) -> {
          LastUses earlier = tables.remove(TableState.of(spec).predecessor());
          for (int i = 0; earlier != null && i < earlier.codes.length; i++) {
            usesOf(id).record(earlier.codes[i], earlier.nanos[i]);
          }
        });
  }

  /// Forgets tables that were dropped.
  public void retainTables(Set<TableId> existing) {
    tables.keySet().retainAll(existing);
  }

  public void addFigures(Map<String, Long> figures, long atNanos) {
    figures.put(TableUse.RECORDED_FIGURE, 1L);
    tables.forEach(
        (table, uses) -> {
          for (int i = 0; i < uses.codes.length; i++) {
            figures.put(
                TableUse.figure(table, uses.codes[i]), (atNanos - uses.nanos[i]) / 1_000_000_000);
          }
        });
  }
}
