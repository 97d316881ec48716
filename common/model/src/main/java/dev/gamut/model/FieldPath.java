package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// The location of a field in a JSON document. Immutable.
///
/// A path of segments ([#of]) addresses exactly one location: a string is the name of an object's
/// member, and may contain dots, and an integer is the index of an array element. A dotted path
/// ([#dotted]) has the meaning that it has in an index: where it meets an array, it continues in
/// every element.
public final class FieldPath {
  private static final int NAME = 0;
  private static final int INDEX = 1;

  private final List<Object> segments;
  private final boolean isDotted;

  private FieldPath(List<?> segments, boolean isDotted) {
    Invariant.require(
        !segments.isEmpty() && segments.size() <= Limits.DOCUMENT_DEPTH_MAX,
        "a field path must have 1 to %d segments, not %d",
        Limits.DOCUMENT_DEPTH_MAX,
        segments.size());
    long size = 0;
    for (Object segment : segments) {
      Invariant.require(
          segment instanceof String || (segment instanceof Integer index && index >= 0),
          "a segment of a field path must be a name, or an array index from 0, not %s",
          String.valueOf(segment));
      size += segment instanceof String name ? Bytes.utf8(name).length() : 0;
    }
    Invariant.require(
        size <= Limits.KEY_SIZE_MAX,
        "the field path has %d bytes; the limit is %d",
        size,
        Limits.KEY_SIZE_MAX);
    this.segments = List.copyOf(segments);
    this.isDotted = isDotted;
  }

  /// Returns the path with the given segments, as in `FieldPath.of("lines", 0, "count")`.
  ///
  /// @param segments member names as strings, and array indexes as integers from 0
  /// @throws IllegalArgumentException if there is no segment, or one is neither
  public static FieldPath of(Object... segments) {
    Invariant.requireGiven(segments, "segments");
    return new FieldPath(Arrays.asList(segments), false);
  }

  /// Returns the path with the given member names, which are separated by dots: `address.city`.
  ///
  /// @throws IllegalArgumentException if a name is empty
  public static FieldPath dotted(String field) {
    IndexSpec.requireField(field);
    return new FieldPath(List.of(field.split("\\.", -1)), true);
  }

  /// Parses the form that [#toJson] returns.
  ///
  /// @throws IllegalArgumentException if it is not a valid path
  public static FieldPath parse(String json) {
    return FilterParser.path(Invariant.requireGiven(json, "json"));
  }

  /// Returns the member names and array indexes, from the outermost.
  public List<Object> segments() {
    return segments;
  }

  /// Returns whether this path was created with [#dotted].
  public boolean isDotted() {
    return isDotted;
  }

  /// Returns this path in JSON: a string if it is dotted, and otherwise an array of segments.
  public String toJson() {
    return isDotted
        ? JsonSyntax.quoted(toString())
        : segments.stream()
            .map(each -> each instanceof String name ? JsonSyntax.quoted(name) : each.toString())
            .collect(Collectors.joining(",", "[", "]"));
  }

  /// Serializes this path as `dotted u8 · count varint · (0 · name | 1 · index varint)…`.
  public void write(ByteWriter out) {
    out.bool(isDotted).varint(segments.size());
    for (Object segment : segments) {
      if (segment instanceof String name) {
        out.u8(NAME).text(name);
      } else {
        out.u8(INDEX).varint((Integer) segment);
      }
    }
  }

  public static FieldPath read(ByteReader in) throws MalformedException {
    boolean isDotted = in.bool();
    List<Object> segments = new ArrayList<>();
    for (int left = in.count(2); left > 0; left--) {
      int kind = in.u8();
      if (kind != NAME && (kind != INDEX || isDotted)) {
        throw new MalformedException("unknown segment of a field path: " + kind);
      }
      segments.add(kind == NAME ? in.text() : (Object) in.natural());
    }
    return in.valid("field path", unused -> new FieldPath(segments, isDotted));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FieldPath path
        && isDotted == path.isDotted
        && segments.equals(path.segments);
  }

  @Override
  public int hashCode() {
    return 2 * segments.hashCode() + (isDotted ? 1 : 0);
  }

  @Override
  public String toString() {
    return isDotted
        ? segments.stream().map(Object::toString).collect(Collectors.joining("."))
        : toJson();
  }
}
