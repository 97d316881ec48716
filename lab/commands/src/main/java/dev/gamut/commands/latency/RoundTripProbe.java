package dev.gamut.commands.latency;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.commands.latency.RoundTripTable.Operation;
import dev.gamut.commands.latency.RoundTripTable.Row;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.Value;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;
import java.time.Duration;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures the operations of one table in each of its partitions, because latency depends on the
/// site of the partition's leader.
///
/// The partitions are measured concurrently, so the duration does not grow with their number. Their
/// calls start at intervals over one round trip, so that they do not queue for a CPU or disk. Each
/// transaction and conditional put has its own keys, because a key remains contended for a round
/// trip after the response.
final class RoundTripProbe implements AutoCloseable {
  /// The calls of each operation in each partition. Their median ignores a cold first one.
  static final int CALLS = 3;

  /// The gets of one partition that are in flight together.
  private static final int CONCURRENT_GETS = 4;

  /// One key for single operations, and two for each call of the two kinds of transaction.
  private static final int KEYS = 1 + 2 * 2 * CALLS;

  private static final Value VALUE = Value.text(ProbeKeys.MARK);
  private static final Condition ALWAYS = new Condition.Always();

  private final TcpClient client;
  private final SiteDistances distances;
  private final long timeoutNanos;
  private final String group;
  private final TableSpec spec;
  private final List<ProbeKeys> partitions;

  /// The partitions of a second table for transactions; empty if there is none.
  private final List<ProbeKeys> others;

  /// Prepares a measurement; nothing is written yet.
  ///
  /// @param tables the table to measure, and optionally a temporary one for its transactions
  RoundTripProbe(
      TcpClient client,
      SiteDistances distances,
      long timeoutNanos,
      String group,
      List<Table> tables) {
    this.client = client;
    this.distances = distances;
    this.timeoutNanos = timeoutNanos;
    this.group = group;
    this.spec = tables.getFirst().spec();
    int keys = TransactionTables.fault(spec) == null ? KEYS : 1 + CALLS;
    this.partitions = ProbeKeys.of(tables.getFirst(), distances.site(), keys);
    this.others =
        tables.size() == 1 ? List.of() : ProbeKeys.of(tables.getLast(), distances.site(), keys);
  }

  String group() {
    return group;
  }

  /// Returns whether the table supports an operation, and has a row for it.
  boolean accepts(Operation operation) {
    boolean isOrdered = spec.strategy().ordersWrites();
    return switch (operation) {
      case PUT -> !spec.quorums().conditionalOnly();
      case CONDITIONAL_PUT ->
          !isOrdered && admits(RequestShape.Kind.PUT, RequestShape.Guard.CONDITION, Level.OF_TABLE);
      case GET -> !isOrdered && !spec.quorums().conditionalOnly();
      case LINEARIZABLE_GET ->
          admits(RequestShape.Kind.GET, RequestShape.Guard.NONE, Level.linearizable());
      case CONCURRENT_GETS -> SiteAdvice.hasLeaders(spec);
      case TRANSACTION, READ_AND_TRANSACTION -> TransactionTables.fault(spec) == null;
      case LOCK -> false;
    };
  }

  private boolean admits(RequestShape.Kind kind, RequestShape.Guard guard, Level level) {
    return RequestRules.admit(RequestShape.of(kind, guard, level, 0), spec) == null;
  }

  /// Writes the items, so that reads and conditions find them.
  void fill() throws InterruptedException {
    Condition condition = spec.quorums().conditionalOnly() ? new Condition.Absent() : ALWAYS;
    Parallel.each(
        Stream.concat(partitions.stream(), others.stream())
            .flatMap(each -> each.keys().stream().map(key -> put(each, key, condition)))
            .toList(),
        this::write);
  }

  Row measure(Operation operation) throws InterruptedException {
    DoubleSummaryStatistics nanos =
        Parallel.map(indexes(partitions.size()), index -> ofPartition(operation, index)).stream()
            .mapToDouble(Double::doubleValue)
            .summaryStatistics();
    double limit =
        partitions.stream()
            .mapToDouble(each -> distances.limit(each.partition().replicas(), needed(operation)))
            .average()
            .orElse(0);
    boolean isRead =
        operation == Operation.LINEARIZABLE_GET || operation == Operation.CONCURRENT_GETS;
    return new Row(
        group,
        operation,
        name(operation),
        nanos.getAverage(),
        nanos.getMin(),
        nanos.getMax(),
        limit,
        isRead && limit > 0 && SiteAdvice.hasLeaders(spec) && !SiteAdvice.hasLease(spec));
  }

  private String name(Operation operation) {
    if (operation == Operation.READ_AND_TRANSACTION) {
      return "the same after reading one item";
    }
    if (operation != Operation.TRANSACTION) {
      return operation.label();
    }
    if (!others.isEmpty()) {
      return "transaction over two tables";
    }
    return partitions.size() > 1
        ? "transaction over two partitions"
        : "transaction in one partition";
  }

  /// Returns the number of replicas that must respond to an operation.
  private int needed(Operation operation) {
    int majority = spec.replicaCount() / 2 + 1;
    int copies =
        switch (spec.strategy()) {
          case CONSENSUS, LOCAL -> majority;
          case SINGLE_LEADER -> spec.acknowledgement().copies(spec.replicaCount());
          case LEADERLESS, MULTI_LEADER -> spec.quorums().write();
        };
    return switch (operation) {
      case PUT, TRANSACTION, READ_AND_TRANSACTION -> copies;
      case GET -> spec.quorums().read();
      case CONDITIONAL_PUT, LOCK -> majority;
      case LINEARIZABLE_GET, CONCURRENT_GETS -> SiteAdvice.hasLease(spec) ? 0 : majority;
    };
  }

  private double ofPartition(Operation operation, int index) throws InterruptedException {
    Thread.sleep(Duration.ofNanos(distances.unitNanos() * index / partitions.size()));
    double[] nanos = new double[CALLS];
    for (int call = 0; call < CALLS; call++) {
      Parallel.checkInterrupt();
      nanos[call] = nanos(operation, index, call);
    }
    return median(nanos);
  }

  static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private double nanos(Operation operation, int index, int call) throws InterruptedException {
    ProbeKeys partition = partitions.get(index);
    Key key = partition.keys().getFirst();
    return switch (operation) {
      case PUT -> time(() -> write(put(partition, key, ALWAYS)));
      case CONDITIONAL_PUT ->
          time(
              () -> write(put(partition, partition.keys().get(1 + call), new Condition.Present())));
      case GET ->
          timeGet(key, new ReadTerms(Level.OF_TABLE, false, spec.quorums().read(), timeoutNanos));
      case LINEARIZABLE_GET -> timeGet(key, linearizable());
      case CONCURRENT_GETS -> concurrentGets(key);
      case TRANSACTION -> time(() -> transact(index, call, false));
      case READ_AND_TRANSACTION -> time(() -> transact(index, CALLS + call, true));
      case LOCK -> throw new IllegalArgumentException("locks are not an operation of a table");
    };
  }

  /// Returns the mean latency of gets that each start while the earlier ones are in flight.
  private double concurrentGets(Key key) throws InterruptedException {
    List<Double> nanos =
        Parallel.map(
            indexes(CONCURRENT_GETS),
            i -> {
              Thread.sleep(Duration.ofNanos(distances.unitNanos() * i / CONCURRENT_GETS));
              return timeGet(key, linearizable());
            });
    return nanos.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
  }

  /// Writes one item in a partition, and one in another table or else in the next partition.
  ///
  /// @param number distinguishes the transactions that start in this partition
  private void transact(int index, int number, boolean readsFirst) {
    List<ProbeKeys> candidates = others.isEmpty() ? partitions : others;
    ProbeKeys first = partitions.get(index);
    ProbeKeys second = candidates.get((index + 1) % candidates.size());
    Key one = first.keys().get(1 + 2 * number);
    Key two = second.keys().get(2 + 2 * number);
    Condition read = ALWAYS;
    if (readsFirst) {
      Item item = get(one, linearizable()).item();
      read =
          item == null ? new Condition.Absent() : new Condition.VersionIs(item.single().version());
    }
    List<Call.Part> parts =
        List.of(
            new Call.Part(first.table().name(), one, read, put(first, one, ALWAYS)),
            new Call.Part(second.table().name(), two, ALWAYS, put(second, two, ALWAYS)));
    write(new Call.Transact(parts, WriteTerms.within(timeoutNanos)));
  }

  static double time(Runnable operation) {
    long begun = System.nanoTime();
    operation.run();
    return (double) (System.nanoTime() - begun);
  }

  private double timeGet(Key key, ReadTerms terms) {
    return time(
        () -> {
          var _ = get(key, terms);
        });
  }

  private ReadTerms linearizable() {
    return new ReadTerms(Level.linearizable(), false, timeoutNanos);
  }

  private Call.Put put(ProbeKeys partition, Key key, Condition condition) {
    return new Call.Put(partition.table().name(), key, VALUE, condition, timeoutNanos);
  }

  private Reply.Read get(Key key, ReadTerms terms) {
    Reply reply = client.submit(new Call.Get(spec.name(), key, terms)).join();
    if (reply instanceof Reply.Read read) {
      return read;
    }
    throw Replies.unexpected(reply);
  }

  /// Waits for a write even if the thread is interrupted. Ignores an unsatisfied condition.
  private void write(Call call) {
    Reply reply = client.submit(call).join();
    if (!(reply instanceof Reply.Written(Outcome outcome, _))) {
      throw Replies.unexpected(reply);
    }
    if (!(outcome instanceof Outcome.Applied || outcome instanceof Outcome.Rejected)) {
      throw CommandException.unavailable(
          "a write to table " + spec.name() + " timed out or was aborted", "See `gamut status`.");
    }
  }

  private static List<Integer> indexes(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /// Removes the items of the measured table.
  @Override
  public void close() {
    Condition condition = spec.quorums().conditionalOnly() ? new Condition.Present() : ALWAYS;
    WriteTerms terms = WriteTerms.within(timeoutNanos);
    try {
      Parallel.uninterruptibly(
          partitions.stream().flatMap(each -> each.keys().stream()).toList(),
          key -> write(new Call.Delete(spec.name(), key, condition, terms)));
    } catch (CommandException failure) {
      throw CommandException.refused(
          "cannot remove the measurement's items from table " + spec.name() + ": " + failure.text(),
          "Their keys contain '"
              + ProbeKeys.MARK.strip()
              + "'. Run the command again when `gamut status` reports no problem.");
    }
  }
}
