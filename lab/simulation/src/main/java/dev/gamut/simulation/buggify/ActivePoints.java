package dev.gamut.simulation.buggify;

import dev.gamut.base.Buggify;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.Point;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.simulation.event.SeededRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The buggify points of one run. A point's behavior depends only on the seed and its name, so a
/// failing seed can be repeated with fewer points.
public final class ActivePoints implements Buggify.Controller {
  /// The share of the points that a run activates. A path that is always taken hides the others.
  private static final double[] SHARES = {0, 0.1, 0.25, 0.25, 0.5};

  private static final double PREFERRED_SHARE = 0.7;
  private static final double FIRST_PROBABILITY = 0.5;
  private static final double[] PATH_PROBABILITIES = {0.01, 0.05, 0.25};

  /// A feed reader repeats changes after each failover, so this path can prevent all progress.
  private static final String FEED_FAILOVER = "client.feed-other-replica";

  private static final int FEED_FAILOVER_CALLS_MAX = 2_000;

  private final SeededRandom random;
  private final List<String> prefixes;
  private final double share;
  private final BooleanSupplier isInjectingFaults;
  private final Map<String, State> states = new HashMap<>();
  private List<String> preferred = List.of();

  private static final class State {
    final SeededRandom random;
    long value;
    double probability;
    long calls;
    boolean hasFired;

    State(SeededRandom random) {
      this.random = random;
    }
  }

  /// Activates the points whose names start with one of the prefixes or, without prefixes, those
  /// that the seed selects.
  public ActivePoints(long seed, List<String> prefixes, BooleanSupplier isInjectingFaults) {
    this.random = new SeededRandom(seed).purpose("buggify");
    this.prefixes = List.copyOf(prefixes);
    this.share = SHARES[random.below(SHARES.length)];
    this.isInjectingFaults = isInjectingFaults;
  }

  /// Lets the seed select most of the points whose names start with one of the prefixes.
  public void prefer(List<String> namePrefixes) {
    preferred = List.copyOf(namePrefixes);
  }

  /// Runs a simulation with these points.
  public <T> T during(Supplier<T> simulation) {
    // This initializes the declaring classes, so that no static field receives a value of this run.
    var _ = DeclaredBuggifyPoints.names();
    Buggify.setController(this);
    try {
      return simulation.get();
    } finally {
      Buggify.setController(null);
    }
  }

  /// Returns the points that have fired, with the value of a limit or the probability of a path.
  public SortedMap<String, String> firedPoints() {
    SortedMap<String, String> fired = new TreeMap<>();
    states.forEach(
        (name, state) -> {
          if (state.hasFired) {
            fired.put(
                name,
                state.probability > 0
                    ? Math.round(100 * state.probability) + "%"
                    : Long.toString(state.value));
          }
        });
    return fired;
  }

  @Override
  public long valueOf(Limit limit) {
    return stateOf(limit).value;
  }

  @Override
  public boolean takes(RarePath path) {
    State state = stateOf(path);
    if (state.probability == 0 || !isInjectingFaults.getAsBoolean()) {
      return false;
    }
    if (state.calls == FEED_FAILOVER_CALLS_MAX && path.name().equals(FEED_FAILOVER)) {
      return false;
    }
    // A run may reach a path only once or twice, so the first calls are more likely to take it.
    return state.random.chance(Math.max(state.probability, FIRST_PROBABILITY / ++state.calls));
  }

  @Override
  public void fired(Point point) {
    stateOf(point).hasFired = true;
  }

  private State stateOf(Point point) {
    State state = states.get(point.name());
    if (state == null) {
      state = draw(point);
      states.put(point.name(), state);
    }
    return state;
  }

  private State draw(Point point) {
    State state = new State(random.purpose(point.name()));
    boolean isPreferred =
        RareBuggifyPoints.NAMES.contains(point.name())
            || preferred.stream().anyMatch(point.name()::startsWith);
    boolean isSelected = state.random.fraction() < (isPreferred ? PREFERRED_SHARE : share);
    boolean isActive =
        prefixes.isEmpty() ? isSelected : prefixes.stream().anyMatch(point.name()::startsWith);
    switch (point) {
      case Limit limit ->
          state.value = isActive ? drawValue(limit, state.random) : limit.production();
      case RarePath _ ->
          state.probability =
              isActive ? PATH_PROBABILITIES[state.random.below(PATH_PROBABILITIES.length)] : 0;
    }
    return state;
  }

  /// Prefers the minimum, at which boundary cases are most frequent.
  private static long drawValue(Limit limit, SeededRandom random) {
    return random.chance(0.25) ? limit.min() : random.between(limit.min(), limit.max());
  }
}
