package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Follows the changes of a table where each replica has its own, and keeps what every key held
/// last. Stops now and then and goes on, sometimes as if the replica that it read were gone.
/// Whatever it missed or read twice: in the end it has what the replicas have. It also writes items
/// that nobody writes again, so that no later change hides one that was left out.
final class LeaderlessFollower extends LogicalProcess {
  private static final long WAIT_NANOS = SECOND / 2;
  private static final long PAUSE_NANOS_MAX = 3 * SECOND;

  private static final String ONCE = "-once-";

  /// No replica is called so.
  private static final long NOBODY = 1L << 40;

  private final TableSpec table;
  private final Map<Bytes, Item> known = new HashMap<>();
  private ChangePosition position;
  private ChangeReader reader;

  /// Whether it has heard of every item that there is.
  private boolean isFromStart;

  /// Items that it has written since it began to read: it hears of each.
  private final Set<Bytes> once = new TreeSet<>();

  /// Counts how often it has begun to read, or lost its place; even while it has none.
  private int begun;

  LeaderlessFollower(Seat seat, TableSpec table, RandomSource entropy) {
    super(seat, entropy);
    this.table = table;
    this.position = entropy.chance(0.5) ? ChangePosition.START : ChangePosition.NOW;
    this.isFromStart = position.equals(ChangePosition.START) && table.changesMillis() > 3_600_000;
    this.reader = follow(table.name(), position);
  }

  void begin() {
    script(this::read);
    script(this::write);
  }

  private void write() {
    int number = 0;
    while (true) {
      if (load.created()) {
        writeOnce(number++);
      }
      if (!load.isRunning()) {
        return;
      }
      sleepUpTo(SECOND);
    }
  }

  /// Begins with a `k` and a digit, by which range tables are split.
  private void writeOnce(int number) {
    Key key =
        Key.of(
            Text.format("k%d%s%s-%d", number % 10, ONCE, seat.process().machine().name(), number));
    Value value = IndexUser.valueOf(load.nextText(entropy));
    int reading = begun;
    Condition always = new Condition.Always();
    if (await(new Call.Put(table.name(), key, value, always, Load.TIMEOUT_NANOS))
            instanceof Reply.Written(Outcome.Applied _, _)
        && reading % 2 == 1
        && reading == begun) {
      once.add(key.place(table.partitionBy()));
    }
  }

  private void read() {
    while (true) {
      answered(await(answer -> reader.next(WAIT_NANOS, answer)));
    }
  }

  private void answered(Reply reply) {
    switch (reply) {
      case Reply.Changes(List<TableChange> changes, ChangePosition next, _) -> {
        boolean stops = load.isRunning() && entropy.chance(0.1);
        int taken = stops ? entropy.below(changes.size() + 1) : changes.size();
        changes.subList(0, taken).forEach(this::take);
        if (taken == changes.size()) {
          position = next;
        }
        // One that stops before its first change begins again with what is new then.
        begun += begun % 2 == 0 && position.kind() == ChangePosition.Kind.OF_TABLE ? 1 : 0;
        if (stops) {
          reader.close();
          position = elsewhere(ChangePosition.parse(position.toString()));
          sleepUpTo(PAUSE_NANOS_MAX);
          reader = follow(table.name(), position);
        }
      }
      case Reply.ChangesGone _ -> {
        // What it missed it would read from the table.
        known.clear();
        once.clear();
        begun += begun % 2;
        isFromStart = false;
        position = ChangePosition.START;
        reader = follow(table.name(), position);
        sleep(SECOND / 10);
      }
      default -> {
        // The table is not there yet, perhaps.
        reader = follow(table.name(), position);
        sleep(SECOND / 10);
      }
    }
  }

  private void take(TableChange change) {
    Item after = change.after();
    known.put(change.key().place(table.partitionBy()), after == null ? Item.NOTHING : after);
    position = change.position();
  }

  /// Half of the time the same position, but of a replica that is not there any more.
  private ChangePosition elsewhere(ChangePosition from) {
    if (from.kind() != ChangePosition.Kind.OF_TABLE || entropy.chance(0.5)) {
      return from;
    }
    var partitions = new TreeMap<>(from.partitions());
    partitions.replaceAll((_, each) -> ofNobody(each));
    return ChangePosition.of(from.table(), partitions);
  }

  private static Bytes ofNobody(Bytes position) {
    try {
      PartitionPosition there = PartitionPosition.read(position);
      return new PartitionPosition(there.index(), there.records(), NOBODY, there.seen()).encode();
    } catch (MalformedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// What it knows otherwise than replicas that agree; null for nothing.
  @Nullable String fault(Map<Bytes, Item> held, boolean mayLoseDisks) {
    Set<Bytes> keys = new TreeSet<>(known.keySet());
    keys.addAll(once);
    if (isFromStart) {
      keys.addAll(held.keySet());
    }
    long now = seat.process().clock().wall().latestMillis();
    for (Bytes key : keys) {
      Item there = held.getOrDefault(key, Item.NOTHING);
      if (mayLoseDisks && there.isNothing() && !once.contains(key) && isOnce(key)) {
        // The write was not acknowledged, and may have had a single copy (trade-offs 5 and 6).
        continue;
      }
      List<Item.Sibling> last = values(known.getOrDefault(key, Item.NOTHING), now);
      if (!last.equals(values(table.quorums().conflict().shown(there), now))) {
        return Text.format(
            "change feed: the last change of %s left %s, and the replicas hold %s",
            keyAt(key), last, there);
      }
    }
    return null;
  }

  private Key keyAt(Bytes place) {
    try {
      return Key.atPlace(table.partitionBy(), place);
    } catch (MalformedException e) {
      throw new IllegalStateException(e);
    }
  }

  private boolean isOnce(Bytes place) {
    return keyAt(place).partitionKey().toUtf8().contains(ONCE);
  }

  private static List<Item.Sibling> values(Item item, long now) {
    return item.at(now).live().stream()
        .map(sibling -> new Item.Sibling(sibling.version(), sibling.value()))
        .toList();
  }
}
