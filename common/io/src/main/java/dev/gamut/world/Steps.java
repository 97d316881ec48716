package dev.gamut.world;

import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The interface to work of several steps, which are written one after the other although there is
/// something to wait for between them. It runs beside the loop, and asks it.
///
///     steps.start(
///         () -> {
///           Reply read = steps.await(answer -> client.submit(get, answer));
///           return steps.await(answer -> client.submit(put(read), answer));
///         },
///         written -> …);
public interface Steps {
  /// Begins such work; from the loop, which is told its result.
  <T> void start(Supplier<T> work, Consumer<T> done);

  /// Asks something on the loop, and waits for the first answer; from such work only.
  <T> T await(Consumer<Consumer<T>> question);

  /// Asks each of them the same at once, and waits for all answers, which come in their order.
  default <S, T> List<T> awaitAll(List<S> all, BiConsumer<S, Consumer<T>> question) {
    if (all.isEmpty()) {
      return List.of();
    }
    return await(
        done -> {
          TreeMap<Integer, T> answers = new TreeMap<>();
          for (int i = 0; i < all.size(); i++) {
            int index = i;
            question.accept(
                all.get(i),
                answer -> {
                  answers.put(index, answer);
                  if (answers.size() == all.size()) {
                    done.accept(List.copyOf(answers.values()));
                  }
                });
          }
        });
  }
}
