package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The sequence numbers that a client may have used. The 64 numbers up to the highest are exact,
/// because concurrent writes arrive out of order. All lower ones count as used. Immutable.
///
/// @param used bit `i` is set if the number `highest - i` was used
public record SequenceWindow(long highest, long used) {
  public static final SequenceWindow EMPTY = new SequenceWindow(0, 0);

  /// Returns the window of one number.
  public static SequenceWindow of(long sequence) {
    return new SequenceWindow(sequence, 1);
  }

  /// Returns the window of all numbers below the given one.
  public static SequenceWindow below(long sequence) {
    return sequence <= 1 ? EMPTY : new SequenceWindow(sequence - 1, -1);
  }

  public boolean contains(long sequence) {
    long behind = highest - sequence;
    return behind >= Long.SIZE || (behind >= 0 && ((used >>> behind) & 1) != 0);
  }

  public boolean containsAll(SequenceWindow other) {
    return union(other).equals(this);
  }

  public SequenceWindow union(SequenceWindow other) {
    long behind = highest - other.highest;
    if (behind < 0) {
      return other.union(this);
    }
    return behind >= Long.SIZE ? this : new SequenceWindow(highest, used | (other.used << behind));
  }

  /// Writes windows by client id: `count varint · (client varint · highest varint · used i64)…`.
  public static void write(Map<Long, SequenceWindow> clients, ByteWriter out) {
    out.varint(clients.size());
    clients.forEach((client, each) -> out.varint(client).varint(each.highest).i64(each.used));
  }

  public static SortedMap<Long, SequenceWindow> read(ByteReader in) throws MalformedException {
    SortedMap<Long, SequenceWindow> clients = new TreeMap<>();
    for (int left = in.count(2 + Long.BYTES); left > 0; left--) {
      long client = in.varint();
      long highest = in.varint();
      if (highest < 0) {
        throw new MalformedException("a negative sequence number");
      }
      clients.put(client, new SequenceWindow(highest, in.i64()));
    }
    return clients;
  }
}
