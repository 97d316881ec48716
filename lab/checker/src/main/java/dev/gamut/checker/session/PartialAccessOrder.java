package dev.gamut.checker.session;

import static dev.gamut.checker.session.SessionAccesses.NONE;

import dev.gamut.checker.graph.Graph;
import java.util.Arrays;

/// An order of accesses that grows at its end, and that can be taken back, in which every read
/// returns the latest write.
///
/// A write may only be placed once everything has read the value that it replaces, since nothing
/// could read it any more. So what was placed says which values are still of use.
final class PartialAccessOrder {
  final SessionAccesses all;
  final Graph graph;

  /// By access: how many edges come from accesses that are not placed.
  private final int[] waitingFor;

  /// By write: how many reads of it are not placed.
  private final int[] unread;

  /// By key: the latest write.
  private final int[] holds;

  private final int[] placedInChain;

  /// By write: what its key held before.
  private final int[] replaced;

  /// In the order of their places.
  private final int[] placed;

  /// All that must come before these is placed; in any order.
  private final int[] ready;

  private final int[] readyAt;
  private int placedCount;
  private int readyCount;

  /// With the first values of all keys.
  PartialAccessOrder(SessionAccesses all, Graph graph) {
    this.all = all;
    this.graph = graph;
    this.waitingFor = new int[all.count()];
    this.unread = new int[all.count()];
    this.holds = new int[all.keys.size()];
    this.placedInChain = new int[all.chains()];
    this.replaced = new int[all.count()];
    this.placed = new int[all.count()];
    this.ready = new int[all.count()];
    this.readyAt = new int[all.count()];
    Arrays.fill(readyAt, NONE);
    for (int access = 0; access < all.count(); access++) {
      for (int edge = graph.firstEdge(access); edge < graph.firstEdge(access + 1); edge++) {
        waitingFor[graph.target(edge)]++;
      }
      if (all.source[access] != NONE) {
        unread[all.source[access]]++;
      }
    }
    for (int key = 0; key < all.keys.size(); key++) {
      place(key);
    }
  }

  int count() {
    return placedCount;
  }

  boolean isWhole() {
    return placedCount == all.count();
  }

  /// How much of each chain is placed; changes with this.
  int[] inChains() {
    return placedInChain;
  }

  /// Those that could come next by the order that is known; a copy.
  int[] ready() {
    return Arrays.copyOf(ready, readyCount);
  }

  boolean isReady(int access) {
    return readyAt[access] != NONE;
  }

  boolean isPlaced(int access) {
    return waitingFor[access] == 0 && readyAt[access] == NONE;
  }

  /// The latest write of the key of an access.
  int held(int access) {
    return holds[all.key[access]];
  }

  /// Whether a ready access is a write, and nothing has to read what it replaces.
  boolean isPossibleWrite(int access) {
    return all.write[access] && unread[held(access)] == 0;
  }

  /// Places what closes no way: reads of what a key holds, writes that nothing reads, and
  /// conditional writes that find what they expected.
  void placeWhatIsSafe() {
    int since = NONE;
    while (since != placedCount) {
      since = placedCount;
      for (int i = readyCount - 1; i >= 0; i--) {
        int access = i < readyCount ? ready[i] : NONE;
        if (access != NONE && isSafe(access)) {
          place(access);
          if (isConditional(access)) {
            place(access + 1);
          }
        }
      }
    }
  }

  private boolean isSafe(int access) {
    int held = holds[all.key[access]];
    if (all.write[access]) {
      return unread[access] == 0 && unread[held] == 0;
    }
    boolean last = unread[held] == 1 && waitingFor[Math.min(access + 1, all.count() - 1)] == 1;
    return held == all.source[access] && (!isConditional(access) || last);
  }

  /// Whether an access is the read of an operation that wrote in the same moment.
  private boolean isConditional(int access) {
    return !all.write[access]
        && access + 1 < all.count()
        && all.operation[access + 1] == all.operation[access];
  }

  void place(int access) {
    placed[placedCount++] = access;
    if (readyAt[access] != NONE) {
      removeReady(access);
    }
    if (all.write[access]) {
      replaced[access] = holds[all.key[access]];
      holds[all.key[access]] = access;
    } else {
      unread[all.source[access]]--;
    }
    count(access, 1);
    for (int edge = graph.firstEdge(access); edge < graph.firstEdge(access + 1); edge++) {
      if (--waitingFor[graph.target(edge)] == 0) {
        addReady(graph.target(edge));
      }
    }
  }

  /// Takes back what was placed last; a conditional write with its read.
  void takeBack() {
    int access = placed[--placedCount];
    for (int edge = graph.firstEdge(access); edge < graph.firstEdge(access + 1); edge++) {
      if (waitingFor[graph.target(edge)]++ == 0) {
        removeReady(graph.target(edge));
      }
    }
    count(access, -1);
    if (all.write[access]) {
      holds[all.key[access]] = replaced[access];
    } else {
      unread[all.source[access]]++;
    }
    addReady(access);
    if (all.write[access] && placedCount > 0 && isConditional(placed[placedCount - 1])) {
      takeBack();
    }
  }

  private void count(int access, int change) {
    if (all.chain[access] != NONE) {
      placedInChain[all.chain[access]] += change;
    }
  }

  private void addReady(int access) {
    readyAt[access] = readyCount;
    ready[readyCount++] = access;
  }

  private void removeReady(int access) {
    int last = ready[--readyCount];
    ready[readyAt[access]] = last;
    readyAt[last] = readyAt[access];
    readyAt[access] = NONE;
  }
}
