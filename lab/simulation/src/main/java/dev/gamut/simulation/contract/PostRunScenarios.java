package dev.gamut.simulation.contract;

import dev.gamut.base.RandomSource;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.TableCallHistory;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks sequences of events that the load seldom produces, once a run's history is complete.
final class PostRunScenarios {
  static final Duration DEADLINE = Duration.ofSeconds(60);

  final RandomSource random;
  final List<String> nodes;

  /// Runs all clients of the epilogue.
  final SimulatedProcess process;

  private final SimulatedWorld world;
  private final SimulatedTarget target;
  private final String home;

  PostRunScenarios(SimulatedWorld world, SimulatedTarget target) {
    this.world = world;
    this.target = target;
    random = world.entropy("epilogue");
    nodes = List.copyOf(target.sites().keySet());
    home = nodes.get(random.below(nodes.size()));
    process = Objects.requireNonNull(machine("c-" + home).process());
  }

  void run(TableCallHistory history, ContractEnvironment environment) {
    // A lost disk can leave a table unavailable (trade-off 5).
    if (environment.lostDisks() > 0) {
      return;
    }
    Boolean _ =
        target.runOn(
            process,
            () -> {
              check(history);
              return true;
            });
  }

  private void check(TableCallHistory history) {
    Gamut gamut = connect(nodes);
    var commands =
        new JavaCommands(
            gamut,
            DEADLINE,
            process.clock()::monotonicNanos,
            nanos -> SimulatedTarget.sleep(process, nanos));
    Set<String> recent = recentKeys(history);
    gamut.tables().stream()
        .map(TableSpec::name)
        .filter(name -> name.matches(history.name() + "(-\\d+)?"))
        .forEach(new FinalMigrations(this, commands, key -> !recent.contains(key))::run);
    if (random.chance(0.3)) {
      new ClientCloseScenario(this, connect(nodes), gamut).run();
    }
    if (random.chance(0.4)) {
      new CausalChainCheck(this, commands).run();
    }
  }

  /// Returns the keys that may not have converged or expired yet.
  private static Set<String> recentKeys(TableCallHistory history) {
    long since = history.calls().getLast().start() - ContractEnvironment.CONVERGENCE_NANOS;
    return history.calls().stream()
        .filter(call -> call.request() instanceof Request.Write && call.end() > since)
        .flatMap(call -> call.keys().stream())
        .collect(Collectors.toSet());
  }

  SimulatedMachine machine(String name) {
    return world.machines().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /// Returns a new client that reaches only the given nodes.
  Gamut connect(List<String> reachable) {
    String site =
        Objects.requireNonNull(
            target.sites().get(reachable.contains(home) ? home : reachable.getFirst()));
    List<String> seeds = reachable.stream().map(node -> node + ":1").toList();
    var dialer =
        new RoundTripDialer(
            (address, handler) ->
                process.dialer().dial(seeds.contains(address) ? address : "closed:1", handler));
    return Gamut.simulated(
        ClientOptions.of(ClientConfig.of(seeds).withSite(site), ClientApi.JAVA)
            .withDeadline(DEADLINE),
        new ClientWorld(
            process.loops().getFirst(),
            process.clock(),
            process.entropy(),
            dialer,
            _ -> {},
            () -> {}),
        process.steps());
  }
}
