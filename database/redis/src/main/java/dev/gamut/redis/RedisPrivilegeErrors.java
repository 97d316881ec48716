package dev.gamut.redis;

import dev.gamut.base.Text;
import dev.gamut.model.Right;
import dev.gamut.redis.protocol.RedisError;

/// The errors for missing privileges.
public final class RedisPrivilegeErrors {
  private RedisPrivilegeErrors() {}

  /// Returns the error for a user who lacks the privilege to read or write a table.
  public static RedisError denial(String user, Right right, String table) {
    return new RedisError(
        Text.format(
            "NOPERM user '%s' may not %s table %s: an administrator can grant the privilege with"
                + " `gamut user grant %1$s --%2$s %3$s`",
            user, Text.label(right), table));
  }
}
