package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.Value;
import dev.gamut.model.internal.Markers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The result of applying a log record to a leaderless replica. It depends only on the record, the
/// stored items of the record's keys, and the replica's frontier.
///
/// @param items the new stored form of each changed item; `Item.NOTHING` for a removed key
/// @param seen the replica's frontier after the record
/// @param coordinated for an applied [LeaderlessLogRecord.CoordinatedWrite], the write to send to
///   other replicas
/// @param lost values that conflict resolution discarded although no writer had seen them, on this
///   replica or on one that passed on its record of them
public record LeaderlessApplyResult(
    Map<Bytes, Item> items, Frontier seen, @Nullable Write coordinated, List<LostValue> lost) {
  /// Creates a result without lost values.
  private LeaderlessApplyResult(
      Map<Bytes, Item> items, Frontier seen, @Nullable Write coordinated) {
    this(items, seen, coordinated, List.of());
  }

  /// Applies a record.
  ///
  /// @param held returns the stored item of each of the record's keys; `Item.NOTHING` for an absent
  ///   key
  public static LeaderlessApplyResult of(
      LeaderlessLogRecord record, Function<Bytes, Item> held, Frontier seen, MergeRules rules) {
    return switch (record) {
      case LeaderlessLogRecord.CoordinatedWrite mint ->
          coordinated(mint, held.apply(mint.encodedKey()), seen, rules);
      case LeaderlessLogRecord.ReplicatedWrite(Write write) ->
          taken(write, held.apply(write.encodedKey()), seen, rules);
      case LeaderlessLogRecord.Merge(List<TransferredItem> items) ->
          merged(items, TransferredItem.dotsOf(items), held, seen, rules);
      case LeaderlessLogRecord.PartialMerge(List<TransferredItem> items, Frontier listed, _) ->
          merged(items, listed, held, seen, rules);
      case LeaderlessLogRecord.Collect(List<Bytes> encodedKeys, Frontier collected) -> {
        if (!rules.replica()) {
          yield released(encodedKeys, collected, held, seen);
        }
        Frontier known = seen.bases();
        UnaryOperator<Item> collect = item -> item.withoutTombstones(collected).strip(known);
        yield new LeaderlessApplyResult(changed(encodedKeys, held, collect), seen, null);
      }
      case LeaderlessLogRecord.Expire(List<Bytes> encodedKeys, long millis, Frontier collected) -> {
        Frontier known = rules.known(seen);
        UnaryOperator<Item> expire = item -> item.withoutExpired(millis, collected).strip(known);
        yield new LeaderlessApplyResult(changed(encodedKeys, held, expire), seen, null);
      }
      case LeaderlessLogRecord.CaughtUp(Frontier caught) ->
          new LeaderlessApplyResult(Collections.emptyMap(), seen.join(caught), null);
      case LeaderlessLogRecord.ClockFloor _,
          LeaderlessLogRecord.KeepChanges _,
          LeaderlessLogRecord.AllListed _,
          LeaderlessLogRecord.Removals _ ->
          new LeaderlessApplyResult(Collections.emptyMap(), seen, null);
      case LeaderlessLogRecord.Conflicts(List<LostValue> lost) ->
          new LeaderlessApplyResult(Collections.emptyMap(), seen, null, lost);
    };
  }

  private static LeaderlessApplyResult coordinated(
      LeaderlessLogRecord.CoordinatedWrite mint, Item stored, Frontier seen, MergeRules rules) {
    Item held = stored.fill(rules.known(seen));
    Frontier after = seen.with(mint.dot());
    Write write = rules.coordinate(mint, held);
    if (write == null) {
      return new LeaderlessApplyResult(Collections.emptyMap(), after, null);
    }
    write = WriteTimestampRules.following(held, write);
    return taking(write, held, after, rules).coordinating(write);
  }

  private LeaderlessApplyResult coordinating(Write write) {
    return new LeaderlessApplyResult(items, seen, write, lost);
  }

  /// Merges a write that this replica has not seen into an item, and resolves conflicts.
  private static LeaderlessApplyResult taking(
      Write write, Item held, Frontier after, MergeRules rules) {
    Item known = held.merge(write.item());
    Item item = rules.settle(known).strip(rules.known(after));
    Map<Bytes, Item> changed = Collections.singletonMap(write.encodedKey(), item);
    return new LeaderlessApplyResult(
        changed, after, null, rules.lost(write.encodedKey(), held, known));
  }

  /// Applies another replica's write. If its dot was already seen, the item contains or supersedes
  /// the write, so nothing changes.
  private static LeaderlessApplyResult taken(
      Write write, Item stored, Frontier seen, MergeRules rules) {
    if (seen.covers(write.dot())) {
      return new LeaderlessApplyResult(Collections.emptyMap(), seen, null);
    }
    Frontier after =
        Defect.SKIP_GAP_OF_FRONTIER.isPlanted()
            ? seen.join(Frontier.ofRange(write.dot().origin(), 1, write.dot().sequence()))
            : seen.with(write.dot());
    if (write.dot().sequence() % 4 == 0 && Defect.LOSE_TAKEN_VALUE.isPlanted()) {
      return new LeaderlessApplyResult(Collections.emptyMap(), after, null);
    }
    Item held = stored.fill(rules.known(seen));
    return taking(kept(write), held, after, rules);
  }

  private static Write kept(Write write) {
    Item.Sibling sibling = write.sibling();
    boolean spared = sibling.value().isTombstone() || write.dot().sequence() % 4 != 0;
    if (spared || !Defect.CORRUPT_TAKEN_VALUE.isPlanted()) {
      return write;
    }
    Value other = Value.bytes(Bytes.utf8("another"));
    return new Write(
        write.encodedKey(),
        new Item.Sibling(sibling.version(), other, sibling.name()),
        write.context());
  }

  private static LeaderlessApplyResult merged(
      List<TransferredItem> items,
      Frontier listed,
      Function<Bytes, Item> held,
      Frontier seen,
      MergeRules rules) {
    Map<Bytes, Item> changed = new LinkedHashMap<>();
    List<LostValue> lost = new ArrayList<>();
    Frontier basesBefore = rules.known(seen);
    for (TransferredItem transferred : items) {
      Item before = changed.getOrDefault(transferred.encodedKey(), Item.NOTHING);
      before =
          changed.containsKey(transferred.encodedKey())
              ? before
              : held.apply(transferred.encodedKey());
      Item known = merge(before.fill(basesBefore), transferred.item(), seen);
      changed.put(transferred.encodedKey(), rules.settle(known));
      lost.addAll(rules.lost(transferred.encodedKey(), before, known));
    }
    Frontier after = seen.join(listed);
    Frontier bases = rules.known(after);
    changed.replaceAll((_, item) -> item.strip(bases));
    return new LeaderlessApplyResult(changed, after, null, lost);
  }

  /// Merges a received item into the local one, without restoring collected markers. A replica
  /// receives a write's markers together with its dot, so a missing marker whose dot was seen has
  /// been collected here, and would not be collected again.
  private static Item merge(Item held, Item received, Frontier seen) {
    return Markers.collect(
        held.merge(received),
        marker -> seen.covers(marker.dot()) && !held.siblings().contains(marker));
  }

  /// Removes from a handoff node's items the writes that every replica has. Their dots are added to
  /// the node's frontier, so that it does not store them again.
  private static LeaderlessApplyResult released(
      List<Bytes> encodedKeys, Frontier released, Function<Bytes, Item> held, Frontier seen) {
    UnaryOperator<Item> release =
        before -> {
          Item after = before.without(released);
          return after.siblings().isEmpty() && !after.equals(before) ? Item.NOTHING : after;
        };
    return new LeaderlessApplyResult(
        changed(encodedKeys, held, release), seen.join(released), null);
  }

  /// Applies a function to the items of some keys, and returns the items that it changed.
  private static Map<Bytes, Item> changed(
      List<Bytes> encodedKeys, Function<Bytes, Item> held, UnaryOperator<Item> change) {
    Map<Bytes, Item> changed = new LinkedHashMap<>();
    for (Bytes encodedKey : encodedKeys) {
      Item before = held.apply(encodedKey);
      Item after = change.apply(before);
      if (!after.equals(before)) {
        changed.put(encodedKey, after);
      }
    }
    return changed;
  }
}
