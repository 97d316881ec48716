package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.wire.MigrationRequest;
import org.jspecify.annotations.Nullable;

/// Internal calls for index builds and migrations.
public sealed interface MigrationCall extends Call.OfNodes {
  /// Sends a step of an online migration to a partition.
  ///
  /// @param replica the replica of a leaderless partition; null for the leader of any other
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

  /// Lists the values of one key that were lost in failovers, as [Call.GetConflicts] does. If the
  /// table that lost the value `known` has been replaced by a migration, the call only checks
  /// whether the key was written after that value.
  record RefreshLoss(String table, Reply.Conflict known, long timeoutNanos)
      implements MigrationCall {
    public RefreshLoss {
      requireGiven(table, "table");
      requireGiven(known, "known");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Reads a page of a table's items exactly as they are stored. The reply is a [Reply.Page], which
  /// can include expired items.
  ///
  /// @param from the encoded key at which the page starts
  /// @param origin the origin of the replica to read in a leaderless partition; 0 for any other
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
