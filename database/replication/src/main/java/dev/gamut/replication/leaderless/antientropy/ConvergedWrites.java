package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Frontier;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import java.util.Collection;

/// Tracks which writes each replica of an add-wins partition knows to have converged.
///
/// A retried add replaces the writes in its session's mark, and those that its coordinator knows to
/// have converged. A mark can therefore omit a write only when every replica has logged that fact.
public final class ConvergedWrites {
  private final LeaderlessState state;
  private final Collection<AntiEntropyPeerState> peers;

  /// The writes known to be on every replica. Includes the reports of peers, because a new replica
  /// may be unable to reach all of them.
  private Frontier known = Frontier.EMPTY;

  private Frontier logged = Frontier.EMPTY;
  private Frontier implicit = Frontier.EMPTY;

  ConvergedWrites(LeaderlessState state, Collection<AntiEntropyPeerState> peers) {
    this.state = state;
    this.peers = peers;
  }

  /// Returns the writes that session marks can omit.
  public Frontier implicit() {
    return implicit;
  }

  /// Adds converged writes that this process or an earlier one has logged durably.
  public void logged(Frontier writes) {
    logged = logged.join(writes);
    known = known.join(writes);
  }

  Frontier known() {
    return known;
  }

  Frontier reportTo(AntiEntropyPeerState peer) {
    return peer.replica && isExchanged() ? logged : Frontier.EMPTY;
  }

  void received(AntiEntropyPeerState peer, Frontier writes) {
    peer.converged = writes;
    known = known.join(writes);
  }

  /// Recomputes [#implicit] from the writes that every replica has.
  void update(Frontier common) {
    implicit = common;
    if (isExchanged()) {
      for (AntiEntropyPeerState peer : peers) {
        // A sole replica need not wait for its log.
        implicit = peer.replica ? implicit.meet(peer.converged).meet(logged) : implicit;
      }
    }
  }

  /// Returns whether replicas exchange their converged writes, which only add-wins with markers
  /// needs. Without markers, a retry replaces all the values of its coordinator.
  private boolean isExchanged() {
    return state.start().rules().conflict() == ConflictPolicy.ADD_WINS && state.writesMarkers();
  }
}
