package dev.gamut.simulation.workload.backup;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.KillableClient;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.transaction.TransactionUsers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Reads the tables of [TransactionUsers] from one snapshot, as a backup does. Unless the snapshot
/// reports a gap in the bank, it has all the money, every write that was acknowledged before, and
/// nothing that was written later.
///
/// Meanwhile this process commits transactions on the bank whose coordinator is in another table.
/// They follow each other closely, so that a fault often strikes between a decision and its finish.
public final class TransactionSnapshotReader extends LogicalProcess {
  private static final long PAUSE_NANOS_MAX = 2 * SECOND;
  private static final int MARKS = 4;
  private static final List<Key> TALLIES = List.of(Key.of("k1-tally"), Key.of("k7-tally"));

  /// What this one alone writes, in several partitions: how often it has.
  private final Map<Key, Long> marks = new LinkedHashMap<>();

  /// The number of acknowledged transactions, each of which has added 1 to both [#TALLIES].
  private long committed;

  /// If it is killed, its holds and views remain until they expire.
  private final Supplier<ClientCore> backup;

  public TransactionSnapshotReader(Seat seat, RandomSource entropy) {
    super(seat, entropy);
    backup = KillableClient.of(seat, "backup");
    for (int i = 0; i < MARKS; i++) {
      marks.put(Key.of("k" + 2 * i + "-mark"), 0L);
    }
  }

  public void begin() {
    script(() -> takeTurns(10 * MILLI, this::commit));
    script(
        () -> {
          while (load.isRunning()) {
            sleep(entropy.between(1, PAUSE_NANOS_MAX));
            mark();
            read();
          }
        });
  }

  /// Writes all marks until each is acknowledged, so that their values are known.
  private void mark() {
    for (Key key : List.copyOf(marks.keySet())) {
      long next = marks.merge(key, 1L, Long::sum);
      while (load.isRunning() && !isPut(key, next)) {
        sleep(100 * MILLI);
      }
    }
  }

  private boolean isPut(Key key, long number) {
    Condition always = new Condition.Always();
    Value value = Value.text("" + number);
    return await(
            new Call.Put(TransactionUsers.BANK, key, value, always, BasicWorkload.TIMEOUT_NANOS))
        instanceof Reply.Written(Outcome.Applied _, _);
  }

  /// The first part selects the coordinator.
  private void commit() {
    WriteTerms terms = WriteTerms.within(BasicWorkload.TIMEOUT_NANOS);
    Condition always = new Condition.Always();
    Key home = Key.of("k" + entropy.below(8) + "-home");
    List<Call.Part> parts = new ArrayList<>();
    parts.add(
        Call.Part.of(
            new Call.Put(TransactionUsers.TABLES.getLast(), home, Value.text("1"), always, terms)));
    for (Key key : TALLIES) {
      DocumentChange change = Change.add(BigDecimal.ONE);
      parts.add(Call.Part.of(new Call.Update(TransactionUsers.BANK, key, change, always, terms)));
    }
    if (await(new Call.Transact(parts, terms)) instanceof Reply.Written(Outcome outcome, _)
        && outcome.written() != null) {
      committed++;
    }
  }

  private void read() {
    List<String> tables =
        entropy.chance(0.5) ? TransactionUsers.TABLES : List.of(TransactionUsers.BANK);
    // A short timeout allows one attempt only.
    long timeoutNanos = entropy.chance(0.7) ? 4 * SECOND : 10 * SECOND;
    long committedBefore = committed;
    ClientCore core = backup.get();
    Reply opened = await(core, new BackupCall.OpenViews(tables, entropy.nextLong(), timeoutNanos));
    if (!load.isRunning() || !(opened instanceof Reply.Views(var catalog, var views, var gaps))) {
      return;
    }
    if (catalog.table(TransactionUsers.BANK) != null
        && gaps.stream().noneMatch(gap -> gap.table().name().equals(TransactionUsers.BANK))) {
      check(core, views, committedBefore);
    }
    await(core, new BackupCall.CloseViews(views, BasicWorkload.TIMEOUT_NANOS));
  }

  private void check(ClientCore core, List<Reply.PartitionView> views, long committedBefore) {
    // What comes later is not in the views.
    mark();
    List<Reply.Row> rows = new ArrayList<>();
    for (Reply.PartitionView view : views) {
      if (!readAll(core, view, rows)) {
        return;
      }
    }
    if (load.isRunning()) {
      checkTransactions(rows, committedBefore);
      checkMarks(rows);
    }
  }

  /// @return whether the view was there until its end: its node may have ended
  private boolean readAll(ClientCore core, Reply.PartitionView view, List<Reply.Row> rows) {
    Bytes from = Bytes.EMPTY;
    for (int attempts = 0; attempts < 5; ) {
      Call read =
          new BackupCall.ReadView(
              view, from, entropy.below(8) + 1, 4_000, BasicWorkload.TIMEOUT_NANOS);
      if (!(await(core, read) instanceof Reply.Page page)) {
        attempts++;
        sleep(100 * MILLI);
        continue;
      }
      rows.addAll(page.rows());
      Bytes next = page.resume();
      if (next == null) {
        return true;
      }
      from = next;
    }
    return false;
  }

  private static void checkTransactions(List<Reply.Row> rows, long committedBefore) {
    TransactionUsers.checkMoney(rows);
    long first = tally(rows, TALLIES.getFirst());
    long last = tally(rows, TALLIES.getLast());
    Invariant.check(
        first == last && first >= committedBefore,
        "a cut has all of each acknowledged transaction: its tallies are %d and %d after %d",
        first,
        last,
        committedBefore);
  }

  private static long tally(List<Reply.Row> rows, Key key) {
    return rows.stream()
        .filter(row -> row.key().equals(key))
        .mapToLong(row -> Long.parseLong(row.item().single().value().asText()))
        .sum();
  }

  private void checkMarks(List<Reply.Row> rows) {
    int found = 0;
    for (Reply.Row row : rows) {
      Long last = marks.get(row.key());
      if (last != null) {
        found++;
        String seen = row.item().single().value().asText();
        Invariant.check(
            seen.equals("" + (last - 1)),
            "a view has what was there when it was opened: %s is %s, not %d",
            row.key(),
            seen,
            last - 1);
      }
    }
    Invariant.check(found == MARKS, "a view has everything: %d of %d marks", found, MARKS);
  }
}
