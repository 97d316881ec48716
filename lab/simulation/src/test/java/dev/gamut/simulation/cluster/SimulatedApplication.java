package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.io.Loop;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Runs blocking calls of the Java client on the client machine of a simulated cluster.
final class SimulatedApplication {
  final Gamut gamut;
  private final Loop loop;
  private final Steps steps;

  SimulatedApplication(MigratingCluster cluster) {
    this(cluster, options -> options);
  }

  SimulatedApplication(MigratingCluster cluster, UnaryOperator<ClientOptions> adjust) {
    SimulatedProcess process = requireNonNull(cluster.client.machine().process());
    loop = process.loops().getFirst();
    steps = process.steps();
    ClientOptions options =
        ClientOptions.of(ClientConfig.of(cluster.cluster.addresses()), ClientApi.JAVA);
    ClientWorld world =
        new ClientWorld(
            loop, process.clock(), process.entropy(), process.dialer(), _ -> {}, () -> {});
    gamut = Gamut.simulated(adjust.apply(options), world, steps);
  }

  /// Starts a task, and returns the list that receives its result.
  <T> List<T> start(Supplier<T> task) {
    return start(1, task);
  }

  /// Starts concurrent copies of a task, and returns the list that receives their results.
  <T> List<T> start(int count, Supplier<T> task) {
    List<T> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      loop.post(() -> steps.start(task, results::add));
    }
    return results;
  }
}
