package dev.gamut.simulation.workload.operator;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A caller that numbers its transactions and single writes, and retries them while [TableMigrator]
/// converts their tables. Now and then it reuses an id for a different request.
///
/// Each request adds 1 to keys that no other request uses. So a retry is never refused as a reused
/// id, a request is never reported as both committed and aborted, a different request is never
/// acknowledged, and in the end the keys of a request hold either all 1 or all nothing.
public final class NumberedTransfers extends LogicalProcess {
  static final List<String> TABLES = List.of("payers", "payees");

  private static final long LIFETIME_MILLIS = 600_000;

  /// How many of the latest requests may be retried: several conversions' worth.
  private static final int UNFINISHED = 30;

  private final MigratedTableWorkload travelling;
  private final String name;
  private final List<Transfer> transfers = new ArrayList<>();

  /// Keys that only requests with a reused id have named.
  private final List<Account> untouched = new ArrayList<>();

  private record Account(String table, Key key) {}

  private static final class Transfer {
    final long sequence;
    final List<Account> accounts;
    final boolean isTransaction;
    boolean isCommitted;
    boolean isAborted;
    boolean isInDoubt;

    /// Whether a retry was told that its id is reused and nothing was done.
    boolean isRefused;

    Transfer(long sequence, List<Account> accounts, boolean isTransaction) {
      this.sequence = sequence;
      this.accounts = accounts;
      this.isTransaction = isTransaction;
    }
  }

  public NumberedTransfers(
      Seat seat, MigratedTableWorkload travelling, String name, RandomSource entropy) {
    super(seat, entropy);
    this.travelling = travelling;
    this.name = name;
  }

  public void begin() {
    script(
        () -> {
          TABLES.forEach(table -> create(travelling.drawn(table, entropy)));
          if (await(new Call.GrantClient(LIFETIME_MILLIS, BasicWorkload.TIMEOUT_NANOS))
              instanceof Reply.Granted client) {
            travelling.cutovers.takeTurns(this, 150 * MILLI, () -> next(client));
            sleep(6 * SECOND);
            transfers.forEach(this::verify);
            untouched.forEach(this::verifyUntouched);
          }
        });
  }

  private void next(Reply.Granted client) {
    // The operator's own conversions are spread over many tables, and too rare for these.
    if (entropy.chance(0.03) && load.isRunning()) {
      String table = TABLES.get(entropy.below(TABLES.size()));
      change(new CatalogChange.MigrateTable(travelling.drawn(table, entropy)));
    }
    if (transfers.isEmpty() || entropy.chance(0.4)) {
      boolean isTransaction = entropy.chance(0.8);
      List<Account> accounts = isTransaction ? List.of(account(), account()) : List.of(account());
      transfers.add(new Transfer(transfers.size() + 1L, accounts, isTransaction));
      send(client, transfers.getLast());
      return;
    }
    int age = entropy.below(Math.min(UNFINISHED, transfers.size()));
    Transfer earlier = transfers.get(transfers.size() - 1 - age);
    // An unfinished request is retried first, as callers do.
    Transfer last = transfers.getLast();
    if (!last.isCommitted && entropy.chance(0.5)) {
      send(client, last);
    } else if (earlier.isCommitted && entropy.chance(0.2)) {
      reuse(client, earlier);
    } else {
      send(client, earlier);
    }
  }

  private Account account() {
    return new Account(TABLES.get(entropy.below(TABLES.size())), travelling.keyOf(name, entropy));
  }

  private static Call.Update add(Account account, long amount) {
    return new Call.Update(
        account.table(),
        account.key(),
        Change.add(amount),
        new Condition.Always(),
        WriteTerms.within(BasicWorkload.TIMEOUT_NANOS));
  }

  private Reply ask(Reply.Granted client, Transfer as, List<Account> accounts, long amount) {
    List<Call.Part> parts = accounts.stream().map(each -> Call.Part.of(add(each, amount))).toList();
    Call write =
        as.isTransaction
            ? new Call.Transact(parts, WriteTerms.within(BasicWorkload.TIMEOUT_NANOS))
            : add(accounts.getFirst(), amount);
    long lowest = Math.max(1, transfers.size() - UNFINISHED + 1);
    return await(
        new Call.Named(
            write, new OperationId(client.client(), as.sequence, lowest, client.expires())));
  }

  private void send(Reply.Granted client, Transfer transfer) {
    Reply reply = ask(client, transfer, transfer.accounts, 1);
    boolean isRefused = hasFailed(reply, Failure.Reason.OPERATION_ID_REUSED);
    boolean isAborted =
        reply instanceof Reply.Written(Outcome.Aborted _, _)
            || hasFailed(reply, Failure.Reason.TRANSACTION_ABORTED);
    Invariant.check(
        !(isRefused || isAborted) || !transfer.isCommitted,
        "a retry gets its first answer: %s was committed, and is now answered %s",
        transfer.accounts,
        reply);
    Invariant.check(
        !isWritten(reply) || !transfer.isAborted,
        "a retry gets its first answer: %s was aborted, and is now answered %s",
        transfer.accounts,
        reply);
    transfer.isCommitted |= isWritten(reply);
    transfer.isAborted |= isAborted;
    transfer.isInDoubt |= reply instanceof Reply.Written(Outcome.Unknown _, _);
    transfer.isRefused |= isRefused;
  }

  /// Sends a different request with the same id and first key, so the same partition decides.
  private void reuse(Reply.Granted client, Transfer earlier) {
    Account other = account();
    untouched.add(other);
    Reply reply = ask(client, earlier, List.of(earlier.accounts.getFirst(), other), 2);
    Invariant.check(
        !isWritten(reply),
        "another request with a used id is not acknowledged: that of %s, for %s",
        earlier.accounts,
        other);
  }

  private static boolean hasFailed(Reply reply, Failure.Reason reason) {
    return reply instanceof Reply.Failed(Failure why) && why.reason() == reason;
  }

  private static boolean isWritten(Reply reply) {
    return reply instanceof Reply.Written(Outcome outcome, _) && outcome.written() != null;
  }

  private void verify(Transfer transfer) {
    List<Long> values = new ArrayList<>();
    for (Account account : transfer.accounts) {
      Long value = read(account);
      if (value == null) {
        return;
      }
      values.add(value);
    }
    long least = transfer.isCommitted ? 1 : 0;
    boolean isOpen = transfer.isInDoubt && !transfer.isRefused && !transfer.isAborted;
    long most = transfer.isCommitted || isOpen ? 1 : 0;
    Invariant.check(
        values.getFirst().equals(values.getLast())
            && values.getFirst() >= least
            && values.getFirst() <= most,
        "a request takes effect once and as a whole: %s hold %s, expected %s to %s",
        transfer.accounts,
        values,
        least,
        most);
  }

  private void verifyUntouched(Account account) {
    Long value = read(account);
    Invariant.check(
        value == null || value == 0, "a request with a used id has written %s", account);
  }

  /// Returns the value of a key, 0 if it has none, or null if the read fails.
  private @Nullable Long read(Account account) {
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, BasicWorkload.TIMEOUT_NANOS);
    if (await(new Call.Get(account.table(), account.key(), terms))
        instanceof Reply.Read(Item item, _)) {
      return item == null ? 0 : Long.parseLong(item.single().value().asText());
    }
    return null;
  }
}
