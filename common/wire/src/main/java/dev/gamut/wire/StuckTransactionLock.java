package dev.gamut.wire;

import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Keys of a partition that transactions have locked for long, because their home does not decide:
/// it has no leader, or none that can be reached.
///
/// The status of the partition's leader says it as a figure whose name holds the rest.
///
/// @param home the partition that decides
/// @param millis since when the first of them is locked
public record StuckTransactionLock(PartitionId partition, PartitionId home, long millis) {
  /// Shorter ones are part of every transaction.
  public static final long MILLIS_MIN = 1_000;

  private static final Pattern FIGURE =
      Pattern.compile("locked_p(\\d{1,18})_by_p(\\d{1,18})_millis");

  /// Adds it to the figures of a node's status.
  public void putInto(Map<String, Long> figures) {
    if (millis >= MILLIS_MIN) {
      figures.merge(Text.format("locked_%s_by_%s_millis", partition, home), millis, Math::max);
    }
  }

  /// All that a node knows.
  public static List<StuckTransactionLock> of(NodeStatus status) {
    List<StuckTransactionLock> locks = new ArrayList<>();
    status
        .figures()
        .forEach(
            (name, millis) -> {
              Matcher found = FIGURE.matcher(name);
              if (found.matches()) {
                locks.add(
                    new StuckTransactionLock(partition(found, 1), partition(found, 2), millis));
              }
            });
    return locks;
  }

  /// The figures of a node's status without the locks of other partitions than these.
  public static Map<String, Long> only(Predicate<PartitionId> isShown, Map<String, Long> figures) {
    Map<String, Long> rest = new TreeMap<>(figures);
    rest.keySet()
        .removeIf(
            name -> {
              Matcher found = FIGURE.matcher(name);
              return found.matches() && !isShown.test(partition(found, 1));
            });
    return rest;
  }

  private static PartitionId partition(Matcher found, int group) {
    return new PartitionId(Long.parseLong(found.group(group)));
  }
}
