package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.simulation.backup.BackupWriteHistory.Period;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks the items, index and fencing tokens of a table in the cluster.
record BackupTableChecks(BackupWriteHistory history, SimulatedCommand command, String name) {
  /// @throws IOException if the table cannot be read now, or its index has not converged
  void run() throws IOException, InterruptedException {
    long startMillis = command.platform().millis();
    List<Reply.Row> rows = new ArrayList<>();
    Table table;
    try (ClusterSnapshot snapshot = ClusterSnapshot.forBackup(command)) {
      snapshot.openNamed(List.of(name));
      table = requireNonNull(snapshot.table(name), name);
      for (ClusterSnapshot.Part part : snapshot.parts(table)) {
        part.read(rows::add);
      }
      if (!snapshot.missing().isEmpty()) {
        throw new IOException(snapshot.missing().toString());
      }
    }
    String violation = violation(rows, startMillis);
    Invariant.check(
        violation == null,
        "a table has its restored items and later writes: %s",
        String.valueOf(violation));
    Invariant.check(
        table.spec().ttlMillis() == data().ttlMillis, "a table retains its TTL: %s", name);
    if (table.spec().strategy().ordersWrites()) {
      checkFence(history.fencingToken(name, new Period(startMillis, startMillis)));
    }
    if (data().index != null) {
      checkIndex(startMillis);
    }
  }

  private BackupSimulationData data() {
    return history.lastBinding(name).table.data;
  }

  private @Nullable String violation(List<Reply.Row> rows, long startMillis) {
    Map<Key, List<ValueWithExpiry>> items = new LinkedHashMap<>();
    for (Reply.Row row : rows) {
      items.put(
          row.key(),
          row.item().live().stream()
              .flatMap(each -> data().writtenValues(ValueWithExpiry.of(each)).stream())
              .toList());
    }
    return history.violation(name, items, new Period(startMillis, command.platform().millis()));
  }

  private void checkFence(long token) throws IOException {
    if (token == 0) {
      return;
    }
    Condition stale =
        new Condition.Fenced(BackupSimulationData.LOCK, token - 1, new Condition.Always());
    Reply reply =
        command.ask(
            new Call.Delete(name, BackupSimulationData.FENCED_KEY, stale, command.timeoutNanos()));
    Invariant.check(
        !(reply instanceof Reply.Written(Outcome outcome, _)) || outcome instanceof Outcome.Unknown,
        "a table rejects an earlier fencing token: %s, %s",
        name,
        stale);
    if (!(reply instanceof Reply.Failed(Failure why) && why.reason() == Failure.Reason.FENCED)) {
      throw new IOException(reply.toString());
    }
  }

  private void checkIndex(long startMillis) throws IOException, InterruptedException {
    List<Reply.Row> rows = new ArrayList<>();
    Bytes resume = null;
    do {
      Call query =
          new Call.Query(
              name,
              IndexRange.equalTo(BackupSimulationData.INDEX, List.of(1)),
              new PageRequest(1_000, 1 << 20, resume),
              ReadTerms.within(command.timeoutNanos()));
      Reply.Queried page = command.ask(query, Reply.Queried.class);
      rows.addAll(page.rows());
      resume = page.resume();
    } while (resume != null);
    String violation = violation(rows, startMillis);
    if (violation != null) {
      throw new IOException("the index differs: " + violation);
    }
  }
}
