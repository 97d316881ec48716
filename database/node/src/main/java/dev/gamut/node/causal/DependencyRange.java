package dev.gamut.node.causal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A part of a node's [Dependencies] as it is sent to a peer: those at the positions above `from`,
/// up to and including `to`.
///
/// @param process a random number for the process that assigned the positions
/// @param end that process's latest position
record DependencyRange(long process, long from, long to, long end, List<CausalDependency> entries) {
  private static final Limit TAIL_COUNT_MAX = new Limit("causal.dependencies", 96, 1, 6);
  private static final int COUNT_MAX = 8_192;
  private static final RarePath SHORT_RANGE = new RarePath("causal.short-range");

  /// Returns the node's latest causal dependencies, which are sent at the start of every frame to a
  /// peer.
  static DependencyRange tail(long process, Dependencies all) {
    List<CausalDependency> entries = new ArrayList<>();
    long from = 0;
    for (Map.Entry<Long, CausalDependency> each : all.byPosition().descendingMap().entrySet()) {
      if (TAIL_COUNT_MAX.isReachedBy(entries.size())) {
        from = each.getKey();
        break;
      }
      entries.add(each.getValue());
    }
    return new DependencyRange(process, from, all.end(), all.end(), entries.reversed());
  }

  /// Returns as many of the dependencies after a position as fit in a message.
  static DependencyRange after(long process, Dependencies all, long from) {
    List<CausalDependency> entries = new ArrayList<>();
    long to = all.end();
    for (Map.Entry<Long, CausalDependency> each :
        all.byPosition().tailMap(from, false).entrySet()) {
      if (entries.size() == COUNT_MAX || (entries.size() == 1 && SHORT_RANGE.isTaken())) {
        to = each.getKey() - 1;
        break;
      }
      entries.add(each.getValue());
    }
    return new DependencyRange(process, from, to, all.end(), entries);
  }

  void write(ByteWriter out) {
    CausalDependency.writeAll(out.varint(process).varint(from).varint(to).varint(end), entries);
  }

  static DependencyRange read(ByteReader in) throws MalformedException {
    return new DependencyRange(
        in.varint(), in.varint(), in.varint(), in.varint(), CausalDependency.readAll(in));
  }
}
