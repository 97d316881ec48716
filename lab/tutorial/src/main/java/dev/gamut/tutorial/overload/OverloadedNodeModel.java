package dev.gamut.tutorial.overload;

import dev.gamut.base.Bytes;
import dev.gamut.io.Connection;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.simulation.cluster.ClientMessageCounters;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.world.SimulatedLoop;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.TappedConnections;
import java.util.function.IntConsumer;

/// Nodes whose loops need their time for every request.
///
/// @param refused hears how many requests were refused
record OverloadedNodeModel(
    SimulatedWorld world, RequestCost cost, AdmissionConfig admission, IntConsumer refused)
    implements SimulatedServerCluster.Setup {
  @Override
  public NodeSettings settings(NodeSettings usual) {
    return usual.withAdmission(admission);
  }

  @Override
  public Connection.Handler clients(SimulatedProcess process, Connection.Handler node) {
    ServingTime time = new ServingTime(world, process.loop(0), cost, refused);
    return new TappedConnections(node, time);
  }

  /// Makes the loop of a node take its time for clients: a little for each request that arrives,
  /// the rest when its answer leaves, unless that is a refusal. An answer is on its way when the
  /// work for it, and for those before it, is done.
  ///
  /// So requests wait as on a machine that is busy, and with them everything else that the loop
  /// does: timers, answers of the disk, messages of other nodes.
  ///
  /// @param refused hears how many answers were refusals
  record ServingTime(
      SimulatedWorld world, SimulatedLoop loop, RequestCost cost, IntConsumer refused)
      implements TappedConnections.Tap {
    @Override
    public void receives(Bytes requests) {
      loop.work(cost.refuseNanos() * ClientMessageCounters.count(requests));
    }

    @Override
    public void sends(Connection connection, Bytes answers) {
      int refusals = ClientMessageCounters.refusals(answers);
      refused.accept(refusals);
      int served = ClientMessageCounters.count(answers) - refusals;
      long doneNanos = loop.work((cost.serveNanos() - cost.refuseNanos()) * served);
      world.after(doneNanos, () -> connection.send(answers));
    }
  }
}
