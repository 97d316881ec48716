package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What eventual reads of a consensus table must show. A replica may lack the latest writes, but it
/// says how far in the log it is, and its answer reflects all of the log up to there: so no item
/// may be missing, or older, that was acknowledged at a lower position and not deleted since.
final class EventualReads {
  private final Map<String, Known> keys = new HashMap<>();

  /// Whether copies take the place of the table: then a position alone does not say in which log.
  private final boolean hasOtherLogs;

  EventualReads(boolean hasOtherLogs) {
    this.hasOtherLogs = hasOtherLogs;
  }

  /// What is known of one key.
  private static final class Known {
    /// By place in the log, whether an item was there after it.
    final TreeMap<Long, Boolean> acknowledged = new TreeMap<>();

    /// Deletes that are under way, or of which nobody knows what became.
    int openDeletes;

    /// Whose log that is. A copy that takes the place of the table has another one.
    long origin;

    /// An answer may reflect more than it says, a later delete too.
    boolean isDeletedBehind(long position) {
      return acknowledged.tailMap(position, false).containsValue(false);
    }
  }

  void begun(ItemSteps.Step step) {
    if (step.call() instanceof Call.Delete) {
      known(step.key()).openDeletes++;
    }
  }

  void ended(ItemSteps.Step step, Reply reply) {
    Known known = known(step.key());
    boolean deletes = step.call() instanceof Call.Delete;
    boolean isUnknown = reply instanceof Reply.Written(Outcome.Unknown _, _);
    if (reply instanceof Reply.Written(Outcome.Applied(var version), _)) {
      if (version.dot().origin() != known.origin) {
        known.acknowledged.clear();
        known.origin = version.dot().origin();
      }
      known.acknowledged.put(version.dot().sequence(), !deletes);
    }
    if (deletes && !isUnknown) {
      known.openDeletes--;
    }
  }

  /// @param item null for nothing
  void judge(String key, @Nullable Item item, Receipt receipt) {
    Known known = known(key);
    Map.Entry<Long, Boolean> last = known.acknowledged.floorEntry(receipt.position());
    boolean isOfAnotherLog =
        item == null ? hasOtherLogs : item.single().version().dot().origin() != known.origin;
    if (last == null || isOfAnotherLog) {
      return;
    }
    boolean isThere =
        item == null
            ? !last.getValue() || known.openDeletes > 0 || known.isDeletedBehind(receipt.position())
            : item.single().version().dot().sequence() >= last.getKey();
    Invariant.check(
        isThere,
        "eventual reads reflect the log up to their position: %s says that it has applied entry %d"
            + " of %s and shows %s of %s, where entry %d had written",
        receipt.servedBy(),
        receipt.position(),
        receipt.partition(),
        item == null ? "nothing" : item,
        key,
        last.getKey());
  }

  /// A logical process that reads one item after the other at the level *eventual*, wherever its
  /// client asks, or falls back on that when nobody confirms a linearizable read soon.
  final class Reader extends LogicalProcess {
    private static final long PAUSE_NANOS_MAX = 100_000_000;
    private static final Level CHAIN = Level.parse("linearizable<20ms | eventual");

    Reader(Seat seat, RandomSource entropy) {
      super(seat, entropy);
    }

    void begin() {
      script(
          () -> {
            sleepUpTo(PAUSE_NANOS_MAX);
            while (load.isRunning()) {
              if (load.created()) {
                look();
              }
              sleepUpTo(PAUSE_NANOS_MAX);
            }
          });
    }

    /// A replica that is still catching up with a cutover leaves an eventual read to the leader,
    /// whose receipt reports the stronger level that it delivered.
    private void checkStep(Level asked, Receipt receipt) {
      Level.Kind named = asked.rungs().get(receipt.rung()).kind();
      Invariant.check(
          receipt.level() == named || (hasOtherLogs && receipt.level() == Level.Kind.LINEARIZABLE),
          "a receipt names the step that was given: %s names step %d of %s",
          receipt,
          receipt.rung(),
          asked);
    }

    private void look() {
      String key = load.keys().get(entropy.below(load.keys().size()));
      ReadTerms terms =
          new ReadTerms(entropy.chance(0.5) ? CHAIN : Level.eventual(), true, Load.TIMEOUT_NANOS);
      if (await(new Call.Get(load.table(), Key.of(key), terms))
              instanceof Reply.Read(var item, var receipt)
          && receipt != null) {
        checkStep(terms.level(), receipt);
        judge(key, item, receipt);
      }
    }
  }

  private Known known(String key) {
    return keys.computeIfAbsent(key, _ -> new Known());
  }
}
