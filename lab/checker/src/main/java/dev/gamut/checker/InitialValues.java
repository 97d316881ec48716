package dev.gamut.checker;

import dev.gamut.checker.history.EdnKeyword;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.HistoryReader;
import dev.gamut.checker.history.Operation.Initial;
import dev.gamut.checker.linearizability.model.Model;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What objects hold before a history begins: operations that had ended by then and brought it.
final class InitialValues {
  private InitialValues() {}

  /// @param initial in EDN's notation: the value of a register or key, the elements of a set or
  ///   queue, a map of registers, `locked` of a mutex
  static History before(History history, Model model, String initial)
      throws HistoryFormatException {
    Object value = HistoryReader.value(initial);
    if (value == null) {
      return history;
    }
    Set<@Nullable Object> keys = new LinkedHashSet<>();
    history.operations().forEach(operation -> keys.add(operation.key()));
    List<Initial> first = new ArrayList<>();
    for (Object key : keys) {
      first.addAll(of(key, model, value));
    }
    return history.after(first);
  }

  private static List<Initial> of(@Nullable Object key, Model model, Object value)
      throws HistoryFormatException {
    return switch (model) {
      case REGISTER, CAS_REGISTER -> List.of(new Initial(key, "write", value));
      case KV, ITEM -> List.of(new Initial(key, "put", value));
      case SET -> each(key, "add", value);
      case QUEUE -> each(key, "enqueue", value);
      case MUTEX -> {
        if (!value.toString().equals("locked")) {
          throw wrong("for a mutex, it must be locked");
        }
        yield List.of(new Initial(key, "acquire", null));
      }
      case MULTI_REGISTER -> {
        if (!(value instanceof Map<?, ?> registers)) {
          throw wrong("for a multi-register, it must be a map, such as {:x 1, :y 2}");
        }
        // One transaction each: registers that none touches together are judged apart.
        List<Initial> all = new ArrayList<>();
        registers.forEach(
            (name, held) ->
                all.add(
                    new Initial(key, "txn", List.of(List.of(new EdnKeyword("w"), name, held)))));
        yield all;
      }
    };
  }

  private static List<Initial> each(@Nullable Object key, String function, Object value)
      throws HistoryFormatException {
    if (!(value instanceof Collection<?> elements)) {
      throw wrong("for a set or queue, it must be a list of elements, such as [1 2]");
    }
    List<Initial> all = new ArrayList<>();
    elements.forEach(element -> all.add(new Initial(key, function, element)));
    return all;
  }

  private static HistoryFormatException wrong(String reason) {
    return new HistoryFormatException(0, "invalid initial value: " + reason);
  }
}
