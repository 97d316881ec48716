package dev.gamut.server.config;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings that fit a node's process to the system that runs it.
///
/// @param listen the address to bind all ports to; null for the advertised host
/// @param shutdownDelay how long the node keeps serving after its readiness check starts to fail,
///   so that load balancers notice
public record ProcessConfig(@Nullable String listen, LogFormat logFormat, Duration shutdownDelay) {
  public static final ProcessConfig DEFAULT =
      new ProcessConfig(null, LogFormat.TEXT, Duration.ZERO);

  private static final Pattern DELAY = Pattern.compile("([0-9]{1,6})(ms|s|m|)");
  private static final Pattern WITH_PORT = Pattern.compile("([^:]*|\\[.*]):[0-9]*");

  /// The format of log records.
  public enum LogFormat {
    TEXT,
    JSON;

    static LogFormat parse(String text) {
      String name = Text.asciiLowerCase(text);
      Invariant.require(
          name.equals("text") || name.equals("json"),
          "the log format is '%s', but must be text or json",
          text);
      return name.equals("json") ? JSON : TEXT;
    }
  }

  public ProcessConfig {
    Invariant.require(
        listen == null || !WITH_PORT.matcher(listen).matches(),
        "the listen address is '%s', but must be an address without a port, such as 0.0.0.0",
        String.valueOf(listen));
  }

  /// Parses a duration such as `5s`. A number without a unit means seconds.
  static Duration parseDelay(String text) {
    Matcher delay = DELAY.matcher(text);
    Invariant.require(
        delay.matches(), "the shutdown delay is '%s', but must be a duration such as 5s", text);
    long amount = Long.parseLong(delay.group(1));
    return switch (delay.group(2)) {
      case "ms" -> Duration.ofMillis(amount);
      case "m" -> Duration.ofMinutes(amount);
      default -> Duration.ofSeconds(amount);
    };
  }
}
