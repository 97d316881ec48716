package dev.gamut.tutorial.pbs;

import dev.gamut.base.RandomSource;

/// What messages between replicas take, one way.
///
/// @param writes those that carry a write to a replica (W)
/// @param others acknowledgements (A), questions (R) and answers (S)
public record WarsLatencies(LatencyFit writes, LatencyFit others) {
  long write(RandomSource entropy) {
    return writes.drawNanos(entropy);
  }

  long other(RandomSource entropy) {
    return others.drawNanos(entropy);
  }
}
