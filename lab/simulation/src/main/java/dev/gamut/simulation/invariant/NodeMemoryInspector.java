package dev.gamut.simulation.invariant;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The objects that a simulated node retains. It reads them by reflection, so that checks need no
/// accessors in product code. A class or field name that does not exist fails the run.
public final class NodeMemoryInspector {
  private static final String ROOT_PACKAGE = "dev.gamut.";
  private static final ClassValue<Map<String, Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
          Map<String, Field> fields = new TreeMap<>();
          if (type.getName().startsWith(ROOT_PACKAGE)) {
            fields.putAll(get(requireNonNull(type.getSuperclass())));
            for (Field field : type.getDeclaredFields()) {
              if (!Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                fields.put(field.getName(), field);
              }
            }
          }
          return fields;
        }
      };

  private final Map<Class<?>, List<Object>> instances = new HashMap<>();

  /// Finds the objects that `root` reaches through collections and the classes of some packages.
  ///
  /// @param packages prefixes of class names, without `dev.gamut.`
  public NodeMemoryInspector(Object root, String... packages) {
    List<String> prefixes = Stream.of(packages).map(ROOT_PACKAGE::concat).toList();
    Map<Class<?>, Boolean> included = new HashMap<>();
    Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> open = new ArrayDeque<>();
    open.add(root);
    visited.add(root);
    while (!open.isEmpty()) {
      Object next = open.remove();
      boolean isIncluded =
          included.computeIfAbsent(
              next.getClass(), type -> prefixes.stream().anyMatch(type.getName()::startsWith));
      if (isIncluded) {
        instances.computeIfAbsent(next.getClass(), _ -> new ArrayList<>()).add(next);
      }
      for (Object each : isIncluded ? references(next) : elements(next)) {
        if (each != null && visited.add(each)) {
          open.add(each);
        }
      }
    }
  }

  /// Returns the first of some fields that is not null, empty, zero or false in every instance, or
  /// null if there is none.
  ///
  /// @param fields names such as `node.causal.Confirmations.polls`
  public @Nullable String retained(List<String> fields) {
    for (String name : fields) {
      int dot = name.lastIndexOf('.');
      Class<?> type = type(name.substring(0, dot));
      Field field = field(type, name.substring(dot + 1));
      if (!all(type).stream().allMatch(each -> isEmpty(read(field, each)))) {
        return name;
      }
    }
    return null;
  }

  /// Returns the instances of exactly this class, in no particular order.
  public <T> List<T> all(Class<T> type) {
    return instances.getOrDefault(type, List.of()).stream().map(type::cast).toList();
  }

  /// Returns the value at a path of field names, such as `calls.sync`. It must not be null.
  public static Object at(Object root, String path) {
    Object value = root;
    for (String name : path.split("\\.", -1)) {
      value = requireNonNull(read(field(value.getClass(), name), value), path);
    }
    return value;
  }

  private static boolean isEmpty(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case Collection<?> all -> all.isEmpty();
      case Map<?, ?> all -> all.isEmpty();
      case Number number -> number.longValue() == 0;
      default -> value.equals(false);
    };
  }

  private static Collection<?> references(Object owner) {
    return FIELDS.get(owner.getClass()).values().stream()
        .filter(field -> !field.getType().isPrimitive())
        .map(field -> read(field, owner))
        .toList();
  }

  private static Collection<?> elements(Object value) {
    return switch (value) {
      case Collection<?> all -> all;
      case Map<?, ?> all -> all.values();
      case Object[] all -> Arrays.asList(all);
      default -> List.of();
    };
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(ROOT_PACKAGE + name, false, NodeMemoryInspector.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException("there is no class " + name, e);
    }
  }

  private static Field field(Class<?> type, String name) {
    return requireNonNull(FIELDS.get(type).get(name), () -> type + " has no field " + name);
  }

  private static @Nullable Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
