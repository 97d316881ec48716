package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.model.internal.SequenceWindow;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tracks which parts of each client's used write numbers ([ClientSequences]) have changed, and
/// gives each change a sequence number. A part is a subset of the numbers that is stored as one
/// record ([SequenceWindow#parts]). Only changed parts are stored or sent to peers, so the cost
/// does not grow with the number of writes that a client has made.
final class ChangedSequenceParts {
  record Part(long client, long index) {}

  /// The sequence number of the last change to each part of a client's write numbers, in ascending
  /// order of those changes.
  private final LinkedHashMap<Part, Long> changes = new LinkedHashMap<>();

  final Set<Part> unsaved = new LinkedHashSet<>();
  private long lastChange;

  long lastChange() {
    return lastChange;
  }

  /// Records which parts (separately stored subsets) of a client's used write numbers have changed,
  /// so that only those are saved and sent to peers.
  ///
  /// @param before the client's numbers before the change
  /// @param added the numbers that were added
  /// @param after the resulting numbers
  void record(long client, SequenceWindow before, SequenceWindow added, SequenceWindow after) {
    if (after.floor() > before.floor()) {
      for (long index : before.parts()) {
        if (index != SequenceWindow.SUMMARY && !after.part(index).equals(SequenceWindow.EMPTY)) {
          break;
        }
        remove(new Part(client, index));
      }
      change(new Part(client, SequenceWindow.SUMMARY));
    }
    SequenceWindow kept = added.summarizedTo(after.floor());
    for (long index : kept.parts()) {
      if (index != SequenceWindow.SUMMARY || !kept.summary().isEmpty()) {
        change(new Part(client, index));
      }
    }
  }

  void removeAll(long client, SequenceWindow window) {
    window.parts().forEach(index -> remove(new Part(client, index)));
  }

  private void change(Part part) {
    changes.putLast(part, ++lastChange);
    unsaved.add(part);
  }

  private void remove(Part part) {
    changes.remove(part);
    unsaved.add(part);
  }

  /// Returns the parts of the clients' write numbers that have changed since the change with the
  /// sequence number `change`. Each comes with the sequence number of its last change, in ascending
  /// order.
  List<Map.Entry<Part, Long>> after(long change) {
    return changes.reversed().entrySet().stream()
        .takeWhile(each -> each.getValue() > change)
        .toList()
        .reversed();
  }

  void clear() {
    changes.clear();
    unsaved.clear();
  }
}
