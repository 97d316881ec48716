package dev.gamut.simulation.workload.transaction;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.transaction.Isolation;
import dev.gamut.checker.transaction.TransactionChecker;
import dev.gamut.checker.transaction.TransactionModel;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.KillableClient;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks the isolation and atomicity of transactions that all clients run over two tables.
///
/// They append numbers to lists, and what they read and wrote is judged as strictly serializable,
/// with plain reads and appends among them. New lists begin all the time, so that many find none.
/// And they move money between accounts: whoever reads all finds the same sum, and none below zero.
/// Some note that in a table that is dropped now and then, and whose partitions decide it.
public final class TransactionUsers {
  public static final List<String> TABLES = List.of("bank", "lists");
  public static final String BANK = TABLES.getFirst();
  private static final IndexSpec INDEX = new IndexSpec("by-money", List.of("money"));
  private static final String PASSING = "passing";
  private static final int ACCOUNTS = 4;
  private static final int LISTS = 3;
  private static final long MONEY = 10;

  /// Appends after which other lists are used.
  private static final int APPENDS_MAX = 12;

  private static final long PAUSE_NANOS_MAX = 250_000_000;
  private static final long THOUGHT_NANOS_MAX = 100_000_000;

  private final TableSpec like;
  private final History.Builder history = History.builder();
  private int transactions;
  private int appended;

  /// @param like the load's table
  public TransactionUsers(TableSpec like) {
    this.like = like;
  }

  /// What is wrong with all that was read and written; null for nothing.
  public @Nullable String fault() {
    try {
      ConsistencyVerdict judgement =
          TransactionChecker.check(
              history.build(), TransactionModel.LIST_APPEND, Isolation.STRICT_SERIALIZABLE);
      return judgement.answer() == ConsistencyVerdict.Answer.KEPT ? null : judgement.text(100);
    } catch (HistoryFormatException e) {
      throw new IllegalStateException(e);
    }
  }

  /// A list or an account.
  private record Place(String table, Key key) {
    @Override
    public String toString() {
      return table + "/" + key;
    }
  }

  /// Begins with a `k` and a digit, by which range tables are split.
  private static Place account(int number) {
    return new Place(BANK, Key.of("k" + number + "-account"));
  }

  private Place list(int number) {
    int generation = appended / APPENDS_MAX;
    return new Place(
        TABLES.get(number % TABLES.size()), Key.of("k" + number + "-list-" + generation));
  }

  /// Money moves in transactions, so at each moment all accounts together have what they began
  /// with.
  public static void checkMoney(List<Reply.Row> rows) {
    long sum = 0;
    int accounts = 0;
    for (Reply.Row row : rows) {
      if (row.key().partitionKey().toUtf8().endsWith("-account")) {
        accounts++;
        sum += numbers(row.item()).getFirst();
      }
    }
    Invariant.check(
        sum == accounts * MONEY,
        "each transaction is in a cut whole or not at all: %d accounts have %d",
        accounts,
        sum);
  }

  /// One client's part.
  public final class User extends LogicalProcess {
    /// Sends the commits, which are the only calls that leave a protocol unfinished.
    private final Supplier<ClientCore> client;

    public User(Seat seat, RandomSource entropy) {
      super(seat, entropy);
      client = KillableClient.of(seat, "transaction user");
    }

    public void begin() {
      script(
          () -> {
            TABLES.forEach(table -> create(BasicWorkload.another(table, like)));
            openAccounts();
            takeTurns(PAUSE_NANOS_MAX, this::next);
          });
    }

    /// Whoever is first opens an account.
    private void openAccounts() {
      Value money = Value.document("{\"money\":" + MONEY + "}");
      int number = 0;
      while (number < ACCOUNTS) {
        Condition absent = new Condition.Absent();
        Key key = account(number).key();
        Outcome outcome =
            outcome(await(new Call.Put(BANK, key, money, absent, BasicWorkload.TIMEOUT_NANOS)));
        boolean isOpen = outcome != null && !(outcome instanceof Outcome.Unknown);
        number += isOpen ? 1 : 0;
        sleep(PAUSE_NANOS_MAX / 10);
      }
    }

    private void next() {
      if (entropy.chance(0.03)) {
        alterIndex();
        return;
      }
      switch (entropy.below(10)) {
        case 0 -> transfer();
        case 1 -> {
          if (entropy.chance(0.2)) {
            renew();
          } else {
            transfer();
          }
        }
        case 2 -> audit();
        case 3 -> readPlainly(list(entropy.below(LISTS)));
        case 4 -> appendPlainly(list(entropy.below(LISTS)));
        default -> useLists();
      }
    }

    /// What a node derives from items must not change what becomes of a transaction, and nodes hear
    /// of an index at different times.
    private void alterIndex() {
      change(
          entropy.chance(0.5)
              ? new CatalogChange.CreateIndex(BANK, INDEX)
              : new CatalogChange.DropIndex(BANK, INDEX.name()));
    }

    // Accounts.

    /// Some follow each other while the other partitions are still told of the first.
    private void transfer() {
      do {
        int from = entropy.below(ACCOUNTS);
        int to = (from + 1 + entropy.below(ACCOUNTS - 1)) % ACCOUNTS;
        long amount = entropy.between(1, MONEY);
        List<Call.Part> parts = new ArrayList<>();
        if (entropy.chance(0.4)) {
          Key note = Key.of("k" + entropy.below(ACCOUNTS));
          Condition always = new Condition.Always();
          parts.add(
              Call.Part.of(new Call.Put(PASSING, note, Value.text("moved"), always, terms())));
        }
        parts.add(change(account(from), Change.add("money", -amount).atLeast(0)));
        parts.add(change(account(to), Change.add("money", amount)));
        commit(parts);
      } while (entropy.chance(0.3));
    }

    /// Drops a table whose transactions others may have yet to finish.
    private void renew() {
      await(new Call.DropTable(PASSING, BasicWorkload.TIMEOUT_NANOS));
      create(BasicWorkload.another(PASSING, like));
    }

    private void audit() {
      List<Place> accounts = new ArrayList<>();
      for (int i = 0; i < ACCOUNTS; i++) {
        accounts.add(account(i));
      }
      List<Item> found = readAll(accounts);
      if (found != null && commit(reads(accounts, found)) instanceof Outcome.Applied) {
        checkSum(found);
      }
    }

    private static void checkSum(List<Item> found) {
      long sum = 0;
      for (Item item : found) {
        long money = numbers(item).getFirst();
        Invariant.check(money >= 0, "no account is below zero: %d", money);
        sum += money;
      }
      Invariant.check(
          sum == ACCOUNTS * MONEY, "no money comes or goes: %d, not %d", sum, ACCOUNTS * MONEY);
    }

    // Lists.

    /// Reads some lists and appends to some of them, or to another one.
    private void useLists() {
      List<Place> lists = new ArrayList<>();
      for (int i = 0; i < LISTS; i++) {
        lists.add(list(i));
      }
      int reads = entropy.below(LISTS + 1);
      int appends = entropy.below(3);
      int first = entropy.below(LISTS);
      List<Place> read = new ArrayList<>();
      for (int i = 0; i < reads; i++) {
        read.add(lists.get((first + i) % LISTS));
      }
      List<Place> changed = new ArrayList<>();
      for (int i = 0; i < Math.max(appends, reads == 0 ? 1 : 0); i++) {
        changed.add(lists.get((first + reads + LISTS - 1 + i) % LISTS));
      }
      Recorded recorded = new Recorded(read, changed);
      List<Item> found = readAll(read);
      if (found == null) {
        recorded.ended(null, List.of());
        return;
      }
      List<Call.Part> parts = reads(read, found);
      for (int i = 0; i < changed.size(); i++) {
        Call.Update append = append(changed.get(i), recorded.numbers.get(i));
        int index = read.indexOf(changed.get(i));
        if (index < 0) {
          parts.add(Call.Part.of(append));
        } else {
          Condition seen = parts.get(index).read();
          parts.set(index, new Call.Part(append.table(), append.key(), seen, append));
        }
      }
      Outcome outcome = commit(parts);
      recorded.ended(outcome, found);
      if (outcome instanceof Outcome.Applied && !changed.isEmpty()) {
        // What is committed is there for whoever comes at once, locked or not.
        if (entropy.chance(0.5)) {
          readPlainly(changed.getLast());
        } else {
          appendPlainly(changed.getLast());
        }
      }
    }

    private void readPlainly(Place list) {
      Recorded recorded = new Recorded(List.of(list), List.of());
      List<Item> found = readAll(List.of(list));
      if (found == null) {
        recorded.ended(null, List.of());
      } else {
        recorded.ended(new Outcome.Applied(Version.NONE), found);
      }
    }

    private void appendPlainly(Place list) {
      Recorded recorded = new Recorded(List.of(), List.of(list));
      recorded.ended(outcome(await(append(list, recorded.numbers.getFirst()))), List.of());
    }

    private static Call.Update append(Place list, int number) {
      DocumentChange change = Change.append("list", number).orCreate("{}");
      return new Call.Update(list.table(), list.key(), change, new Condition.Always(), terms());
    }

    /// A transaction in the history: its reads, and then its appends.
    private final class Recorded {
      final List<Integer> numbers = new ArrayList<>();
      private final List<Place> read;
      private final List<Place> changed;
      private final History.Pending pending;

      Recorded(List<Place> read, List<Place> changed) {
        this.read = read;
        this.changed = changed;
        changed.forEach(_ -> numbers.add(++appended));
        pending = history.invoke(++transactions, load.nowNanos(), null, "txn", steps(List.of()));
      }

      private List<Object> steps(List<Item> found) {
        List<Object> steps = new ArrayList<>();
        for (int i = 0; i < read.size(); i++) {
          Object list = found.isEmpty() ? null : numbers(found.get(i));
          steps.add(Arrays.asList("r", read.get(i).toString(), list));
        }
        for (int i = 0; i < changed.size(); i++) {
          steps.add(List.of("append", changed.get(i).toString(), (long) numbers.get(i)));
        }
        return steps;
      }

      void ended(@Nullable Outcome outcome, List<Item> found) {
        long now = load.nowNanos();
        switch (outcome) {
          case Outcome.Applied _, Outcome.Changed _ -> pending.ok(steps(found), now);
          case Outcome.Unknown _ -> pending.info(now);
          case Outcome.Rejected _, Outcome.Impossible _, Outcome.Aborted _ ->
              pending.fail("refused", now);
          case null -> pending.fail("not done", now);
        }
      }
    }

    // What both do.

    private static Call.Part change(Place place, DocumentChange change) {
      Condition always = new Condition.Always();
      return Call.Part.of(new Call.Update(place.table(), place.key(), change, always, terms()));
    }

    /// Reads one after the other, so that others write meanwhile; null if one was not answered.
    private @Nullable List<Item> readAll(List<Place> places) {
      ReadTerms terms =
          ReadTerms.within(BasicWorkload.TIMEOUT_NANOS)
              .with(Level.LINEARIZABLE, BasicWorkload.TIMEOUT_NANOS);
      List<Item> found = new ArrayList<>();
      for (Place place : places) {
        if (!(await(new Call.Get(place.table(), place.key(), terms))
            instanceof Reply.Read(Item item, _))) {
          return null;
        }
        found.add(item == null ? Item.NOTHING : item);
      }
      return found;
    }

    /// What was read, as parts of a transaction that says that it still holds.
    private static List<Call.Part> reads(List<Place> places, List<Item> found) {
      List<Call.Part> parts = new ArrayList<>();
      for (int i = 0; i < places.size(); i++) {
        Item item = found.get(i);
        Condition read =
            item.isNothing()
                ? new Condition.Absent()
                : new Condition.VersionIs(item.single().version());
        parts.add(new Call.Part(places.get(i).table(), places.get(i).key(), read, null));
      }
      return parts;
    }

    /// At once, or after a while in which others write what was read.
    private @Nullable Outcome commit(List<Call.Part> parts) {
      sleep(entropy.chance(0.3) ? entropy.between(1, THOUGHT_NANOS_MAX) : 0);
      return outcome(await(client.get(), new Call.Transact(parts, terms())));
    }

    private static WriteTerms terms() {
      return WriteTerms.within(BasicWorkload.TIMEOUT_NANOS);
    }
  }

  /// Null for a call that was certainly not carried out.
  private static @Nullable Outcome outcome(Reply reply) {
    return reply instanceof Reply.Written(Outcome outcome, _) ? outcome : null;
  }

  /// All numbers of a document, in their order.
  private static List<Long> numbers(Item item) {
    if (item.isNothing()) {
      return List.of();
    }
    return Arrays.stream(item.single().value().asText().split("[^-0-9]+"))
        .filter(text -> !text.isEmpty())
        .map(Long::parseLong)
        .toList();
  }
}
