package dev.gamut.server;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Ends the process without running any more of its code.
final class ImmediateExit {
  private ImmediateExit() {}

  /// Calls `_exit`. [Runtime#halt] still runs the destructors of native libraries, and RocksDB's
  /// wait for its background threads, which may be stuck on the disk that caused the exit.
  @SuppressWarnings("restricted")
  static void with(int code) {
    try {
      Linker linker = Linker.nativeLinker();
      MemorySegment exit = linker.defaultLookup().findOrThrow("_exit");
      linker
          .downcallHandle(exit, FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
          .invokeExact(code);
    } catch (Throwable _) {
      // For example, no memory is left to link the call.
    }
    Runtime.getRuntime().halt(code);
  }
}
