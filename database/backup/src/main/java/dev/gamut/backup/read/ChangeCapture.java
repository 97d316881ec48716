package dev.gamut.backup.read;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.PartitionRowPager;
import dev.gamut.model.Item;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Reads the items that have changed since earlier positions. It uses no threads or clocks, and
/// does not retry: what it cannot read is reported, and returned by the next read.
///
/// Partitions record only which keys change. The items come from the views of a snapshot, or are
/// merged from the replicas of a leaderless partition, exactly as for a full backup. Reading a key
/// too often is therefore harmless.
///
/// @param views of the consensus, single-leader and local partitions
/// @param down the nodes that are not waited for
/// @param pageCount the number of changes or keys in one request
public record ChangeCapture(
    ClusterClient calls,
    List<Reply.PartitionView> views,
    List<NodeId> down,
    int pageCount,
    Sink sink) {
  public static final Limit PAGE_COUNT = new Limit("backup.capture-page-count", 2_000, 1, 8);

  /// The size of the responses that are requested together.
  private static final Limit ROUND_BYTES =
      new Limit("backup.capture-round-bytes", 8 * PartitionRowPager.PAGE_BYTES, 1, 2_000);

  /// Most partitions have few changes, so small first pages let one round cover many partitions.
  static final Limit FIRST_PAGE_BYTES =
      new Limit("backup.capture-page-bytes", PartitionRowPager.PAGE_BYTES / 8, 1, 500);

  /// Receives changed items. A later item of the same key replaces an earlier one.
  public interface Sink {
    /// @param item [Item#NOTHING] if it was deleted
    void add(Table table, Bytes encodedKey, Item item) throws IOException;
  }

  private record Received(Table table, Bytes encodedKey, Item item) {}

  /// Reads tables.
  ///
  /// @param positions returns the earlier positions of a table; none to obtain the current ones
  public Map<TableId, ChangeCaptureResult> read(
      List<Table> tables, Function<Table, Map<String, Bytes>> positions)
      throws IOException, InterruptedException {
    // The sink gets each page while the nodes read the next ones.
    ArrayDeque<Received> received = new ArrayDeque<>();
    ChangeCapture buffered =
        new ChangeCapture(
            calls,
            views,
            down,
            pageCount,
            (table, key, item) -> received.add(new Received(table, key, item)));
    Map<PartitionId, Reply.PartitionView> byPartition = new HashMap<>();
    views.forEach(view -> byPartition.put(view.partition(), view));
    Map<TableId, List<PartitionCapture>> captures = new LinkedHashMap<>();
    for (Table table : tables) {
      Map<String, Bytes> earlier = positions.apply(table);
      captures.put(
          table.id(),
          table.partitions().stream()
              .map(
                  partition ->
                      partition.isLeaderless()
                          ? new ReplicaCapture(buffered, table, partition, earlier)
                          : new ViewCapture(
                              buffered, partition.id(), byPartition.get(partition.id()), earlier))
              .toList());
    }
    run(captures.values().stream().flatMap(List::stream).iterator(), () -> deliver(received));
    Map<TableId, ChangeCaptureResult> results = new LinkedHashMap<>();
    captures.forEach(
        (table, parts) ->
            results.put(
                table,
                ChangeCaptureResult.merge(parts.stream().map(PartitionCapture::result).toList())));
    return results;
  }

  private void deliver(ArrayDeque<Received> received) throws IOException {
    for (Received each = received.poll(); each != null; each = received.poll()) {
      sink.add(each.table(), each.encodedKey(), each.item());
    }
  }

  /// The last round has no calls, and only delivers.
  private void run(Iterator<PartitionCapture> waiting, ClusterClient.Work delivery)
      throws IOException, InterruptedException {
    ArrayDeque<PartitionCapture> running = new ArrayDeque<>();
    while (!running.isEmpty() || waiting.hasNext()) {
      Map<PartitionCapture, Integer> counts = new LinkedHashMap<>();
      List<Call> all = new ArrayList<>();
      for (int bytes = 0;
          !ROUND_BYTES.isReachedBy(bytes) && (!running.isEmpty() || waiting.hasNext()); ) {
        PartitionCapture capture = running.isEmpty() ? waiting.next() : running.remove();
        List<Call> next = capture.next();
        if (!next.isEmpty()) {
          counts.put(capture, next.size());
          all.addAll(next);
          bytes += capture.requestedBytes();
        }
      }
      List<Reply> replies = calls.askAllDuring(all, delivery);
      int start = 0;
      for (Map.Entry<PartitionCapture, Integer> each : counts.entrySet()) {
        each.getKey().accept(replies.subList(start, start + each.getValue()));
        start += each.getValue();
        running.add(each.getKey());
      }
    }
  }
}
