package dev.gamut.simulation.workload.operator;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Follows the remedy in the log event `replica-not-rebuilt` after the faults have healed.
///
/// The contract test can lower W until a damaged disk holds the only copy of a write. Such a
/// replica, and any move of its partition, waits for a forced rebuild. A partition with more copies
/// than damageable disks must recover by itself, and is left alone.
public final class ForcedRebuilder extends LogicalProcess {
  private static final Pattern EVENT = Pattern.compile("replica-not-rebuilt partition=p(\\d+) ");

  private record Replica(PartitionId partition, NodeId node) {}

  private final int damageableDisks;

  /// A replica repeats the event after each restart.
  private final Set<Replica> pending = new HashSet<>();

  public ForcedRebuilder(Seat seat, int damageableDisks) {
    super(seat, seat.process().machine().world().entropy("forced rebuilds"));
    this.damageableDisks = damageableDisks;
  }

  /// Receives a line of a node's log.
  public void logged(NodeId node, String line) {
    Matcher event = EVENT.matcher(line);
    if (!event.lookingAt()) {
      return;
    }
    Replica replica = new Replica(new PartitionId(Long.parseLong(event.group(1))), node);
    if (pending.add(replica)) {
      seat.process().loops().getFirst().post(() -> script(() -> rebuild(replica)));
    }
  }

  private void rebuild(Replica replica) {
    while (!load.areOperatorsPaused() || !tryRebuild(replica.partition(), replica.node())) {
      sleep(SECOND);
    }
    pending.remove(replica);
  }

  /// Returns false if a call has failed.
  private boolean tryRebuild(PartitionId id, NodeId node) {
    long timeout = BasicWorkload.TIMEOUT_NANOS;
    if (!(await(new Call.GetCatalog(timeout)) instanceof Reply.CatalogIs(Catalog catalog))) {
      return false;
    }
    PartitionDescriptor partition = catalog.partitions().get(id);
    Table table = partition == null ? null : catalog.table(partition.table());
    if (partition == null
        || table == null
        || !partition.participants().contains(node)
        || GuaranteedCopies.in(table.spec(), id) > damageableDisks) {
      return true;
    }
    Call rebuild = new Call.RebuildReplica(id, node, partition.originOf(node), true, timeout);
    return await(rebuild) instanceof Reply.Changed;
  }
}
