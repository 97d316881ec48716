package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.simulation.pairs.Feature;
import dev.gamut.simulation.workload.ItemLog.ItemId;
import dev.gamut.simulation.workload.ItemLog.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Consumes the change feed of [MixedItems] in small pages. It pauses with changes buffered, saves
/// its state together with a position, and sometimes crashes and resumes from that checkpoint.
///
/// Every applied write must appear exactly once and in order, with the value that it replaced,
/// unless the reader is told that changes are gone.
final class SlowFeedReader extends LogicalProcess {
  private static final String READER = "a change feed";

  private final MixedItems items;
  private final ItemLog log;
  private final List<String> addresses;
  private ClientCore client;
  private Progress progress = new Progress(ChangePosition.START);
  private Progress checkpoint = progress;
  private @Nullable ChangeReader reader;
  private @Nullable Reply lastReply;

  /// The last write of an item that was delivered, and whether its removal was delivered since.
  private record Cursor(State state, boolean isRemoved) {}

  /// The consumer's state. Its collections are only looked up.
  private static final class Progress {
    final Map<Key, Cursor> cursors = new HashMap<>();

    ChangePosition position;

    /// Whether an item without a cursor may have had changes.
    boolean hasGap;

    Progress(ChangePosition position) {
      this.position = position;
    }

    Progress copy() {
      Progress copy = new Progress(ChangePosition.parse(position.toString()));
      copy.cursors.putAll(cursors);
      copy.hasGap = hasGap;
      return copy;
    }
  }

  SlowFeedReader(Seat seat, MixedItems items, List<String> addresses, RandomSource entropy) {
    super(seat, entropy);
    this.items = items;
    this.log = items.log;
    this.addresses = new ArrayList<>(addresses);
    client = connect();
  }

  private ClientCore connect() {
    Collections.rotate(addresses, entropy.below(addresses.size()));
    ClientCore connected =
        client(
            seat.process(),
            ClientConfig.of(List.copyOf(addresses)).withAttemptTimeoutNanos(SECOND / 2),
            load.dialer(seat.process(), Feature.LIBRARY));
    // As in an application, this refreshes the catalog, from which a consumer learns of a cutover.
    connected.prepare();
    return connected;
  }

  private void restartClient() {
    client.close();
    // All of the original nodes may have been decommissioned by now.
    load.memberAddresses().stream()
        .filter(each -> !addresses.contains(each))
        .forEach(addresses::add);
    client = connect();
  }

  /// Pauses, rarely for long. The reader hurries once the load has stopped.
  private void pause() {
    if (load.isRunning() && entropy.chance(0.5)) {
      sleepUpTo(entropy.chance(0.1) ? 4 * SECOND : 100 * MILLI);
    }
  }

  /// Returns a limit in bytes that is often less than the size of one item.
  private int drawPageSize() {
    return (int) entropy.between(50, entropy.chance(0.5) ? 600 : 6_000);
  }

  void start() {
    load.finalChecks.start(
        this,
        () -> {
          progress = new Progress(items.awaitTables(this));
          checkpoint = progress.copy();
          takeTurns(200 * MILLI, this::consumePage);
        },
        this::catchUp);
  }

  private ChangeReader open() {
    ClientCore current = client;
    int size = drawPageSize() * 2;
    ChangeReader opened =
        new ChangeReader(
            (call, done) -> current.submit(withPageSize(call, size), done),
            seat.process().loops().getFirst(),
            seat.process().clock(),
            MixedItems.ORDERS,
            progress.position,
            -1);
    if (entropy.chance(0.5)) {
      // The rest of what the partitions have sent stays buffered.
      opened.limitPages((int) entropy.between(1_000, 10_000));
    }
    return opened;
  }

  /// The pages that a reader requests are larger than the whole feed of a run.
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

  private void close() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }

  /// Returns whether there may be more changes to read immediately.
  private boolean consumePage() {
    ChangeReader current = reader == null ? open() : reader;
    reader = current;
    Reply reply = await(done -> current.next(SECOND / 2, done));
    lastReply = reply;
    return switch (reply) {
      case Reply.Changes(List<TableChange> changes, ChangePosition next, _) -> {
        for (TableChange change : changes) {
          consume(change);
          if (isInterrupted()) {
            yield true;
          }
        }
        progress.position = next;
        if (!isInterrupted()) {
          pause();
        }
        yield !changes.isEmpty();
      }
      case Reply.ChangesGone(_, ChangePosition oldest) -> {
        progress = new Progress(oldest);
        progress.hasGap = true;
        checkpoint = progress.copy();
        close();
        yield true;
      }
      default -> {
        close();
        yield false;
      }
    };
  }

  /// Sometimes saves a checkpoint, and sometimes returns to the last one.
  private boolean isInterrupted() {
    boolean stops = load.isRunning() && entropy.chance(0.03);
    if (entropy.chance(stops ? 0.6 : 0.1)) {
      checkpoint = progress.copy();
    }
    if (stops) {
      close();
      pause();
      if (entropy.chance(0.3)) {
        restartClient();
      }
      progress = checkpoint.copy();
    }
    return stops;
  }

  private void consume(TableChange change) {
    advance(new ItemId(MixedItems.ORDERS, change.key()), change.before(), change.after());
    progress.position = change.position();
  }

  private void advance(ItemId item, @Nullable Item before, @Nullable Item after) {
    State replaced = before == null ? null : log.identify(item, before, READER);
    State written = after == null ? null : log.identify(item, after, READER);
    Cursor cursor = cursor(item);
    if (cursor != null) {
      Invariant.check(
          isNext(cursor, replaced, written),
          "a change feed has every write once and in order: %s was at %s, and now changes from"
              + " %s to %s",
          item,
          cursor,
          String.valueOf(replaced),
          String.valueOf(written));
    }
    State last = written == null ? replaced : written;
    if (last != null) {
      progress.cursors.put(item.key(), new Cursor(last, written == null));
    }
  }

  private @Nullable Cursor cursor(ItemId item) {
    Cursor first = progress.hasGap ? null : new Cursor(log.states(item).getFirst(), true);
    Cursor cursor = progress.cursors.get(item.key());
    return cursor == null ? first : cursor;
  }

  private boolean isNext(Cursor cursor, @Nullable State replaced, @Nullable State written) {
    State last = cursor.state();
    boolean continues =
        replaced == null ? cursor.isRemoved() : replaced == last && !cursor.isRemoved();
    List<State> later = later(last);
    if (written == null) {
      boolean isDeleted = !later.isEmpty() && later.getFirst().content == null;
      return continues && (replaced == null || isDeleted || last.mayExpire());
    }
    return continues
        && later.stream().filter(state -> state.content != null).findFirst().orElse(null)
            == written;
  }

  private List<State> later(State state) {
    List<State> states = log.states(state.item);
    return states.subList(state.index + 1, states.size());
  }

  /// Reads to the end, and returns which acknowledged write has not been delivered, or null.
  private @Nullable String catchUp() {
    long endNanos = load.nowNanos() + 20 * SECOND;
    boolean hasMore = true;
    while (hasMore && load.nowNanos() < endNanos) {
      hasMore = consumePage();
    }
    for (ItemId item : log.items(MixedItems.ORDERS)) {
      Cursor cursor = cursor(item);
      for (State state : cursor == null ? List.<State>of() : later(cursor.state())) {
        boolean isAbsent = cursor != null && cursor.isRemoved();
        if (state.isAcknowledged() && (state.content != null || !isAbsent)) {
          return Text.format(
              "a change feed delivers every write: %s of %s is missing after %s",
              state, item, String.valueOf(lastReply));
        }
      }
    }
    close();
    return null;
  }
}
