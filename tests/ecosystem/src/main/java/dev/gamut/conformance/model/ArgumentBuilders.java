package dev.gamut.conformance.model;

import dev.gamut.base.MalformedException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the factories and with-methods that applications use to build the client's arguments.
final class ArgumentBuilders {
  private ArgumentBuilders() {}

  /// Returns the builders of each `model` type that is a parameter of a `client` method, or of a
  /// with-method in the result. Types that only nodes create, such as receipts, are omitted: they
  /// have no factory that takes only JDK types.
  static List<Method> find(List<Class<?>> client, List<Class<?>> model) {
    Map<Class<?>, List<Method>> unvisited =
        model.stream()
            .filter(type -> !type.isEnum())
            .flatMap(ArgumentBuilders::publicMethods)
            .filter(method -> model.contains(method.getReturnType()))
            .filter(method -> isBuilder(method) && !isDecoder(method))
            .collect(Collectors.groupingBy(Method::getReturnType));
    Deque<Method> pending =
        new ArrayDeque<>(client.stream().flatMap(ArgumentBuilders::publicMethods).toList());
    List<Method> found = new ArrayList<>();
    while (!pending.isEmpty()) {
      for (Class<?> parameter : pending.remove().getParameterTypes()) {
        List<Method> builders = unvisited.remove(parameter);
        if (builders != null && builders.stream().anyMatch(ArgumentBuilders::isPlainFactory)) {
          found.addAll(builders);
          builders.stream().filter(method -> !isStatic(method)).forEach(pending::add);
        }
      }
    }
    return found;
  }

  private static Stream<Method> publicMethods(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()));
  }

  /// A builder is declared by the type that it returns, or by a class of factories for that type.
  private static boolean isBuilder(Method method) {
    Class<?> built = method.getReturnType();
    return method.getDeclaringClass() == built
        || publicMethods(method.getDeclaringClass())
            .allMatch(each -> isStatic(each) && each.getReturnType() == built);
  }

  private static boolean isDecoder(Method method) {
    return List.of(method.getExceptionTypes()).contains(MalformedException.class)
        && !isPlainFactory(method);
  }

  private static boolean isPlainFactory(Method method) {
    return isStatic(method)
        && Arrays.stream(method.getParameterTypes())
            .allMatch(type -> type.getPackageName().startsWith("java."));
  }

  private static boolean isStatic(Method method) {
    return Modifier.isStatic(method.getModifiers());
  }
}
