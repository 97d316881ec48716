package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SessionView;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class SessionViewsTest {
  /// The default methods of the interface would silently discard part of a session's state.
  @Test
  void thePublicSessionForwardsEverythingThatItsMarksRecord() {
    Class<?> view =
        Arrays.stream(Session.class.getNestMembers())
            .filter(SessionView.class::isAssignableFrom)
            .findFirst()
            .orElseThrow();
    Set<String> missing = methodsOf(SessionMarks.class);
    missing.retainAll(methodsOf(SessionView.class));
    missing.removeAll(methodsOf(view));

    assertEquals(Set.of(), missing);
  }

  private static Set<String> methodsOf(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(each -> !each.isSynthetic())
        .map(Method::getName)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
