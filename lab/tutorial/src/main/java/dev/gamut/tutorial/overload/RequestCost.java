package dev.gamut.tutorial.overload;

import dev.gamut.base.Invariant;

/// How long requests of clients keep the loop of a node busy.
///
/// @param serveNanos one that is carried out, from its arrival to its answer
/// @param refuseNanos one that is refused
public record RequestCost(long serveNanos, long refuseNanos) {
  public RequestCost {
    Invariant.require(
        0 < refuseNanos && refuseNanos <= serveNanos,
        "refusing takes %d ns, serving %d ns",
        refuseNanos,
        serveNanos);
  }
}
