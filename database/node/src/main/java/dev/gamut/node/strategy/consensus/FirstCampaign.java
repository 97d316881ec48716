package dev.gamut.node.strategy.consensus;

import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.message.RaftEvent;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The replica that should lead asks for it soon, so that a new or restarted group need not wait
/// for an election timeout; where somebody leads already, the core's pre-vote stops it.
record FirstCampaign(ReplicaHost host, BooleanSupplier isWanted, Consumer<RaftEvent> step) {
  private static final long[] DELAYS_NANOS = {10_000_000L, 60_000_000L, 300_000_000L};

  void begin(PartitionDescriptor descriptor) {
    if (host.self().equals(descriptor.replicas().getFirst())) {
      for (long delay : DELAYS_NANOS) {
        host.loop().schedule(host.monotonicNanos() + delay, this::campaign);
      }
    }
  }

  private void campaign() {
    if (isWanted.getAsBoolean()) {
      step.accept(new RaftEvent.Campaign());
    }
  }
}
