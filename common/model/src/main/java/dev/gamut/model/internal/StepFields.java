package dev.gamut.model.internal;

import dev.gamut.base.Invariant;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;

/// Converts between a [FieldPath] and the string by which a step of a [DocumentChange] identifies
/// its field. A path of segments is a dot followed by its JSON form. No dotted path starts with a
/// dot, so the two forms cannot be confused.
public final class StepFields {
  private StepFields() {}

  /// Returns the field of a step for a path.
  public static String of(FieldPath field) {
    return Invariant.requireGiven(field, "field").isDotted()
        ? field.toString()
        : "." + field.toJson();
  }

  /// Returns a field that an application gave as a string, which is never a path of segments.
  public static String dotted(String field) {
    return isSegmented(Invariant.requireGiven(field, "field"))
        ? of(FieldPath.dotted(field))
        : field;
  }

  /// Returns whether the field of a step is a path of segments.
  public static boolean isSegmented(String field) {
    return field.startsWith(".[");
  }

  /// Returns whether any step of a change has a path of segments.
  public static boolean hasSegments(DocumentChange change) {
    for (DocumentChange.Step step : change.steps()) {
      if (isSegmented(step.field())) {
        return true;
      }
    }
    return false;
  }

  /// Returns the path that the field of a step denotes.
  ///
  /// @throws IllegalArgumentException if the field is empty or invalid
  public static FieldPath path(String field) {
    return isSegmented(Invariant.requireGiven(field, "field"))
        ? FieldPath.parse(field.substring(1))
        : FieldPath.dotted(field);
  }
}
