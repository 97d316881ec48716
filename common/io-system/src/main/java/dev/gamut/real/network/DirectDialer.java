package dev.gamut.real.network;

import dev.gamut.world.Connection;
import java.util.Map;

/// The dialer of the clients inside a node. They use no relays, because nodes can reach each other.
///
/// @param aliases the address to dial instead of another, such as loopback for the node's own name
public record DirectDialer(Connection.Dialer dialer, Map<String, String> aliases)
    implements Connection.Dialer {
  public DirectDialer {
    aliases = Map.copyOf(aliases);
  }

  @Override
  public void dial(String address, Connection.Handler handler) {
    dialer.dial(aliases.getOrDefault(address, address), handler);
  }

  @Override
  public void dial(String address, Connection.Destination to, Connection.Handler handler) {
    Connection.Destination direct = new Connection.Destination(to.cluster(), to.node(), null);
    dialer.dial(aliases.getOrDefault(address, address), direct, handler);
  }
}
