package dev.gamut.storage;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.storage.Store.Entry;
import java.util.List;

/// A part of a partition's snapshot, with entries exactly as in the store. The enclosing message
/// identifies the partition, the log position and the transfer. Integers are little-endian.
///
///     offset 0   crc32c  u32      of every byte after this field
///            4   format  u8       1
///            5   last    u8       1 in the last chunk of a snapshot, otherwise 0
///            6   number  u32      of this chunk, from 0 and less than 2^31
///           10   count   varint   of entries
///            …   entry*           key bytes · value bytes, each a varint length and the bytes
///
/// Keys are strictly ascending, within and across chunks. The snapshot of an empty partition is one
/// chunk without entries. A chunk exceeds the requested size by at most one entry.
///
/// @param number of the chunk in its snapshot, from 0
/// @param last whether it ends the snapshot
record SnapshotChunk(int number, boolean last, List<Entry> entries) {
  private static final int FORMAT = 1;
  private static final int CRC_SIZE = Integer.BYTES;
  private static final int ENTRY_SIZE_MIN = 2;

  SnapshotChunk {
    require(number >= 0, "number negative: %d", number);
    entries = List.copyOf(entries);
    for (int i = 1; i < entries.size(); i++) {
      require(isRising(entries.get(i - 1), entries.get(i)), "keys do not rise at entry %d", i);
    }
  }

  private static boolean isRising(Entry first, Entry second) {
    return first.key().compareTo(second.key()) < 0;
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter(encodedSizeMax());
    out.i32(0).u8(FORMAT).bool(last).i32(number);
    out.list(entries, entry -> out.bytes(entry.key()).bytes(entry.value()));
    out.patchI32(0, Crc32c.of(out.array(), CRC_SIZE, out.size() - CRC_SIZE));
    return out.take();
  }

  private int encodedSizeMax() {
    long size = 32;
    for (Entry entry : entries) {
      size += 10 + entry.key().length() + entry.value().length();
    }
    return Math.toIntExact(size);
  }

  /// Decodes a chunk. Its keys and values are slices of `data`.
  static SnapshotChunk decode(Bytes data) throws MalformedException {
    ByteReader in = new ByteReader(data);
    int expected = in.i32();
    int actual = Crc32c.of(data.slice(CRC_SIZE, data.length()));
    if (expected != actual) {
      throw new MalformedException(
          Text.format("checksum of a snapshot chunk: expected %08x, found %08x", expected, actual));
    }
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("snapshot chunk of format " + format + ", not " + FORMAT);
    }
    boolean last = in.bool();
    int number = in.i32();
    List<Entry> entries = in.list(ENTRY_SIZE_MIN, each -> new Entry(each.bytes(), each.bytes()));
    in.finish();
    return in.valid("a snapshot chunk", _ -> new SnapshotChunk(number, last, entries));
  }
}
