package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.math.BigInteger;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The sequence numbers that a client may have used. The [#SIZE] numbers up to the highest are
/// exact, because concurrent writes arrive out of order. All lower ones count as used. Immutable.
///
/// @param used bit `i`, in two's complement, is set if the number `highest - i` was used
public record SequenceWindow(long highest, BigInteger used) {
  /// Covers several batches of the maximum size.
  public static final int SIZE = 4_096;

  public static final SequenceWindow EMPTY = new SequenceWindow(0, BigInteger.ZERO);

  /// The typical size of a client ID, a number and a length.
  private static final int HEADER_BYTES = 12;

  /// Replaces the bits outside the window with copies of its oldest bit, which take no space.
  public SequenceWindow {
    int width = (int) Math.min(highest, SIZE);
    if (width > 0 && used.bitLength() >= width) {
      BigInteger outside = BigInteger.valueOf(-1).shiftLeft(width);
      used = used.testBit(width - 1) ? used.or(outside) : used.andNot(outside);
    }
  }

  /// Returns the window of one number.
  public static SequenceWindow of(long sequence) {
    return new SequenceWindow(sequence, BigInteger.ONE);
  }

  /// Returns the window of all numbers below the given one.
  public static SequenceWindow below(long sequence) {
    return sequence <= 1 ? EMPTY : new SequenceWindow(sequence - 1, BigInteger.valueOf(-1));
  }

  public boolean contains(long sequence) {
    long behind = highest - sequence;
    return behind >= SIZE || (behind >= 0 && used.testBit((int) behind));
  }

  public boolean containsAll(SequenceWindow other) {
    return union(other).equals(this);
  }

  public SequenceWindow union(SequenceWindow other) {
    long behind = highest - other.highest;
    if (behind < 0) {
      return other.union(this);
    }
    return behind >= SIZE
        ? this
        : new SequenceWindow(highest, used.or(other.used.shiftLeft((int) behind)));
  }

  /// Returns the approximate serialized size, including a client ID.
  public int sizeBytes() {
    return HEADER_BYTES + used.bitLength() / Byte.SIZE;
  }

  /// Writes windows by client id: `count varint · (client varint · highest varint · used bytes)…`.
  public static void write(Map<Long, SequenceWindow> clients, ByteWriter out) {
    out.varint(clients.size());
    clients.forEach(
        (client, each) ->
            out.varint(client).varint(each.highest).bytes(Bytes.copyOf(each.used.toByteArray())));
  }

  public static SortedMap<Long, SequenceWindow> read(ByteReader in) throws MalformedException {
    SortedMap<Long, SequenceWindow> clients = new TreeMap<>();
    for (int left = in.count(4); left > 0; left--) {
      long client = in.varint();
      long highest = in.varint();
      Bytes used = in.bytes();
      if (highest < 0 || used.isEmpty() || used.length() > SIZE / Byte.SIZE) {
        throw new MalformedException("an invalid window of sequence numbers");
      }
      clients.put(client, new SequenceWindow(highest, new BigInteger(used.toByteArray())));
    }
    return clients;
  }
}
