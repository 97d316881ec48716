package dev.gamut.simulation.workload.table;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.LogicalProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Follows the changes of the load's table, stops now and then, and goes on from where it was with
/// a new reader. Each change says what the key held before: so whoever knows the last one of a key
/// notices one that is missing, and one that comes twice.
///
/// Some read as callers over HTTP do: each page with a reader of its own, through any node.
public final class ChangeFollower extends LogicalProcess {
  private static final long WAIT_NANOS = SECOND / 2;
  private static final long PAUSE_NANOS_MAX = 3 * SECOND;

  private final String table;
  private final boolean omitsOldValues;

  /// Clients inside nodes, for who reads by pages; none for who has a client of its own.
  private final List<ClientCore> gateways;

  private ChangeReader reader;
  private ChangePosition position;

  private final Map<Key, Version> known = new HashMap<>();

  /// Whether every change of a key that is not known yet must begin with nothing.
  private boolean isFromStart;

  /// @param gateways through which pages are read; none for one reader that goes on
  public ChangeFollower(
      Seat seat, TableSpec table, List<ClientCore> gateways, RandomSource entropy) {
    super(seat, entropy);
    this.table = table.name();
    this.gateways = gateways;
    this.omitsOldValues = FollowedTables.omitsOldValues(table);
    this.position = entropy.chance(0.5) ? ChangePosition.START : ChangePosition.NOW;
    // The first changes may be gone already.
    this.isFromStart =
        position.equals(ChangePosition.START)
            && table.changesMillis() > 3_600_000
            && !load.isConverted();
    this.reader = reader();
  }

  private ChangeReader reader() {
    if (!gateways.isEmpty()) {
      return follow(gateways.get(entropy.below(gateways.size())), table, position);
    }
    // The default page size exceeds the whole feed of a run.
    int pageBytes = (int) entropy.between(100, entropy.chance(0.5) ? 1_200 : 12_000);
    ChangeReader opened =
        new ChangeReader(
            (call, done) -> seat.core().submit(withPageSize(call, pageBytes), done),
            seat.process().loops().getFirst(),
            seat.process().clock(),
            table,
            position,
            -1);
    if (entropy.chance(0.5)) {
      // The rest of what the partitions have sent stays buffered.
      opened.limitPages((int) entropy.between(1_000, 10_000));
    }
    return opened;
  }

  private static Call withPageSize(Call call, int size) {
    return call instanceof Call.ReadChanges read && read.sizeMax() > size
        ? new Call.ReadChanges(
            read.table(),
            read.partition(),
            read.after(),
            size,
            read.waitMillis(),
            read.timeoutNanos())
        : call;
  }

  public void begin() {
    script(this::read);
  }

  private void read() {
    while (true) {
      switch (await(this::askForPage)) {
        case Reply.Changes(List<TableChange> changes, ChangePosition next, _) -> {
          int taken = entropy.chance(0.1) ? entropy.below(changes.size() + 1) : changes.size();
          changes.subList(0, taken).forEach(this::take);
          if (taken == changes.size()) {
            position = next;
          }
          if (taken < changes.size() || entropy.chance(0.05)) {
            beginAnew(PAUSE_NANOS_MAX);
          } else if (!load.isRunning()) {
            reader.close();
            return;
          } else if (!gateways.isEmpty()) {
            Invariant.check(
                position.kind() != ChangePosition.Kind.NOW,
                "a page of %s says where it ends",
                table);
            beginAnew(SECOND / 5);
          } else if (entropy.chance(0.5)) {
            // The reader buffers the responses that arrive during a pause.
            sleepUpTo(SECOND / 5);
          }
        }
        case Reply.ChangesGone _ -> {
          // Some are missed, of which nobody knows.
          known.clear();
          isFromStart = false;
          position = ChangePosition.START;
          reader = reader();
          sleep(SECOND / 10);
        }
        // The table may not exist yet.
        case Reply.Failed _ when load.isRunning() -> {
          // Its first changes may be trimmed before this reader returns.
          isFromStart &= !gateways.isEmpty();
          beginAnew(SECOND / 5);
        }
        default -> {
          reader.close();
          return;
        }
      }
    }
  }

  private void askForPage(Consumer<Reply> answer) {
    if (gateways.isEmpty()) {
      reader.next(WAIT_NANOS, answer);
    } else {
      reader.nextOrNone(entropy.chance(0.5) ? 0 : entropy.between(1, WAIT_NANOS), answer);
    }
  }

  /// Goes on later with another reader.
  private void beginAnew(long nanosMax) {
    reader.close();
    // As it is kept for another program.
    position = ChangePosition.parse(position.toString());
    awaitTurn(nanosMax);
    reader = reader();
  }

  private void take(TableChange change) {
    if (change.isBeforeOmitted()) {
      Invariant.check(omitsOldValues, "%s of %s lacks its old value", change.key(), table);
      Invariant.check(
          change.after() == null
              || !version(change.after()).equals(known.get(change.key()))
              || load.isConverted(),
          "no change comes twice: %s of %s became %s again",
          change.key(),
          table,
          version(change.after()));
    } else {
      checkReplaced(change);
    }
    known.put(change.key(), version(change.after()));
    position = change.position();
  }

  private void checkReplaced(TableChange change) {
    Version before = version(change.before());
    Version last = known.get(change.key());
    boolean isKnown = last != null || isFromStart;
    Version expected = last == null ? Version.NONE : last;
    Invariant.check(
        !isKnown || before.equals(expected),
        "no change is left out, and none comes twice: %s of %s held %s, and now it is said to have"
            + " held %s before it became %s",
        change.key(),
        table,
        expected,
        before,
        version(change.after()));
    Item replaced = change.before();
    if (replaced != null && change.after() != null) {
      Invariant.check(
          replaced.deadlineMillis() > change.time().millis(),
          "what has expired is gone before something else is there: %s of %s replaced %s",
          change.key(),
          table,
          version(replaced));
    }
  }

  private static Version version(@Nullable Item item) {
    return item == null ? Version.NONE : item.single().version();
  }
}
