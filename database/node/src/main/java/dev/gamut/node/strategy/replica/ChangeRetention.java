package dev.gamut.node.strategy.replica;

import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.ChangeFeed;

/// Copies the settings of a change feed from the catalog into the partition's log: its retention
/// period, and which values it stores.
public final class ChangeRetention {
  /// The minimum interval between checks that this node's catalog is the latest. The check precedes
  /// a change of the retention period, so that an outdated catalog cannot revert it.
  private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;

  private final ReplicaHost host;
  private final ChangeFeed changes;
  private final TableId table;
  private final Log log;

  /// Whether a change of the retention period is in flight.
  private boolean isProposing;

  private long notBeforeNanos = Long.MIN_VALUE;

  /// The operations on the replica's log that are needed to record the change feed's retention
  /// period in it.
  public interface Log {
    /// Returns whether the change feed's retention period has to be recorded in the log, and this
    /// replica can append that entry.
    boolean isDue();

    /// Logs a retention period.
    ///
    /// @param done called when the entry is applied or has failed
    void keep(long millis, boolean isKeysOnly, boolean omitsOldValues, Runnable done);
  }

  public ChangeRetention(ReplicaHost host, TableId table, ChangeFeed changes, Log log) {
    this.table = table;
    this.host = host;
    this.changes = changes;
    this.log = log;
  }

  /// Takes the settings that the catalog specifies.
  public void configure(TableSpec table) {
    changes.configure(table);
    check();
  }

  /// Appends the change feed's retention period to the replica's log if an entry is due, for
  /// example because the catalog has changed it. Called periodically, and before each write to an
  /// ordered partition.
  public void check() {
    changes.track(host.trackingMillis(table));
    if (!changes.wantsLess()) {
      proposeIfDue();
    } else if (host.monotonicNanos() >= notBeforeNanos) {
      // A node can start with a stale catalog, which must not shorten the retention period.
      notBeforeNanos = host.monotonicNanos() + CHECK_INTERVAL_NANOS;
      host.ifCatalogIsNewest(this::proposeIfDue);
    }
  }

  private void proposeIfDue() {
    changes.track(host.trackingMillis(table));
    if (!isProposing && log.isDue()) {
      isProposing = true;
      log.keep(
          changes.wantedMillis(),
          changes.wantsKeysOnly(),
          changes.wantsToOmitOldValues(),
          () -> isProposing = false);
    }
  }
}
