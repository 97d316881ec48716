package dev.gamut.node.strategy.replica;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.wire.Result;

/// Stands in for a damaged replica that cannot be rebuilt, because its partition has no other. It
/// rejects all requests with recovery instructions. The node's other partitions remain available.
public final class QuarantinedReplica extends UnresponsiveReplicaStub {
  private static final String HELP =
      "this was its only replica. Save the remaining data with `gamut export TABLE --skip-missing`,"
          + " and recover the table from a backup and that export (see"
          + " docs/how-to/operate/recover.md). If the partition is that of an index, drop the index"
          + " instead, and create it again";

  private final NodeId node;
  private final String reason;

  public QuarantinedReplica(ReplicaHost host, PartitionDescriptor descriptor, String reason) {
    super(descriptor);
    this.node = host.self();
    this.reason = reason;
    host.event(
        LogLine.of(
            "replica-quarantined",
            "partition",
            descriptor.id(),
            "table",
            descriptor.table(),
            "reason",
            reason,
            "help",
            HELP));
  }

  @Override
  public void handle(NodeCall call) {
    String message = Text.format("%s is lost on %s: %s; %s", descriptor().id(), node, reason, HELP);
    call.answer(Result.Refused.lasting(Result.Reason.RECOVERING, message), null);
  }

  @Override
  public void runMaintenance() {}

  @Override
  public LevelOffer offer(Level.Kind level) {
    return new LevelOffer(level, "unavailable until the replica is rebuilt");
  }
}
