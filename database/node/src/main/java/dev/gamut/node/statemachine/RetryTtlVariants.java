package dev.gamut.node.statemachine;

import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest.Decide;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Lists the variants that an earlier attempt at a request may have had, so that a retry is
/// recognized after a migration has changed the table's default TTL. A client adds the default TTL
/// to every put that has none, so a retry can differ from its first attempt. Each list starts with
/// the unchanged request. See [TableIdentity#ttls].
final class RetryTtlVariants {
  /// The maximum number of variants of one transaction, each with other default TTLs, that are
  /// compared to recognize a retry. It bounds the work if many of the transaction's tables have
  /// changed their TTL.
  private static final int FORMS_MAX = 16;

  private RetryTtlVariants() {}

  /// Returns a single-partition operation, followed by its variants with each TTL that the table
  /// has had.
  static List<Operation> forms(Operation operation, TableId table, List<Long> ttls) {
    Stream<Operation> earlier =
        switch (operation) {
          case Operation.Write write -> ttls.stream().map(ttl -> with(write, ttls.getLast(), ttl));
          case Operation.OfTransaction(Decide alone) when alone.request() == 0 ->
              forms(alone.steps(), table, ttls)
                  .map(steps -> new Operation.OfTransaction(new Decide(steps)));
          default -> Stream.empty();
        };
    return Stream.concat(Stream.of(operation), earlier).toList();
  }

  /// Returns a transaction's steps, followed by their variants with the earlier TTLs of their
  /// tables.
  ///
  /// @param steps the transaction's steps, as [Step#translate] returns them
  static List<List<Step>> forms(List<Step> steps, Collection<TableIdentity> tables) {
    List<List<Step>> all = List.of(steps);
    for (TableIdentity each : tables) {
      if (!each.ttls().isEmpty() && steps.stream().anyMatch(step -> isPutIn(step, each))) {
        all =
            all.stream()
                .flatMap(form -> forms(form, each.table(), each.ttls()))
                .limit(FORMS_MAX)
                .toList();
      }
    }
    return all;
  }

  private static boolean isPutIn(Step step, TableIdentity table) {
    Operation.Write write = step.write();
    return write != null && write.carriedValue() != null && step.table().equals(table.table());
  }

  private static Stream<List<Step>> forms(List<Step> steps, TableId table, List<Long> ttls) {
    return ttls.reversed().stream()
        .map(ttl -> steps.stream().map(step -> with(step, table, ttls.getLast(), ttl)).toList());
  }

  private static Step with(Step step, TableId table, long current, long earlier) {
    Operation.Write write = step.write();
    return write == null || step.range() != null || !step.table().equals(table)
        ? step
        : new Step(
            step.number(), table, step.encodedKey(), step.read(), with(write, current, earlier));
  }

  private static Operation.Write with(Operation.Write write, long current, long earlier) {
    Value value = write.carriedValue();
    return value != null && value.ttlMillis() == current ? write.withValueTtl(earlier) : write;
  }
}
