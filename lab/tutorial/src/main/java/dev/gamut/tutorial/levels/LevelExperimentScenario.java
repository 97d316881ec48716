package dev.gamut.tutorial.levels;

/// How the cluster is while a program uses it that sits beside the first of three nodes.
public enum LevelExperimentScenario {
  /// All nodes reach each other.
  HEALTHY("healthy"),
  /// The program's node is cut off from both others.
  MINORITY("in the minority"),
  /// The program's node and another are cut off from the third.
  MAJORITY("in the majority"),
  /// The clock of the program's node is an hour ahead.
  WRONG_CLOCK("wrong clock");

  private final String label;

  LevelExperimentScenario(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }
}
