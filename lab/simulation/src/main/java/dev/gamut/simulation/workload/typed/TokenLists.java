package dev.gamut.simulation.workload.typed;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.client.Codec;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.typed.TypedUser.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The expected state of documents that are lists, to which each update adds a unique token. A
/// token occurs exactly once if its update returned, never if it was rejected, and at most once if
/// its outcome is unknown.
final class TokenLists {
  static final Codec<List<String>> CODEC =
      Codec.of(
          tokens -> Value.text(String.join(" ", tokens)),
          value -> List.of(value.asText().split(" ")));

  /// Writers move on to a new key after this many updates, which keeps values small.
  private static final int TOKENS_PER_KEY = 20;

  private final String prefix;
  private final Map<Key, Map<String, Status>> statuses = new LinkedHashMap<>();
  private final Set<String> observed = new HashSet<>();
  private int count;

  /// An update in flight.
  ///
  /// @param earlier the tokens that were acknowledged before it started
  record Update(Key key, String token, List<String> earlier) {}

  TokenLists(String prefix) {
    this.prefix = prefix;
  }

  static List<String> with(List<String> tokens, String token) {
    return Stream.concat(tokens.stream(), Stream.of(token)).sorted().toList();
  }

  /// The union of two multisets, so that a merge does not hide a duplicate.
  static List<String> merge(List<String> first, List<String> second) {
    List<String> merged = new ArrayList<>(second);
    first.forEach(merged::remove);
    merged.addAll(first);
    return merged.stream().sorted().toList();
  }

  List<Key> keys() {
    return List.copyOf(statuses.keySet());
  }

  Update start() {
    int generation = count / TOKENS_PER_KEY;
    Key key = Key.of("k" + generation % 8 + "-" + prefix + generation);
    Update update = new Update(key, "t" + count++, acknowledged(key));
    statuses.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(update.token(), Status.UNKNOWN);
    return update;
  }

  void finish(Update update, Status status) {
    Objects.requireNonNull(statuses.get(update.key())).put(update.token(), status);
    if (observed.contains(update.token())) {
      observe(update.key(), List.of(update.token()));
    }
  }

  List<String> acknowledged(Key key) {
    Map<String, Status> tokens = statuses.getOrDefault(key, Map.of());
    return tokens.keySet().stream().filter(token -> tokens.get(token) == Status.APPLIED).toList();
  }

  /// Checks a value that a read returned, however stale.
  void observe(Key key, List<String> tokens) {
    Invariant.check(
        new HashSet<>(tokens).size() == tokens.size(),
        "a typed update is applied at most once: %s contains %s",
        key,
        tokens);
    for (String token : tokens) {
      Status status = statuses.getOrDefault(key, Map.of()).getOrDefault(token, Status.REJECTED);
      Invariant.check(
          status != Status.REJECTED,
          "a rejected typed update is never applied: %s contains %s",
          key,
          token);
    }
    observed.addAll(tokens);
  }

  /// Returns which of the expected tokens a value lacks, or null if it has all.
  static @Nullable String loss(Key key, List<String> expected, List<String> found) {
    List<String> lost = expected.stream().filter(token -> !found.contains(token)).toList();
    return lost.isEmpty()
        ? null
        : Text.format("an acknowledged typed update is never lost: %s lacks %s", key, lost);
  }

  /// Checks the value on which an applied update was based.
  static void requireCurrent(Update update, List<String> base) {
    String loss = loss(update.key(), update.earlier(), base);
    Invariant.check(loss == null, "%s", String.valueOf(loss));
  }
}
