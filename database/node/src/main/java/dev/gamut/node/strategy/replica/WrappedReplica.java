package dev.gamut.node.strategy.replica;

import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.wire.NodeStatus;
import java.util.Map;

/// A base class for a replica that wraps another and delegates to it by default.
public abstract class WrappedReplica implements Replica {
  protected final Replica log;

  protected WrappedReplica(Replica log) {
    this.log = log;
  }

  @Override
  public final PartitionDescriptor descriptor() {
    return log.descriptor();
  }

  @Override
  public void reconfigure(PartitionDescriptor next) {
    log.reconfigure(next);
  }

  @Override
  public final void peerExited(NodeId peer) {
    log.peerExited(peer);
  }

  @Override
  public final void peerUnresponsive(NodeId peer) {
    log.peerUnresponsive(peer);
  }

  @Override
  public void endTurn() {
    log.endTurn();
  }

  @Override
  public final boolean coordinatesWrites() {
    return log.coordinatesWrites();
  }

  @Override
  public boolean needsFullDisk() {
    return log.needsFullDisk();
  }

  @Override
  public final boolean isRecovering() {
    return log.isRecovering();
  }

  @Override
  public final boolean hasUnrecordedLoss() {
    return log.hasUnrecordedLoss();
  }

  @Override
  public final NodeStatus.ReplicaStatus status() {
    return log.status();
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    log.addFigures(figures);
  }

  @Override
  public final LevelOffer offer(Level.Kind level) {
    return log.offer(level);
  }

  @Override
  public final boolean chooseLeader(NodeId leader) {
    return log.chooseLeader(leader);
  }

  @Override
  public final boolean resignLeadership() {
    return log.resignLeadership();
  }
}
