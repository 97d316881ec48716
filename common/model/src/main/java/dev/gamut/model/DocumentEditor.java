package dev.gamut.model;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies the steps of a [DocumentChange]. Every replica does this independently, so the result
/// and the rejection messages are part of the log format:
///
/// - Numbers of up to 38 digits are added exactly and written in full.
/// - If a name occurs twice in an object, its last value is used.
/// - New names are appended to their object, and all other bytes are preserved.
final class DocumentEditor {
  /// Steps look through the document, and one that takes away a name does so for each time that it
  /// is there: so many bytes of it together.
  private static final long WORK_MAX = 16 << 20;

  private final int sizeMax;
  private Bytes text;
  private @Nullable String fault;
  private long work;

  /// Where a field is, or would be.
  ///
  /// @param missing how many names at the end of the path are not there; 0 if all are
  /// @param from of the value, or where a member would be put
  /// @param to behind the value
  /// @param isFirst whether that member would be the first of its object
  /// @param cutFrom from here to [#cutTo] the field goes with its comma
  private record Place(int missing, int from, int to, boolean isFirst, int cutFrom, int cutTo) {}

  DocumentEditor(Bytes document, int sizeMax) {
    this.text = document;
    this.sizeMax = sizeMax;
  }

  static boolean isObject(Value value) {
    return value.kind() == Value.Kind.DOCUMENT
        && value.fault() == null
        && new JsonEquivalence(value.bytes()).next() == '{';
  }

  /// Whether a value is a number that can be added to.
  static boolean isNumber(Value value) {
    return value.kind() == Value.Kind.DOCUMENT && ExactNumbers.of(value.asText()) != null;
  }

  DocumentChange.Result apply(List<DocumentChange.Step> steps, long ttlMillis) {
    List<String> numbers = new ArrayList<>();
    for (DocumentChange.Step step : steps) {
      List<Bytes> path = DocumentFieldReader.names(step.field());
      switch (step) {
        case DocumentChange.Add add -> add(path, add, numbers);
        case DocumentChange.Set(var unused, Bytes json) -> set(path, json);
        case DocumentChange.Remove unused -> remove(path);
        case DocumentChange.Append append -> append(path, append);
      }
      if (fault == null && text.length() > sizeMax) {
        fault = Text.format("it would be %d bytes long; %d are allowed", text.length(), sizeMax);
      }
      if (fault != null) {
        return new DocumentChange.Impossible(fault);
      }
    }
    return new DocumentChange.Changed(new Value(Value.Kind.DOCUMENT, text, ttlMillis), numbers);
  }

  private void add(List<Bytes> path, DocumentChange.Add step, List<String> numbers) {
    boolean isOfNumber = step.field().isEmpty();
    Place place = isOfNumber ? new Place(0, 0, text.length(), true, 0, 0) : find(path);
    if (place == null) {
      return;
    }
    String field = isOfNumber ? "it" : brief(step.field());
    BigDecimal before = BigDecimal.ZERO;
    if (place.missing() == 0) {
      String held = text.slice(place.from(), place.to()).toUtf8().strip();
      BigDecimal number = ExactNumbers.of(held);
      if (number == null) {
        fault = Text.format("%s is no number of up to 38 digits: %s", field, brief(held));
        return;
      }
      before = number;
    }
    BigDecimal sum = before.add(step.amount());
    String spelled = ExactNumbers.text(sum);
    BigDecimal least = step.least();
    BigDecimal most = step.most();
    if (!ExactNumbers.isExact(sum)) {
      fault = Text.format("%s would have more than 38 digits", field);
    } else if (least != null && sum.compareTo(least) < 0) {
      fault = Text.format("%s would be %s, less than %s", field, spelled, ExactNumbers.text(least));
    } else if (most != null && sum.compareTo(most) > 0) {
      fault = Text.format("%s would be %s, more than %s", field, spelled, ExactNumbers.text(most));
    } else {
      numbers.add(spelled);
      put(path, place, Bytes.utf8(spelled));
    }
  }

  private static String brief(String json) {
    return json.length() <= 40 ? json : json.substring(0, 40) + "…";
  }

  private void set(List<Bytes> path, Bytes json) {
    Place place = find(path);
    if (place != null) {
      put(path, place, json);
    }
  }

  private void append(List<Bytes> path, DocumentChange.Append step) {
    Place place = find(path);
    if (place == null) {
      return;
    }
    if (place.missing() > 0) {
      put(path, place, joined("[", step.json(), "]"));
      return;
    }
    if (text.get(place.from()) != '[') {
      fault = Text.format("%s is no list", brief(step.field()));
      return;
    }
    JsonEquivalence list = new JsonEquivalence(text.slice(place.from(), place.to()));
    list.enter();
    int end = place.from() + 1;
    boolean isFirst = true;
    while (list.next() != ']') {
      list.skip();
      end = place.from() + list.position();
      isFirst = false;
    }
    splice(end, end, isFirst ? step.json() : joined(",", step.json(), ""));
  }

  private void remove(List<Bytes> path) {
    Place place = find(path);
    while (place != null && place.missing() == 0) {
      splice(place.cutFrom(), place.cutTo(), Bytes.EMPTY);
      // One of the same name may have been behind the one that counted.
      place = find(path);
    }
  }

  private void put(List<Bytes> path, Place place, Bytes json) {
    if (place.missing() == 0) {
      splice(place.from(), place.to(), json);
      return;
    }
    List<Bytes> names = path.subList(path.size() - place.missing(), path.size());
    ByteWriter out = new ByteWriter(json.length() + 64);
    for (int i = 0; i < names.size(); i++) {
      out.raw(Bytes.utf8(i > 0 ? "{" : place.isFirst() ? "" : ","));
      out.raw(Bytes.utf8(JsonSyntax.quoted(names.get(i).toUtf8()))).u8(':');
    }
    out.raw(json).raw(Bytes.utf8("}".repeat(names.size() - 1)));
    splice(place.from(), place.from(), out.take());
  }

  private static Bytes joined(String before, Bytes json, String after) {
    byte[] first = before.getBytes(StandardCharsets.US_ASCII);
    byte[] last = after.getBytes(StandardCharsets.US_ASCII);
    ByteWriter out = new ByteWriter(json.length() + first.length + last.length);
    return out.raw(Bytes.wrap(first)).raw(json).raw(Bytes.wrap(last)).take();
  }

  private void splice(int from, int to, Bytes with) {
    ByteWriter out = new ByteWriter(text.length() - to + from + with.length());
    text = out.raw(text.slice(0, from)).raw(with).raw(text.slice(to, text.length())).take();
  }

  /// Where a field is; null, with a fault, if something on the way is no object.
  private @Nullable Place find(List<Bytes> path) {
    work += text.length();
    if (work > WORK_MAX) {
      fault = Text.format("it has too many steps for a document of %d bytes", text.length());
      return null;
    }
    int from = 0;
    for (int depth = 0; depth < path.size(); depth++) {
      JsonEquivalence json = new JsonEquivalence(text.slice(from, text.length()));
      if (json.next() != '{') {
        fault =
            depth == 0
                ? "it is no JSON object"
                : Text.format("%s is no object", brief(path.get(depth - 1).toUtf8()));
        return null;
      }
      Place place = findIn(json, from, path.get(depth), path.size() - depth);
      if (place.missing() > 0 || depth == path.size() - 1) {
        return place;
      }
      from = place.from();
    }
    throw new IllegalStateException("a path without a name");
  }

  /// @param start where the object's text begins
  /// @param names that are left of the path with this one
  private Place findIn(JsonEquivalence json, int start, Bytes name, int names) {
    json.enter();
    int end = start + json.position();
    boolean isFirst = true;
    Place found = null;
    while (json.next() != '}') {
      int memberFrom = start + json.position();
      if (found != null && found.isFirst() && found.cutTo() == end) {
        // Without one before it, a member goes with the comma behind it.
        found = new Place(0, found.from(), found.to(), true, found.cutFrom(), memberFrom);
      }
      boolean isNamed = json.readText().equals(name);
      json.next();
      int from = start + json.position();
      json.skip();
      int to = start + json.position();
      if (isNamed) {
        found = new Place(0, from, to, isFirst, isFirst ? memberFrom : end, to);
      }
      isFirst = false;
      end = to;
    }
    return found != null ? found : new Place(names, end, end, isFirst, end, end);
  }
}
