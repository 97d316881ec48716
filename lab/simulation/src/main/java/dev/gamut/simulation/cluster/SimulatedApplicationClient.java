package dev.gamut.simulation.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Connection;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.TappedConnections;
import dev.gamut.wire.ClientApi;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A program on a machine of its own that uses the client, with as many callers at a time as there
/// are.
public final class SimulatedApplicationClient implements TappedConnections.Tap {
  private static final long WAIT_NANOS = 600_000_000_000L;

  private final SimulatedWorld world;
  private final SimulatedMachine machine;
  private final ClientConfig config;
  private final ClientApi api;
  private final Consumer<Bytes> sent;
  private @Nullable SimulatedProcess process;
  private @Nullable ClientCore core;

  /// @param sent hears each frame of requests that is sent to a node
  public SimulatedApplicationClient(
      SimulatedWorld world, String name, ClientConfig config, Consumer<Bytes> sent) {
    this(world, name, config, ClientApi.JAVA, sent);
  }

  SimulatedApplicationClient(
      SimulatedWorld world, String name, ClientConfig config, ClientApi api, Consumer<Bytes> sent) {
    this.world = world;
    this.api = api;
    this.config = config;
    this.sent = sent;
    machine = world.addClient(name, 1);
    machine.start(this::begin);
  }

  private void begin(SimulatedProcess started) {
    process = started;
    Connection.Dialer nodes = started.dialer();
    core =
        new ClientCore(
            new ClientCore.Dependencies(
                started.loops().getFirst(),
                started.clock(),
                started.entropy(),
                (address, handler) -> nodes.dial(address, new TappedConnections(handler, this)),
                started.steps(),
                _ -> {}),
            config,
            api,
            CallExceptionPolicy.ESCAPE);
  }

  public SimulatedMachine machine() {
    return machine;
  }

  public void submit(Call call, Consumer<Reply> done) {
    SimulatedProcess running = Objects.requireNonNull(process, "not started");
    ClientCore client = Objects.requireNonNull(core, "not started");
    running.loops().getFirst().post(() -> client.submit(call, done));
  }

  /// Lets the world run until the call has ended.
  public Reply await(Call call) {
    Reply[] answer = new Reply[1];
    submit(call, reply -> answer[0] = reply);
    Invariant.check(
        world.runUntil(() -> answer[0] != null, world.nowNanos() + WAIT_NANOS),
        "a call never ended: %s",
        call);
    return answer[0];
  }

  @Override
  public void receives(Bytes answers) {}

  @Override
  public void sends(Connection connection, Bytes requests) {
    sent.accept(requests);
    connection.send(requests);
  }
}
