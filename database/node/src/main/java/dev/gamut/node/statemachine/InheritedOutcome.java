package dev.gamut.node.statemachine;

import dev.gamut.base.Version;
import dev.gamut.model.Outcome;

/// An outcome and its fingerprint, which a migration transfers to the target table.
record InheritedOutcome(Outcome outcome, int fingerprint) {
  /// Stands for different requests that used one operation id in different partitions. Only one
  /// fingerprint fits under the id, and "reused, nothing was done" would be false for the other.
  private static final InheritedOutcome AMBIGUOUS =
      new InheritedOutcome(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), RequestFingerprints.ANY);

  /// Combines what two partitions or replicas know under one operation id.
  InheritedOutcome merge(InheritedOutcome other) {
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
