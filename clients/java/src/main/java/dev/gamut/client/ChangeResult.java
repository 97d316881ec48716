package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.StepFields;
import java.math.BigDecimal;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The outcome of a [DocumentChange], which was either applied exactly once or not applied.
/// Immutable and thread-safe.
///
/// @param isDone whether the change was applied
/// @param reason the reason why the change was not applied, or an empty string if it was
/// @param version the new version if the change was applied, otherwise the current version;
///   [Version#NONE] if the key does not exist
/// @param numbers the new value of each incremented field, in the order of the steps. The key for a
///   path of segments is a dot followed by its JSON form; see [#number(FieldPath)]
public record ChangeResult(
    boolean isDone, String reason, Version version, Map<String, BigDecimal> numbers) {
  /// Creates a result with an unmodifiable copy of `numbers`.
  public ChangeResult {
    numbers = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(numbers));
  }

  /// Returns the new value of a field that the change incremented.
  ///
  /// @throws IllegalStateException if the change was not applied
  /// @throws IllegalArgumentException if the change did not increment the field
  public BigDecimal number(String field) {
    if (!isDone) {
      throw new IllegalStateException("the change was not applied: " + reason);
    }
    BigDecimal number = numbers.get(field);
    Invariant.require(number != null, "the change incremented %s, not %s", numbers.keySet(), field);
    return Invariant.requireGiven(number, "number");
  }

  /// Returns the new value at a path that the change incremented. See [#number(String)].
  public BigDecimal number(FieldPath field) {
    return number(StepFields.of(field));
  }

  /// @throws GamutException if nobody can say, or it was not carried out
  static ChangeResult of(DocumentChange change, Reply reply) {
    if (!(reply instanceof Reply.Written(Outcome outcome, var unused))) {
      throw ClientReplyConverter.failure(reply);
    }
    ClientReplyConverter.requireIndexed(outcome);
    return switch (outcome) {
      case Outcome.Changed(Version version, List<String> numbers) ->
          new ChangeResult(true, "", version, named(change, numbers));
      case Outcome.Applied(Version version) -> new ChangeResult(true, "", version, Map.of());
      case Outcome.Impossible(Version current, String why) ->
          new ChangeResult(false, why, current, Map.of());
      case Outcome.Rejected(Version current) ->
          new ChangeResult(false, "the condition is not satisfied", current, Map.of());
      case Outcome.Aborted unused2 -> throw ClientReplyConverter.failure(reply);
      case Outcome.Unknown unused2 -> throw ClientReplyConverter.failure(reply);
    };
  }

  private static Map<String, BigDecimal> named(DocumentChange change, List<String> numbers) {
    Map<String, BigDecimal> named = new LinkedHashMap<>();
    Iterator<String> each = numbers.iterator();
    change.added().forEach(field -> named.put(field, new BigDecimal(each.next())));
    return named;
  }
}
