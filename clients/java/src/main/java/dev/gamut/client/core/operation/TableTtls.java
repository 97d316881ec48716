package dev.gamut.client.core.operation;

import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Fills in the table's TTL where a write has none of its own.
///
/// Nodes reject an attempt that predates the table's last alteration, so the TTL is resolved for
/// each attempt. It is part of the fingerprint by which nodes recognize a retry. If they report
/// that the operation id belongs to a different write, the client therefore repeats the attempt
/// with the TTLs from before each recent alteration, until it receives the original response.
///
/// @param undone the number of latest events in the catalog's history that are disregarded
record TableTtls(CatalogView view, int undone) {
  /// Returns the operation as it is sent to a partition of the given table.
  Operation resolve(Operation operation, TableId table) {
    return switch (operation) {
      case Operation.Write write -> resolveWrite(write, table);
      case Operation.OfTransaction(TransactionRequest.Commit(List<Step> steps)) ->
          new Operation.OfTransaction(new TransactionRequest.Commit(resolveSteps(steps)));
      case Operation.OfTransaction(TransactionRequest.Batch(List<Step> steps)) ->
          new Operation.OfTransaction(new TransactionRequest.Batch(resolveSteps(steps)));
      default -> operation;
    };
  }

  /// Returns the default TTLs as they were one alteration earlier: before the latest alteration
  /// that changed the TTLs of this operation, among those that this instance has not already
  /// undone. Returns null if the catalog's history has no such alteration.
  @Nullable TableTtls earlier(Operation operation, TableId table) {
    List<Long> current = defaults(operation, table);
    for (int count = undone + 1; count <= view.catalog().history().events().size(); count++) {
      TableTtls earlier = new TableTtls(view, count);
      if (!earlier.defaults(operation, table).equals(current)) {
        return earlier;
      }
    }
    return null;
  }

  /// Returns the default TTLs that an operation uses. They are part of the fingerprint by which
  /// nodes recognize a retry of it.
  private List<Long> defaults(@Nullable Operation operation, TableId table) {
    return switch (operation) {
      case Operation.Write write ->
          fingerprintsTableTtl(write) ? List.of(ttlMillis(table)) : List.of();
      case Operation.OfTransaction(TransactionRequest.Submitted all) ->
          all.steps().stream()
              .flatMap(step -> defaults(step.write(), step.table()).stream())
              .toList();
      case null, default -> List.of();
    };
  }

  private static boolean fingerprintsTableTtl(Operation.Write write) {
    Value value = write.carriedValue();
    return value != null && value.ttlMillis() == 0;
  }

  private List<Step> resolveSteps(List<Step> steps) {
    List<Step> resolved = new ArrayList<>(steps.size());
    for (Step step : steps) {
      Operation.Write write =
          step.write() == null ? null : resolveWrite(step.write(), step.table());
      resolved.add(
          new Step(
              step.number(), step.table(), step.encodedKey(), step.read(), write, step.range()));
    }
    return resolved;
  }

  /// Gives a write without a TTL the table's default. [dev.gamut.model.Value#FOREVER] is sent as
  /// the absence of a TTL.
  private Operation.Write resolveWrite(Operation.Write write, TableId table) {
    return write.withDefaultTtl(() -> ttlMillis(table));
  }

  private long ttlMillis(TableId id) {
    Table table = view.table(id);
    List<TableHistory.Event> events = view.catalog().history().events();
    for (int i = events.size() - undone; i < events.size(); i++) {
      // A migration changes the id of a table, but not its name.
      if (events.get(i).name().equals(view.catalog().ownerOf(table))) {
        return events.get(i).ttlMillis();
      }
    }
    return table.spec().ttlMillis();
  }
}
