package dev.gamut.model;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Reads what a document has in a field, as [IndexValues]. Of a list, there or on the way there, it
/// reads every element; null and objects are no values.
final class DocumentFieldReader {
  private final JsonEquivalence json;
  private final List<Bytes> path;

  private DocumentFieldReader(Bytes document, List<Bytes> path) {
    this.json = new JsonEquivalence(document);
    this.path = path;
  }

  /// @param document readable JSON
  /// @param path names from the outermost on, with dots between them
  static List<Bytes> read(Bytes document, String path) {
    return new DocumentFieldReader(document, names(path)).read(0);
  }

  /// The names of a path.
  static List<Bytes> names(String path) {
    List<Bytes> names = new ArrayList<>();
    for (String name : path.split("\\.", -1)) {
      names.add(Bytes.utf8(name));
    }
    return names;
  }

  private List<Bytes> read(int depth) {
    byte first = json.next();
    if (first == '[') {
      return readList(depth);
    }
    if (depth < path.size()) {
      return first == '{' ? readObject(depth) : skipped();
    }
    return switch (first) {
      case '"' -> List.of(IndexValues.text(json.readText()));
      case 't', 'f' -> {
        json.skip();
        yield List.of(IndexValues.flag(first == 't'));
      }
      case '{', 'n' -> skipped();
      default -> List.of(json.readNumber());
    };
  }

  private List<Bytes> skipped() {
    json.skip();
    return List.of();
  }

  private List<Bytes> readList(int depth) {
    List<Bytes> all = new ArrayList<>();
    json.enter();
    while (json.next() != ']') {
      if (json.next() == '[') {
        // A list in a list is no value.
        json.skip();
      } else {
        all.addAll(read(depth));
      }
    }
    json.enter();
    return all;
  }

  /// Of a name that is there twice the last counts.
  private List<Bytes> readObject(int depth) {
    List<Bytes> found = List.of();
    json.enter();
    while (json.next() != '}') {
      if (json.readText().equals(path.get(depth))) {
        found = read(depth + 1);
      } else {
        json.skip();
      }
    }
    json.enter();
    return found;
  }
}
