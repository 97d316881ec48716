package dev.gamut.model;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Finds the JSON values that a [FieldPath] addresses in a document.
final class FieldLocator {
  private final Bytes document;
  private final JsonEquivalence json;
  private final FieldPath path;

  private FieldLocator(Bytes document, FieldPath path) {
    this.document = document;
    this.json = new JsonEquivalence(document);
    this.path = path;
  }

  /// Returns the text of each value other than null. Only a dotted path can address several.
  ///
  /// @param document valid JSON
  static List<Bytes> find(Bytes document, FieldPath path) {
    return new FieldLocator(document, path).find(0);
  }

  /// Returns the text of each element of a valid JSON array.
  static List<Bytes> elements(Bytes array) {
    JsonEquivalence json = new JsonEquivalence(array);
    List<Bytes> elements = new ArrayList<>();
    json.enter();
    while (json.next() != ']') {
      elements.add(take(json, array));
    }
    return elements;
  }

  /// Consumes the next value of `text`, which `json` reads, and returns it.
  static Bytes take(JsonEquivalence json, Bytes text) {
    json.next();
    int start = json.position();
    json.skip();
    return text.slice(start, json.position());
  }

  private List<Bytes> find(int depth) {
    byte first = json.next();
    if (depth == path.segments().size()) {
      Bytes value = take(json, document);
      return first == 'n' ? List.of() : List.of(value);
    }
    Object segment = path.segments().get(depth);
    if (first == '{' && segment instanceof String name) {
      return findInMember(Bytes.utf8(name), depth);
    }
    if (first == '[' && (path.isDotted() || segment instanceof Integer)) {
      return findInElements(segment, depth);
    }
    json.skip();
    return List.of();
  }

  /// If the object has the name twice, the last member counts.
  private List<Bytes> findInMember(Bytes name, int depth) {
    List<Bytes> found = List.of();
    json.enter();
    while (json.next() != '}') {
      if (json.readTextEquals(name)) {
        found = find(depth + 1);
      } else {
        json.skip();
      }
    }
    json.enter();
    return found;
  }

  private List<Bytes> findInElements(Object segment, int depth) {
    List<Bytes> found = new ArrayList<>();
    json.enter();
    for (int index = 0; json.next() != ']'; index++) {
      if (segment.equals(index)) {
        found.addAll(find(depth + 1));
      } else if (path.isDotted() && json.next() == '{') {
        found.addAll(find(depth));
      } else {
        json.skip();
      }
    }
    json.enter();
    return found;
  }
}
