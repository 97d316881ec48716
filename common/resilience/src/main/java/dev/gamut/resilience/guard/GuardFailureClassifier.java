package dev.gamut.resilience.guard;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tells failures of a service from its answers. Immutable.
record GuardFailureClassifier(List<Rule<?>> rules) {
  /// Deep enough for every wrapper, and an end when two exceptions are each other's cause.
  private static final int CAUSES_MAX = 10;

  private static final GuardFailureClassifier DEFAULTS =
      new GuardFailureClassifier(List.of())
          .and(IOException.class, unused -> true)
          // What HttpURLConnection throws for the status 404.
          .and(FileNotFoundException.class, unused -> false)
          .and(FileSystemException.class, unused -> false)
          .and(TimeoutException.class, unused -> true)
          .and(GuardException.DeadlineExceededException.class, unused -> true)
          .and(HttpResponse.class, response -> isFailure(response.statusCode()));

  private record Rule<T>(Class<T> type, Predicate<? super T> test) {
    boolean fits(Object ending) {
      return type.isInstance(ending);
    }

    boolean isFailure(Object ending) {
      return test.test(type.cast(ending));
    }
  }

  static GuardFailureClassifier defaults() {
    return DEFAULTS;
  }

  /// Late, throttled, or broken.
  private static boolean isFailure(int status) {
    return status == 408 || status == 429 || status >= 500;
  }

  /// The latest rule comes first.
  <T> GuardFailureClassifier and(Class<T> type, Predicate<? super T> test) {
    return new GuardFailureClassifier(
        Stream.concat(Stream.of(new Rule<>(type, test)), rules.stream()).toList());
  }

  boolean isFailure(@Nullable Object result) {
    Rule<?> rule = result == null ? null : ruleFor(result);
    return result != null && rule != null && rule.isFailure(result);
  }

  /// The outermost exception for which there is a rule decides.
  boolean isFailure(Throwable thrown) {
    Throwable each = thrown;
    for (int i = 0; i < CAUSES_MAX && each != null; i++) {
      Rule<?> rule = ruleFor(each);
      if (rule != null) {
        return rule.isFailure(each);
      }
      each = each.getCause();
    }
    return false;
  }

  private @Nullable Rule<?> ruleFor(Object ending) {
    for (Rule<?> rule : rules) {
      if (rule.fits(ending)) {
        return rule;
      }
    }
    return null;
  }
}
