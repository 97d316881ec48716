package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Divides a range table so that its partitions have about the same load.
///
/// Each partition, from the first on, takes the keys whose load comes nearest to its share of what
/// is left. So a key that has more than a share gets a partition of its own, and the others divide
/// the rest.
public final class LoadBasedSplit {
  private LoadBasedSplit() {}

  /// Where the partitions divide, as [dev.gamut.model.TableSpec#splitAt] has it: rising partition
  /// keys, or the beginnings of some. The items of one partition key stay together.
  ///
  /// Between two keys lies the shortest text that divides them: `m` for `lisa` and `mary`.
  ///
  /// @param loads in any order, of any table
  /// @param partitions how many there are to be
  /// @return one less than there are to be; fewer if the loads have fewer partition keys
  public static List<Bytes> cuts(Collection<KeyLoad> loads, int partitions) {
    Invariant.require(partitions > 0, "a table of %d partitions", partitions);
    TreeMap<Bytes, Long> byKey = new TreeMap<>();
    for (KeyLoad load : loads) {
      byKey.merge(load.key().partitionKey(), load.perSecond(), Long::sum);
    }
    List<Map.Entry<Bytes, Long>> keys = List.copyOf(byKey.entrySet());
    long left = keys.stream().mapToLong(Map.Entry::getValue).sum();
    int wanted = Math.min(partitions, keys.size());
    List<Bytes> cuts = new ArrayList<>();
    int next = 0;
    while (cuts.size() < wanted - 1) {
      int others = wanted - cuts.size() - 1;
      double share = (double) left / (others + 1);
      long taken = keys.get(next++).getValue();
      while (next < keys.size() - others && isNearer(share, taken, keys.get(next).getValue())) {
        taken += keys.get(next++).getValue();
      }
      left -= taken;
      cuts.add(between(keys.get(next - 1).getKey(), keys.get(next).getKey()));
    }
    return cuts;
  }

  /// Whether a partition comes nearer to its share with one more key.
  private static boolean isNearer(double share, long taken, long more) {
    return Math.abs(taken + more - share) <= Math.abs(taken - share);
  }

  /// The shortest beginning of the second key that sorts behind the first one. No character of a
  /// text is cut.
  private static Bytes between(Bytes first, Bytes second) {
    int length = 0;
    while (length < first.length() && first.get(length) == second.get(length)) {
      length++;
    }
    length++;
    while (length < second.length() && (second.get(length) & 0xc0) == 0x80) {
      length++;
    }
    return second.slice(0, length);
  }
}
