package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sequence of short byte strings in a B+ tree whose inner pages count the entries below them, so
/// that access by rank takes logarithmic time. Each page is an item. The tree does not compare
/// entries: if its user keeps them sorted, [#countBelow] finds them.
///
/// The root keeps its page number. A page is removed when it becomes empty, and is never merged.
final class CountedTree {
  private final CollectionElements elements;
  private final long root;
  private long size;

  /// A page and the rank of its first entry.
  private record Placed(long number, long rank) {}

  CountedTree(CollectionElements elements, long root, long size) {
    this.elements = elements;
    this.root = root;
    this.size = size;
  }

  long root() {
    return root;
  }

  long size() {
    return size;
  }

  /// Returns how many leading entries satisfy a predicate that holds for a prefix of them.
  long countBelow(Predicate<Bytes> isBelow) {
    long rank = 0;
    for (long number = root; size > 0; ) {
      TreePage page = elements.page(number);
      int count = page.countBelow(isBelow);
      if (page.isLeaf() || count == 0) {
        return rank + count;
      }
      rank += page.countBefore(count - 1);
      number = page.children.get(count - 1).number();
    }
    return 0;
  }

  /// Fetches the pages that several calls of [#countBelow] will read, one level at a time.
  void prefetch(List<Predicate<Bytes>> searches) {
    List<Long> level = Collections.nCopies(size == 0 ? 0 : searches.size(), root);
    while (level.size() > 1 && !elements.page(level.getFirst()).isLeaf()) {
      List<Long> below = new ArrayList<>();
      for (int i = 0; i < level.size(); i++) {
        TreePage page = elements.page(level.get(i));
        below.add(page.children.get(Math.max(0, page.countBelow(searches.get(i)) - 1)).number());
      }
      elements.prefetchPages(new LinkedHashSet<>(below));
      level = below;
    }
  }

  Bytes get(long rank) {
    return range(rank, rank + 1).getFirst();
  }

  /// Returns the entries from one rank to before another.
  List<Bytes> range(long from, long to) {
    List<Bytes> found = new ArrayList<>();
    List<Placed> level = from < to ? List.of(new Placed(root, 0)) : List.of();
    while (!level.isEmpty()) {
      elements.prefetchPages(level.stream().map(Placed::number).toList());
      List<Placed> below = new ArrayList<>();
      for (Placed placed : level) {
        TreePage page = elements.page(placed.number());
        long rank = placed.rank();
        if (page.isLeaf()) {
          found.addAll(slice(page, from - rank, to - rank));
        }
        for (TreePage.Child child : page.children) {
          if (rank < to && rank + child.count() > from) {
            below.add(new Placed(child.number(), rank));
          }
          rank += child.count();
        }
      }
      level = below;
    }
    return found;
  }

  private static List<Bytes> slice(TreePage leaf, long from, long to) {
    int count = leaf.entries.size();
    return leaf.entries.subList(Math.clamp(from, 0, count), Math.clamp(to, 0, count));
  }

  /// Inserts an entry so that it has this rank.
  void insert(long rank, Bytes entry) {
    TreePage top = size == 0 ? elements.newPage(root) : elements.page(root);
    // Queues grow at their ends. An uneven split there leaves full pages behind.
    int kept = rank == size ? elements.pageCount() : rank == 0 ? 1 : (elements.pageCount() + 1) / 2;
    TreePage right = insert(top, rank, entry, kept);
    if (right != null) {
      TreePage left = elements.newPage(elements.takeNumber());
      top.moveTo(left, 0);
      top.addChild(0, left);
      top.addChild(1, right);
    }
    size++;
  }

  /// Returns the page that was split off, if any.
  private @Nullable TreePage insert(TreePage page, long rank, Bytes entry, int kept) {
    if (page.isLeaf()) {
      page.entries.add((int) rank, entry);
      page.isDirty = true;
    } else {
      int index = 0;
      long within = rank;
      while (within > page.children.get(index).count()) {
        within -= page.children.get(index++).count();
      }
      TreePage child = elements.page(page.children.get(index).number());
      TreePage right = insert(child, within, entry, kept);
      page.removeChild(index);
      page.addChild(index, child);
      if (right != null) {
        page.addChild(index + 1, right);
      }
    }
    if (page.entries.size() <= elements.pageCount()) {
      return null;
    }
    TreePage right = elements.newPage(elements.takeNumber());
    page.moveTo(right, Math.min(kept, page.entries.size() - 1));
    return right;
  }

  /// Removes the entries from one rank to before another, and returns them.
  List<Bytes> remove(long from, long to) {
    List<Bytes> removed = range(from, to);
    if (removed.isEmpty()) {
      return removed;
    }
    TreePage top = elements.page(root);
    remove(top, from, to);
    size -= removed.size();
    while (top.children.size() == 1) {
      TreePage only = elements.page(top.children.getFirst().number());
      top.removeChild(0);
      only.moveTo(top, 0);
      elements.removePage(only);
    }
    if (size == 0) {
      elements.removePage(top);
    }
    return removed;
  }

  private void remove(TreePage page, long from, long to) {
    page.isDirty = true;
    if (page.isLeaf()) {
      slice(page, from, to).clear();
      return;
    }
    long end = page.count();
    for (int i = page.children.size() - 1; i >= 0; i--) {
      long start = end - page.children.get(i).count();
      if (start < to && end > from) {
        TreePage child = elements.page(page.children.get(i).number());
        remove(child, from - start, to - start);
        page.removeChild(i);
        if (child.entries.isEmpty()) {
          elements.removePage(child);
        } else {
          page.addChild(i, child);
        }
      }
      end = start;
    }
  }
}
