package dev.gamut.checker.anomaly;

import dev.gamut.base.Text;
import dev.gamut.checker.history.EdnKeyword;
import dev.gamut.checker.history.HistoryValueText;
import dev.gamut.checker.history.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The words in which operations are told.
public final class OperationDescriptions {
  private OperationDescriptions() {}

  private static final int ELEMENTS_MAX = 6;

  /// `x = 1`; `1` in a history of a single object. Of a long list only the end, `[… 7 8 9]`.
  public static String held(@Nullable Object key, @Nullable Object value) {
    String shown = value == null ? "nothing" : HistoryValueText.show(value);
    if (value instanceof List<?> list && list.size() > ELEMENTS_MAX) {
      String end = HistoryValueText.show(list.subList(list.size() - ELEMENTS_MAX / 2, list.size()));
      shown = "[… " + end.substring(1);
    }
    return key == null ? shown : name(key) + " = " + shown;
  }

  /// Without the quotes or the colon of its notation.
  public static String name(@Nullable Object key) {
    return switch (key) {
      case String text -> text;
      case EdnKeyword keyword -> keyword.name();
      case null, default -> HistoryValueText.show(key);
    };
  }

  /// ` (line 12, at 3.250 s)`, as far as the history says it.
  public static String where(Operation operation) {
    List<String> parts = new ArrayList<>();
    if (operation.invocation().line() > 0) {
      parts.add("line " + operation.invocation().line());
    }
    if (operation.invocation().nanos() > 0) {
      parts.add(Text.format("at %.3f s", operation.invocation().nanos() / 1e9));
    }
    return parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")";
  }

  /// An operation with its key, for a picture: `3: x write 1 → ok`.
  static String label(Operation operation) {
    String text = operation.describe();
    int colon = text.indexOf(": ") + 2;
    return operation.key() == null
        ? text
        : text.substring(0, colon) + name(operation.key()) + " " + text.substring(colon);
  }
}
