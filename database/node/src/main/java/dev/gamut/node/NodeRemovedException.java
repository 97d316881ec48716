package dev.gamut.node;

/// Stops a node that was removed from its cluster. This is an expected exit, not a failure. The
/// message gives the remaining steps for the operator.
public final class NodeRemovedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NodeRemovedException(String message) {
    super(message);
  }
}
