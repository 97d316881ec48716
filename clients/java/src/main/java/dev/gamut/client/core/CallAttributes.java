package dev.gamut.client.core;

import dev.gamut.wire.RequestIntent;
import org.jspecify.annotations.Nullable;

/// Carries the settings of a call for which the records [ReadTerms] and [WriteTerms] have no
/// component.
///
/// Those records are released, and a new component would break record patterns in applications.
/// This object is therefore stored in their `session` component, and forwards to the real session.
///
/// @param session of the call; null for none
/// @param expiresAtMillis see [WriteTerms#expiresAtMillis]
record CallAttributes(@Nullable SessionView session, RequestIntent intent, long expiresAtMillis)
    implements DelegatingSessionView {
  private static final CallAttributes NONE = new CallAttributes(null, RequestIntent.EXPLICIT, 0);

  /// Extracts the attributes from the `session` component of a `ReadTerms` or `WriteTerms`. A plain
  /// session or null yields the default attributes.
  static CallAttributes of(@Nullable SessionView component) {
    return switch (component) {
      case null -> NONE;
      case CallAttributes attributes -> attributes;
      default -> new CallAttributes(component, RequestIntent.EXPLICIT, 0);
    };
  }

  /// Returns the value to store in the `session` component of a `ReadTerms` or `WriteTerms`: the
  /// plain session if all attributes have their defaults, and otherwise this object.
  @Nullable SessionView component() {
    return intent == RequestIntent.EXPLICIT && expiresAtMillis == 0 ? session : this;
  }

  CallAttributes in(SessionView other) {
    return new CallAttributes(other, intent, expiresAtMillis);
  }

  CallAttributes with(RequestIntent other) {
    return new CallAttributes(session, other, expiresAtMillis);
  }

  CallAttributes expiringAt(long millis) {
    return new CallAttributes(session, intent, millis);
  }
}
