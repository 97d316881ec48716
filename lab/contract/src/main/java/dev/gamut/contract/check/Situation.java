package dev.gamut.contract.check;

/// What a campaign must check at least once, besides every guarantee, policy and read path.
enum Situation {
  AVAILABILITY_DURING_FAULTS,
  RANGE_PARTITIONS,
  READ_DURING_RESTORE,
  SESSION_OVERFLOW,
  ASYNC_MIGRATION,
  CAUSAL_PAST_UNREACHABLE,
  RETRIED_PUT_REPLACED,
  LOST_VALUE_AFTER_PUT,
  LOST_VALUE_AFTER_DELETE
}
