package dev.gamut.model;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields to which a scan or query reduces each document. Immutable. Internal.
///
/// The result has the structure of the document, so each path addresses the same values in both. An
/// object or array that contains no selected field is omitted. Array elements retain their indexes:
/// an omitted element becomes null if a later one is selected.
public record Projection(List<FieldPath> fields) {
  private static final Bytes NULL = Bytes.utf8("null");

  /// @throws IllegalArgumentException if there is no field, or more than a filter may compare
  public Projection {
    fields = Invariant.requireAllGiven(fields, "fields");
    Invariant.require(
        !fields.isEmpty() && fields.size() <= Limits.FILTER_COMPARISON_COUNT_MAX,
        "select 1 to %d fields, not %d",
        Limits.FILTER_COMPARISON_COUNT_MAX,
        fields.size());
  }

  /// Parses a JSON array of paths, as in `["total", ["lines", 0]]`.
  ///
  /// @throws IllegalArgumentException if the text is not such an array, or is larger than a filter
  ///   may be
  public static Projection parse(String json) {
    Bytes text = Bytes.utf8(json);
    Invariant.require(
        text.length() <= Limits.FILTER_SIZE_MAX,
        "the list of fields has %d bytes; the limit is %d",
        text.length(),
        Limits.FILTER_SIZE_MAX);
    String fault = JsonSyntax.fault(text);
    Invariant.require(
        fault == null && json.strip().startsWith("["),
        "the selected fields must be a JSON array of paths, such as %s",
        "[\"total\", \"address.city\"]");
    return new Projection(
        FieldLocator.elements(Bytes.utf8(json.strip())).stream()
            .map(path -> FieldPath.parse(path.toUtf8()))
            .toList());
  }

  /// Returns the selected fields of a JSON object or array, and any other value unchanged.
  public Value apply(Value value) {
    Bytes text = value.bytes();
    if (value.kind() != Value.Kind.DOCUMENT || !JsonSyntax.isReadable(text)) {
      return value;
    }
    JsonEquivalence json = new JsonEquivalence(text);
    byte first = json.next();
    if (first != '{' && first != '[') {
      return value;
    }
    Bytes selected = select(json, text, fields.stream().map(path -> new Rest(path, 0)).toList());
    Bytes empty = Bytes.utf8(first == '{' ? "{}" : "[]");
    return new Value(Value.Kind.DOCUMENT, selected == null ? empty : selected, value.ttlMillis());
  }

  /// The segments of a path from `depth` on.
  private record Rest(FieldPath path, int depth) {
    boolean isEmpty() {
      return depth == path.segments().size();
    }
  }

  /// Consumes the next value, and returns its selected part, or null if it has none.
  private static @Nullable Bytes select(JsonEquivalence json, Bytes text, List<Rest> paths) {
    if (paths.stream().anyMatch(Rest::isEmpty)) {
      return FieldLocator.take(json, text);
    }
    byte first = json.next();
    if (paths.isEmpty() || (first != '{' && first != '[')) {
      json.skip();
      return null;
    }
    json.enter();
    List<Bytes> parts = first == '{' ? members(json, text, paths) : elements(json, text, paths);
    json.enter();
    if (parts.isEmpty()) {
      return null;
    }
    ByteWriter out = new ByteWriter().u8(first).raw(parts.getFirst());
    parts.subList(1, parts.size()).forEach(part -> out.u8(',').raw(part));
    return out.u8(first == '{' ? '}' : ']').take();
  }

  /// If the object has a name twice, the last member counts.
  private static List<Bytes> members(JsonEquivalence json, Bytes text, List<Rest> paths) {
    Map<Bytes, Bytes> members = new LinkedHashMap<>();
    while (json.next() != '}') {
      int start = json.position();
      Bytes name = json.readText();
      Bytes quoted = text.slice(start, json.position());
      Bytes value = select(json, text, below(paths, name.toUtf8()));
      if (value == null) {
        members.remove(name);
      } else {
        members.put(name, new ByteWriter().raw(quoted).u8(':').raw(value).take());
      }
    }
    return List.copyOf(members.values());
  }

  private static List<Bytes> elements(JsonEquivalence json, Bytes text, List<Rest> paths) {
    List<Bytes> elements = new ArrayList<>();
    int count = 0;
    while (json.next() != ']') {
      List<Rest> applicable = below(paths, elements.size());
      if (json.next() == '{') {
        paths.stream().filter(rest -> rest.path().isDotted()).forEach(applicable::add);
      }
      Bytes value = select(json, text, applicable);
      elements.add(value == null ? NULL : value);
      count = value == null ? count : elements.size();
    }
    return elements.subList(0, count);
  }

  /// Returns what remains of the paths that continue with a member name or array index.
  private static List<Rest> below(List<Rest> paths, Object segment) {
    List<Rest> below = new ArrayList<>();
    for (Rest rest : paths) {
      if (rest.path().segments().get(rest.depth()).equals(segment)) {
        below.add(new Rest(rest.path(), rest.depth() + 1));
      }
    }
    return below;
  }
}
