package dev.gamut.jobs.lease;

import dev.gamut.model.lock.ClaimId;

/// Creates turns for tests in other packages.
public final class JobLeases {
  private JobLeases() {}

  /// Returns a lease without acquiring its lock.
  public static JobLease granted(JobContext context) {
    LeasedJob work = new LeasedJob(context, "lock", _ -> {});
    return new JobLease(work, context, new ClaimId(1, 1), 1, context.nowNanos());
  }
}
