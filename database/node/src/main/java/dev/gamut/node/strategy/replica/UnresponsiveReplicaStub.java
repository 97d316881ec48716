package dev.gamut.node.strategy.replica;

import dev.gamut.base.ByteReader;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.wire.NodeStatus;
import java.util.List;

/// Stands in for a replica that has lost data. It sends no messages, because they might contradict
/// earlier ones that it has forgotten.
public abstract class UnresponsiveReplicaStub implements Replica {
  public static final String LOST = "the node started with an empty disk";
  public static final String BEHIND =
      "the store is missing writes that the journal no longer retains";
  public static final String UNREADABLE = "its journal records cannot be read";

  private PartitionDescriptor descriptor;

  protected UnresponsiveReplicaStub(PartitionDescriptor descriptor) {
    this.descriptor = descriptor;
  }

  @Override
  public final PartitionDescriptor descriptor() {
    return descriptor;
  }

  @Override
  public final void reconfigure(PartitionDescriptor next) {
    descriptor = next;
  }

  @Override
  public final void receive(NodeId from, ByteReader message) {}

  @Override
  public final void endTurn() {}

  @Override
  public final NodeStatus.ReplicaStatus status() {
    return new NodeStatus.ReplicaStatus(
        descriptor.id(), descriptor.table(), "damaged", 0, null, 0, 0, 0, 0, List.of(), 0, 0);
  }

  @Override
  public final void close() {}
}
