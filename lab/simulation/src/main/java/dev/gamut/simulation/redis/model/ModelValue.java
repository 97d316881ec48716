package dev.gamut.simulation.redis.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// The value of a key in the model. Only the fields of its type are used.
final class ModelValue {
  final String type;
  String text = "";
  final NavigableMap<String, String> fields = new TreeMap<>();

  /// The members of a plain set have the score 1.
  final NavigableMap<String, Double> scores = new TreeMap<>();

  final List<String> list = new ArrayList<>();
  ModelStream stream = new ModelStream();

  /// 0 if the key does not expire.
  long deadlineMillis;

  boolean isDeadlineExact;

  ModelValue(String type) {
    this.type = type;
  }

  boolean isEmptyCollection() {
    return !type.equals("string")
        && !type.equals("stream")
        && fields.isEmpty()
        && scores.isEmpty()
        && list.isEmpty();
  }

  /// Returns the members by score, and then by their bytes.
  List<String> ranked() {
    return scores.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  double score(String member) {
    return Objects.requireNonNull(scores.get(member));
  }

  ModelValue copy() {
    ModelValue copy = new ModelValue(type);
    copy.text = text;
    copy.fields.putAll(fields);
    copy.scores.putAll(scores);
    copy.list.addAll(list);
    copy.stream = stream.copy();
    copy.deadlineMillis = deadlineMillis;
    copy.isDeadlineExact = isDeadlineExact;
    return copy;
  }

  /// Describes what `WATCH` observes, which excludes consumer groups.
  @Override
  public String toString() {
    return List.of(type, text, fields, scores, list, stream.entries, stream.last, deadlineMillis)
        .toString();
  }
}
