package dev.gamut.redis.protocol;

/// Ends commands that take too much, and discards what they have written. It is an [Error], so that
/// `pcall` in a script does not catch it.
public final class AttemptAborted extends Error {
  public AttemptAborted(String what) {
    this("ERR", "the command was aborted without changes: it " + what);
  }

  private AttemptAborted(String code, String message) {
    super(code + " " + message, null, false, false);
  }

  /// Returns an abort after which the same command can succeed.
  public static AttemptAborted tryAgain(String reason) {
    return new AttemptAborted("TRYAGAIN", "not executed: " + reason);
  }

  public Resp answer() {
    return new Resp.Fault(String.valueOf(getMessage()));
  }
}
