package dev.gamut.replication.leaderless.state;

import java.util.function.BooleanSupplier;

/// What a replica may currently write.
///
/// @param markers whether all nodes read item format 3
/// @param ownWrites whether the replica may assign dots on its own initiative, which a cutover
///   forbids
public record WritePermits(BooleanSupplier markers, BooleanSupplier ownWrites) {
  /// Permits what release 0.5.0 writes.
  public static final WritePermits WITHOUT_MARKERS = new WritePermits(() -> false, () -> true);
}
