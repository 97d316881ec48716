package dev.gamut.node.causal;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.node.causal.CausalDependency.State;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Divides a node's dependencies into the pages of a [DependencyJournal]. A crash can preserve one
/// page's update and lose another's, so a dependency never moves between pages, and is removed only
/// after its replacement has been written. Not thread-safe.
final class DependencyPages {
  private static final Limit PAGE_COUNT_MAX = new Limit("causal.journal-page-count", 48, 4, 8);
  private static final int FORMAT = 1;

  private final Map<Integer, List<CausalDependency>> pages = new HashMap<>();
  private final Map<CausalDependency, Integer> pageOf = new HashMap<>();
  private final Set<CausalDependency> obsolete = new LinkedHashSet<>();

  /// The journal pages that accept no further dependencies, because they are full or reserved.
  private final BitSet closed = new BitSet();

  /// Reserves a journal page for another purpose, so that no dependency is assigned to it.
  void reserve(int page) {
    closed.set(page);
  }

  int firstOpen() {
    return closed.nextClearBit(0);
  }

  /// Assigns the added dependencies to pages, and returns the encoded pages that changed. Removed
  /// dependencies stay in their pages until [#prune].
  Map<Integer, Bytes> apply(Dependencies.Changes changes) {
    changes.removed().stream().filter(pageOf::containsKey).forEach(obsolete::add);
    Set<Integer> changed = new TreeSet<>();
    for (CausalDependency each : changes.added()) {
      if (each.state() != State.WITHDRAWN && !obsolete.remove(each)) {
        int number = firstOpen();
        List<CausalDependency> page = pages.computeIfAbsent(number, _ -> new ArrayList<>());
        page.add(each);
        pageOf.put(each, number);
        closed.set(number, PAGE_COUNT_MAX.isReachedBy(page.size()));
        changed.add(number);
      }
    }
    return contentsOf(changed);
  }

  /// Drops the removed dependencies from their pages, and returns the encoded pages that changed.
  /// Call it only once the dependencies that replace them have been written.
  Map<Integer, Bytes> prune() {
    Set<Integer> changed = new TreeSet<>();
    for (CausalDependency each : obsolete) {
      int number = requireNonNull(pageOf.remove(each));
      requireNonNull(pages.get(number)).remove(each);
      closed.clear(number);
      changed.add(number);
    }
    if (!changed.isEmpty()) {
      obsolete.clear();
    }
    return contentsOf(changed);
  }

  private Map<Integer, Bytes> contentsOf(Set<Integer> numbers) {
    Map<Integer, Bytes> contents = new TreeMap<>();
    numbers.forEach(number -> contents.put(number, encode(requireNonNull(pages.get(number)))));
    return contents;
  }

  /// Returns `format u8 = 1 · dependencies`, or no bytes for an empty page.
  static Bytes encode(List<CausalDependency> page) {
    if (page.isEmpty()) {
      return Bytes.EMPTY;
    }
    ByteWriter out = new ByteWriter().u8(FORMAT);
    CausalDependency.writeAll(out, page);
    return out.take();
  }

  static List<CausalDependency> decode(Bytes page) {
    if (page.isEmpty()) {
      return List.of();
    }
    try {
      ByteReader in = new ByteReader(page);
      int format = in.u8();
      if (format != FORMAT) {
        throw new MalformedException("unsupported format " + format);
      }
      return CausalDependency.readAll(in);
    } catch (MalformedException e) {
      throw new IllegalStateException("the causal dependencies in the journal cannot be read", e);
    }
  }
}
