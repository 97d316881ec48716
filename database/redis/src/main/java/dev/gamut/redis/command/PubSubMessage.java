package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import java.util.regex.Pattern;

/// A pub/sub message.
///
/// @param table the publisher's database; subscribers need the privilege to read it
/// @param isSharded whether it was sent with `SPUBLISH`, whose channels are separate
public record PubSubMessage(String table, Bytes channel, Bytes payload, boolean isSharded) {
  private static final Pattern SENTINEL_EVENT =
      Pattern.compile(
          "[-+](switch-master|[so]down|slave|replica|sentinel|reboot|(slave|replica)-reconf-done)");

  /// Returns whether a channel carries Sentinel events, which only nodes publish.
  public static boolean isOfSentinel(Bytes channel) {
    return SENTINEL_EVENT.matcher(channel.toUtf8()).matches();
  }
}
