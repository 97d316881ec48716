package dev.gamut.jobs.lease;

import dev.gamut.model.lock.ClaimId;

/// Creates turns for tests in other packages.
public final class JobLeases {
  private JobLeases() {}

  /// Returns a turn without acquiring its lock.
  public static JobLease granted(JobContext surroundings) {
    LeasedJob work = new LeasedJob(surroundings, "lock", _ -> {});
    return new JobLease(work, surroundings, new ClaimId(1, 1), 1, surroundings.nowNanos());
  }
}
