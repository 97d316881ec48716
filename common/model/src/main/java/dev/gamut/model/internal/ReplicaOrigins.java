package dev.gamut.model.internal;

import dev.gamut.base.Frontier;
import java.util.List;
import java.util.stream.IntStream;

/// Relates the origins of dots to leaderless replicas. Internal.
///
/// The catalog assigns each replica one origin. After a restart, the replica can use a *derived*
/// origin instead: `2^41 + assigned * 2^16 + variant`.
public final class ReplicaOrigins {
  /// The number of origins that can be derived from an assigned one.
  public static final int VARIANTS = 1 << 16;

  private static final long FIRST_DERIVED = 1L << 41;

  private ReplicaOrigins() {}

  /// Returns a derived origin, for a variant below [#VARIANTS].
  public static long derive(long assigned, int variant) {
    return FIRST_DERIVED + assigned * VARIANTS + variant;
  }

  /// Returns the assigned origin of the replica that uses an origin.
  public static long owner(long origin) {
    return origin < FIRST_DERIVED || OperationIdDots.isReserved(origin)
        ? origin
        : (origin - FIRST_DERIVED) / VARIANTS;
  }

  /// Returns the origins in a frontier that belong to replicas with the given assigned origins.
  public static List<Long> ownedBy(List<Long> owners, Frontier dots) {
    return IntStream.range(0, dots.originCount())
        .mapToObj(dots::origin)
        .filter(origin -> owners.contains(owner(origin)))
        .toList();
  }
}
