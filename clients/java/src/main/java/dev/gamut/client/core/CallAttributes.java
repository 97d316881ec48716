package dev.gamut.client.core;

import dev.gamut.model.Filter;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Returning;
import org.jspecify.annotations.Nullable;

/// Carries the settings of a call for which the records [ReadTerms] and [WriteTerms] have no
/// component.
///
/// Those records are released, and a new component would break record patterns in applications.
/// This object is therefore stored in their `session` component, and forwards to the real session.
///
/// @param session of the call; null for none
/// @param expiresAtMillis see [WriteTerms#expiresAtMillis]
/// @param fields see [WriteTerms#fields]
record CallAttributes(
    @Nullable SessionView session,
    RequestIntent intent,
    long expiresAtMillis,
    @Nullable Filter fields,
    Returning returning)
    implements DelegatingSessionView {
  private static final CallAttributes NONE =
      new CallAttributes(null, RequestIntent.EXPLICIT, 0, null, Returning.NOTHING);

  /// Extracts the attributes from the `session` component of a `ReadTerms` or `WriteTerms`. A plain
  /// session or null yields the default attributes.
  static CallAttributes of(@Nullable SessionView component) {
    return switch (component) {
      case null -> NONE;
      case CallAttributes attributes -> attributes;
      default -> NONE.in(component);
    };
  }

  /// Returns the value to store in the `session` component of a `ReadTerms` or `WriteTerms`: the
  /// plain session if all attributes have their defaults, and otherwise this object.
  @Nullable SessionView component() {
    return intent == RequestIntent.EXPLICIT
            && expiresAtMillis == 0
            && fields == null
            && returning == Returning.NOTHING
        ? session
        : this;
  }

  CallAttributes in(SessionView other) {
    return new CallAttributes(other, intent, expiresAtMillis, fields, returning);
  }

  CallAttributes with(RequestIntent other) {
    return new CallAttributes(session, other, expiresAtMillis, fields, returning);
  }

  CallAttributes expiringAt(long millis) {
    return new CallAttributes(session, intent, millis, fields, returning);
  }

  CallAttributes ifFields(@Nullable Filter other) {
    return new CallAttributes(session, intent, expiresAtMillis, other, returning);
  }

  CallAttributes with(Returning other) {
    return new CallAttributes(session, intent, expiresAtMillis, fields, other);
  }
}
