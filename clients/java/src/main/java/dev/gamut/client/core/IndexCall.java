package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Invariant;

/// A call that reports on the build of a synchronous or unique index. It fails with
/// [Failure.Reason#BAD_REQUEST] for any other index.
public sealed interface IndexCall extends Call.OfIndex {
  String index();

  /// Reads the state of an index. The reply is a [Reply.IndexIs].
  ///
  /// @param waitNanos how long to wait while the index is being built; 0 to reply immediately
  /// @param timeoutNanos the time limit, which includes the wait
  record GetStatus(String table, String index, long waitNanos, long timeoutNanos)
      implements IndexCall {
    public GetStatus {
      requireGiven(table, "table");
      requireGiven(index, "index");
      Call.requireTime(timeoutNanos);
      Invariant.require(
          waitNanos >= 0 && waitNanos < timeoutNanos,
          "the wait must be shorter than the timeout: %d ns",
          waitNanos);
    }
  }

  /// Reads a page of the documents that currently keep an index from becoming ready. The reply is a
  /// [Reply.Duplicates]. While the index is being built, the list is incomplete.
  ///
  /// @param page its count limits the number of values, each with its keys
  record ListDuplicates(String table, String index, PageRequest page, long timeoutNanos)
      implements IndexCall {
    public ListDuplicates {
      requireGiven(table, "table");
      requireGiven(index, "index");
      requireGiven(page, "page");
      Call.requireTime(timeoutNanos);
    }
  }
}
