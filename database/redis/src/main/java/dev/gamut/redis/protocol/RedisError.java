package dev.gamut.redis.protocol;

/// Ends a command with an error as its answer. A command throws it before it changes anything.
public final class RedisError extends RuntimeException {
  /// @param text with the word that clients know, such as `WRONGTYPE`
  public RedisError(String text) {
    super(text, null, false, false);
  }

  public static RedisError of(String reason) {
    return new RedisError("ERR " + reason);
  }

  public static RedisError syntax() {
    return of("syntax error");
  }

  public static RedisError arity(String command) {
    return of("wrong number of arguments for '" + command + "' command");
  }

  public static RedisError wrongType() {
    return new RedisError("WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  public static void require(boolean holds, String reason) {
    if (!holds) {
      throw of(reason);
    }
  }

  public static void requireSyntax(boolean holds) {
    if (!holds) {
      throw syntax();
    }
  }

  public Resp answer() {
    return new Resp.Fault(String.valueOf(getMessage()));
  }
}
