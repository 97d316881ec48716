package dev.gamut.simulation.workload;

import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.checker.history.History;
import dev.gamut.model.Item;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The writes of a history that were acknowledged, by the versions that they wrote. No two of them
/// write the same value.
public final class AcknowledgedWrites {
  /// Only looked up, as the other one.
  private final Map<Version, History.Pending> writes = new HashMap<>();

  private final Map<String, Version> versions = new HashMap<>();

  /// @param value null for a delete
  void add(Version version, @Nullable String value, History.Pending write) {
    writes.put(version, write);
    if (value != null) {
      versions.put(value, version);
    }
  }

  /// The table says that it has lost these: the rest must be as if they had never been.
  ///
  /// @param unexpected of which the table had not said before that they may be lost
  /// @return what is said to be lost and took effect, as far as its version tells, or came as a
  ///   surprise; null for nothing
  public @Nullable String revoke(Set<Item.Sibling> lost, Set<Version> unexpected) {
    for (Item.Sibling each :
        lost.stream().sorted(Comparator.comparing(Item.Sibling::version)).toList()) {
      History.Pending write = writes.remove(each.version());
      Version acknowledged = versions.get(each.value().bytes().toUtf8());
      if (write != null && unexpected.contains(each.version())) {
        return Text.format("losses: nobody said that %s may be lost before it was listed", each);
      }
      if (write != null) {
        write.revoke("lost");
      } else if (!each.value().isTombstone()
          && acknowledged != null
          && lost.stream().noneMatch(other -> other.version().equals(acknowledged))) {
        return Text.format(
            "losses: %s is said to be lost as %s, and took effect as %s",
            each.value(), each.version(), acknowledged);
      }
    }
    return null;
  }
}
