package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The writes of [MixedItems], against which its change feed is checked. Each item has one writer
/// and at most one write in flight, so its states form a known sequence.
final class ItemLog {
  static final int GROUPS = 3;

  /// The TTL of items that must outlive the run, whatever its clocks show.
  static final long LONG_TTL_MILLIS = Duration.ofDays(3_000).toMillis();

  /// The first state of each item is its absence.
  private final Map<ItemId, List<State>> items = new LinkedHashMap<>();

  private int documents;

  record ItemId(String table, Key key) {}

  /// A document that is unique in the run.
  ///
  /// @param group the indexed field
  /// @param ttlMillis 0 if it does not expire
  record Content(int id, int group, int padding, long ttlMillis) {
    Value value() {
      String json =
          "{\"n\":" + id + ",\"g\":" + group + ",\"pad\":\"" + "-".repeat(padding) + "\"}";
      return Value.document(json).withTtl(ttlMillis);
    }
  }

  /// What an item contains after a write that is applied or may be.
  static final class State {
    final ItemId item;
    final int index;

    /// Null for a deleted item.
    final @Nullable Content content;

    /// The states that the same transaction writes.
    List<State> transaction = List.of();

    /// Null until a response or a read reports it.
    @Nullable Version version;

    private boolean isAcknowledged;
    private boolean isObserved;

    /// The state whose expiration time a field change retains; null for a put.
    private @Nullable State changed;

    private long deadlineMillis;

    private State(ItemId item, int index, @Nullable Content content) {
      this.item = item;
      this.index = index;
      this.content = content;
    }

    boolean isAcknowledged() {
      return isAcknowledged;
    }

    boolean mayExpire() {
      return content != null && content.ttlMillis() != 0 && content.ttlMillis() < LONG_TTL_MILLIS;
    }

    @Override
    public String toString() {
      return (content == null ? "absent" : content) + (isAcknowledged() ? "" : " (in doubt)");
    }
  }

  Content newContent(int group, int padding, long ttlMillis) {
    return new Content(++documents, group, padding, ttlMillis);
  }

  List<ItemId> items(String table) {
    return items.keySet().stream().filter(item -> item.table().equals(table)).toList();
  }

  List<State> states(ItemId item) {
    return items.computeIfAbsent(
        item,
        _ -> {
          State absent = new State(item, 0, null);
          absent.isAcknowledged = true;
          return new ArrayList<>(List.of(absent));
        });
  }

  /// Records a write that is about to be sent.
  State invoke(ItemId item, @Nullable Content content, boolean isFieldChange) {
    List<State> states = states(item);
    State state = new State(item, states.size(), content);
    state.changed = isFieldChange ? states.getLast() : null;
    states.add(state);
    return state;
  }

  /// @param version null if the response does not report that of this item
  void acknowledge(State state, @Nullable Version version) {
    state.isAcknowledged = true;
    if (version != null && state.content != null) {
      requireVersion(state, version, "the response");
    }
  }

  void reject(State state) {
    Invariant.check(
        !state.isObserved, "a rejected write is never read: %s of %s", state, state.item);
    states(state.item).remove(state);
  }

  /// Returns the state that a reader found, after checking its value, version and TTL.
  State identify(ItemId item, Item found, String reader) {
    Item.Sibling sibling = found.single();
    String text = sibling.value().asText();
    for (State state : states(item).reversed()) {
      Content content = state.content;
      if (content != null
          && text.contains("\"n\":" + content.id() + ",")
          && content.value().isSameAs(sibling.value())) {
        state.isObserved = true;
        requireVersion(state, sibling.version(), reader);
        requireDeadline(state, content.ttlMillis(), sibling, reader);
        return state;
      }
    }
    throw Invariant.unreachable(
        Text.format("only applied writes are read: %s found %s in %s", reader, found, item));
  }

  private static void requireVersion(State state, Version version, String reader) {
    Invariant.check(
        state.version == null || state.version.equals(version),
        "a write is applied once: %s of %s had version %s, but %s has %s",
        state,
        state.item,
        String.valueOf(state.version),
        reader,
        version);
    state.version = version;
  }

  private static void requireDeadline(State state, long ttl, Item.Sibling found, String reader) {
    State changed = state.changed;
    boolean isRight =
        (changed == null || ttl == 0)
            ? Math.max(0, found.value().ttlMillis()) == ttl
            : found.value().expires()
                && (changed.deadlineMillis == 0
                    || changed.deadlineMillis == found.deadlineMillis()
                    || isFinishedLate(state, changed.deadlineMillis, found));
    Invariant.check(
        isRight,
        "an item keeps its TTL: %s found %s of %s with %d ms",
        reader,
        state,
        state.item,
        found.value().ttlMillis());
    state.deadlineMillis = found.deadlineMillis();
  }

  /// A locked item does not expire. A transaction that finishes after the item's deadline writes it
  /// with the shortest TTL.
  private static boolean isFinishedLate(State state, long deadlineMillis, Item.Sibling found) {
    return !state.transaction.isEmpty()
        && found.version().time().millis() >= deadlineMillis
        && found.value().ttlMillis() == 1;
  }
}
