package dev.gamut.base;

import java.lang.management.ManagementFactory;

/// Whether this JVM was started for testing. Injected bugs and the simulator's instrumentation work
/// only then; in any other process the JIT compiler removes them as dead code.
public final class TestMode {
  /// The JVM option that enables test mode.
  public static final String OPTION = "-Dgamut.testMode=true";

  /// The option must be among the JVM's startup arguments, so code that sets the system property
  /// later has no effect. The property is read first because loading the management classes is
  /// slow.
  public static final boolean ENABLED =
      Boolean.getBoolean("gamut.testMode")
          && ManagementFactory.getRuntimeMXBean().getInputArguments().contains(OPTION);

  private TestMode() {}

  /// Fails unless this JVM was started for testing.
  ///
  /// @param feature what needs test mode, as the subject of the error message
  public static void require(String feature) {
    if (!ENABLED) {
      throw new IllegalStateException(feature + " requires a JVM that was started with " + OPTION);
    }
  }
}
