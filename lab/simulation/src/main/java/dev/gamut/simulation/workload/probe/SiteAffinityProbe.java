package dev.gamut.simulation.workload.probe;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.resilience.CircuitBreaker;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.world.SimulatedProcess;
import java.util.List;

/// Checks site affinity during faults. A client may use another site only while it cannot reach its
/// own, not merely because its own is slow or rejects a request. A site is certainly reachable if
/// it responded a moment ago and no circuit breaker has opened.
public final class SiteAffinityProbe extends LogicalProcess {
  private static final long ATTEMPT_TIMEOUT_NANOS = SECOND / 2;

  /// Less than the three quarters of an attempt after which a node counts as unresponsive.
  private static final long RECENT_NANOS = 300 * MILLI;

  private final String table;
  private final int site;
  private final ClientCore core;

  /// Until when the client's site is certainly reachable.
  private long reachableUntilNanos;

  public SiteAffinityProbe(
      Seat seat, String table, int site, List<String> addresses, RandomSource own) {
    super(seat, own);
    this.table = table;
    this.site = site;
    SimulatedProcess process = seat.process();
    this.core =
        new ClientCore(
            new ClientCore.Dependencies(
                process.loops().getFirst(),
                process.clock(),
                own,
                process.dialer(),
                process.steps(),
                _ -> reachableUntilNanos = 0),
            ClientConfig.of(addresses)
                .withAttemptTimeoutNanos(ATTEMPT_TIMEOUT_NANOS)
                .withSite("s" + site),
            CallExceptionPolicy.ESCAPE);
  }

  public void begin() {
    script(() -> takeTurns(200 * MILLI, this::read));
  }

  private void read() {
    long sentNanos = load.nowNanos();
    ReadTerms terms = new ReadTerms(Level.ofTable(), true, SECOND);
    Reply reply = await(core, new Call.Get(table, Key.of("site affinity"), terms));
    Receipt receipt = reply instanceof Reply.Read read ? read.receipt() : null;
    if (receipt == null || receipt.via() != null) {
      return;
    }
    boolean isOwnSite = load.siteOf(receipt) == site;
    Invariant.check(
        isOwnSite || load.nowNanos() >= reachableUntilNanos,
        "site affinity: %s served a client in site %d, which could reach its own site",
        receipt.servedBy(),
        site);
    if (isOwnSite && core.channels().stream().allMatch(SiteAffinityProbe::isClosed)) {
      reachableUntilNanos = sentNanos + RECENT_NANOS;
    }
  }

  private static boolean isClosed(ChannelStatus status) {
    return status.breaker() == CircuitBreaker.State.CLOSED;
  }
}
