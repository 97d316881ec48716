package dev.gamut.checker.linearizability.model;

import dev.gamut.checker.history.HistoryValueText;

/// The numbers of the values and versions of a cell, and what they stand for. Absence is value 0, a
/// version that nobody ever saw is version 0.
final class CellNames {
  private static final Object UNNOTICED =
      new Object() {
        @Override
        public String toString() {
          return "(a value that is never observed)";
        }
      };

  private final ValueInterner<Object> values = new ValueInterner<>();
  private final ValueInterner<Object> versions = new ValueInterner<>();

  CellNames() {
    values.add("nothing");
    versions.add("?");
  }

  int value(Object value) {
    return values.of(value);
  }

  int version(Object version) {
    return versions.of(version);
  }

  /// A number for all values that nothing can tell apart.
  int anonymousValue() {
    return values.add(UNNOTICED);
  }

  String versionText(int version) {
    return versions.get(version).toString();
  }

  int valueCount() {
    return values.count();
  }

  int versionCount() {
    return versions.count();
  }

  String show(int value, int version) {
    if (value == CellOperation.ABSENT) {
      return "nothing";
    }
    String held = HistoryValueText.show(values.get(value));
    return switch (version) {
      case CellOperation.UNSEEN -> held;
      case CellOperation.OPEN -> held + " @?";
      default -> held + " @" + HistoryValueText.show(versions.get(version));
    };
  }
}
