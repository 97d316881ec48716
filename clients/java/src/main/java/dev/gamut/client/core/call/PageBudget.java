package dev.gamut.client.core.call;

import dev.gamut.wire.Selection;

/// The time that a scan or query may spend on one page if it filters, counts or projects its items,
/// or fetches them in batches for a global index.
///
/// The size of such a page does not bound the work that it takes. A page that outlasts its deadline
/// fails, and so does every retry. The page therefore ends after half of the time, with a token.
///
/// @param isLimited false if the page's size bounds its work
record PageBudget(boolean isLimited, long endNanos) {
  static PageBudget of(Selection selection, long startNanos, long deadlineNanos) {
    return selection.equals(selection.directionOnly())
        ? new PageBudget(false, deadlineNanos)
        : limited(startNanos, deadlineNanos);
  }

  static PageBudget limited(long startNanos, long deadlineNanos) {
    return new PageBudget(true, startNanos + (deadlineNanos - startNanos) / 2);
  }

  boolean isSpent(long nowNanos) {
    return isLimited && nowNanos >= endNanos;
  }
}
