package dev.gamut.client;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.CausalPast;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import java.util.Map;

/// Records a transaction in two sessions, because it has used tables of both.
record SessionPair(SessionView session, SessionView other) implements DelegatingSessionView {
  @Override
  public void enter(long instance) {
    session.enter(instance);
    other.enter(instance);
  }

  @Override
  public void sawTable(Table table) {
    session.sawTable(table);
    other.sawTable(table);
  }

  @Override
  public CausalPast causalPast() {
    return session.causalPast().and(other.causalPast());
  }

  @Override
  public void updateCausalPast(CausalPast removed, CausalPast added) {
    session.updateCausalPast(removed, added);
    other.updateCausalPast(removed, added);
  }

  @Override
  public Frontier gaps() {
    return session.gaps().meet(other.gaps());
  }

  @Override
  public void saw(Receipt receipt) {
    session.saw(receipt);
    other.saw(receipt);
  }

  @Override
  public void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins) {
    session.sawTransaction(home, decided, origins);
    other.sawTransaction(home, decided, origins);
  }
}
