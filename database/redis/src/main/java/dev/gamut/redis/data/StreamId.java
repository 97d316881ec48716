package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The ID of a stream entry. Both parts are unsigned.
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
  public static final StreamId MIN = new StreamId(0, 0);
  public static final StreamId MAX = new StreamId(-1, -1);

  static final int SIZE = 2 * Long.BYTES;

  private static final Pattern FORM = Pattern.compile("(\\d{1,20})(?:-(\\d{1,20}))?");
  private static final String INVALID = "Invalid stream ID specified as stream command argument";

  /// Parses `MILLIS-SEQUENCE` or `MILLIS`.
  ///
  /// @param missingSequence the sequence number of the second form
  /// @throws RedisError if the text is neither
  public static StreamId parse(String text, long missingSequence) {
    Matcher parts = FORM.matcher(text);
    RedisError.require(parts.matches(), INVALID);
    try {
      return new StreamId(
          Long.parseUnsignedLong(parts.group(1)),
          parts.group(2) == null ? missingSequence : Long.parseUnsignedLong(parts.group(2)));
    } catch (NumberFormatException _) {
      throw RedisError.of(INVALID);
    }
  }

  /// Parses the same, or `-` or `+` for the lowest or highest ID.
  public static StreamId parseBound(String text, long missingSequence) {
    return switch (text) {
      case "-" -> MIN;
      case "+" -> MAX;
      default -> parse(text, missingSequence);
    };
  }

  /// Reads the ID at the start of a tree entry.
  static StreamId of(Bytes entry) {
    ByteBuffer in = ByteBuffer.wrap(entry.array(), entry.offset(), SIZE);
    return new StreamId(in.getLong(), in.getLong());
  }

  Bytes bytes() {
    return Bytes.wrap(ByteBuffer.allocate(SIZE).putLong(millis).putLong(sequence).array());
  }

  /// Returns the next higher ID. It wraps around after [#MAX].
  public StreamId next() {
    return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
  }

  /// Returns the next lower ID. It wraps around before [#MIN].
  public StreamId previous() {
    return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
  }

  /// Returns whether this ID is higher than another.
  public boolean isAfter(StreamId other) {
    return compareTo(other) > 0;
  }

  /// Returns this ID as a reply.
  public Resp reply() {
    return Resp.text(toString());
  }

  @Override
  public int compareTo(StreamId other) {
    return millis == other.millis
        ? Long.compareUnsigned(sequence, other.sequence)
        : Long.compareUnsigned(millis, other.millis);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
