package dev.gamut.node;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Result;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Remembers the write numbers of the latest writes that one event loop has passed to its replicas.
/// When a table is dropped or renamed, [SequenceReports] must report every write that it may have
/// applied. The replicas' applied state is not enough, because a write can still be in flight.
final class ReceivedWriteNumbers {
  private static final Limit WRITERS_MAX = new Limit("catalog.received-writers", 8_192, 1, 4);
  private static final int IN_DOUBT_MAX = 8_192;

  private final LinkedHashMap<Writer, Writes> recent = new LinkedHashMap<>(16, 0.75f, true);

  /// The clients that were evicted from `recent` while some of their writes had no definite
  /// outcome. Those writes may yet be applied.
  private final LinkedHashSet<Writes> inDoubt = new LinkedHashSet<>();

  /// For each table, the expiration times of the client IDs whose write numbers were discarded
  /// because [#inDoubt] was full. A retry from such a client may repeat an applied write. See
  /// [MigratedWriteOutcomes#EVICTED_IDS].
  private final Map<TableId, SequenceWindow> evicted = new HashMap<>();

  private record Writer(long client, long expiresMillis, TableId table) {}

  private final class Writes {
    final Writer writer;
    SequenceWindow used = SequenceWindow.EMPTY;

    /// The client's write numbers that were received since all of its writes last had a definite
    /// outcome. They include the numbers of all writes that have none yet.
    SequenceWindow unsettled = SequenceWindow.EMPTY;

    /// The number of the client's writes that are in flight or have ended with an unknown outcome.
    long pending;

    /// The numbers that have yet to be added to both windows, as offsets from `blockStart`. Adding
    /// each one separately would copy the hundreds of ranges that a busy client has in a block.
    private final BitSet buffered = new BitSet(0);

    private long blockStart;

    Writes(Writer writer) {
      this.writer = writer;
    }

    void add(OperationId id) {
      long start = SequenceWindow.blockStart(id.sequence());
      if (pending > 0 && start == blockStart && id.sequence() > 0) {
        buffered.set((int) (id.sequence() - start));
      } else {
        flush();
        blockStart = start;
        used = with(used, id);
        unsettled = pending == 0 ? SequenceWindow.of(id.sequence()) : with(unsettled, id);
      }
      pending++;
    }

    void flush() {
      if (!buffered.isEmpty()) {
        SequenceWindow added = SequenceWindow.ofBlock(blockStart, buffered);
        used = used.union(added);
        unsettled = unsettled.union(added);
        buffered.clear();
      }
    }

    void completeOne() {
      if (--pending == 0 && !inDoubt.isEmpty()) {
        inDoubt.remove(this);
      }
    }
  }

  private record RecordedCall(NodeCall call, Writes writes) implements DelegatingCall {
    @Override
    public void answer(Result result, @Nullable Receipt receipt) {
      if (!(result instanceof Result.Written(Outcome.Unknown _))) {
        writes.completeOne();
      }
      call.answer(result, receipt);
    }
  }

  /// Records the sequence number of a write. Returns a wrapper that observes the write's outcome,
  /// to pass to the replica, which must answer it on this loop.
  NodeCall record(NodeCall call, TableId table) {
    OperationId id = call.request().envelope().operation();
    Writer writer = new Writer(id.client(), id.expires().millis(), table);
    Writes writes = recent.computeIfAbsent(writer, Writes::new);
    writes.add(id);
    if (WRITERS_MAX.isExceededBy(recent.size())) {
      evict(recent.pollFirstEntry().getValue());
    }
    return new RecordedCall(call, writes);
  }

  private static SequenceWindow with(SequenceWindow window, OperationId id) {
    return window.union(SequenceWindow.of(id.sequence()), id.lowestUnfinished());
  }

  private void evict(Writes writes) {
    if (writes.pending > 0 && inDoubt.add(writes) && inDoubt.size() > IN_DOUBT_MAX) {
      Writer oldest = inDoubt.removeFirst().writer;
      evicted.merge(
          oldest.table(),
          SequenceWindow.of(oldest.expiresMillis()),
          (all, one) -> all.union(one, 1));
    }
  }

  private List<Writes> writesTo(TableId table) {
    List<Writes> found =
        Stream.concat(inDoubt.stream(), recent.values().stream())
            .filter(writes -> writes.writer.table().equals(table))
            .toList();
    found.forEach(Writes::flush);
    return found;
  }

  /// Passes `each` the ID of every client that has writes to a table without a definite outcome,
  /// and a superset of the sequence numbers of those writes.
  void listPending(TableId table, BiConsumer<Long, SequenceWindow> each) {
    writesTo(table).stream()
        .filter(writes -> writes.pending > 0)
        .forEach(writes -> each.accept(writes.writer.client(), writes.unsettled));
  }

  /// Passes `each` the ID of every client that has written to a table, and the sequence numbers
  /// that it used. A client can occur more than once.
  void list(TableId table, BiConsumer<Long, SequenceWindow> each) {
    writesTo(table).forEach(writes -> each.accept(writes.writer.client(), writes.used));
    if (evicted.containsKey(table)) {
      each.accept(MigratedWriteOutcomes.EVICTED_IDS, evicted.get(table));
    }
  }
}
