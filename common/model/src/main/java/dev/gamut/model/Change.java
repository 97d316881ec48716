package dev.gamut.model;

import java.math.BigDecimal;

/// Factory methods that start a [DocumentChange], an atomic in-place update of a JSON document.
///
/// ```java
/// articles.change("tv", Change.add("count", -1).atLeast(0).append("buyers", "ann"));
/// ```
public final class Change {
  private Change() {}

  /// Returns a change with no steps. On its own, it can change only the TTL of an item.
  public static DocumentChange none() {
    return DocumentChange.NOTHING;
  }

  /// Starts a change that adds to an item that is a number. See [DocumentChange#add(long)].
  public static DocumentChange add(long amount) {
    return DocumentChange.NOTHING.add(amount);
  }

  /// Starts a change that adds a decimal to an item that is a number. See
  /// [DocumentChange#add(long)].
  public static DocumentChange add(BigDecimal amount) {
    return DocumentChange.NOTHING.add(amount);
  }

  /// Starts a change that adds to a numeric field. See [DocumentChange#add(String, long)].
  public static DocumentChange add(String field, long amount) {
    return DocumentChange.NOTHING.add(field, amount);
  }

  /// Starts a change that adds a decimal to a numeric field. See [DocumentChange#add(String,
  /// BigDecimal)].
  public static DocumentChange add(String field, BigDecimal amount) {
    return DocumentChange.NOTHING.add(field, amount);
  }

  /// Starts a change that adds to the number at a path.
  public static DocumentChange add(FieldPath field, long amount) {
    return DocumentChange.NOTHING.add(field, amount);
  }

  /// Starts a change that adds a decimal to the number at a path.
  public static DocumentChange add(FieldPath field, BigDecimal amount) {
    return DocumentChange.NOTHING.add(field, amount);
  }

  /// Starts a change that sets a field. See [DocumentChange#set(String, Object)].
  public static DocumentChange set(String field, Object value) {
    return DocumentChange.NOTHING.set(field, value);
  }

  /// Starts a change that sets the field or element at a path.
  public static DocumentChange set(FieldPath field, Object value) {
    return DocumentChange.NOTHING.set(field, value);
  }

  /// Starts a change that removes a field. See [DocumentChange#remove(String)].
  public static DocumentChange remove(String field) {
    return DocumentChange.NOTHING.remove(field);
  }

  /// Starts a change that removes the field or element at a path.
  public static DocumentChange remove(FieldPath field) {
    return DocumentChange.NOTHING.remove(field);
  }

  /// Starts a change that appends to an array. See [DocumentChange#append(String, Object)].
  public static DocumentChange append(String field, Object value) {
    return DocumentChange.NOTHING.append(field, value);
  }

  /// Starts a change that appends to the array at a path.
  public static DocumentChange append(FieldPath field, Object value) {
    return DocumentChange.NOTHING.append(field, value);
  }
}
