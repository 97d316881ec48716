package dev.gamut.model;

import dev.gamut.base.Text;
import org.jspecify.annotations.Nullable;

/// The priority of a request for admission control. Under overload, the lowest priorities are
/// rejected first. The codes are part of the wire format.
public enum Priority {
  /// Internal traffic that keeps the cluster running. It is never rejected because of overload.
  CONTROL,
  /// A request for which a user is waiting.
  INTERACTIVE,
  /// Work that should complete soon, such as an import.
  BATCH,
  /// Work that can wait until the node is otherwise idle.
  BACKGROUND;

  /// Returns the priority named `interactive`, `batch` or `background`, or null for any other name.
  public static @Nullable Priority named(String text) {
    return switch (Text.asciiLowerCase(text)) {
      case "interactive" -> INTERACTIVE;
      case "batch" -> BATCH;
      case "background" -> BACKGROUND;
      default -> null;
    };
  }
}
