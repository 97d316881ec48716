package dev.gamut.iosystem.disk;

import java.nio.file.OpenOption;
import org.jspecify.annotations.Nullable;

/// The option that opens a file past the kernel's cache of pages (`O_DIRECT`). It is looked up by
/// name, because it is not part of the platform's standard.
public final class DirectIoOption {
  private DirectIoOption() {}

  /// Null for a JDK without it.
  public static @Nullable OpenOption find() {
    try {
      for (Object option :
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants()) {
        if (option.toString().equals("DIRECT")) {
          return (OpenOption) option;
        }
      }
    } catch (ClassNotFoundException e) {
      // A JDK without it.
    }
    return null;
  }
}
