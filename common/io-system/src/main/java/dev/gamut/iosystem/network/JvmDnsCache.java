package dev.gamut.iosystem.network;

import java.security.Security;

/// The JVM's DNS cache, which by default hides a node's new IP address for 30 seconds.
public final class JvmDnsCache {
  private JvmDnsCache() {}

  /// Caches answers for one second and failures not at all. This affects the whole JVM, so only
  /// Gamut's own processes call it, before their first lookup.
  public static void shorten() {
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
  }
}
