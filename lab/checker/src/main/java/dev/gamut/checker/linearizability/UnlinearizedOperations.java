package dev.gamut.checker.linearizability;

/// The operations that still have to be placed, as a linked list of their calls and deadlines in
/// the order of the history: those that may be placed next are the calls before the first deadline.
/// Placing one takes its two entries out, taking it back puts them in again.
final class UnlinearizedOperations {
  static final int HEAD = 0;

  private final IntLinkedLists entries;

  /// @param call for each operation the event of its call; operations are ordered by deadline
  /// @param deadline for each operation the event by which it must be placed, never falling
  UnlinearizedOperations(int[] call, int[] deadline) {
    int count = call.length;
    entries = new IntLinkedLists(2 * count + 1);
    int[] byCall = PrimitiveIndexSort.ascending(call);
    int called = 0;
    for (int due = 0; due < count; due++) {
      while (called < count && call[byCall[called]] < deadline[due]) {
        entries.append(HEAD, callOf(byCall[called++]));
      }
      entries.append(HEAD, callOf(due) + 1);
    }
  }

  static int callOf(int operation) {
    return 2 * operation + 1;
  }

  /// The first entry, or [#HEAD] when nothing is left.
  int first() {
    return entries.after(HEAD);
  }

  int after(int entry) {
    return entries.after(entry);
  }

  static boolean isCall(int entry) {
    return (entry & 1) == 1;
  }

  static int operation(int entry) {
    return entry >> 1;
  }

  /// Takes an operation out.
  ///
  /// @return the entry that follows where its call was
  int lift(int operation) {
    int entry = callOf(operation);
    entries.takeOut(entry);
    entries.takeOut(entry + 1);
    int following = entries.after(entry);
    return following == entry + 1 ? entries.after(entry + 1) : following;
  }

  /// Puts back the operation that was taken out last.
  void unlift(int operation) {
    int entry = callOf(operation);
    entries.putBack(entry + 1);
    entries.putBack(entry);
  }
}
