package dev.gamut.client.core;

/// How the client handles an unexpected exception in a step of one call.
public enum CallExceptionPolicy {
  /// The call ends with [Reply.Broken], and other calls continue. For applications.
  END_THEIR_CALL,
  /// The exception propagates and stops the event loop. For tests and the simulator.
  ESCAPE
}
