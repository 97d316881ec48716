package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.wire.MigrationRequest;
import org.jspecify.annotations.Nullable;

/// Internal calls for index builds and migrations.
public sealed interface MigrationCall extends Call.OfNodes {
  /// Asks a partition for a step by which a table is replaced by its copy.
  ///
  /// @param replica of a leaderless partition; null for the leader of any other
  record SendRequest(
      String table,
      PartitionId partition,
      @Nullable NodeId replica,
      MigrationRequest request,
      long timeoutNanos)
      implements MigrationCall {
    public SendRequest {
      requireGiven(table, "table");
      requireGiven(partition, "partition");
      requireGiven(request, "request");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Lists the failover losses of a key, as [Call.GetConflicts] does. If a migration has replaced
  /// the table of a known loss, it only checks that one for later writes.
  record RefreshLoss(String table, Reply.Conflict known, long timeoutNanos)
      implements MigrationCall {
    public RefreshLoss {
      requireGiven(table, "table");
      requireGiven(known, "known");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Reads a page of what a table has stored, as its last write has left it. The reply is a
  /// [Reply.Page], in which items may be whose time is up.
  ///
  /// @param from the encoded key where the page begins
  /// @param origin of the replica that is read of a leaderless partition; 0 for any other
  record ScanStored(
      String table, Bytes from, long origin, int countMax, int sizeMax, long timeoutNanos)
      implements MigrationCall {
    public ScanStored {
      requireGiven(table, "table");
      requireGiven(from, "from");
      Call.requireTime(timeoutNanos);
    }
  }
}
