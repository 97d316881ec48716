package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.world.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Items that expire, each written again and again by one client: with other times to live, as
/// often as not at the moment when the last value goes, and deleted; while all clients read them.
/// Attempts that were held up arrive when what replaced them has expired.
///
/// What a read shows is never older than the last write that was acknowledged before it began, nor
/// past its time; and what has time left is there. Where clocks are wrong nobody can say when a
/// time is up: then only the order is judged, and on last-writer-wins tables nothing. Of
/// multi-leader tables only that is judged: who reads in another site may see something older.
final class ExpiringItems {
  private static final String TABLE = "expiring";
  private static final int KEYS_OF_CLIENT = 2;

  /// The time to live of a delete.
  private static final long DELETED = -1;

  /// Clocks of different nodes tell when an item is written and when it is gone, to a fifth of a
  /// second each; and a node asks others for theirs at its start only.
  private static final long TOLERANCE_MILLIS = 1_000;

  private final SimulatedWorld world;
  private final TableSpec table;
  private final List<Written> keys = new ArrayList<>();

  /// @param like the load's table
  ExpiringItems(SimulatedWorld world, TableSpec like) {
    this.world = world;
    this.table = Load.another(TABLE, like).withTtl(Duration.ofSeconds(3));
  }

  /// What its only writer knows of a key.
  private static final class Written {
    final Key key;

    /// The last write that was acknowledged; null before the first, and after one of which nobody
    /// knows what became.
    @Nullable Version last;

    /// When its value is gone, by the clock that stamped it; 0 for a delete.
    long deadlineMillis;

    /// Whether a write is under way, or may take effect yet.
    boolean isOpen;

    /// What acknowledged writes say they replaced.
    final Set<Version> superseded = new HashSet<>();

    Written(String key) {
      this.key = Key.of(key);
    }
  }

  /// One that runs too fast is a second ahead after a while, and where the network is split too few
  /// others say so.
  private boolean areClocksRight() {
    return !world.mix().hasWrongClocks() && world.mix().rate(FaultKind.CLOCK_DRIFTED) == 0;
  }

  private boolean isByTime() {
    return !table.strategy().ordersWrites()
        && table.quorums().conflict() == ConflictPolicy.LAST_WRITER_WINS;
  }

  private boolean isJudged() {
    return table.strategy().ordersWrites()
        || (table.quorums().isRegular(table.quorums().read(), table.replicaCount())
            && !table.strategy().isOfSites()
            && (areClocksRight() || !isByTime()));
  }

  /// Where the last writer wins, one whose node's clock is a little behind may lose at once against
  /// what it replaces.
  private boolean hasWon(Version written, @Nullable Version before) {
    return before == null || !isByTime() || written.time().compareTo(before.time()) > 0;
  }

  /// One client's part.
  final class User extends LogicalProcess {
    private int count;

    User(Seat seat, RandomSource entropy) {
      super(seat, entropy);
    }

    void begin() {
      script(this::use);
    }

    private void use() {
      while (load.isRunning() && !create(table)) {
        sleepUpTo(SECOND);
      }
      for (int i = 0; i < KEYS_OF_CLIENT; i++) {
        int slot = i;
        script(() -> write(slot));
      }
      sleepUpTo(SECOND);
      while (load.isRunning()) {
        if (!keys.isEmpty()) {
          read();
        }
        sleepUpTo(SECOND / 5);
      }
    }

    /// Replaces what it finds; another key after a write that may take effect at any time.
    private void write(int slot) {
      Written key = null;
      boolean races = false;
      sleepUpTo(SECOND);
      while (load.isRunning()) {
        key = key == null || key.isOpen ? newKey(slot) : key;
        Item found = null;
        if (races) {
          readSoon(key);
        } else if (get(TABLE, key.key) instanceof Reply.Read(Item item, _)) {
          found = item;
        }
        races = false;
        long ttl = entropy.chance(0.15) ? DELETED : drawTtl();
        key.isOpen = true;
        if (load.isRunning()) {
          ended(key, found, await(write(key.key, condition(found), ttl)), ttl);
          boolean isSoonGone = ttl > 0 && ttl <= 1_000;
          if (isSoonGone && entropy.chance(0.6)) {
            races = table.strategy().ordersWrites() && entropy.chance(0.5);
            sleep((ttl + (races ? entropy.between(0, 20) : entropy.between(-100, 300))) * MILLI);
          } else {
            sleepUpTo(2 * SECOND);
          }
        }
      }
    }

    /// Reads a key while its next write is in flight. A read that finds the previous value expired
    /// requests its deletion, which then races with the write.
    private void readSoon(Written key) {
      script(
          () -> {
            sleepUpTo(MILLI << entropy.below(3));
            read(key);
          });
    }

    private Written newKey(int slot) {
      String client = seat.process().machine().name();
      Written next = new Written(Text.format("x-%s-%d-%d", client, slot, ++count));
      keys.add(next);
      return next;
    }

    private long drawTtl() {
      return switch (entropy.below(4)) {
        case 0 -> entropy.between(4_000, 20_000);
        case 1 -> table.ttlMillis();
        default -> entropy.between(100, 1_000);
      };
    }

    private Condition condition(@Nullable Item found) {
      return found == null || table.strategy().ordersWrites()
          ? new Condition.Always()
          : new Condition.Seen(Context.of(found));
    }

    private Call write(Key key, Condition condition, long ttl) {
      if (ttl == DELETED) {
        return new Call.Delete(TABLE, key, condition, Load.TIMEOUT_NANOS);
      }
      Value value = Value.text("for " + ttl);
      Value kept = ttl == table.ttlMillis() ? value : value.expiringAfter(Duration.ofMillis(ttl));
      return new Call.Put(TABLE, key, kept, condition, Load.TIMEOUT_NANOS);
    }

    private void ended(Written key, @Nullable Item found, Reply reply, long ttl) {
      if (reply instanceof Reply.Written(Outcome.Applied(Version version), _)
          && hasWon(version, key.last)) {
        key.last = version;
        key.deadlineMillis = ttl == DELETED ? 0 : version.time().millis() + ttl;
        if (found != null) {
          found.siblings().forEach(each -> key.superseded.add(each.version()));
        }
      }
      key.isOpen = reply instanceof Reply.Written(Outcome.Unknown _, _);
    }

    private void read() {
      // The latest of all clients, and some that nobody writes any more.
      int back = Math.min(keys.size(), entropy.chance(0.8) ? 6 : 20);
      read(keys.get(keys.size() - 1 - entropy.below(back)));
    }

    private void read(Written key) {
      Expected expected = new Expected(key, world.wallMillis());
      if (get(TABLE, key.key) instanceof Reply.Read(Item item, _)) {
        expected.judge(item == null ? Item.NOTHING : item);
      }
    }
  }

  /// What a read that begins now has to show.
  private final class Expected {
    private final Written key;
    private final long begunMillis;
    private final @Nullable Version last;
    private final long deadlineMillis;
    private final boolean isOpen;
    private final Set<Version> superseded;

    Expected(Written key, long begunMillis) {
      this.key = key;
      this.begunMillis = begunMillis;
      this.last = key.last;
      this.deadlineMillis = key.deadlineMillis;
      this.isOpen = key.isOpen;
      this.superseded = Set.copyOf(key.superseded);
    }

    void judge(Item found) {
      if (areClocksRight()) {
        Invariant.check(
            found.siblings().isEmpty() || found.deadlineMillis() > begunMillis - TOLERANCE_MILLIS,
            "an item whose time is up is not returned: at %d ms %s holds %s",
            begunMillis,
            key.key,
            found);
      }
      Version least = last;
      if (least == null || !isJudged()) {
        return;
      }
      for (Item.Sibling each : found.siblings()) {
        Invariant.check(
            !isBefore(each.version(), least),
            "what was replaced does not come back: %s holds %s, after %s was acknowledged",
            key.key,
            found,
            least);
      }
      boolean isUntouched = !isOpen && !key.isOpen && least.equals(key.last);
      boolean isDue = deadlineMillis > world.wallMillis() + TOLERANCE_MILLIS;
      Invariant.check(
          !isUntouched || !isDue || !areClocksRight() || !found.siblings().isEmpty(),
          "an item is there until its time is up: at %d ms nothing is at %s, where %s was to last"
              + " until %d ms",
          world.wallMillis(),
          key.key,
          least,
          deadlineMillis);
    }

    private boolean isBefore(Version shown, Version least) {
      if (table.strategy().ordersWrites()) {
        return LogOrder.INSTANCE.compare(shown, least) < 0;
      }
      return isByTime() ? shown.time().compareTo(least.time()) < 0 : superseded.contains(shown);
    }
  }
}
