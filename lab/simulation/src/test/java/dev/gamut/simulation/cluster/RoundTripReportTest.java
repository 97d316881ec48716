package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.simulation.world.SimulatedProcess;
import org.junit.jupiter.api.Test;

final class RoundTripReportTest {
  private final ThreeSites cluster = new ThreeSites();
  private final SimulatedProcess process = requireNonNull(cluster.client.machine().process());
  private long reportedNanos;

  private final class RecordingDialer implements Connection.Dialer {
    @Override
    public void dial(String address, Connection.Handler handler) {
      process.dialer().dial(address, handler);
    }

    @Override
    public void setClusterRoundTrip(long nanos) {
      reportedNanos = nanos;
    }
  }

  @Test
  void aConnectedClientFollowsTheDistanceBetweenTheNodes() {
    Loop loop = process.loops().getFirst();
    ClientConfig config = ClientConfig.of(cluster.cluster.addresses());
    ClientCore client =
        new ClientCore(
            loop,
            process.clock(),
            process.entropy(),
            new RecordingDialer(),
            process.steps(),
            config);
    loop.post(client::prepare);

    for (long nanos : new long[] {400_000_000, 1_000_000, 1_200_000_000}) {
      cluster.setRoundTrip(nanos);
      cluster.world.runFor(20 * MigratingCluster.SECOND);
      assertEquals(nanos / 100_000_000, reportedNanos / 100_000_000);
    }
  }
}
