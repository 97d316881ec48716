package dev.gamut.node.statemachine;

import dev.gamut.base.Version;
import dev.gamut.model.Outcome;

/// The outcome of a write and the fingerprint (checksum) of its request, which a migration
/// transfers to the target table so that retries are still recognized.
record MigratedWriteOutcome(Outcome outcome, int fingerprint) {
  /// The outcome that a migration stores if different requests used the same operation ID in
  /// different partitions. It is unknown, because an ID can have only one fingerprint. With either
  /// request's outcome, a retry of the other would wrongly be told that its ID was reused and
  /// nothing was done.
  private static final MigratedWriteOutcome AMBIGUOUS =
      new MigratedWriteOutcome(
          new Outcome.Unknown(Outcome.Cause.FORGOTTEN), RequestFingerprints.ANY);

  /// Merges the outcomes that two partitions or replicas have stored under one operation id.
  MigratedWriteOutcome merge(MigratedWriteOutcome other) {
    if (fingerprint != other.fingerprint) {
      return fingerprint == RequestFingerprints.NONE
          ? other
          : other.fingerprint == RequestFingerprints.NONE ? this : AMBIGUOUS;
    }
    if (equals(AMBIGUOUS) || other.equals(AMBIGUOUS)) {
      return AMBIGUOUS;
    }
    // A participant stores "applied" when it prepares, with timestamp zero. The coordinator's
    // decision overrides that: it is an abort, or has a later version. Before command format 8, a
    // prepare stored its own timestamp, which can be the later one. Both versions report a commit.
    Version own = outcome.written();
    Version theirs = other.outcome.written();
    if (own != null && theirs != null) {
      return own.compareTo(theirs) >= 0 ? this : other;
    }
    return outcome instanceof Outcome.Aborted || other.outcome instanceof Outcome.Unknown
        ? this
        : other;
  }
}
