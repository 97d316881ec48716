package dev.gamut.checker.linearizability.problem;

import java.util.List;

/// The writes of a [LinearizationProblem] that must take effect and have a known version, in
/// version order. This is only a hint: the model does not require versions to increase.
public record VersionOrder(List<Write> writes) {
  public static final VersionOrder NONE = new VersionOrder(List.of());

  /// @param operation the write, in the numbering of the problem
  /// @param lastReadCall the latest invocation of an operation that observed its version, or -1
  public record Write(int operation, int lastReadCall) {}

  public VersionOrder {
    writes = List.copyOf(writes);
  }
}
