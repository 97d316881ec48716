package dev.gamut.checker.session;

import java.util.Arrays;

/// The reads, or the writes, of each key: chain by chain, and in each in its order.
final class SessionKeyAccesses {
  private final SessionAccesses all;
  private final int[] sorted;

  /// The places of `sorted` in their chains.
  private final int[] places;

  /// By group, the accesses of one chain to one key: the first of them in `sorted`.
  private final int[] groupFirst;

  private final int[] keyFirstGroup;

  SessionKeyAccesses(SessionAccesses all, boolean writes) {
    this.all = all;
    int[] chosen = new int[all.count()];
    int count = 0;
    for (int access = all.keys.size(); access < all.count(); access++) {
      if (all.write[access] == writes) {
        chosen[count++] = access;
      }
    }
    int[] byChain = sort(chosen, count, all.chain, all.chains());
    this.sorted = sort(byChain, count, all.key, all.keys.size());
    this.places = new int[count];
    Arrays.setAll(places, i -> all.place[sorted[i]]);
    this.groupFirst = new int[count + 1];
    this.keyFirstGroup = new int[all.keys.size() + 1];
    int groups = 0;
    int key = 0;
    for (int i = 0; i < count; i++) {
      int access = sorted[i];
      boolean sameKey = i > 0 && all.key[access] == all.key[sorted[i - 1]];
      if (!sameKey || all.chain[access] != all.chain[sorted[i - 1]]) {
        while (key <= all.key[access]) {
          keyFirstGroup[key++] = groups;
        }
        groupFirst[groups++] = i;
      }
    }
    groupFirst[groups] = count;
    while (key <= all.keys.size()) {
      keyFirstGroup[key++] = groups;
    }
  }

  /// Keeps the order of those that are equal.
  private static int[] sort(int[] accesses, int count, int[] by, int values) {
    int[] next = new int[values + 1];
    for (int i = 0; i < count; i++) {
      next[by[accesses[i]] + 1]++;
    }
    for (int i = 0; i < values; i++) {
      next[i + 1] += next[i];
    }
    int[] result = new int[count];
    for (int i = 0; i < count; i++) {
      result[next[by[accesses[i]]]++] = accesses[i];
    }
    return result;
  }

  int endGroup(int key) {
    return keyFirstGroup[key + 1];
  }

  int chain(int group) {
    return all.chain[sorted[groupFirst[group]]];
  }

  /// The first group of a key whose chain is this one or later.
  int firstGroup(int key, int chain) {
    int low = keyFirstGroup[key];
    int high = keyFirstGroup[key + 1];
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (chain(middle) < chain) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// The last access of a group at this place of its chain or before, or [SessionAccesses#NONE].
  int latest(int group, int place) {
    int low = groupFirst[group];
    int high = groupFirst[group + 1];
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (places[middle] <= place) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == groupFirst[group] ? SessionAccesses.NONE : sorted[low - 1];
  }

  int first(int group) {
    return sorted[groupFirst[group]];
  }

  /// The first access of a group that knows of a write and is not the write itself, or
  /// [SessionAccesses#NONE].
  int first(int group, int write, AccessVectorClocks known) {
    int low = groupFirst[group];
    int high = groupFirst[group + 1];
    while (low < high) {
      int middle = (low + high) >>> 1;
      int access = sorted[middle];
      if (access == write || known.place(access, all.chain[write]) < all.place[write]) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == groupFirst[group + 1] ? SessionAccesses.NONE : sorted[low];
  }
}
