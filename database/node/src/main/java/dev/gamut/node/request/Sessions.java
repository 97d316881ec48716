package dev.gamut.node.request;

import dev.gamut.base.MalformedException;
import dev.gamut.model.SessionNeed;
import dev.gamut.wire.Envelope;
import org.jspecify.annotations.Nullable;

/// Validates the session state of requests.
final class Sessions {
  private Sessions() {}

  /// What is wrong with a request's session; null for nothing.
  static @Nullable String fault(Envelope envelope) {
    try {
      if (!envelope.session().isEmpty()) {
        SessionNeed.decode(envelope.session());
      }
      return null;
    } catch (MalformedException e) {
      return "invalid session token: " + e.getMessage();
    }
  }
}
