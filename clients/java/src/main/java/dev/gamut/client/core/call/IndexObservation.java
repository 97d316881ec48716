package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.index.IndexHorizon;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Provides session guarantees for queries on a global index. It derives from a session which
/// writes the index must include, and records in the session which writes a query may have seen.
final class IndexObservation {
  /// The most partitions that a table may have for a query to record a position in each of them.
  /// More would not fit in the session's token.
  private static final Limit PARTITIONS_MAX =
      new Limit("client.index-session-partitions", 64, 0, 2);

  private IndexObservation() {}

  /// Returns whether a query records the [IndexHorizon], which it must read from the index's
  /// leader. Otherwise, its session reads the table only from the leaders afterward.
  static boolean isRecorded(ReadTerms terms, Table table, @Nullable CatalogView view) {
    SessionView session = terms.session();
    return session != null
        && session.isSession()
        && !terms.level().equals(Level.eventual())
        && !PARTITIONS_MAX.isExceededBy(table.partitions().size())
        && view != null
        && view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns the log index of a partition that the index must include for a session, or null if
  /// only the partition's leader can tell. That applies after a transaction or a migration.
  static @Nullable Long needed(SessionView session, Table table, PartitionDescriptor partition) {
    SessionMark seen = session.markOf(partition.id());
    if (seen == null || (session.hasTransacted() && !seen.isEmpty())) {
      return null;
    }
    boolean mayBeCopied =
        TableState.of(table).hasPredecessor()
            && (seen.isEmpty()
                || seen.dots().stream().anyMatch(dot -> dot.origin() != partition.origin()));
    return mayBeCopied ? null : seen.dots().stream().mapToLong(Dot::sequence).max().orElse(0);
  }

  /// Records in a session that a query may have seen every write of the table that the global index
  /// reflects, so that the session's later reads of the table are at least as recent.
  ///
  /// @param state the index's state, read before its rows
  /// @param stored the index's horizon, read after its rows
  static void record(SessionView view, Table table, Item state, @Nullable Item stored)
      throws MalformedException {
    // Bypass the wrappers that observe the call. They expect only receipts of real requests, and
    // the receipts below are synthetic.
    SessionView session = view;
    while (session instanceof DelegatingSessionView observer) {
      session = requireNonNull(observer.session());
    }
    IndexHorizon horizon = IndexHorizon.of(stored);
    horizon.include(requireNonNull(IndexState.of(state).position()));
    Item latest = stored != null && stored.time().compareTo(state.time()) > 0 ? stored : state;
    for (PartitionDescriptor partition : table.partitions()) {
      long index = horizon.indexOf(partition.id());
      // If the token has dropped the partition's mark, add none: the dropped one may have been
      // later.
      boolean isTracked = session.markOf(partition.id()) != null;
      Receipt receipt =
          new Receipt(
              Level.Kind.SESSION,
              0,
              partition.replicas().getFirst(),
              partition.id(),
              partition.replicas(),
              List.of(),
              List.of(),
              index,
              latest.single().version());
      session.saw(receipt.seeing(SessionMark.of(partition.origin(), isTracked ? index : 0)));
    }
  }
}
