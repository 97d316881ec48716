package dev.gamut.redis.protocol;

/// Ends commands that take too much, and discards what they have written. It is an [Error], so that
/// `pcall` in a script does not catch it.
public final class AttemptAborted extends Error {
  public AttemptAborted(String what) {
    super("ERR the command was aborted without changes: it " + what, null, false, false);
  }

  public Resp answer() {
    return new Resp.Fault(String.valueOf(getMessage()));
  }
}
