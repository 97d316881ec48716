package dev.gamut.gateway;

import static dev.gamut.base.Invariant.require;

import java.util.List;
import java.util.regex.Pattern;

/// The origins of the web pages that may use a node, such as `https://app.example.com`. Browsers
/// send it in the `Origin` header. Other pages are rejected, because a page can reach every host
/// that the user's browser can.
///
/// @param origins each a scheme, a host, and a port if it is not the usual one
public record AllowedOrigins(List<String> origins) {
  public static final AllowedOrigins NONE = new AllowedOrigins(List.of());

  private static final Pattern ORIGIN =
      Pattern.compile("[a-z][a-z0-9+.-]*://(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(:[0-9]{1,5})?");

  public AllowedOrigins {
    origins = List.copyOf(origins);
    for (String origin : origins) {
      require(
          ORIGIN.matcher(origin).matches(),
          "allowedOrigins contains '%s', which is not a valid origin such as"
              + " https://app.example.com: specify a scheme, a lowercase host, and the port"
              + " unless it is the default",
          origin);
    }
  }

  public boolean has(String origin) {
    return origins.contains(origin);
  }

  /// Returns whether any of the allowed origins has this host.
  public boolean hasHost(String host) {
    return origins.stream()
        .map(ORIGIN::matcher)
        .anyMatch(origin -> origin.matches() && host.equals(origin.group(1)));
  }
}
