package dev.gamut.cli.local;

import dev.gamut.cli.CommandException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// How a node's JVM compiles its code, which trades warm-up time against peak throughput.
///
/// The AOT cache of JDK 25 stores profiles but no compiled methods, so each node spends about 15 s
/// of CPU time in the optimizing compiler (C2). That delays requests only if no core is idle.
enum CompilerMode {
  /// The JVM's defaults, which reach the highest throughput.
  FULL(),

  /// Halves the work of C2 by limiting inlining, at the cost of 6 to 9% of the peak throughput.
  LIMITED("-XX:FreqInlineSize=80", "-XX:InlineSmallCode=800", "-XX:MaxInlineLevel=9"),

  /// Omits C2. A node reaches its peak within seconds, but a request takes twice the CPU time.
  C1("-XX:TieredStopAtLevel=1");

  static final String VARIABLE = "GAMUT_COMPILER";

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<String> options;

  CompilerMode(String... options) {
    this.options = List.of(options);
  }

  List<String> options() {
    return options;
  }

  /// Returns the mode for nodes that run on one host. Full inlining needs a core for each event
  /// loop, one for each node's compiler, and one for the clients.
  static CompilerMode forLocalNodes(int nodes, int loops, int hostCores) {
    return hostCores > nodes * (loops + 1) ? FULL : LIMITED;
  }

  /// Returns the mode that [#VARIABLE] selects, or this one if it is not set.
  ///
  /// @throws CommandException if its value is not a mode
  CompilerMode unlessSetIn(Map<String, String> environment) {
    String name = environment.getOrDefault(VARIABLE, "").strip();
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "" -> this;
      case "full" -> FULL;
      case "limited" -> LIMITED;
      case "c1" -> C1;
      default ->
          throw CommandException.usage(
              VARIABLE + " is " + name + ", but must be full, limited or c1",
              "Unset it to use the default.");
    };
  }
}
