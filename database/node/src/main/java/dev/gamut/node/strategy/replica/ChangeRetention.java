package dev.gamut.node.strategy.replica;

import dev.gamut.model.TableId;
import dev.gamut.node.statemachine.ChangeFeed;

/// Has a partition's log say for how long changes are kept, once the catalog does.
public final class ChangeRetention {
  /// After so long it is asked again whether the catalog is the newest.
  private static final long PAUSE_NANOS = 1_000_000_000L;

  private final ReplicaHost host;
  private final ChangeFeed changes;
  private final TableId table;
  private final Log log;

  /// Whether the log is being asked.
  private boolean isAsking;

  private long notBeforeNanos = Long.MIN_VALUE;

  /// The log of a replica.
  public interface Log {
    /// Whether it does not say yet what it is to say, and this replica can have it say that.
    boolean isDue();

    /// @param done called once it does, or cannot
    void keep(long millis, boolean isKeysOnly, Runnable done);
  }

  public ChangeRetention(ReplicaHost host, TableId table, ChangeFeed changes, Log log) {
    this.table = table;
    this.host = host;
    this.changes = changes;
    this.log = log;
  }

  /// The catalog says for how long.
  public void want(long millis) {
    changes.want(millis);
    check();
  }

  /// Called now and then; where one log orders the writes, before each of them.
  public void check() {
    changes.track(host.trackingMillis(table));
    if (!changes.wantsLess()) {
      ask();
    } else if (host.monotonicNanos() >= notBeforeNanos) {
      // It does not end what a later catalog wants: a node begins with one of before.
      notBeforeNanos = host.monotonicNanos() + PAUSE_NANOS;
      host.ifCatalogIsNewest(this::ask);
    }
  }

  private void ask() {
    changes.track(host.trackingMillis(table));
    if (!isAsking && log.isDue()) {
      isAsking = true;
      log.keep(changes.wantedMillis(), changes.wantsKeysOnly(), () -> isAsking = false);
    }
  }
}
