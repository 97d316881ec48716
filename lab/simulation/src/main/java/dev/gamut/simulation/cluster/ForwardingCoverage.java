package dev.gamut.simulation.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Connection;
import dev.gamut.model.Outcome;
import dev.gamut.simulation.invariant.CarriedDeadlines;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.TappedConnections;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;

/// Watches the interface through which nodes pass requests on, and counts those that were carried
/// out: a campaign in which none was has proved nothing of it.
final class ForwardingCoverage implements TappedConnections.Tap {
  private final CarriedDeadlines deadlines;
  private long count;

  ForwardingCoverage(SimulatedWorld world) {
    deadlines = new CarriedDeadlines(world);
  }

  /// Listens to what clients ask of a node.
  Connection.Handler asked(Connection.Handler node) {
    return new TappedConnections(node, deadlines);
  }

  long count() {
    return count;
  }

  Connection.Dialer watch(Connection.Dialer door) {
    return (address, handler) -> door.dial(address, new TappedConnections(handler, this));
  }

  @Override
  public void sends(Connection connection, Bytes requests) {
    deadlines.passedOn(requests);
    connection.send(requests);
  }

  @Override
  public void receives(Bytes answers) {
    ByteReader in = FrameSendTime.messages(answers);
    try {
      while (in.remaining() > 0) {
        Result result = Response.read(new ByteReader(MessageBatch.next(in))).result();
        boolean inDoubt = result instanceof Result.Written(Outcome.Unknown _);
        count += inDoubt || result instanceof Result.Refused ? 0 : 1;
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a node sent what is no answer", e);
    }
  }
}
