package dev.gamut.node.recovery;

/// Stops a node that learns that its disk is an outdated copy after its replicas have started. The
/// node recovers when it starts again.
public final class OlderCopyException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  OlderCopyException(String reason) {
    super(reason + "; it recovers when it starts again");
  }
}
