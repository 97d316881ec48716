package dev.gamut.node.recovery;

/// The node learned that its disk is outdated after its replicas had started. It recovers when it
/// starts again.
public final class OlderCopyException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  OlderCopyException(String reason) {
    super(reason + "; it recovers when it starts again");
  }
}
