package dev.gamut.simulation.contract;

import dev.gamut.io.Connection;

/// Retains the round trip that nodes report, as the dialer of a real client does. The client's
/// timeouts depend on it.
final class RoundTripDialer implements Connection.Dialer {
  private final Connection.Dialer dialer;
  private long roundTripNanos;

  RoundTripDialer(Connection.Dialer dialer) {
    this.dialer = dialer;
  }

  @Override
  public void dial(String address, Connection.Handler handler) {
    dialer.dial(address, handler);
  }

  @Override
  public void dial(String address, Connection.Destination to, Connection.Handler handler) {
    dialer.dial(address, to, handler);
  }

  @Override
  public long clusterRoundTripNanos() {
    return roundTripNanos;
  }

  @Override
  public void setClusterRoundTrip(long nanos) {
    roundTripNanos = nanos;
  }
}
