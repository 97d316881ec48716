package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counters that all replicas of a leaderless table add to.
///
/// What is added are powers of four, each once: so each digit of a sum, to base four, says how
/// often one of them counted. That is once if it was acknowledged, never if it was refused, and
/// otherwise at most once.
///
/// Some callers number what they add and send it again through any node, as over HTTP, and some of
/// their first attempts are on their way for so long that the write has been carried out since.
final class LeaderlessCounters {
  private static final String TABLE = "likes";
  private static final int ADDS_MAX = 31;
  private static final int ATTEMPTS_MAX = 5;
  private static final long PAUSE_NANOS_MAX = 300_000_000;
  private static final long LIFETIME_MILLIS = 600_000;
  private static final BigInteger FOUR = BigInteger.valueOf(4);

  private final TableSpec table;

  /// Whether a read sees all that was acknowledged before it.
  private final boolean isRegular;

  private final List<Counter> counters = new ArrayList<>();

  private static final class Counter {
    final Key key;
    final List<Add> adds = new ArrayList<>();

    Counter(Key key) {
      this.key = key;
    }

    Add next() {
      Add add = new Add(this, FOUR.pow(adds.size()));
      adds.add(add);
      return add;
    }

    /// What is wrong with a sum; null for nothing.
    ///
    /// @param known what must be in it
    @Nullable String fault(BigInteger sum, List<Add> known) {
      for (Add add : adds) {
        int times = sum.divide(add.amount).mod(FOUR).intValue();
        boolean isWrong = times > (add.isRefused() ? 0 : 1) || (times < 1 && known.contains(add));
        if (isWrong) {
          return Text.format(
              "a counter has each amount once: %s is %s to base 4, and has %s %d times, which was"
                  + " %s",
              key, sum.toString(4), add.amount.toString(4), times, add);
        }
      }
      return null;
    }

    List<Add> acknowledged() {
      return adds.stream().filter(add -> add.isAcknowledged).toList();
    }
  }

  /// An amount, and what its caller knows became of it.
  private static final class Add {
    final Counter counter;
    final BigInteger amount;
    boolean isAcknowledged;

    /// Whether an attempt is under way, or nobody knows what became of one.
    int open;

    Add(Counter counter, BigInteger amount) {
      this.counter = counter;
      this.amount = amount;
    }

    boolean isRefused() {
      return !isAcknowledged && open == 0;
    }

    @Override
    public String toString() {
      return isAcknowledged ? "acknowledged" : open == 0 ? "refused" : "left in doubt";
    }
  }

  /// @param like the load's table
  LeaderlessCounters(TableSpec like) {
    Quorums quorums =
        new Quorums(like.quorums().read(), like.quorums().write(), false, ConflictPolicy.COUNTER);
    TableSpec other = Load.another(TABLE, like.with(quorums));
    this.table = other;
    this.isRegular =
        quorums.isRegular(quorums.read(), other.replicaCount()) && !other.strategy().isOfSites();
    for (int i = 0; i < 3; i++) {
      begin();
    }
  }

  private void begin() {
    counters.add(new Counter(Key.of("k" + counters.size() % 4 + "-likes-" + counters.size())));
  }

  TableSpec table() {
    return table;
  }

  /// What is wrong with the sums in the end; null for nothing.
  ///
  /// @param held what all replicas hold, by place
  @Nullable String fault(Map<Bytes, Item> held) {
    for (Counter counter : counters) {
      Item item = held.get(counter.key.place(table.partitionBy()));
      BigInteger sum = item == null ? BigInteger.ZERO : sum(CounterTotal.shown(item));
      String fault = counter.fault(sum, counter.acknowledged());
      if (fault != null) {
        return fault;
      }
    }
    return null;
  }

  private static BigInteger sum(@Nullable Item shown) {
    return shown == null || shown.siblings().isEmpty()
        ? BigInteger.ZERO
        : new BigDecimal(shown.single().value().asText()).toBigIntegerExact();
  }

  private static void check(@Nullable String fault) {
    Invariant.check(fault == null, "%s", String.valueOf(fault));
  }

  /// Returns a reader that finds each acknowledged amount exactly once.
  MergedReader backups(LogicalProcess.Seat seat, RandomSource entropy) {
    return new MergedReader(seat, entropy, TABLE, this::backupCheck);
  }

  /// Returns the check of a backup that starts now.
  Consumer<Map<Key, Item>> backupCheck() {
    List<Add> known =
        counters.stream().flatMap(counter -> counter.acknowledged().stream()).toList();
    return items -> counters.forEach(each -> check(each.fault(sum(items.get(each.key)), known)));
  }

  /// One client's part.
  final class User extends LogicalProcess {
    private final List<ClientCore> nodes;

    /// For who numbers what it adds; null for others, and until it is granted.
    private Reply.@Nullable Granted client;

    private long last;

    /// @param nodes the clients that nodes have for their callers
    User(Seat seat, RandomSource entropy, List<ClientCore> nodes) {
      super(seat, entropy);
      this.nodes = nodes;
    }

    void begin() {
      script(
          () -> {
            create(table);
            takeTurns(PAUSE_NANOS_MAX, this::next);
          });
      nodes
          .getFirst()
          .submit(
              new Call.GrantClient(LIFETIME_MILLIS, Load.TIMEOUT_NANOS),
              reply -> client = reply instanceof Reply.Granted granted ? granted : null);
    }

    private void next() {
      int index = entropy.below(counters.size());
      Counter counter = counters.get(index);
      boolean isFull = counter.adds.size() >= ADDS_MAX;
      if (isFull && index >= counters.size() - 3) {
        LeaderlessCounters.this.begin();
      }
      Reply.Granted granted = client;
      if (isFull || entropy.chance(0.2)) {
        read(counter);
      } else if (granted == null || entropy.chance(0.4)) {
        Add add = counter.next();
        add.open++;
        submit(call(add), reply -> ended(add, reply));
      } else {
        new Numbered(counter.next(), granted, ++last).begin();
      }
    }

    private void read(Counter counter) {
      List<Add> known = isRegular ? counter.acknowledged() : List.of();
      if (get(TABLE, counter.key) instanceof Reply.Read(Item item, _)) {
        check(counter.fault(sum(item), known));
      }
    }

    private static Call call(Add add) {
      return new Call.Update(
          TABLE,
          add.counter.key,
          Change.add(new BigDecimal(add.amount)),
          new Condition.Always(),
          WriteTerms.within(Load.TIMEOUT_NANOS));
    }

    /// Whether it is known what became of an attempt.
    private static boolean ended(Add add, Reply reply) {
      if (reply instanceof Reply.Written(Outcome.Changed(_, List<String> numbers), _)) {
        add.open--;
        add.isAcknowledged = true;
        check(add.counter.fault(new BigInteger(numbers.getFirst()), List.of(add)));
        return true;
      }
      if (reply instanceof Reply.Failed) {
        add.open--;
      }
      return false;
    }

    /// An amount that its caller sends again until it hears that it was added, through any node.
    private final class Numbered {
      private final Add add;
      private final OperationId name;

      private final long begunNanos = load.nowNanos();
      private int attempts;

      Numbered(Add add, Reply.Granted client, long number) {
        this.add = add;
        this.name = new OperationId(client.client(), number, 1, client.expires());
      }

      void begin() {
        if (entropy.chance(0.2)) {
          long late = entropy.between(1, 6 * SECOND);
          add.open++;
          later(late, () -> send(AttemptAge.first(late)));
          later(entropy.between(1, SECOND), this::again);
        } else {
          add.open++;
          send(AttemptAge.first(0));
        }
      }

      private void again() {
        if (++attempts < ATTEMPTS_MAX) {
          add.open++;
          long age = load.nowNanos() - begunNanos;
          send(AttemptAge.repeated(age));
        }
      }

      private void send(AttemptAge age) {
        boolean[] isAnswered = {false};
        nodes
            .get(entropy.below(nodes.size()))
            .submit(
                new Call.Named(call(add), name, age),
                reply -> {
                  isAnswered[0] = true;
                  if (!ended(add, reply) || entropy.chance(0.1)) {
                    later(entropy.between(1, SECOND), this::again);
                  }
                });
        if (entropy.chance(0.3)) {
          later(
              entropy.between(1, SECOND),
              () -> {
                if (!isAnswered[0]) {
                  again();
                }
              });
        }
      }
    }
  }
}
