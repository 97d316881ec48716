package dev.gamut.iosystem.network;

import dev.gamut.io.Connection;
import java.util.Map;
import java.util.function.LongSupplier;

/// The dialer of the clients inside a node. Their second route to a peer is the IP address of the
/// peer's own connection, because DNS servers can return the previous address of a restarted node
/// for half a minute. While the link to the peer is down, it is a relay.
///
/// @param aliases the address to dial instead of another, such as loopback for the node's own name
public record InternalDialer(
    Connection.Dialer dialer,
    Map<String, String> aliases,
    PeerNetwork peers,
    LongSupplier roundTrip)
    implements Connection.Dialer {
  public InternalDialer {
    aliases = Map.copyOf(aliases);
  }

  public InternalDialer(Connection.Dialer dialer, Map<String, String> aliases, PeerNetwork peers) {
    this(dialer, aliases, peers, () -> 0);
  }

  @Override
  public long clusterRoundTripNanos() {
    return roundTrip.getAsLong();
  }

  @Override
  public void dial(String address, Connection.Handler handler) {
    dialer.dial(aliases.getOrDefault(address, address), handler);
  }

  @Override
  public void dial(String address, Connection.Destination to, Connection.Handler handler) {
    dialer.dial(
        aliases.getOrDefault(address, address),
        new Connection.Destination(
            to.cluster(), to.instance(), to.node(), () -> peers.secondRoute(to.node())),
        handler);
  }
}
