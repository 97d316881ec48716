package dev.gamut.checker.linearizability;

import java.util.Arrays;

/// Linked lists of numbers. A number is taken out, and put back in the opposite order, in constant
/// time (the lift and unlift of Wing and Gong, as in Lowe, "Testing for linearizability", §4).
final class IntLinkedLists {
  private final int[] next;
  private final int[] previous;

  /// Every number is an empty list, of which it is the sentinel.
  IntLinkedLists(int count) {
    next = new int[count];
    Arrays.setAll(next, i -> i);
    previous = next.clone();
  }

  int after(int number) {
    return next[number];
  }

  /// Puts a number at the end of a list.
  void append(int sentinel, int number) {
    next[number] = sentinel;
    previous[number] = previous[sentinel];
    putBack(number);
  }

  void takeOut(int number) {
    next[previous[number]] = next[number];
    previous[next[number]] = previous[number];
  }

  /// Call it for what was taken out last first.
  void putBack(int number) {
    next[previous[number]] = number;
    previous[next[number]] = number;
  }
}
