package dev.gamut.simulation.world;

import dev.gamut.io.Connection;

/// Connects a client through the relay that it has chosen, if the direct link is cut.
record RelayingDialer(SimulatedProcess process, SimulatedWorld world, Connection.Dialer direct)
    implements Connection.Dialer {
  @Override
  public void dial(String address, Connection.Handler handler) {
    direct.dial(address, handler);
  }

  @Override
  public void dial(String address, Connection.Destination to, Connection.Handler handler) {
    String relay = to.relay().get();
    SimulatedMachine target = world.node(to.node());
    if (relay != null && target != null && isCut(target)) {
      world.machines().stream()
          .filter(each -> each.id() != null && relay.startsWith(each.id() + ":"))
          .forEach(each -> process.relayConnections(to.node(), each.id()));
    }
    dial(address, handler);
    process.relayConnections(to.node(), null);
  }

  private boolean isCut(SimulatedMachine target) {
    return world.network().link(process.machine(), target).isCut()
        || world.network().link(target, process.machine()).isCut();
  }
}
