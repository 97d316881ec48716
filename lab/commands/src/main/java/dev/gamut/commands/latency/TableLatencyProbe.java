package dev.gamut.commands.latency;

import dev.gamut.base.Text;
import dev.gamut.bench.mix.OperationMix;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.commands.bench.BenchmarkTableTarget;
import dev.gamut.commands.latency.TcpRoundTripProbe.Timed;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Member;
import dev.gamut.model.SessionToken;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.HdrHistogram.Histogram;

/// Gets and puts of tables, one at a time, at each level that their strategies offer.
///
/// All take turns several times, so that nodes that get quicker while they are compiled, and
/// neighbours on the machine, do the same to each. The first turns are not counted.
final class TableLatencyProbe implements AutoCloseable {
  private static final int ROUNDS = 6;
  private static final int ROUNDS_BEFORE = 2;
  private static final long BOUND_NANOS = 2_000_000_000L;
  private static final int VALUE_SIZE = 256;

  /// The calls of each operation between distant sites, after one that is not counted.
  private static final int DISTANT_CALLS = 9;

  private final TcpClient client;
  private final long timeoutNanos;
  private final BenchmarkTableTarget.Items items;
  private final Random random = new Random(1);
  private final List<Operation> operations = new ArrayList<>();
  private final List<BenchmarkTableTarget> targets = new ArrayList<>();

  private record Operation(
      String group, String name, Supplier<CompletableFuture<String>> begin, Histogram nanos) {}

  /// Returns a probe with so few items that they are all written in one round of requests.
  static TableLatencyProbe distant(TcpClient client, long timeoutNanos) {
    return new TableLatencyProbe(client, timeoutNanos, 64);
  }

  TableLatencyProbe(TcpClient client, long timeoutNanos) {
    this(client, timeoutNanos, 1_000);
  }

  private TableLatencyProbe(TcpClient client, long timeoutNanos, int itemCount) {
    this.items = new BenchmarkTableTarget.Items(itemCount, VALUE_SIZE);
    this.client = client;
    this.timeoutNanos = timeoutNanos;
  }

  /// @param group what the rows of this table stand under
  void add(String group, Table table) {
    BenchmarkTableTarget target = new BenchmarkTableTarget(client, table, items, timeoutNanos);
    targets.add(target);
    switch (table.spec().strategy()) {
      case CONSENSUS -> {
        ordered(group, target);
        put(group, "put, durable on a majority", target);
      }
      case SINGLE_LEADER -> {
        ordered(group, target);
        int copies = table.spec().acknowledgement().copies(table.spec().replicaCount());
        put(group, "put, durable on " + copies, target);
      }
      case MULTI_LEADER -> {
        int write = table.spec().quorums().write();
        get(group, "get, one replica", target, terms(Level.eventual(), 0));
        get(group, "get, quorum of its site", target, terms(Level.OF_TABLE, 0));
        put(group, "put, durable on " + write + " of its site", target);
      }
      case LEADERLESS -> {
        int read = table.spec().quorums().read();
        int write = table.spec().quorums().write();
        get(group, "get, one replica", target, terms(Level.OF_TABLE, 1));
        get(group, "get, quorum of " + read, target, terms(Level.OF_TABLE, 0));
        get(group, "get, linearizable", target, terms(Level.linearizable(), 0));
        put(group, "put, durable on " + write, target);
      }
      case LOCAL -> {
        get(group, "get", target, terms(Level.OF_TABLE, 0));
        put(group, "put, durable on one node", target);
      }
    }
  }

  /// The reads of a table whose leader orders its writes.
  private void ordered(String group, BenchmarkTableTarget target) {
    get(group, "get, eventual", target, terms(Level.eventual(), 0));
    get(group, "get, linearizable", target, terms(Level.linearizable(), 0));
    cached(group, target);
  }

  /// A get at each level that the table offers, by the level's name.
  void addLevels(Table table) {
    BenchmarkTableTarget target = new BenchmarkTableTarget(client, table, items, timeoutNanos);
    targets.add(target);
    for (Level.Kind kind : LevelOffer.levels(table.spec().strategy(), table.spec().quorums())) {
      long bound = kind == Level.Kind.BOUNDED ? BOUND_NANOS : 0;
      Level level = new Level(List.of(new Level.Rung(kind, bound, 0)));
      SessionMarks session = new SessionMarks(SessionToken.EMPTY);
      get(table.name(), kind.name().toLowerCase(Locale.ROOT), target, terms(level, 0).in(session));
    }
  }

  private ReadTerms terms(Level level, int quorum) {
    return new ReadTerms(level, false, quorum, timeoutNanos);
  }

  private void get(String group, String name, BenchmarkTableTarget target, ReadTerms terms) {
    add(group, name, () -> target.get(random.nextInt(items.count()), terms));
  }

  /// Nodes keep in memory what is read again and again.
  private void cached(String group, BenchmarkTableTarget target) {
    ReadTerms terms = terms(Level.linearizable(), 0);
    add(group, "get, the same key again", () -> target.get(0, terms));
  }

  private void put(String group, String name, BenchmarkTableTarget target) {
    add(group, name, () -> target.begin(0, OperationMix.Kind.PUT, random.nextInt(items.count())));
  }

  private void add(String group, String name, Supplier<CompletableFuture<String>> begin) {
    operations.add(new Operation(group, name, begin, new Histogram(Timed.HIGHEST_NANOS, 3)));
  }

  List<LatencyRow> measure(long forNanos) throws InterruptedException {
    for (BenchmarkTableTarget target : targets) {
      target.fill();
    }
    long turn = forNanos / ROUNDS / operations.size();
    for (int round = 0; round < ROUNDS; round++) {
      for (Operation operation : operations) {
        if (round == ROUNDS_BEFORE) {
          operation.nanos().reset();
        }
        OneCaller.repeat(operation.begin(), operation.nanos(), turn);
      }
    }
    return rows();
  }

  private List<LatencyRow> rows() {
    return operations.stream()
        .map(each -> LatencyRow.of(each.group(), each.name(), each.nanos(), null))
        .toList();
  }

  /// Measures the operations that cross sites concurrently, because they mostly wait for the
  /// network and taking turns would last minutes. The others would disturb each other, and take
  /// turns.
  ///
  /// @param unitNanos the round trip between sites
  /// @param forNanos the approximate duration of the operations that take turns
  List<LatencyRow> measureDistant(long unitNanos, long forNanos) throws InterruptedException {
    Parallel.each(targets, BenchmarkTableTarget::fill);
    Parallel.each(
        operations,
        operation -> {
          Thread.sleep(
              Duration.ofNanos(unitNanos * operations.indexOf(operation) / operations.size()));
          call(operation);
        });
    for (Operation operation : operations) {
      if (operation.nanos().getValueAtPercentile(50) < unitNanos / 2) {
        call(operation);
        OneCaller.repeat(operation.begin(), operation.nanos(), forNanos / operations.size());
      }
    }
    return rows();
  }

  /// Replaces the results of an operation with those of a few new calls.
  private static void call(Operation operation) throws InterruptedException {
    operation.nanos().reset();
    for (int call = 0; call <= DISTANT_CALLS; call++) {
      Parallel.checkInterrupt();
      long begun = System.nanoTime();
      String error = operation.begin().get().join();
      if (!error.isEmpty()) {
        throw failed(error);
      }
      if (call > 0) {
        operation.nanos().recordValue(Math.min(System.nanoTime() - begun, Timed.HIGHEST_NANOS));
      }
    }
  }

  private static CommandException failed(String error) {
    return CommandException.unavailable("an operation failed: " + error, "See `gamut status`.");
  }

  /// Removes the items that were written for the measurement.
  @Override
  public void close() {
    Parallel.uninterruptibly(targets, BenchmarkTableTarget::close);
  }

  /// Does the same operation again and again, each when the one before was answered. Like `gamut
  /// bench --clients 1`, it begins the next one in the thread that got the answer: to wake another
  /// would take longer than many operations.
  static final class OneCaller {
    private final Supplier<CompletableFuture<String>> operation;
    private final Histogram nanos;
    private final long until;
    private final CountDownLatch ended = new CountDownLatch(1);
    private String error = "";

    private OneCaller(Supplier<CompletableFuture<String>> operation, Histogram nanos, long until) {
      this.operation = operation;
      this.nanos = nanos;
      this.until = until;
    }

    /// @param operation completes with what kind of error it met, empty for none
    static void repeat(
        Supplier<CompletableFuture<String>> operation, Histogram nanos, long forNanos)
        throws InterruptedException {
      OneCaller caller = new OneCaller(operation, nanos, System.nanoTime() + forNanos);
      caller.next();
      try {
        caller.ended.await();
      } catch (InterruptedException early) {
        caller.ended.await(); // a short time; nothing is written after this has ended
        throw early;
      }
      if (!caller.error.isEmpty()) {
        throw failed(caller.error);
      }
    }

    private void next() {
      while (true) {
        long begun = System.nanoTime();
        if (begun - until >= 0 || !error.isEmpty()) {
          ended.countDown();
          return;
        }
        CompletableFuture<String> answer = operation.get();
        if (!answer.isDone()) {
          var _ =
              answer.whenComplete(
                  (met, failure) -> {
                    record(begun, failure == null ? met : failure.toString());
                    next();
                  });
          return;
        }
        boolean failed = answer.isCompletedExceptionally();
        record(begun, failed ? answer.exceptionNow().toString() : answer.join());
      }
    }

    private void record(long begun, String met) {
      error = met;
      nanos.recordValue(Math.min(System.nanoTime() - begun, Timed.HIGHEST_NANOS));
    }
  }

  /// A table of each strategy, with the defaults of `gamut table create`, until this is closed.
  static final class TemporaryTables {
    private final TcpClient client;
    private final long timeoutNanos;

    /// Those that may be there.
    private final List<String> names = new CopyOnWriteArrayList<>();

    private final List<Member> members;
    private final AtomicInteger count = new AtomicInteger();

    TemporaryTables(TcpClient client, List<Member> members, long timeoutNanos) {
      this.members = members;
      this.client = client;
      this.timeoutNanos = timeoutNanos;
    }

    /// Creates a table. Thread-safe.
    ///
    /// @param options changes the defaults
    Table create(StrategyKind kind, UnaryOperator<TableSpec> options) throws InterruptedException {
      String name =
          Text.format(
              "latency-%s-%x-%x-%d",
              kind.label(),
              ProcessHandle.current().pid(),
              System.nanoTime(),
              count.incrementAndGet());
      TableSpec open =
          switch (kind) {
            case CONSENSUS -> TableSpec.consensus(name);
            case SINGLE_LEADER -> TableSpec.singleLeader(name);
            case MULTI_LEADER -> TableSpec.multiLeader(name).lastWriterWins();
            case LEADERLESS -> TableSpec.leaderless(name).lastWriterWins();
            case LOCAL -> TableSpec.local(name);
          };
      names.add(name);
      Call create = new Call.CreateTable(options.apply(open).forMembers(members), timeoutNanos);
      // An interrupt must not end the wait, or the table could be created after it was dropped.
      Parallel.uninterruptibly(List.of(create), client::change);
      return Tables.find(client, name, timeoutNanos);
    }

    /// As far as that is possible: this is the end of a command that has its answer, or an error.
    void drop() {
      Parallel.uninterruptibly(
          names,
          name -> {
            Reply _ = client.ask(new Call.DropTable(name, timeoutNanos));
          });
    }
  }
}
