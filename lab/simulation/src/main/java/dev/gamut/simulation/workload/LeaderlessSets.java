package dev.gamut.simulation.workload;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.invariant.LeaderlessWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sets of another leaderless table, whose adds win: all clients add and remove the same elements.
/// Some remove what they read a while ago.
///
/// An element that somebody added is there, unless a removal may have seen that. One is gone in the
/// end when a removal saw all that was added.
final class LeaderlessSets {
  private static final String TABLE = "sets";
  private static final int SETS = 2;
  private static final int ELEMENTS = 3;
  private static final long PAUSE_NANOS_MAX = 400_000_000;
  private static final Value ELEMENT = Value.bytes(Bytes.EMPTY);

  private final TableSpec table;

  /// Whether a read sees all that was acknowledged before it, wherever.
  private final boolean isRegular;

  private final List<Element> elements = new ArrayList<>();

  /// Numbers what happens, in its order.
  private long events;

  private static final class Element {
    final Key key;
    final List<Step> adds = new ArrayList<>();
    final List<Step> removals = new ArrayList<>();

    Element(Key key) {
      this.key = key;
    }

    /// An add that no removal can have seen, acknowledged before an event; null for none.
    @Nullable Step unseen(long before) {
      for (Step add : adds) {
        if (add.ended < before
            && removals.stream().allMatch(each -> each.isRefused || each.seen < add.begun)) {
          return add;
        }
      }
      return null;
    }

    /// An acknowledged removal that must have seen every add; null for none.
    @Nullable Step ofAll() {
      for (Step removal : removals) {
        if (removal.ended != Step.NEVER
            && adds.stream().allMatch(add -> add.isRefused || add.ended < removal.begun)) {
          return removal;
        }
      }
      return null;
    }
  }

  /// An add or a removal.
  private static final class Step {
    static final long NEVER = Long.MAX_VALUE;

    /// When it was called; of a removal when it began to look.
    final long begun;

    /// From when on a removal has seen nothing more.
    long seen = NEVER;

    /// When it was acknowledged.
    long ended = NEVER;

    boolean isRefused;

    Step(long begun) {
      this.begun = begun;
    }

    @Override
    public String toString() {
      return Text.format("%d to %d", begun, ended);
    }
  }

  /// @param like the load's table
  LeaderlessSets(TableSpec like, LeaderlessWrites writes) {
    Quorums of = like.quorums();
    Quorums quorums = new Quorums(of.read(), of.write(), of.sloppy(), ConflictPolicy.ADD_WINS);
    this.table = Load.another(TABLE, like.with(quorums));
    this.isRegular =
        !like.strategy().isOfSites() && quorums.isRegular(quorums.read(), table.replicaCount());
    for (int i = 0; i < SETS * ELEMENTS; i++) {
      Key key = Key.of("set" + i % SETS, "e" + i / SETS);
      elements.add(new Element(key));
      writes.judgedElsewhere(key.place(table.partitionBy()));
    }
  }

  TableSpec table() {
    return table;
  }

  /// What is wrong with the sets in the end; null for nothing.
  ///
  /// @param held what all replicas hold, by place
  @Nullable String fault(Map<Bytes, Item> held) {
    for (Element element : elements) {
      Item item = held.getOrDefault(element.key.place(table.partitionBy()), Item.NOTHING);
      boolean isThere = !item.live().isEmpty();
      Step unseen = element.unseen(Step.NEVER);
      Step removal = isRegular ? element.ofAll() : null;
      if (!isThere && unseen != null) {
        return Text.format(
            "adds win: %s is gone, though no removal had seen the add %s", element.key, unseen);
      }
      if (isThere && removal != null) {
        return Text.format(
            "what is removed is gone: %s is there, though the removal %s had seen every add: %s",
            element.key, removal, item);
      }
    }
    return null;
  }

  /// Returns a reader that finds each element that was added and not removed.
  MergedReader backups(LogicalProcess.Seat seat, RandomSource entropy) {
    return new MergedReader(seat, entropy, TABLE, this::backupCheck);
  }

  /// Returns the check of a backup that starts now.
  Consumer<Map<Key, Item>> backupCheck() {
    long begun = ++events;
    return items -> elements.forEach(each -> checkSaved(each, items.get(each.key), begun));
  }

  /// A removed element may still be saved: the duplicate of a retried add is removed only later.
  private static void checkSaved(Element element, @Nullable Item saved, long begun) {
    Step unseen = saved == null ? element.unseen(begun) : null;
    Invariant.check(
        unseen == null,
        "a backup has every acknowledged write: it lacks %s, added at %s",
        element.key,
        String.valueOf(unseen));
  }

  /// One client's part.
  final class User extends LogicalProcess {
    User(Seat seat, RandomSource entropy) {
      super(seat, entropy);
    }

    void begin() {
      script(this::use);
    }

    private void use() {
      create(table);
      while (load.isRunning()) {
        sleepUpTo(PAUSE_NANOS_MAX);
        Element element = elements.get(entropy.below(elements.size()));
        switch (entropy.below(10)) {
          case 0, 1, 2, 3 -> add(element);
          case 4, 5 -> remove(element);
          case 6, 7 -> removeSeen(element);
          case 8 -> read(element);
          default -> list();
        }
      }
    }

    private void add(Element element) {
      Step add = new Step(++events);
      element.adds.add(add);
      Condition always = new Condition.Always();
      end(add, await(new Call.Put(TABLE, element.key, ELEMENT, always, Load.TIMEOUT_NANOS)));
    }

    private void remove(Element element) {
      Step removal = new Step(++events);
      element.removals.add(removal);
      Condition always = new Condition.Always();
      end(removal, await(new Call.Delete(TABLE, element.key, always, Load.TIMEOUT_NANOS)));
      // One that was sent twice may look again after the first was acknowledged.
      if (removal.ended != Step.NEVER) {
        later(Load.TIMEOUT_NANOS, () -> removal.seen = ++events);
      }
    }

    /// Who removes what it read may take its time.
    private void removeSeen(Element element) {
      Step removal = new Step(++events);
      if (get(TABLE, element.key) instanceof Reply.Read(Item item, _) && item != null) {
        removal.seen = ++events;
        element.removals.add(removal);
        Condition seen = new Condition.Seen(Context.of(item));
        sleepUpTo(2 * SECOND);
        end(removal, await(new Call.Delete(TABLE, element.key, seen, Load.TIMEOUT_NANOS)));
      }
    }

    private void end(Step step, Reply reply) {
      if (reply instanceof Reply.Written(Outcome.Applied _, _)) {
        step.ended = ++events;
      }
      step.isRefused = reply instanceof Reply.Failed;
    }

    private void read(Element element) {
      long begun = ++events;
      if (get(TABLE, element.key) instanceof Reply.Read(Item item, _)
          && item == null
          && isRegular) {
        Step unseen = element.unseen(begun);
        Invariant.check(
            unseen == null,
            "a read of %s finds nothing, though no removal had seen the add %s",
            element.key,
            String.valueOf(unseen));
      }
    }

    /// A listing shows elements that somebody added, each once.
    private void list() {
      Bytes set = elements.get(entropy.below(elements.size())).key.partitionKey();
      Reply listed =
          await(
              new Call.Scan(
                  TABLE,
                  new ScanRange.Within(set, Bytes.EMPTY),
                  PageRequest.first(10),
                  ReadTerms.within(Load.TIMEOUT_NANOS)));
      if (listed instanceof Reply.Page(List<Reply.Row> rows, _)) {
        rows.forEach(row -> Invariant.check(isAdded(row), "nobody added %s", row.key()));
      }
    }

    private static boolean isAdded(Element element, Reply.Row row) {
      return element.key.equals(row.key()) && !element.adds.isEmpty();
    }

    private boolean isAdded(Reply.Row row) {
      return row.item().siblings().size() == 1
          && elements.stream().anyMatch(element -> isAdded(element, row));
    }
  }
}
