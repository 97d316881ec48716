package dev.gamut.model;

import java.util.Locale;

/// Why a write or a transaction was not applied. Later releases may add reasons.
public enum FailureReason {
  /// The item exists, and the write requires that it does not.
  EXISTS,
  /// The item does not exist, and the write requires that it does.
  MISSING,
  /// The item does not have the expected version.
  VERSION,
  /// The item does not have the expected value.
  VALUE,
  /// The item does not satisfy a condition on its fields.
  FIELDS,
  /// An addition would cross its lower or upper bound.
  BOUND,
  /// The item or one of its fields does not have the type that a change requires.
  TYPE,
  /// A document, a number or the transaction would exceed a size limit.
  SIZE,
  /// Another document has the same value in a unique index.
  DUPLICATE,
  /// Concurrent writes used the same items.
  CONFLICT,
  /// A reason that only the error message describes.
  OTHER;

  /// Returns the name of this reason in the `cause` of HTTP and gRPC errors.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
