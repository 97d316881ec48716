package dev.gamut.simulation.contract;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.world.ClientWorld;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A Java client on a machine next to one node. It runs the calls of tasks on another machine.
final class SimulatedDriver implements Driver {
  final SimulatedMachine machine;
  private final String node;
  private final ClientOptions options;
  private final SimulatedProcess tasks;
  private final Map<Request.Release, JavaDriver> holders = new HashMap<>();
  private @Nullable JavaDriver client;

  SimulatedDriver(SimulatedProcess tasks, String node, ClientOptions options) {
    this.tasks = tasks;
    this.node = node;
    this.options = options;
    machine = tasks.machine().world().addClient("c-" + node, 1);
    machine.start(_ -> {});
  }

  @Override
  public String name() {
    return "java@" + node;
  }

  @Override
  public String node() {
    return node;
  }

  /// Sends later calls through a new client, which has no catalog, connections or ID.
  void replaceClient() {
    client = null;
  }

  @Override
  public Result call(Request request) {
    SimulatedProcess process = Objects.requireNonNull(machine.process());
    return tasks
        .steps()
        .await(
            resume ->
                process
                    .loops()
                    .getFirst()
                    .post(
                        () ->
                            process
                                .steps()
                                .start(
                                    () -> send(process, request),
                                    result ->
                                        tasks
                                            .loops()
                                            .getFirst()
                                            .post(() -> resume.accept(result)))));
  }

  private Result send(SimulatedProcess process, Request request) {
    if (client == null) {
      ClientWorld world =
          new ClientWorld(
              process.loops().getFirst(),
              process.clock(),
              process.entropy(),
              process.dialer(),
              _ -> {},
              () -> {});
      client =
          new JavaDriver(
              name(), node, Gamut.simulated(options, world, process.steps()), options.deadline());
    }
    JavaDriver sender =
        request instanceof Request.Release release ? holders.getOrDefault(release, client) : client;
    Result result = sender.call(request);
    if (request instanceof Request.Acquire acquire) {
      holders.put(new Request.Release(acquire.lock(), result.token()), sender);
    }
    return result;
  }
}
