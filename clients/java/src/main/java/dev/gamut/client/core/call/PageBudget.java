package dev.gamut.client.core.call;

import dev.gamut.wire.Selection;

/// The time that a scan or query may spend on one page if it filters, counts or projects its items.
///
/// The size of such a page does not bound the work that it takes. A page that outlasts its deadline
/// fails, and so does every retry. The page therefore ends after half of the time, with a token.
///
/// @param isLimited false if the read returns every item whole
record PageBudget(boolean isLimited, long endNanos) {
  static PageBudget of(Selection selection, long startNanos, long deadlineNanos) {
    return new PageBudget(
        !selection.equals(selection.directionOnly()),
        startNanos + (deadlineNanos - startNanos) / 2);
  }

  boolean isSpent(long nowNanos) {
    return isLimited && nowNanos >= endNanos;
  }
}
