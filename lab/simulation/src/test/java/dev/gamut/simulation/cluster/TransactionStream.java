package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Submits transactions with their caller's operation IDs at a fixed rate. No two share a key.
final class TransactionStream {
  /// The table of each step. The first one coordinates.
  private static final List<String> SHAPES = List.of("ab", "abc", "ba", "b", "bbb", "bbac", "cabb");

  private final MigratingCluster cluster;
  private final SimulatedApplicationClient writer;
  private final List<Call.Named> calls = new ArrayList<>();
  private final Map<Integer, Reply> replies = new TreeMap<>();
  private boolean isStopped;

  TransactionStream(MigratingCluster cluster) {
    this.cluster = cluster;
    ClientConfig config = ClientConfig.of(cluster.cluster.addresses());
    writer = new SimulatedApplicationClient(cluster.world, "writer", config, _ -> {});
  }

  void start(long intervalNanos, long timeoutNanos) {
    List<Reply.Granted> clients = new ArrayList<>();
    while (clients.size() < 8) {
      clients.add((Reply.Granted) writer.await(new Call.GrantClient(3_600_000, timeoutNanos)));
    }
    submit(clients, intervalNanos, WriteTerms.within(timeoutNanos));
  }

  private void submit(List<Reply.Granted> clients, long intervalNanos, WriteTerms terms) {
    if (isStopped) {
      return;
    }
    int number = calls.size();
    Condition always = new Condition.Always();
    Condition read = number % 2 == 0 ? always : new Condition.Absent();
    List<Call.Part> parts = new ArrayList<>();
    for (String table : tables(number)) {
      Key key = Key.of(number + "/" + parts.size());
      var update = new Call.Update(table, key, Change.add(1), always, terms);
      parts.add(new Call.Part(table, key, read, update));
    }
    Reply.Granted client = clients.get(number % clients.size());
    var id = new OperationId(client.client(), 1 + number / clients.size(), 1, client.expires());
    calls.add(new Call.Named(new Call.Transact(parts, terms), id, AttemptAge.first(0)));
    writer.submit(calls.getLast(), reply -> replies.put(number, reply));
    cluster.world.after(intervalNanos, () -> submit(clients, intervalNanos, terms));
  }

  private static List<String> tables(int number) {
    return List.of(SHAPES.get(number % SHAPES.size()).split(""));
  }

  /// Waits for all replies, and describes those of the transactions that did not commit.
  List<String> stop() {
    isStopped = true;
    assertTrue(cluster.holdsWithin(() -> replies.size() == calls.size(), 60));
    return replies.entrySet().stream()
        .filter(each -> !SimulatedColocatedClient.isApplied(each.getValue()))
        .map(each -> tables(each.getKey()) + " " + each)
        .toList();
  }

  /// Retries every transaction, and checks that it was applied once or not at all, as reported.
  void assertAppliedOnce() {
    cluster.setRoundTrip(SECOND / 5_000);
    replies.forEach(
        (number, first) -> {
          Call.Named call = calls.get(number);
          Reply retry = writer.await(new Call.Named(call.write(), call.operation()));
          String history = tables(number) + " " + number + ": " + first + ", then " + retry;
          boolean isApplied = SimulatedColocatedClient.isApplied(retry);
          if (first instanceof Reply.Written(var outcome, _)
              && !(outcome instanceof Outcome.Unknown)) {
            assertEquals(SimulatedColocatedClient.isApplied(first), isApplied, history);
          }
          for (int step = 0; step < tables(number).size(); step++) {
            String value = cluster.read(tables(number).get(step), number + "/" + step);
            assertEquals(isApplied ? "1" : null, value, history);
          }
        });
  }
}
