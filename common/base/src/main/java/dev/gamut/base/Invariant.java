package dev.gamut.base;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that are always on. One that fails means that the program is wrong, not the world: the
/// node ends, because every further step could lose data. Costly checks are `assert` instead.
public final class Invariant {
  private Invariant() {}

  /// Thrown by [Invariant]; never caught but to end the node (or fail the simulation).
  public static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    Violation(String message) {
      super(message);
    }
  }

  public static void check(boolean condition, String message) {
    if (!condition) {
      throw new Violation(message);
    }
  }

  @FormatMethod
  public static void check(boolean condition, String format, long first) {
    if (!condition) {
      throw new Violation(Text.format(format, first));
    }
  }

  @FormatMethod
  public static void check(boolean condition, String format, long first, long second) {
    if (!condition) {
      throw new Violation(Text.format(format, first, second));
    }
  }

  @FormatMethod
  public static void check(boolean condition, String format, Object... arguments) {
    if (!condition) {
      throw new Violation(Text.format(format, arguments));
    }
  }

  /// For the checks of a constructor: a wrong argument is a wrong caller. Pass objects rather than
  /// their strings, which would be built even if the check passes.
  @FormatMethod
  public static void require(boolean condition, String format, @Nullable Object... arguments) {
    if (!condition) {
      throw new IllegalArgumentException(Text.format(format, arguments));
    }
  }

  @FormatMethod
  public static void require(boolean condition, String format, long first) {
    if (!condition) {
      throw new IllegalArgumentException(Text.format(format, first));
    }
  }

  @FormatMethod
  public static void require(boolean condition, String format, long first, long second) {
    if (!condition) {
      throw new IllegalArgumentException(Text.format(format, first, second));
    }
  }

  /// An argument that must be there. Throws a [NullPointerException] that names it.
  public static <T> T requireGiven(@Nullable T argument, String name) {
    if (argument == null) {
      throw new NullPointerException(name + " is null");
    }
    return argument;
  }

  /// A copy of a list that must be there, and whose elements must be. Throws a
  /// [NullPointerException] that names what is missing.
  public static <T> List<T> requireAllGiven(@Nullable List<? extends T> argument, String name) {
    List<? extends T> given = requireGiven(argument, name);
    int index = 0;
    for (T element : given) {
      if (element == null) {
        throw new NullPointerException(name + "[" + index + "] is null");
      }
      index++;
    }
    return List.copyOf(given);
  }

  public static Violation unreachable(String message) {
    return new Violation(message);
  }
}
