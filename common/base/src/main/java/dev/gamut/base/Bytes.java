package dev.gamut.base;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// An immutable slice of bytes, used for keys, values, log entries and frames. A payload is copied
/// once, from the socket, and the journal, the followers and the store all read that copy.
///
/// The backing array is shared, not copied, so wrapping an array transfers its ownership. Slices
/// are ordered lexicographically by unsigned bytes, as in every store and partition.
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

  private static final int SHARED_ARRAY_MAX = 4096;

  private final byte[] array;
  private final int offset;
  private final int length;

  /// Once it is known; 0 before that.
  private int hash;

  private Bytes(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /// Wraps `array` without copying; the caller must not write to it again.
  public static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
  }

  /// Wraps a part of `array` without copying; the caller must not write to that part again.
  public static Bytes wrap(byte[] array, int offset, int length) {
    java.util.Objects.checkFromIndexSize(offset, length, array.length);
    return length == 0 ? EMPTY : new Bytes(array, offset, length);
  }

  public static Bytes copyOf(byte[] array) {
    return wrap(array.clone());
  }

  /// Returns the UTF-8 encoding of a string, see [Utf8#encode].
  ///
  /// @throws IllegalArgumentException if the string contains an unpaired surrogate
  public static Bytes utf8(String text) {
    return wrap(Utf8.encode(text));
  }

  public static Bytes concat(Bytes first, Bytes second) {
    byte[] joined = new byte[Math.addExact(first.length, second.length)];
    first.copyTo(joined, 0);
    second.copyTo(joined, first.length);
    return wrap(joined);
  }

  /// Returns a copy of these bytes with its own backing array.
  public Bytes copy() {
    return wrap(toByteArray());
  }

  /// Returns a copy if this slice retains a much larger array, or this slice otherwise.
  public Bytes unshared() {
    boolean isLarge = array.length > SHARED_ARRAY_MAX && array.length / 4 > length;
    return isLarge ? copy() : this;
  }

  public int length() {
    return length;
  }

  public boolean isEmpty() {
    return length == 0;
  }

  public byte get(int index) {
    java.util.Objects.checkIndex(index, length);
    return array[offset + index];
  }

  public Bytes slice(int from, int to) {
    java.util.Objects.checkFromToIndex(from, to, length);
    return wrap(array, offset + from, to - from);
  }

  /// Returns the backing array, which must not be modified. This slice extends from `offset()` to
  /// `offset() + length()`.
  public byte[] array() {
    return array;
  }

  public int offset() {
    return offset;
  }

  public void copyTo(byte[] target, int targetOffset) {
    System.arraycopy(array, offset, target, targetOffset, length);
  }

  public byte[] toByteArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  public String toUtf8() {
    return new String(array, offset, length, StandardCharsets.UTF_8);
  }

  public boolean startsWith(Bytes prefix) {
    return startsWith(prefix, 0);
  }

  /// Returns whether these bytes contain `prefix` at index `from`.
  public boolean startsWith(Bytes prefix, int from) {
    return prefix.length <= length - from
        && Arrays.equals(
            array,
            offset + from,
            offset + from + prefix.length,
            prefix.array,
            prefix.offset,
            prefix.offset + prefix.length);
  }

  /// Returns the smallest key that is greater than every key with this prefix, or null if none
  /// exists.
  public @Nullable Bytes prefixEnd() {
    int end = length;
    while (end > 0 && array[offset + end - 1] == (byte) 0xff) {
      end--;
    }
    if (end == 0) {
      return null;
    }
    byte[] next = Arrays.copyOfRange(array, offset, offset + end);
    next[end - 1]++;
    return wrap(next);
  }

  /// Returns the smallest key that is greater than this one.
  public Bytes successor() {
    return wrap(Arrays.copyOf(toByteArray(), length + 1));
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that
        && Arrays.equals(
            array, offset, offset + length, that.array, that.offset, that.offset + that.length);
  }

  @Override
  public int hashCode() {
    int known = hash;
    if (known == 0) {
      known = 1;
      for (int i = offset; i < offset + length; i++) {
        known = 31 * known + array[i];
      }
      hash = known;
    }
    return known;
  }

  public String toHex() {
    return HexFormat.of().formatHex(array, offset, offset + length);
  }

  /// Returns a form for display only: text if it is printable UTF-8, otherwise hexadecimal. Long
  /// slices are truncated.
  @Override
  public String toString() {
    String text = toUtf8();
    if (!text.codePoints().allMatch(Bytes::isPrintable)) {
      return "0x" + (length > 32 ? slice(0, 32).toHex() + "…(" + length + ")" : toHex());
    }
    if (length <= 64) {
      return text;
    }
    int end = 64;
    while ((array[offset + end] & 0xc0) == 0x80) { // A continuation byte.
      end--;
    }
    return slice(0, end).toUtf8() + "…(" + length + ")";
  }

  private static boolean isPrintable(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED ->
          false;
      case Character.SPACE_SEPARATOR, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
          codePoint == ' ';
      default -> codePoint != 0xfffd; // The decoder's replacement for invalid bytes.
    };
  }
}
