package dev.gamut.replication.leaderless.message;

import dev.gamut.base.NodeId;
import java.util.List;

/// What a replica knows about where the earlier attempts of a write may have been executed.
///
/// @param isOfSite whether a lookup needs no quorum of other sites
/// @param coordinators the only nodes that may have executed one, or empty if they are not known
/// @param isUnused whether this replica's durable state shows that it has neither executed the
///   write nor promised not to
/// @param awaited the reachable nodes that may execute another attempt of an application
public record WriteAttemptScope(
    boolean isOfSite, List<NodeId> coordinators, boolean isUnused, List<NodeId> awaited) {
  public static final WriteAttemptScope NONE =
      new WriteAttemptScope(false, List.of(), false, List.of());
}
