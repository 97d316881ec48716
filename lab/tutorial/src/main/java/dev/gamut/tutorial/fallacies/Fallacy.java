package dev.gamut.tutorial.fallacies;

import java.util.List;

/// What people new to distributed systems assume (L Peter Deutsch, James Gosling and others at Sun
/// Microsystems, 1991 to 1997), in the usual order.
public enum Fallacy {
  RELIABLE("reliable", "the network is reliable"),
  LATENCY("latency", "latency is zero"),
  BANDWIDTH("bandwidth", "bandwidth is infinite"),
  SECURE("secure", "the network is secure"),
  TOPOLOGY("topology", "topology does not change"),
  ADMINISTRATOR("administrator", "there is one administrator"),
  COST("cost", "transport cost is zero"),
  HOMOGENEOUS("homogeneous", "the network is homogeneous");

  private final String label;
  private final String claim;

  Fallacy(String label, String claim) {
    this.label = label;
    this.claim = claim;
  }

  /// The word that people type.
  public String label() {
    return label;
  }

  /// What is assumed.
  public String claim() {
    return claim;
  }

  /// Its place in the usual order, from 1.
  @SuppressWarnings("EnumOrdinal") // The order is the usual one and will not change.
  public int number() {
    return ordinal() + 1;
  }

  /// Simulates it: takes a second or two. The first figure says most.
  public List<ExperimentMetric> measure(long seed) {
    return switch (this) {
      case RELIABLE -> MessageLossExperiment.measure(seed);
      case LATENCY -> LatencyExperiment.measure(seed);
      case BANDWIDTH -> BandwidthExperiment.measure(seed);
      case SECURE -> EavesdroppingExperiment.measure(seed);
      case TOPOLOGY -> TopologyChangeExperiment.measure(seed);
      case ADMINISTRATOR -> ConcurrentAdminExperiment.measure(seed);
      case COST -> TransportCostExperiment.measure(seed);
      case HOMOGENEOUS -> SlowNodeExperiment.measure(seed);
    };
  }
}
