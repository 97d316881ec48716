package dev.gamut.node.strategy.consensus;

import dev.gamut.base.ClusterVersion;
import dev.gamut.io.Clock;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.message.RaftEvent;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects a Raft leader's lease to the table option `reads` and to the node's boot clock. The
/// lease is neither used nor renewed during a cutover, or on a system without such a clock.
final class ReadLease {
  private final ReplicaHost host;
  private final BooleanSupplier isInCutover;
  private final long renewalIntervalNanos;
  private long nextRenewalNanos = Long.MIN_VALUE;

  /// The table's settings when they were last examined, and whether they enable the lease.
  private @Nullable TableSpec table;

  private boolean isConfigured;

  ReadLease(ReplicaHost host, long heartbeatNanos, BooleanSupplier isInCutover) {
    this.host = host;
    this.isInCutover = isInCutover;
    // Less than the heartbeat interval, so that a late heartbeat does not make the next one skip.
    renewalIntervalNanos = heartbeatNanos * 3 / 4;
  }

  /// Renews the lease if that is due. Called with heartbeats, so that both share a frame.
  void renew(Consumer<RaftEvent> step) {
    if (host.monotonicNanos() >= nextRenewalNanos) {
      long bootNanos = bootNanosIfEnabled();
      if (bootNanos != Clock.UNAVAILABLE) {
        nextRenewalNanos = host.monotonicNanos() + renewalIntervalNanos;
        step.accept(new RaftEvent.RenewLease(bootNanos));
      }
    }
  }

  /// Returns the event that requests a read index for reads that have already arrived.
  RaftEvent readRequest(long id) {
    long bootNanos = bootNanosIfEnabled();
    return bootNanos == Clock.UNAVAILABLE
        ? new RaftEvent.ReadRequested(id)
        : new RaftEvent.LeaseReadRequested(id, bootNanos);
  }

  private long bootNanosIfEnabled() {
    return isEnabled() ? host.bootNanos() : Clock.UNAVAILABLE;
  }

  @SuppressWarnings("ReferenceEquality") // Only avoids parsing the same settings for every read.
  private boolean isEnabled() {
    TableSpec current = host.table();
    if (current != table) {
      table = current;
      isConfigured =
          current != null
              && "lease".equals(TableOptions.READS.of(current))
              && !TableState.of(current).isReplaced();
    }
    return isConfigured
        && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && !isInCutover.getAsBoolean();
  }
}
