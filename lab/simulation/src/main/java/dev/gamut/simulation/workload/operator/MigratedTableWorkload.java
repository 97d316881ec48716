package dev.gamut.simulation.workload.operator;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.FormatMethod;
import dev.gamut.base.Frontier;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that two tables keep their data while [TableMigrator] converts them to every strategy:
/// `journeys` holds values, and `tallies` holds counters.
///
/// Each key has one writer, who therefore knows what it holds. A key is left alone once that is in
/// doubt, and looked at again in the end.
public final class MigratedTableWorkload {
  public static final String VALUES = "journeys";
  public static final String NUMBERS = "tallies";

  private static final long LIFETIME_MILLIS = 600_000;
  private static final long SHORT_LIFETIME_MILLIS = 10_000;

  /// Outlasts the run, whatever its clocks show.
  private static final long LONG_TTL_MILLIS = Duration.ofDays(3_000).toMillis();

  public final CutoverSignal cutovers = new CutoverSignal();
  private final SimulatedWorld world;
  private final RunParameters shape;

  /// The tables for which a multi-leader definition has been drawn.
  private final Set<String> multiLeaderTables = new HashSet<>();

  /// Whether one of those had last-writer-wins.
  private boolean hasLastWriterWinsSites;

  private int keyCount;
  private @Nullable String fault;

  /// What a key of `journeys` holds, as far as its writer knows.
  private static final class Expected {
    /// The acknowledged values that no later write has replaced; none after a delete.
    List<Item.Sibling> values = List.of();

    /// Whether a write may or may not have taken effect.
    boolean isInDoubt;

    /// Whether the last write was retried, so that its version can be any attempt's (guarantee 2).
    boolean wasRepeated;

    /// The values of puts that were retried after their acknowledgment. Under last-writer-wins,
    /// such a put can take the time of its retry in another site, and win again (guarantee 2).
    final Set<Value> retriedLater = new HashSet<>();
  }

  public MigratedTableWorkload(SimulatedWorld world, RunParameters shape) {
    this.world = world;
    this.shape = shape;
  }

  static boolean isOne(String table) {
    return table.equals(VALUES)
        || table.equals(NUMBERS)
        || NumberedTransfers.TABLES.contains(table);
  }

  public @Nullable String fault() {
    return fault;
  }

  @FormatMethod
  private void check(boolean holds, String format, Object... arguments) {
    if (!holds && fault == null) {
      fault = "a table that changes its strategy: " + Text.format(format, arguments);
    }
  }

  /// A table of any strategy that loses nothing under the faults of this run.
  TableSpec drawn(String name, RandomSource entropy) {
    List<TableSpec> kinds = new ArrayList<>();
    kinds.add(TableSpec.consensus(name));
    kinds.add(TableSpec.singleLeader(name).with(Acknowledgement.SYNC.orContinue()));
    if (NumberedTransfers.TABLES.contains(name)) {
      return partitioned(kinds.get(entropy.below(2)).withReplicas(shape.replicas()), entropy);
    }
    if (world.mix().rates().isEmpty()) {
      kinds.add(TableSpec.singleLeader(name).with(Acknowledgement.ASYNC));
    }
    TableSpec peers =
        shape.sites() > 1 && entropy.chance(0.5)
            ? TableSpec.multiLeader(name)
            : TableSpec.leaderless(name);
    kinds.addAll(
        name.equals(NUMBERS)
            ? List.of(peers.counters(), peers.counters())
            : List.of(peers, peers, peers.lastWriterWins(), peers.addWins()));
    TableSpec kind = kinds.get(entropy.below(kinds.size())).withReplicas(shape.replicas());
    if (shape.strategy() == StrategyKind.LOCAL && entropy.chance(0.3)) {
      kind = TableSpec.local(name);
    }
    if (kind.strategy().isOfSites()) {
      multiLeaderTables.add(name);
      hasLastWriterWinsSites |= kind.quorums().conflict() == ConflictPolicy.LAST_WRITER_WINS;
    }
    kind = name.equals(VALUES) ? kind.withChanges(Duration.ofDays(1)) : kind;
    return partitioned(kind, entropy);
  }

  private TableSpec partitioned(TableSpec kind, RandomSource entropy) {
    return entropy.chance(0.5)
        ? kind.withPartitions((int) entropy.between(1, 3))
        : kind.byRange(
                Stream.of("k1", "k2").filter(_ -> entropy.chance(0.5)).toArray(String[]::new))
            .forNodes(shape.nodes());
  }

  /// A key that nobody has written yet.
  Key keyOf(String writer, RandomSource entropy) {
    return Key.of("k" + entropy.below(3) + "-" + writer + "-" + keyCount++);
  }

  /// Returns whether a read must see every preceding write (guarantee 4, trade-off 2).
  private boolean areReadsRecent(String table) {
    return !multiLeaderTables.contains(table);
  }

  /// One who writes keys of its own.
  public abstract class Writer extends LogicalProcess {
    private final String name;
    private long sequence;
    private Reply.@Nullable Granted client;

    /// A numbered write that was acknowledged, and is sent again some time.
    private record Sent(Call write, OperationId id, long nanos) {}

    private @Nullable Sent sent;

    /// A write with the first client ID, which is retried long after that ID has expired.
    private @Nullable Sent expired;

    private boolean expiresEarly;
    private long grantedNanos;

    Writer(Seat seat, String name) {
      super(seat, world.entropy(name));
      this.name = name;
    }

    public final void begin(String table) {
      load.finalChecks.start(
          this,
          () -> {
            create(drawn(table, entropy));
            expiresEarly = table.equals(NUMBERS);
            requestId();
            cutovers.takeTurns(this, 100 * MILLI, this::next);
            sleep(6 * SECOND);
          },
          this::checkFinalState);
    }

    private void requestId() {
      long millis = expiresEarly ? SHORT_LIFETIME_MILLIS : LIFETIME_MILLIS;
      Reply reply = await(new Call.GrantClient(millis, BasicWorkload.TIMEOUT_NANOS));
      client = reply instanceof Reply.Granted granted ? granted : null;
      grantedNanos = load.nowNanos();
    }

    abstract void next();

    /// Returns why the check must be repeated, or null.
    abstract @Nullable String checkFinalState();

    final Key newKey() {
      sent = null;
      return keyOf(name, entropy);
    }

    /// Sends it, in some cases numbered, as callers over HTTP do.
    final Reply write(Call write) {
      if (expiresEarly && load.nowNanos() - grantedNanos > SHORT_LIFETIME_MILLIS * MILLI + SECOND) {
        expiresEarly = false;
        requestId();
      }
      Reply.Granted granted = client;
      if (granted == null || entropy.chance(expiresEarly ? 0.3 : 0.7)) {
        return await(write);
      }
      // Nothing below the one that may come again is asked for any more.
      Sent earlier = sent;
      long lowest = earlier == null ? sequence + 1 : earlier.id().sequence();
      sequence += entropy.chance(0.2) ? entropy.below(2 * SequenceWindow.RECENT) : 0;
      OperationId id = new OperationId(granted.client(), ++sequence, lowest, granted.expires());
      long nanos = load.nowNanos();
      Reply reply = await(new Call.Named(write, id, AttemptAge.first(0)));
      if (earlier == null && isDone(reply)) {
        sent = new Sent(write, id, nanos);
        expired = expiresEarly ? sent : expired;
      }
      return reply;
    }

    /// Sometimes sends an earlier write again, and returns it; otherwise returns null.
    @CanIgnoreReturnValue
    final @Nullable Call repeat() {
      Sent earlier = expired != null && !expiresEarly && entropy.chance(0.5) ? expired : sent;
      if (earlier != null && entropy.chance(0.2)) {
        sent = null;
        AttemptAge age = AttemptAge.repeated(load.nowNanos() - earlier.nanos());
        Reply reply = await(new Call.Named(earlier.write(), earlier.id(), age));
        check(
            !(reply instanceof Reply.Failed(Failure why)
                && why.reason() == Failure.Reason.OPERATION_ID_REUSED),
            "a retry of %s was taken for another write",
            earlier.write());
        return earlier.write();
      }
      return null;
    }

    static boolean isDone(Reply reply) {
      return reply instanceof Reply.Written(Outcome outcome, _) && outcome.written() != null;
    }
  }

  /// Adds 1 to a number of its own again and again.
  public final class Counter extends Writer {
    private Key key = newKey();
    private long least;
    private long most;

    public Counter(Seat seat, String name) {
      super(seat, name);
    }

    @Override
    void next() {
      Reply reply =
          write(
              new Call.Update(
                  NUMBERS,
                  key,
                  Change.add(1),
                  new Condition.Always(),
                  WriteTerms.within(BasicWorkload.TIMEOUT_NANOS)));
      least += isDone(reply) ? 1 : 0;
      most += reply instanceof Reply.Failed ? 0 : 1;
      repeat();
      boolean _ = readsAllIncrements();
      if (most > least && entropy.chance(0.2)) {
        key = newKey();
        least = 0;
        most = 0;
      }
    }

    private boolean readsAllIncrements() {
      if (!(get(NUMBERS, key) instanceof Reply.Read(Item item, _))) {
        return false;
      }
      long sum = item == null ? 0 : Long.parseLong(item.single().value().asText());
      check(
          sum <= most && (sum >= least || !areReadsRecent(NUMBERS)),
          "%s is %d after %d to %d additions",
          key,
          sum,
          least,
          most);
      return sum >= least;
    }

    @Override
    @Nullable String checkFinalState() {
      return readsAllIncrements() || least == 0
          ? null
          : Text.format("no read of %s includes its %d acknowledged increments", key, least);
    }
  }

  /// Replaces and deletes a value of its own, by what it has read of it.
  public final class Author extends Writer {
    private final Map<Key, Expected> own = new LinkedHashMap<>();
    private Key key = Key.of("none");
    private Expected held = new Expected();
    private int written;

    public Author(Seat seat, String name) {
      super(seat, name);
      leaveKey();
    }

    private void leaveKey() {
      key = newKey();
      held = new Expected();
      own.put(key, held);
    }

    @Override
    void next() {
      if (repeat() instanceof Call.Put put && hasLastWriterWinsSites) {
        held.retriedLater.add(put.value());
      }
      if (!(get(VALUES, key) instanceof Reply.Read(Item item, _))) {
        return;
      }
      boolean isAsExpected = isAsExpected(held, item);
      check(
          isAsExpected || !areReadsRecent(VALUES),
          "%s holds %s instead of %s",
          key,
          String.valueOf(item),
          held.values);
      if (!isAsExpected) {
        return;
      }
      if (entropy.chance(0.03)) {
        leaveKey();
        return;
      }
      // What was read is of the table as it was then.
      sleepUpTo(100 * MILLI);
      if (item != null && entropy.chance(0.03)) {
        putBeside();
      } else {
        replace(item);
      }
    }

    private void replace(@Nullable Item read) {
      // A multi-leader table rejects conditions, and a retried write can change its version.
      boolean isConditional =
          read != null && shape.sites() == 1 && !held.wasRepeated && entropy.chance(0.3);
      Condition condition =
          read == null
              ? new Condition.Seen(Context.NOTHING)
              : isConditional
                  ? new Condition.VersionIs(read.single().version())
                  : new Condition.Seen(Context.of(read));
      boolean deletes = read != null && entropy.chance(0.1);
      Item.Sibling done = write(deletes ? Value.TOMBSTONE : nextValue(), condition);
      if (done != null) {
        held.values = deletes ? List.of() : List.of(done);
      }
      // Where the last writer wins, a put that has not seen a delete may lose against it.
      if (held.isInDoubt || (deletes && done != null)) {
        leaveKey();
      }
    }

    private Value nextValue() {
      String padding = entropy.chance(0.05) ? "-".repeat(entropy.below(1_500)) : "";
      long ttlMillis = entropy.chance(0.2) ? LONG_TTL_MILLIS : 0;
      return Value.text("v" + ++written + padding).withTtl(ttlMillis);
    }

    /// Where siblings are kept, both values stay.
    private void putBeside() {
      List<Item.Sibling> before = held.values;
      Item.Sibling done = write(Value.text("beside" + ++written), new Condition.Always());
      held.isInDoubt = true;
      if (done != null
          && get(VALUES, key) instanceof Reply.Read(Item item, _)
          && item != null
          && item.siblings().size() == 2) {
        held.values = List.of(before.getFirst(), done);
        held.isInDoubt = false;
      }
      leaveKey();
    }

    /// Null unless it was acknowledged.
    private Item.@Nullable Sibling write(Value value, Condition condition) {
      WriteSendCounter attempts = new WriteSendCounter();
      WriteTerms terms = WriteTerms.within(BasicWorkload.TIMEOUT_NANOS).in(attempts);
      held.isInDoubt = true;
      Reply reply =
          write(
              value.isTombstone()
                  ? new Call.Delete(VALUES, key, condition, terms)
                  : new Call.Put(VALUES, key, value, condition, terms));
      check(
          !(reply instanceof Reply.Written(Outcome.Rejected _, _))
              && !(reply instanceof Reply.Failed(Failure why)
                  && why.reason() == Failure.Reason.BAD_REQUEST),
          "a write to %s with %s of its last value came to %s",
          key,
          condition,
          reply);
      held.isInDoubt = reply instanceof Reply.Written(Outcome.Unknown _, _);
      if (isDone(reply)) {
        held.wasRepeated = attempts.count > 1;
      }
      return reply instanceof Reply.Written(Outcome.Applied(Version version), _)
          ? new Item.Sibling(version, value)
          : null;
    }

    @Override
    @Nullable String checkFinalState() {
      own.entrySet()
          .removeIf(each -> each.getValue().isInDoubt || verify(each.getKey(), each.getValue()));
      // If nothing was written, the table may not exist.
      return own.isEmpty() || written == 0 ? null : "liveness: cannot read " + own.keySet();
    }

    /// Checks the final value of a key, and returns whether it could be read.
    private boolean verify(Key of, Expected last) {
      if (!(get(VALUES, of) instanceof Reply.Read(Item item, _))) {
        return false;
      }
      Set<Value> found = new HashSet<>(values(item));
      boolean hasSiblings = last.values.size() > 1;
      if (hasSiblings && !addLeftOver(of, found)) {
        return false;
      }
      boolean isRight =
          hasSiblings
              ? found.containsAll(values(new Item(last.values, Frontier.EMPTY)))
              : isAsExpected(last, item)
                  || (found.size() == 1 && last.retriedLater.containsAll(found));
      check(isRight, "in the end %s holds %s instead of %s", of, found, last.values);
      return true;
    }

    /// Adds the siblings of a key that copies have left over; false if they cannot be read.
    private boolean addLeftOver(Key of, Set<Value> found) {
      if (!(await(new Call.GetCatalog(BasicWorkload.TIMEOUT_NANOS))
          instanceof Reply.CatalogIs(Catalog catalog))) {
        return false;
      }
      for (Table table : catalog.userTables()) {
        if (table.name().startsWith(VALUES + "-siblings")) {
          if (!(get(table.name(), ItemConversion.leftOverKey(of, 1))
              instanceof Reply.Read(Item item, _))) {
            return false;
          }
          found.addAll(values(item));
        }
      }
      return true;
    }
  }

  private static List<Value> values(@Nullable Item item) {
    return item == null ? List.of() : item.live().stream().map(Item.Sibling::value).toList();
  }

  private static boolean isAsExpected(Expected expected, @Nullable Item item) {
    if (expected.values.isEmpty() || item == null) {
      return expected.values.isEmpty() && item == null;
    }
    Item.Sibling last = expected.values.getFirst();
    return values(item).equals(List.of(last.value()))
        && values(item).getFirst().ttlMillis() == last.value().ttlMillis()
        && (expected.wasRepeated || item.single().version().equals(last.version()));
  }
}
