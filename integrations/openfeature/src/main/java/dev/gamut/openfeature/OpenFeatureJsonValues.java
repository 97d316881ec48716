package dev.gamut.openfeature;

import dev.openfeature.sdk.ImmutableStructure;
import dev.openfeature.sdk.Value;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What JSON has, in the types of OpenFeature. JSON has one type of number: 50 and 50.0 are the
/// same, and whole.
final class OpenFeatureJsonValues {
  private OpenFeatureJsonValues() {}

  /// Null for what is no whole number, or too large.
  static @Nullable Integer integer(Object found) {
    Long whole = longInteger(found);
    return whole == null || whole.intValue() != whole ? null : Integer.valueOf(whole.intValue());
  }

  /// Null for what is no whole number, or too large.
  static @Nullable Long longInteger(Object found) {
    try {
      return found instanceof Number ? new BigDecimal(found.toString()).longValueExact() : null;
    } catch (ArithmeticException unused) {
      return null;
    }
  }

  /// The same with all that is in it. A whole number that is too large for a `long` is a `double`.
  static Value value(@Nullable Object found) {
    return switch (found) {
      case null -> new Value();
      case Boolean is -> new Value(is);
      case String text -> new Value(text);
      case Integer number -> new Value(number);
      case Long number -> new Value(number);
      case Number number -> new Value(number.doubleValue());
      case List<?> items -> new Value(items.stream().map(OpenFeatureJsonValues::value).toList());
      case Map<?, ?> fields -> {
        Map<String, Value> values = new LinkedHashMap<>();
        fields.forEach((name, field) -> values.put(String.valueOf(name), value(field)));
        yield new Value(new ImmutableStructure(values));
      }
      default -> new Value(found.toString());
    };
  }
}
