package dev.gamut.wire;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries a node's round trip to its most distant peer in the receipt of a [Operation.GetCatalog].
/// A client can connect before the node has measured it, so the handshake does not suffice.
public final class RoundTripReport {
  private static final int FIRST_CATALOG_FORMAT = 12;
  private static final long NANOS_MAX = 2_000_000_000;

  private RoundTripReport() {}

  /// Returns the receipt, or null for a client of release 0.5.0.
  public static @Nullable Receipt of(Request request, NodeId node, long nanos) {
    return request.envelope().use() < FIRST_CATALOG_FORMAT
        ? null
        : new Receipt(
            Level.Kind.EVENTUAL,
            0,
            node,
            PartitionId.CATALOG,
            List.of(),
            List.of(),
            List.of(),
            nanos,
            Version.NONE);
  }

  /// Returns the reported round trip in nanoseconds, or -1 for another response.
  public static long nanos(Response response) {
    Receipt receipt = response.receipt();
    return receipt != null && response.result() instanceof Result.CatalogResult
        ? Math.clamp(receipt.position(), 0, NANOS_MAX)
        : -1;
  }
}
