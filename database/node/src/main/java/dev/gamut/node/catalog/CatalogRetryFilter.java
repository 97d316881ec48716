package dev.gamut.node.catalog;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps a retried catalog change from undoing a later decision, for example by draining a node
/// whose drain was canceled. For this it records when this node last saw each member's state and
/// each partition's replicas change. Runs on the first loop.
public final class CatalogRetryFilter {
  /// How long the time of a change is remembered, which is longer than a client retries a request.
  private static final long REMEMBERED_NANOS = 120_000_000_000L;

  private final Map<NodeId, Long> memberChangedNanos = new TreeMap<>();
  private final Map<PartitionId, Long> partitionChangedNanos = new TreeMap<>();
  private @Nullable Catalog last;

  /// Records the differences between a newly applied catalog and the previous one.
  public void follow(Catalog next, long nowNanos) {
    Catalog before = last;
    last = next;
    if (before == null || before.version() == next.version()) {
      return;
    }
    memberChangedNanos.values().removeIf(changed -> nowNanos - changed > REMEMBERED_NANOS);
    partitionChangedNanos.values().removeIf(changed -> nowNanos - changed > REMEMBERED_NANOS);
    for (Member member : next.members()) {
      Member known = before.member(member.id());
      if (known != null && known.state() != member.state()) {
        memberChangedNanos.put(member.id(), nowNanos);
      }
    }
    Map<PartitionId, PartitionDescriptor> known = before.partitions();
    next.partitions()
        .forEach(
            (id, partition) -> {
              PartitionDescriptor old = known.get(id);
              if (old != null && !old.equals(partition)) {
                partitionChangedNanos.put(id, nowNanos);
              }
            });
  }

  /// Returns the rejection of a retry that a later decision may have superseded, or else null.
  ///
  /// @param ageNanos the time since the first attempt; 0 for the first attempt itself
  public Result.@Nullable Refused check(CatalogChange change, long ageNanos, long nowNanos) {
    Long changed =
        switch (change) {
          case CatalogChange.SetMemberState(NodeId node, Member.State state) ->
              hasState(node, state) ? null : memberChangedNanos.get(node);
          case CatalogChange.MoveReplica move -> partitionChangedNanos.get(move.partition());
          default -> null;
        };
    return ageNanos == 0 || changed == null || nowNanos - changed > ageNanos
        ? null
        : Result.Refused.of(
            Result.Reason.BAD_REQUEST,
            "the request was retried after its response was lost, and it has since been"
                + " applied or superseded: see `gamut status --balance`");
  }

  private boolean hasState(NodeId node, Member.State state) {
    Member member = last == null ? null : last.member(node);
    return member != null && member.state() == state;
  }
}
