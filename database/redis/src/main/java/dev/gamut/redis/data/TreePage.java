package dev.gamut.redis.data;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// A page of a [CountedTree].
final class TreePage {
  final long number;

  /// Of a leaf, its entries; otherwise the first entry below each child.
  final List<Bytes> entries = new ArrayList<>();

  /// Empty in a leaf.
  final List<Child> children = new ArrayList<>();

  boolean isDirty;

  /// @param count the entries in all leaves below the page
  record Child(long number, long count) {}

  TreePage(long number) {
    this.number = number;
  }

  boolean isLeaf() {
    return children.isEmpty();
  }

  long count() {
    return isLeaf() ? entries.size() : countBefore(children.size());
  }

  /// Returns the number of entries below the children before one.
  long countBefore(int child) {
    long count = 0;
    for (int i = 0; i < child; i++) {
      count += children.get(i).count();
    }
    return count;
  }

  /// Returns how many leading entries satisfy a predicate that holds for a prefix of them.
  int countBelow(Predicate<Bytes> isBelow) {
    return countBelow(entries, isBelow);
  }

  static <T> int countBelow(List<T> sorted, Predicate<T> isBelow) {
    int low = 0;
    for (int high = sorted.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (isBelow.test(sorted.get(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  void addChild(int index, TreePage child) {
    entries.add(index, child.entries.getFirst());
    children.add(index, new Child(child.number, child.count()));
    isDirty = true;
  }

  void removeChild(int index) {
    entries.remove(index);
    children.remove(index);
    isDirty = true;
  }

  /// Moves the entries from an index on to an empty page.
  void moveTo(TreePage other, int from) {
    if (!isLeaf()) {
      other.children.addAll(children.subList(from, children.size()));
      children.subList(from, children.size()).clear();
    }
    other.entries.addAll(entries.subList(from, entries.size()));
    entries.subList(from, entries.size()).clear();
    isDirty = true;
    other.isDirty = true;
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter(32 * entries.size());
    return out.list(entries, out::bytes)
        .list(children, child -> out.varint(child.number()).varint(child.count()))
        .take();
  }

  static TreePage read(long number, ByteReader in) throws MalformedException {
    TreePage page = new TreePage(number);
    page.entries.addAll(in.list(1, ByteReader::bytes));
    page.children.addAll(in.list(2, each -> new Child(each.varint(), each.varint())));
    in.finish();
    return page;
  }
}
