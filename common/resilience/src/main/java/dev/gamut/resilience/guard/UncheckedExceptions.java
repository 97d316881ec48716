package dev.gamut.resilience.guard;

/// Exceptions that went through a place that does not know their type.
final class UncheckedExceptions {
  private UncheckedExceptions() {}

  /// Throws what a call threw: an `X` or something unchecked, as the compiler has seen there.
  @SuppressWarnings("unchecked")
  static <X extends Throwable> RuntimeException rethrow(Throwable failure) throws X {
    throw (X) failure;
  }
}
