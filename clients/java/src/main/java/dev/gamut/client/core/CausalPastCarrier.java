package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.internal.CausalPast;
import org.jspecify.annotations.Nullable;

/// Carries a [CausalPast], the writes that a call depends on, to and from the nodes for one call
/// that has no session. A global index uses it so that readers of the index inherit the
/// dependencies of the indexed writes. Not thread-safe.
public final class CausalPastCarrier implements DelegatingSessionView {
  private static final Bytes NO_NEED = new SessionNeed(HybridTime.ZERO, SessionMark.NONE).encode();

  private CausalPast past;
  private long position = -1;

  public CausalPastCarrier(CausalPast past) {
    this.past = past;
  }

  /// Returns the log index at which the call was served, or -1 if it needed no request.
  public long position() {
    return position;
  }

  @Override
  public @Nullable SessionView session() {
    return null;
  }

  @Override
  public boolean wantsReceipts() {
    return true;
  }

  @Override
  public Bytes needOf(PartitionId partition) {
    return NO_NEED;
  }

  @Override
  public void saw(Receipt receipt) {
    position = receipt.position();
  }

  @Override
  public CausalPast causalPast() {
    return past;
  }

  @Override
  public void updateCausalPast(CausalPast removed, CausalPast added) {
    past = past.without(removed).and(added);
  }
}
