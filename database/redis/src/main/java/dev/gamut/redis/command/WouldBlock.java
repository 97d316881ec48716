package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import java.util.List;

/// Ends a blocking command that finds nothing to return. It has removed nothing.
public final class WouldBlock extends RuntimeException {
  private final transient Wait wait;

  /// What a command waits for.
  ///
  /// @param type of a value that can serve it
  /// @param timeoutMillis 0 for no limit
  /// @param words the command to run again, in which relative positions are resolved
  public record Wait(List<Bytes> keys, String type, long timeoutMillis, List<Bytes> words) {}

  WouldBlock(Wait wait) {
    super(null, null, false, false);
    this.wait = wait;
  }

  public Wait details() {
    return wait;
  }
}
