package dev.gamut.simulation.workload;

import dev.gamut.base.Text;
import dev.gamut.client.SharedSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds new elements to a [SharedSet] and removes some of them, singly and in batches. The set must
/// contain an element exactly if its addition returned and no removal was applied.
final class TypedSet extends TypedUser {
  static final String TABLE = "labels";

  private static final String KEY = "k3-labels";

  private final SharedSet set;
  private final List<String> present = new ArrayList<>();
  private final List<String> rejected = new ArrayList<>();
  private final List<String> removed = new ArrayList<>();
  private int count;

  TypedSet(Setup setup) {
    super(setup);
    set = gamut.table(TABLE).asSet(KEY);
  }

  @Override
  void takeTurn() {
    int size = entropy.chance(0.7) ? 1 : 3;
    if (present.size() < size || entropy.chance(present.size() > 10 ? 0.3 : 0.6)) {
      add(size);
    } else {
      remove(size);
    }
  }

  private void add(int size) {
    List<String> elements = Stream.generate(() -> name + count++).limit(size).toList();
    Status status =
        size == 1
            ? perform(() -> set.add(elements.getFirst()))
            : perform(() -> set.addAll(elements));
    // A batch is not atomic, so its failure says nothing about each element.
    if (status == Status.APPLIED) {
      present.addAll(elements);
    } else if (status == Status.REJECTED && size == 1) {
      rejected.addAll(elements);
    }
  }

  private void remove(int size) {
    List<String> elements =
        Stream.generate(() -> present.remove(entropy.below(present.size()))).limit(size).toList();
    Status status =
        size == 1
            ? perform(() -> set.remove(elements.getFirst()))
            : perform(() -> set.removeAll(elements));
    // A removal in another site does not cover an addition that has not arrived there.
    if (status == Status.APPLIED && application.areReadsCurrent()) {
      removed.addAll(elements);
    } else if (status == Status.REJECTED && size == 1) {
      present.addAll(elements);
    }
  }

  @Override
  @Nullable String finalFault() {
    // A page of a typed scan would exceed the request budget of a simulated node.
    List<String> lost = present.stream().filter(element -> !set.contains(element)).toList();
    List<String> extra =
        Stream.concat(rejected.stream(), removed.stream()).filter(set::contains).toList();
    return lost.isEmpty() && extra.isEmpty()
        ? null
        : Text.format("a typed set has its elements: it lacks %s and contains %s", lost, extra);
  }
}
