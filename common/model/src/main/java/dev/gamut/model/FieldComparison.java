package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One comparison of a [Filter]. Replicas evaluate it when they apply a conditional write, so its
/// results are part of the log format and must never change.
final class FieldComparison {
  /// The ordinals are part of the wire and log formats.
  enum Operator {
    EQ("eq"),
    NE("ne"),
    LT("lt"),
    LTE("lte"),
    GT("gt"),
    GTE("gte"),
    IN("in"),
    NOT_IN("notIn"),
    EXISTS("exists");

    final String label;

    Operator(String label) {
      this.label = label;
    }

    boolean takesList() {
      return this == IN || this == NOT_IN;
    }

    boolean isOrdering() {
      return this == LT || this == LTE || this == GT || this == GTE;
    }
  }

  private static final int TEXT = 0x30;

  private final FieldPath field;
  private final Operator operator;

  /// The JSON text of each operand.
  private final List<Bytes> operands;

  /// The [#sortKey] of each operand other than null, in ascending order.
  private final List<Bytes> keys;

  private final boolean hasNull;

  /// The quoted string that an equality requires, as [#characters]; null for other comparisons.
  private final @Nullable String requiredText;

  /// @throws IllegalArgumentException if the operator does not accept the operands
  FieldComparison(FieldPath field, Operator operator, List<Bytes> operands) {
    this.field = Invariant.requireGiven(field, "field");
    this.operator = operator;
    this.operands = List.copyOf(operands);
    Invariant.require(
        operator.takesList() || operands.size() == 1, "'%s' takes one value", operator.label);
    operands.forEach(this::requireOperand);
    this.keys =
        operands.stream()
            .filter(each -> each.get(0) != 'n')
            .map(each -> sortKey(each))
            .sorted()
            .toList();
    this.hasNull = keys.size() < operands.size();
    Bytes key = operator == Operator.EQ && !hasNull ? keys.getFirst() : null;
    this.requiredText =
        key != null && key.get(0) == TEXT
            ? '"' + characters(key.slice(1, key.length())) + '"'
            : null;
  }

  /// Returns one character for each byte, because strings are searched with vector instructions.
  private static String characters(Bytes text) {
    return new String(text.array(), text.offset(), text.length(), StandardCharsets.ISO_8859_1);
  }

  /// Returns true if a document, valid or not, cannot satisfy this comparison because it contains
  /// neither the required string nor an escape. This is much faster than parsing it.
  boolean excludes(Bytes document) {
    if (requiredText == null) {
      return false;
    }
    String text = characters(document);
    return !text.contains(requiredText) && text.indexOf('\\') < 0;
  }

  private void requireOperand(Bytes json) {
    int first = JsonSyntax.fault(json) == null ? json.get(0) : '{';
    boolean isBoolean = first == 't' || first == 'f';
    boolean isNumber = first == '-' || (first >= '0' && first <= '9');
    boolean isOrdered = first == '"' || isNumber;
    String expected;
    if (operator == Operator.EXISTS) {
      expected = isBoolean ? null : "true or false";
    } else if (operator.isOrdering()) {
      expected = isOrdered ? null : "a string or number";
    } else {
      expected =
          isOrdered || isBoolean || first == 'n' ? null : "a string, number, boolean or null";
    }
    Invariant.require(
        expected == null,
        "'%s' of field %s requires %s",
        operator.label,
        field,
        String.valueOf(expected));
    Invariant.require(
        !isNumber || json.length() <= Limits.INDEX_TEXT_SIZE_MAX,
        "a number in a filter has at most %d digits",
        Limits.INDEX_TEXT_SIZE_MAX);
  }

  FieldPath field() {
    return field;
  }

  List<Bytes> keys() {
    return keys;
  }

  /// Returns whether a field satisfies this comparison.
  ///
  /// @param exists whether the field has any value other than null
  /// @param values the [#sortKey] of its strings, numbers and booleans
  boolean matches(boolean exists, Collection<Bytes> values) {
    boolean hasHit = false;
    for (Bytes value : values) {
      hasHit = hasHit || isHitBy(value);
    }
    return switch (operator) {
      case EXISTS -> exists == (operands.getFirst().get(0) == 't');
      case EQ, IN -> exists ? hasHit : hasNull;
      case NE, NOT_IN -> exists && !hasHit;
      case LT, LTE, GT, GTE -> hasHit;
    };
  }

  /// Returns whether a value equals an operand or, for an ordering, satisfies it.
  private boolean isHitBy(Bytes key) {
    return switch (operator) {
      case EXISTS -> false;
      case EQ, IN, NE, NOT_IN -> Collections.binarySearch(keys, key) >= 0;
      case LT -> isInOrder(key, order -> order < 0);
      case LTE -> isInOrder(key, order -> order <= 0);
      case GT -> isInOrder(key, order -> order > 0);
      case GTE -> isInOrder(key, order -> order >= 0);
    };
  }

  /// Returns whether a value has the type of the operand, and the expected order relative to it.
  private boolean isInOrder(Bytes key, IntPredicate isExpected) {
    Bytes operand = keys.getFirst();
    return typeOf(key) == typeOf(operand) && isExpected.test(key.compareTo(operand));
  }

  static int typeOf(Bytes key) {
    return key.get(0) >> 4;
  }

  /// Returns bytes that sort like a string, number or boolean. The upper half of the first byte is
  /// the type, as in [IndexValues], but a string is not truncated.
  static Bytes sortKey(Bytes json) {
    JsonEquivalence reader = new JsonEquivalence(json);
    return switch (json.get(0)) {
      case '"' -> new ByteWriter(json.length()).u8(TEXT).raw(reader.readText()).take();
      case 't', 'f' -> IndexValues.flag(json.get(0) == 't');
      default -> reader.readNumber();
    };
  }

  String toJson() {
    String values = operands.stream().map(Bytes::toUtf8).collect(Collectors.joining(","));
    String operand = operator.takesList() ? "[" + values + "]" : values;
    return "{\"field\":" + field.toJson() + ",\"" + operator.label + "\":" + operand + "}";
  }

  void write(ByteWriter out) {
    field.write(out);
    out.u8(operator.ordinal()).varint(operands.size());
    operands.forEach(out::bytes);
  }

  static FieldComparison read(ByteReader in) throws MalformedException {
    FieldPath field = FieldPath.read(in);
    Operator operator = in.constant("filter operator", Operator.values());
    List<Bytes> operands = in.list(2, ByteReader::bytes);
    return in.valid("filter", unused -> new FieldComparison(field, operator, operands));
  }
}
