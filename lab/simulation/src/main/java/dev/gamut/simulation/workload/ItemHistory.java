package dev.gamut.simulation.workload;

import dev.gamut.checker.history.History;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import java.util.HashMap;
import java.util.Map;

/// Records the item operations of one logical process in the history that must be linearizable.
/// Each operation has one key.
final class ItemHistory {
  private final BasicWorkload load;
  private final Map<String, ItemOperationGenerator.Seen> seen = new HashMap<>();

  ItemHistory(BasicWorkload load) {
    this.load = load;
  }

  /// One operation in the history.
  record Open(ItemOperationGenerator.Step step, History.Pending pending) {}

  /// What the process last knew of a key.
  ItemOperationGenerator.Seen known(String key) {
    return seen.getOrDefault(key, ItemOperationGenerator.NOTHING);
  }

  Open open(ItemOperationGenerator.Step step) {
    return new Open(step, load.invoke(step.key(), step.function(), step.argument()));
  }

  void finish(Open open, Reply reply) {
    long now = load.nowNanos();
    String key = open.step().key();
    load.settled();
    switch (reply) {
      case Reply.Read(var item, _) -> {
        load.succeeded(1);
        saw(
            open,
            item == null ? ItemOperationGenerator.NOTHING : ItemOperationGenerator.Seen.of(item));
      }
      case Reply.Written(Outcome.Applied(var version), _) -> {
        load.succeeded(1);
        ItemOperationGenerator.Seen written = open.step().written(version);
        seen.put(key, written);
        open.pending().ok(open.step().argument(), written.token(), now);
        load.acknowledged().add(version, written.value(), open.pending());
      }
      case Reply.Written(Outcome.Rejected _, _) -> {
        load.succeeded(1);
        seen.remove(key);
        open.pending().fail(now);
      }
      case Reply.Written(Outcome.Unknown _, _) -> open.pending().info(now);
      case Reply.Failed(var failure) -> open.pending().fail(failure.reason().toString(), now);
      case Reply.Changed _,
          Reply.CatalogIs _,
          Reply.TableIs _,
          Reply.Granted _,
          Reply.Confirmed _,
          Reply.Page _,
          Reply.Views _,
          Reply.MergedPage _,
          Reply.Queried _,
          Reply.PartitionChanges _,
          Reply.ChangesGone _,
          Reply.Changes _,
          Reply.Many _,
          Reply.IndexIs _,
          Reply.Duplicates _,
          Reply.Statuses _,
          Reply.Conflicts _,
          Reply.LockIs _,
          Reply.Locks _,
          Reply.Explained _,
          Reply.Broken _,
          Reply.Part _,
          Reply.Written _ ->
          throw new IllegalStateException("not an answer to an item's operation: " + reply);
    }
  }

  void saw(Open open, ItemOperationGenerator.Seen found) {
    seen.put(open.step().key(), found);
    open.pending().ok(found.value(), found.token(), load.nowNanos());
  }
}
