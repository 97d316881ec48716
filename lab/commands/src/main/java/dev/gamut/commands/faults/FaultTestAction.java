package dev.gamut.commands.faults;

import java.io.IOException;
import java.util.random.RandomGenerator;

/// A node fault or an operator task. Every round performs each action at least once.
public interface FaultTestAction {
  /// The name in reports and in `--actions`.
  String name();

  /// Whether the action takes a node out of service. These actions run one at a time, which the
  /// cluster must survive, and concurrently with the operator tasks.
  boolean isFault();

  /// Performs the action, and returns when all nodes serve again.
  ///
  /// @throws IOException if it could not be completed, which fails the test
  void perform(Round round, RandomGenerator random) throws IOException, InterruptedException;
}
