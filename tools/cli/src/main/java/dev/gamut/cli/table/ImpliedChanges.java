package dev.gamut.cli.table;

import dev.gamut.model.Degradation;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Describes the settings that an alteration of a table removes or resets without naming them.
final class ImpliedChanges {
  /// A migration reports these as its result.
  private static final Set<String> LAYOUT =
      Set.of("strategy", "partitionBy", "partitions", "splitAt");

  private ImpliedChanges() {}

  /// @param specified the names of the options that the command sets
  static List<String> describe(TableSpec before, TableSpec after, Set<String> specified) {
    Map<String, Object> previous = TableOptions.fields(before);
    Map<String, Object> next = TableOptions.fields(after);
    List<String> changes = new ArrayList<>();
    for (TableOption<?> option : TableOptions.ALL) {
      Object was = previous.get(option.shownName());
      if (was == null
          || was.equals(false)
          || option.display(was).equals(option.usual())
          || specified.contains(option.name())
          || LAYOUT.contains(option.name())) {
        continue;
      }
      Object now = next.get(option.shownName());
      if (!Objects.equals(was, now)) {
        changes.add(
            now == null || now.equals(false)
                ? option.flag()
                    + (was.equals(true) ? "" : " " + option.display(was))
                    + " no longer applies"
                : option.flag()
                    + " changes from "
                    + option.display(was)
                    + " to "
                    + option.display(now));
      }
    }
    Degradation old = before.settings().whenOverloaded();
    Degradation replacement = after.settings().whenOverloaded();
    if (!old.equals(Degradation.NONE) && !replacement.equals(Degradation.NONE)) {
      parts(old).stream()
          .filter(part -> !parts(replacement).contains(part))
          .forEach(part -> changes.add("--when-overloaded " + part + " no longer applies"));
    }
    return changes;
  }

  private static List<String> parts(Degradation degradation) {
    return List.of(degradation.toString().split(", ", -1));
  }
}
