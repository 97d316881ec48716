package dev.gamut.simulation.invariant;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Connection;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.TappedConnections;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/// Checks the client connections of one event loop. A client would mask these bugs by retrying:
///
/// - a request receives no response, or more than one;
/// - a request or response changes if it is decoded and encoded again.
public final class ResponseCheck implements Connection.Handler {
  /// How often a request may be found past its deadline. A write that is already in a log waits for
  /// its commit, so this allows for the recovery that follows a fault.
  private static final int OVERDUE_CHECKS_MAX = 20;

  private final SimulatedWorld world;
  private final Connection.Handler node;
  private final Map<Connection, Client> clients = new LinkedHashMap<>();

  private static final class Pending {
    final Request request;
    final long arrivedNanos;
    int overdueChecks;

    Pending(Request request, long arrivedNanos) {
      this.request = request;
      this.arrivedNanos = arrivedNanos;
    }
  }

  public ResponseCheck(SimulatedWorld world, Connection.Handler node) {
    this.world = world;
    this.node = node;
  }

  @Override
  public void opened(Connection connection) {
    clients.put(connection, new Client());
    client(connection).handler.opened(connection);
  }

  @Override
  public void receive(Connection connection, Bytes frame) {
    client(connection).handler.receive(connection, frame);
  }

  @Override
  public void closed(Connection connection, String reason) {
    client(connection).handler.closed(connection, reason);
    clients.remove(connection);
  }

  private Client client(Connection connection) {
    // A node ignores frames that arrive after the end of their connection.
    return Objects.requireNonNullElseGet(clients.get(connection), Client::new);
  }

  /// Checks for lost responses. Called once per second.
  public void checkDeadlines() {
    for (Client client : clients.values()) {
      for (Pending each : client.pending.values()) {
        if (world.nowNanos() - each.arrivedNanos > each.request.envelope().remainingNanos()) {
          each.overdueChecks = isHealthy() ? each.overdueChecks + 1 : 0;
          Invariant.check(
              each.overdueChecks <= OVERDUE_CHECKS_MAX,
              "responses: a healthy cluster never responds to %s",
              each.request);
        }
      }
    }
  }

  private boolean isHealthy() {
    List<SimulatedMachine> nodes =
        world.machines().stream().filter(each -> each.id() != null).toList();
    return !world.isInjectingFaults()
        && nodes.stream()
            .allMatch(
                from ->
                    from.isRunning()
                        && !from.isPaused()
                        && nodes.stream()
                            .allMatch(to -> from == to || world.network().cutNanos(from, to) == 0));
  }

  private final class Client implements TappedConnections.Tap {
    final Connection.Handler handler = new TappedConnections(node, this);
    final Map<Long, Pending> pending = new LinkedHashMap<>();

    @Override
    public void receives(Bytes frame) {
      for (Request request : decode(frame, Request::read, Request::write)) {
        pending.put(request.envelope().requestId(), new Pending(request, world.nowNanos()));
      }
    }

    @Override
    public void sends(Connection connection, Bytes frame) {
      for (Response response : decode(frame, Response::read, Response::write)) {
        Invariant.check(
            pending.remove(response.requestId()) != null,
            "responses: no request awaits %s",
            response);
      }
      connection.send(frame);
    }
  }

  private interface Decoder<T> {
    T read(ByteReader in) throws MalformedException;
  }

  private static <T> List<T> decode(
      Bytes frame, Decoder<T> decoder, BiConsumer<T, ByteWriter> encoder) {
    List<T> messages = new ArrayList<>();
    ByteReader in = FrameSendTime.messages(frame);
    try {
      while (in.remaining() > 0) {
        Bytes encoded = MessageBatch.next(in);
        T message = decoder.read(new ByteReader(encoded));
        ByteWriter out = new ByteWriter(encoded.length());
        encoder.accept(message, out);
        Invariant.check(out.take().equals(encoded), "encoding: a round trip changes %s", message);
        messages.add(message);
      }
    } catch (MalformedException e) {
      throw new AssertionError("encoding: a malformed message was sent", e);
    }
    return messages;
  }
}
