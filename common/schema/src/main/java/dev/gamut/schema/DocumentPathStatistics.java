package dev.gamut.schema;

import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.JsonValue.JsonArray;
import dev.gamut.schema.JsonValue.JsonNumber;
import dev.gamut.schema.JsonValue.JsonObject;
import dev.gamut.schema.JsonValue.JsonString;
import dev.gamut.schema.JsonValue.Literal;
import dev.gamut.schema.JsonValue.Member;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Statistics of all values at one path of a table's documents. [TableSchema] derives the SQL type
/// from them.
public final class DocumentPathStatistics implements Serializable {
  private static final long serialVersionUID = 1;

  /// Field names that are tracked one by one. The values of further fields share one shape.
  public static final int FIELD_COUNT_MAX = 2_000;

  /// Paths that are tracked one by one in a table, at all depths together.
  private static final int PATH_COUNT_MAX = 20_000;

  public enum Kind {
    BOOLEAN,
    NUMBER,
    STRING,
    ARRAY,
    OBJECT
  }

  private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
  private final SequencedMap<FieldName, DocumentPathStatistics> fields = new LinkedHashMap<>();
  private long count;
  private DecimalPrecision numbers = DecimalPrecision.EMPTY;

  /// The numbers in strings, and in nested values that are no longer tracked.
  private DecimalPrecision otherNumbers = DecimalPrecision.EMPTY;

  private ColumnContentKind strings = ColumnContentKind.NULLS;
  private @Nullable DocumentPathStatistics elements;
  private @Nullable DocumentPathStatistics otherFields;
  private boolean hasRepeatedNames;

  /// Whether all fields share [#otherFields].
  private boolean isMerged;

  /// Returns the shape of the values of all these shapes.
  public static DocumentPathStatistics union(Collection<DocumentPathStatistics> shapes) {
    DocumentPathStatistics union = new DocumentPathStatistics();
    shapes.forEach(union::addAll);
    return union;
  }

  public void add(JsonValue value) {
    add(value, unused -> false);
  }

  /// @param isRequired the fields of this object to track, however many others there are
  public void add(JsonValue value, Predicate<FieldName> isRequired) {
    count++;
    switch (value) {
      case Literal.NULL -> {}
      case Literal unused -> kinds.add(Kind.BOOLEAN);
      case JsonNumber(String text) -> {
        kinds.add(Kind.NUMBER);
        numbers = numbers.join(DecimalPrecision.of(text));
      }
      case JsonString(String text) -> {
        kinds.add(Kind.STRING);
        strings =
            strings == ColumnContentKind.PLAIN ? strings : strings.join(ColumnContentKind.of(text));
        if (DecimalPrecision.isNumber(text)) {
          otherNumbers = otherNumbers.join(DecimalPrecision.of(text));
        }
      }
      case JsonArray(List<JsonValue> values) -> {
        kinds.add(Kind.ARRAY);
        values.forEach(elements()::add);
      }
      case JsonObject(List<Member> members) -> {
        kinds.add(Kind.OBJECT);
        for (Member member : members) {
          hasRepeatedNames |= member.name().repeats() > 0;
          field(member.name(), isRequired).add(member.value());
        }
      }
    }
  }

  public void track(FieldName name) {
    fields.computeIfAbsent(name, unused -> new DocumentPathStatistics());
  }

  /// Bounds the memory of a table's shape by merging the fields of nested objects, which makes them
  /// maps. The top-level fields remain.
  public void limitPaths() {
    if (size() > 2 * PATH_COUNT_MAX) {
      shrinkChildren(PATH_COUNT_MAX);
    }
  }

  /// Gives each child an equal share, and the larger ones what the smaller ones do not need.
  private void shrinkChildren(int sizeMax) {
    record Sized(DocumentPathStatistics shape, int size) {}
    List<Sized> children =
        children().stream()
            .map(child -> new Sized(child, child.size()))
            .sorted(Comparator.comparingInt(Sized::size))
            .toList();
    int left = sizeMax;
    for (int i = 0; i < children.size(); i++) {
      Sized child = children.get(i);
      int share = left / (children.size() - i);
      if (child.size() > share) {
        child.shape().shrink(share);
      }
      left -= Math.min(child.size(), share);
    }
  }

  private void shrink(int sizeMax) {
    if (kinds.size() > 1) {
      // The type is JSON, whatever the values contain.
      otherNumbers = allNumbers();
      fields.clear();
      elements = null;
      otherFields = null;
    } else if (!fields.isEmpty()
        && (fields.size() > TableSchema.SMALL_FIELD_COUNT || fields.size() * height() > sizeMax)) {
      fields.values().forEach(untracked()::addAll);
      fields.clear();
      isMerged = true;
    }
    shrinkChildren(sizeMax - 1);
  }

  /// Returns the number of shapes in this one, including itself.
  public int size() {
    int size = 1;
    for (DocumentPathStatistics child : children()) {
      size += child.size();
    }
    return size;
  }

  private int height() {
    return 1 + children().stream().mapToInt(DocumentPathStatistics::height).max().orElse(0);
  }

  private List<DocumentPathStatistics> children() {
    List<DocumentPathStatistics> children = new ArrayList<>(fields.values());
    if (elements != null) {
      children.add(elements);
    }
    if (otherFields != null) {
      children.add(otherFields);
    }
    return children;
  }

  private void addAll(DocumentPathStatistics other) {
    count += other.count;
    kinds.addAll(other.kinds);
    numbers = numbers.join(other.numbers);
    otherNumbers = otherNumbers.join(other.otherNumbers);
    strings = strings.join(other.strings);
    hasRepeatedNames |= other.hasRepeatedNames;
    if (other.elements != null) {
      elements().addAll(other.elements);
    }
    other.fields.forEach((name, shape) -> field(name, ItemRow::isAdded).addAll(shape));
    if (other.otherFields != null) {
      untracked().addAll(other.otherFields);
    }
  }

  private DocumentPathStatistics field(FieldName name, Predicate<FieldName> isRequired) {
    if (!isMerged && (fields.size() < FIELD_COUNT_MAX || isRequired.test(name))) {
      track(name);
    }
    DocumentPathStatistics field = fields.get(name);
    return field == null ? untracked() : field;
  }

  private DocumentPathStatistics untracked() {
    if (otherFields == null) {
      otherFields = new DocumentPathStatistics();
    }
    return otherFields;
  }

  /// Returns the number of values, including nulls.
  public long count() {
    return count;
  }

  public Set<Kind> kinds() {
    return kinds;
  }

  public DecimalPrecision numbers() {
    return numbers;
  }

  /// Returns the range of the numbers at any depth, and of the strings that contain one.
  public DecimalPrecision allNumbers() {
    return children().stream()
        .map(DocumentPathStatistics::allNumbers)
        .reduce(numbers.join(otherNumbers), DecimalPrecision::join);
  }

  public ColumnContentKind strings() {
    return strings;
  }

  public DocumentPathStatistics elements() {
    if (elements == null) {
      elements = new DocumentPathStatistics();
    }
    return elements;
  }

  /// Returns the tracked fields in the order of their first appearance.
  public SequencedMap<FieldName, DocumentPathStatistics> fields() {
    return fields;
  }

  /// Returns the shape of the fields that are not tracked, or null if all are.
  public @Nullable DocumentPathStatistics otherFields() {
    return otherFields;
  }

  public boolean hasRepeatedNames() {
    return hasRepeatedNames;
  }
}
