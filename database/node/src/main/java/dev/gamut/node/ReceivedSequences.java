package dev.gamut.node;

import dev.gamut.model.Catalog;
import dev.gamut.model.OperationId;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.GetLastSequence;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Remembers the highest sequence number that each client has sent to each table through this node.
/// After the table is dropped or renamed, a higher number identifies a first attempt, see
/// [GetLastSequence]. The numbers are kept in memory, by the loop that received them.
final class ReceivedSequences {
  private static final int ENTRY_COUNT_MAX = 8_192;
  private static final long CLOCK_SKEW_MILLIS = 1_000;

  private final Shards shards;
  private final long startedNanos;
  private final List<OfLoop> loops;

  private record Writer(long client, long grantedMillis, TableId table, String name) {}

  private static final class OfLoop {
    final LinkedHashMap<Writer, Long> highest = new LinkedHashMap<>(16, 0.75f, true);

    /// The latest time at which the id of an evicted client was issued.
    long evictedMillis;
  }

  ReceivedSequences(Shards shards) {
    this.shards = shards;
    this.startedNanos = shards.first().monotonicNanos();
    this.loops = shards.all().stream().map(_ -> new OfLoop()).toList();
  }

  /// Records a request that is passed to a replica of a table.
  void record(Request request, TableId table, Shard shard) {
    OperationId id = request.envelope().operation();
    if (!WriteName.of(id).isOfCaller()) {
      return;
    }
    if (request.operation() instanceof Operation.OfTransaction(TransactionRequest.Commit commit)) {
      commit.steps().forEach(step -> record(id, step.table(), shard));
    } else if (request.operation() instanceof Operation.Write) {
      record(id, table, shard);
    }
  }

  private void record(OperationId id, TableId table, Shard shard) {
    TableSpec spec = shard.specOf(table);
    // A node that lags behind a migration or creation does not know the name that the client used.
    String name = spec == null || TableCopy.isCopy(spec) ? "" : spec.name();
    OfLoop loop = loops.get(shard.index());
    Writer writer = new Writer(id.client(), OperationId.grantedMillis(id.expires()), table, name);
    loop.highest.merge(writer, id.sequence(), Math::max);
    if (loop.highest.size() > ENTRY_COUNT_MAX) {
      Writer evicted = loop.highest.pollFirstEntry().getKey();
      loop.evictedMillis = Math.max(loop.evictedMillis, evicted.grantedMillis());
    }
  }

  /// Responds to a question, on the first loop.
  void answer(NodeCall call, GetLastSequence question, Catalog catalog) {
    Shard first = shards.first();
    long startedMillis =
        first.time().wallMillis() - (first.monotonicNanos() - startedNanos) / 1_000_000;
    Table holder = catalog.table(question.name());
    // A node that has not seen the name change can still accept writes for the former table.
    boolean isComplete =
        (holder == null || holder.id().equals(question.current()))
            && startedMillis + CLOCK_SKEW_MILLIS <= question.grantedMillis();
    collect(call, question, 0, isComplete ? 0 : GetLastSequence.UNKNOWN);
  }

  private void collect(NodeCall call, GetLastSequence question, int index, long highest) {
    if (index == loops.size()) {
      call.answer(new Result.Changed(highest), null);
      return;
    }
    shards
        .all()
        .get(index)
        .run(
            () ->
                collect(
                    call,
                    question,
                    index + 1,
                    Math.max(highest, find(loops.get(index), question))));
  }

  private static long find(OfLoop loop, GetLastSequence question) {
    long highest = loop.evictedMillis >= question.grantedMillis() ? GetLastSequence.UNKNOWN : 0;
    for (Map.Entry<Writer, Long> entry : loop.highest.entrySet()) {
      Writer writer = entry.getKey();
      if (writer.client() == question.client()
          && !writer.table().equals(question.current())
          && (writer.name().isEmpty() || writer.name().equals(question.name()))) {
        highest = Math.max(highest, entry.getValue());
      }
    }
    return highest;
  }
}
