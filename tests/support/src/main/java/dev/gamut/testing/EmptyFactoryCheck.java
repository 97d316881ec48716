package dev.gamut.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// Fails a `@TestFactory` that produces no tests, which JUnit would report as successful. JUnit
/// loads this extension in every module that has it on the class path.
public final class EmptyFactoryCheck implements InvocationInterceptor {
  @Override
  @SuppressWarnings("unchecked") // The result is a stream with the same elements.
  public <T extends @Nullable Object> T interceptTestFactoryMethod(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Method> factory,
      ExtensionContext context)
      throws Throwable {
    T tests = invocation.proceed();
    // -Dbugs selects the scenarios of some injected bugs, and leaves other factories empty.
    return System.getProperty("bugs") != null ? tests : (T) requireTests(tests);
  }

  static Stream<?> requireTests(@Nullable Object result) {
    try (Stream<?> stream =
        assertInstanceOf(Stream.class, result, "a test factory must return a Stream")) {
      List<?> tests = stream.toList();
      assertFalse(tests.isEmpty(), "the test factory produced no tests");
      return tests.stream();
    }
  }
}
