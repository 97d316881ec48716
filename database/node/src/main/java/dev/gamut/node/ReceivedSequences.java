package dev.gamut.node;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.OperationId;
import dev.gamut.model.SequenceWindow;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.Request;
import java.util.LinkedHashMap;
import java.util.function.BiConsumer;

/// Remembers the sequence numbers of the latest writes that one loop has passed to its replicas. A
/// write can still be in flight when [SequenceReports] reads their applied state.
final class ReceivedSequences {
  private static final Limit WRITERS_MAX = new Limit("catalog.received-writers", 8_192, 1, 4);

  private final LinkedHashMap<Writer, SequenceWindow> writers =
      new LinkedHashMap<>(16, 0.75f, true);

  private record Writer(long client, TableId table) {}

  void record(Request request, Replica replica) {
    OperationId id = request.envelope().operation();
    if (WriteName.of(id).isOfCaller() && replica.coordinatesWrites()) {
      Writer writer = new Writer(id.client(), replica.descriptor().table());
      writers.merge(writer, SequenceWindow.of(id.sequence()), SequenceWindow::union);
      if (WRITERS_MAX.isExceededBy(writers.size())) {
        writers.pollFirstEntry();
      }
    }
  }

  void list(TableId table, BiConsumer<Long, SequenceWindow> each) {
    writers.forEach(
        (writer, used) -> {
          if (writer.table().equals(table)) {
            each.accept(writer.client(), used);
          }
        });
  }
}
