package dev.gamut.replication.raft.log;

import dev.gamut.base.Invariant;
import java.util.Arrays;

/// Stores the term of every log entry, as runs of consecutive entries with the same term. A log has
/// millions of entries but few terms, so a term can be looked up without reading the entry.
public final class TermRuns {
  private long[] firsts = new long[4];
  private long[] terms = new long[4];
  private int size;

  public boolean isEmpty() {
    return size == 0;
  }

  public void append(long index, long term) {
    if (size > 0 && terms[size - 1] == term) {
      return;
    }
    Invariant.check(size == 0 || terms[size - 1] < term, "term goes back to %d at %d", term, index);
    if (size == firsts.length) {
      firsts = Arrays.copyOf(firsts, size * 2);
      terms = Arrays.copyOf(terms, size * 2);
    }
    firsts[size] = index;
    terms[size] = term;
    size++;
  }

  /// Forgets the entries from this index on.
  public void truncateFrom(long index) {
    while (size > 0 && firsts[size - 1] >= index) {
      size--;
    }
  }

  /// Forgets the entries up to this index; `last` is the last one of the log.
  public void dropUpTo(long index, long last) {
    if (index >= last) {
      size = 0;
      return;
    }
    int run = runOf(index + 1);
    System.arraycopy(firsts, run, firsts, 0, size - run);
    System.arraycopy(terms, run, terms, 0, size - run);
    size -= run;
    firsts[0] = index + 1;
  }

  /// Returns the term of the entry at an index, which must be in the log.
  public long termAt(long index) {
    return terms[runOf(index)];
  }

  /// Returns the first index of the run of same-term entries that contains the given index.
  public long firstOfRun(long index) {
    return firsts[runOf(index)];
  }

  private int runOf(long index) {
    int run = size - 1;
    while (run > 0 && firsts[run] > index) {
      run--;
    }
    Invariant.check(run >= 0 && firsts[run] <= index, "no term known at index %d", index);
    return run;
  }

  /// From this index on, up to the next run, all entries are of this term.
  public record TermRun(long firstIndex, long term) {}
}
