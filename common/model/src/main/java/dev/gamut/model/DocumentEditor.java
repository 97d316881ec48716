package dev.gamut.model;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.internal.StepFields;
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

  /// The members with the name that was located last, except the first member of the object. Each
  /// includes the comma before it.
  private final List<Cut> matches = new ArrayList<>();

  private record Cut(int from, int to) {}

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
      FieldPath path = step.field().isEmpty() ? null : StepFields.path(step.field());
      switch (step) {
        case DocumentChange.Add add -> add(path, add, numbers);
        case DocumentChange.Set(var unused, Bytes json) -> set(requireNonNull(path), json);
        case DocumentChange.Remove unused -> remove(requireNonNull(path));
        case DocumentChange.Append append -> append(requireNonNull(path), append);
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

  /// @param path null to add to the document itself
  private void add(@Nullable FieldPath path, DocumentChange.Add step, List<String> numbers) {
    Place place = path == null ? new Place(0, 0, text.length(), true, 0, 0) : find(path);
    if (place == null) {
      return;
    }
    String field = path == null ? "it" : brief(path.toString());
    BigDecimal before = BigDecimal.ZERO;
    if (path == null || !isMissing(path, place)) {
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

  /// Returns whether a field counts as missing. For a path of segments that ends with a name, a
  /// null does too.
  private boolean isMissing(FieldPath path, Place place) {
    return place.missing() > 0
        || (!path.isDotted()
            && path.segments().getLast() instanceof String
            && text.get(place.from()) == 'n');
  }

  private static String brief(String json) {
    return json.length() <= 40 ? json : json.substring(0, 40) + "…";
  }

  private void set(FieldPath path, Bytes json) {
    Place place = find(path);
    if (place != null) {
      put(path, place, json);
    }
  }

  private void append(FieldPath path, DocumentChange.Append step) {
    Place place = find(path);
    if (place == null) {
      return;
    }
    if (isMissing(path, place)) {
      put(path, place, joined("[", step.json(), "]"));
      return;
    }
    if (text.get(place.from()) != '[') {
      fault = Text.format("%s is no list", brief(path.toString()));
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

  private void remove(FieldPath path) {
    Place place = find(path);
    if (place != null && place.missing() > 0 && !path.isDotted()) {
      fault = mismatch(path, path.segments().size(), "does not exist");
    }
    while (place != null && place.missing() == 0) {
      // An object can contain the name more than once.
      boolean isName = path.segments().getLast() instanceof String;
      if (isName && matches.size() > 1) {
        removeMatches();
      } else {
        splice(place.cutFrom(), place.cutTo(), Bytes.EMPTY);
      }
      place = isName && fault == null ? find(path) : null;
    }
  }

  /// Removes all [#matches] in one pass. The log format counts a search for each of them.
  private void removeMatches() {
    int length = text.length();
    for (Cut cut : matches.subList(1, matches.size()).reversed()) {
      length -= cut.to() - cut.from();
      if (!countSearch(length)) {
        return;
      }
    }
    ByteWriter out = new ByteWriter(length);
    int kept = 0;
    for (Cut cut : matches) {
      out.raw(text.slice(kept, cut.from()));
      kept = cut.to();
    }
    text = out.raw(text.slice(kept, text.length())).take();
  }

  private void put(@Nullable FieldPath path, Place place, Bytes json) {
    if (path == null || place.missing() == 0) {
      splice(place.from(), place.to(), json);
      return;
    }
    int depth = path.segments().size();
    List<Object> names = path.segments().subList(depth - place.missing(), depth);
    ByteWriter out = new ByteWriter(json.length() + 64);
    for (int i = 0; i < names.size(); i++) {
      out.raw(Bytes.utf8(i > 0 ? "{" : place.isFirst() ? "" : ","));
      out.raw(Bytes.utf8(JsonSyntax.quoted(Bytes.utf8((String) names.get(i)).toUtf8()))).u8(':');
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

  /// Locates a field. Returns null, and sets the fault, if the path cannot lead to it.
  private @Nullable Place find(FieldPath path) {
    if (!countSearch(text.length())) {
      return null;
    }
    return path.isDotted()
        ? findDotted(DocumentFieldReader.names(path.toString()))
        : findExact(path);
  }

  /// Counts a search of a document. Returns false, and sets the fault, if that exceeds the limit.
  private boolean countSearch(int length) {
    work += length;
    if (work > WORK_MAX) {
      fault = Text.format("it has too many steps for a document of %d bytes", length);
    }
    return work <= WORK_MAX;
  }

  /// Locates a path of segments, of which only a last name may be missing.
  private @Nullable Place findExact(FieldPath path) {
    int count = path.segments().size();
    Place place = new Place(0, 0, text.length(), true, 0, 0);
    for (int depth = 0; depth < count; depth++) {
      Object segment = path.segments().get(depth);
      JsonEquivalence json = new JsonEquivalence(text.slice(place.from(), place.to()));
      boolean isName = segment instanceof String;
      if (json.next() != (isName ? '{' : '[')) {
        fault = mismatch(path, depth, isName ? "is not an object" : "is not an array");
        return null;
      }
      place =
          segment instanceof String name
              ? findIn(json, place.from(), Bytes.utf8(name), 1)
              : findElement(json, place.from(), (Integer) segment);
      if (place.missing() > 0 && (!isName || depth < count - 1)) {
        fault = mismatch(path, depth + 1, "does not exist");
        return null;
      }
    }
    return place;
  }

  /// Returns the reason why a path matches nothing.
  ///
  /// @param depth the number of segments that lead to the value that `problem` describes
  private static String mismatch(FieldPath path, int depth, String problem) {
    String subject = "the document";
    if (depth > 0) {
      Object segment = path.segments().get(depth - 1);
      subject = segment instanceof String name ? "'" + brief(name) + "'" : "element " + segment;
    }
    return "the path " + brief(path.toJson()) + " matches nothing: " + subject + " " + problem;
  }

  /// @param start the offset of the array in the document
  private static Place findElement(JsonEquivalence json, int start, int index) {
    json.enter();
    int end = start + json.position();
    for (int i = 0; json.next() != ']'; i++) {
      int from = start + json.position();
      json.skip();
      int to = start + json.position();
      if (i == index && i > 0) {
        return new Place(0, from, to, false, end, to);
      }
      if (i == index) {
        // The first element is removed together with the comma that follows it.
        json.next();
        return new Place(0, from, to, true, from, start + json.position());
      }
      end = to;
    }
    return new Place(1, end, end, false, end, end);
  }

  private @Nullable Place findDotted(List<Bytes> path) {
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
    matches.clear();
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
        if (!isFirst) {
          matches.add(new Cut(end, to));
        }
      }
      isFirst = false;
      end = to;
    }
    return found != null ? found : new Place(names, end, end, isFirst, end, end);
  }
}
