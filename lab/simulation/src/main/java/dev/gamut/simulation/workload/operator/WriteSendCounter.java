package dev.gamut.simulation.workload.operator;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.Receipt;
import java.util.Map;

/// Counts how often a write is sent.
final class WriteSendCounter implements SessionView {
  int count;

  @Override
  public boolean isSession() {
    return false;
  }

  @Override
  public Bytes needOf(PartitionId partition) {
    return Bytes.EMPTY;
  }

  @Override
  public PartitionId latest() {
    return PartitionId.CATALOG;
  }

  @Override
  public boolean hasTransacted() {
    return false;
  }

  @Override
  public void saw(Receipt receipt) {}

  @Override
  public void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins) {}

  @Override
  public void sent(String address) {
    count++;
  }
}
