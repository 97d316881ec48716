package dev.gamut.tutorial.live;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Tells the pages of the lab from those of others, which reach this port through the browser of
/// whoever visits them. Only they have the random key of the printed address; and a page whose name
/// somebody has made lead to this machine (DNS rebinding) names another host.
///
/// @param key that every request for `/lab` and `/v1` names
record LabOriginCheck(String key, int port) {
  private static final int KEY_BYTES = 18;

  static LabOriginCheck create(int port) {
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    return new LabOriginCheck(Base64.getUrlEncoder().withoutPadding().encodeToString(random), port);
  }

  /// What a request says of itself; null for a header that is not there.
  ///
  /// @param authority its `Host`
  /// @param given its `Gamut-Lab`
  record Caller(@Nullable String authority, @Nullable String origin, @Nullable String given) {}

  /// Why a request is refused; null when it is not.
  ///
  /// @param isSecret whether it has to name the key: the files of the pages are the same everywhere
  @Nullable String refusal(Caller caller, boolean isSecret) {
    String authority = caller.authority();
    if (authority == null || !hosts().contains(authority.toLowerCase(Locale.ROOT))) {
      return "the lab accepts only the hosts 127.0.0.1 and localhost, not '" + authority + "'";
    }
    String origin = caller.origin();
    if (origin != null && hosts().stream().noneMatch(host -> origin.equals("http://" + host))) {
      return "cross-origin requests are not allowed: the origin is " + origin;
    }
    if (isSecret && !isKey(caller.given())) {
      return "the request lacks the access key of this lab: open the address that `gamut lab`"
          + " printed";
    }
    return null;
  }

  private List<String> hosts() {
    return List.of("127.0.0.1:" + port, "localhost:" + port, "[::1]:" + port);
  }

  /// In the same time whichever of its letters are right.
  private boolean isKey(@Nullable String given) {
    return given != null && MessageDigest.isEqual(bytes(key), bytes(given));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// Where to open the pages. What is behind the # never leaves the browser.
  String address() {
    return "http://127.0.0.1:" + port + "/console/#lab=" + key;
  }
}
