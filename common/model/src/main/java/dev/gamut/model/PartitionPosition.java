package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;

/// Up to where somebody has read the changes of one partition. Immutable.
///
/// Where one log orders them it is a place in that: `u8 = 1 · index LEB128`, or, behind the first
/// records of an entry that has more, `u8 = 2 · index LEB128 · records LEB128`.
///
/// Where writes have no one order it is a place in the log of the replica that was read, and what
/// that had seen by then, so that another one can go on: `u8 = 3 · origin LEB128 · index LEB128 ·
/// records LEB128 · frontier`.
///
/// @param index of the log up to which everything is read
/// @param records that are read of the next entry
/// @param origin of the replica whose log it is; 0 where there is one log
/// @param seen what is shown by all that was read, or superseded by it
public record PartitionPosition(long index, int records, long origin, Frontier seen) {
  private static final int BY_LOG = 1;
  private static final int WITHIN_ENTRY = 2;
  private static final int OF_REPLICA = 3;

  /// The origin with which a reader accepts the backfill of a new replica. No replica has it.
  public static final long ANY_BACKFILL = Long.MAX_VALUE - 1;

  /// Of one entry.
  public static final int RECORDS_MAX = 0xffff;

  public PartitionPosition {
    seen = seen.bases();
  }

  /// Whether it is in the log of one of several replicas.
  public boolean isOfReplica() {
    return origin != 0;
  }

  /// The index of the last entry of which something is read.
  public long lastRead() {
    return records == 0 ? index : index + 1;
  }

  /// Whether more is read than at another position in the same log.
  public boolean isBehind(PartitionPosition other) {
    return index > other.index || (index == other.index && records > other.records);
  }

  public Bytes encode() {
    return encode(seen);
  }

  /// Encodes this position with a frontier that may have gaps; see [#readFrontier].
  public Bytes encode(Frontier frontier) {
    if (isOfReplica()) {
      ByteWriter out = new ByteWriter(48).u8(OF_REPLICA).varint(origin);
      frontier.write(out.varint(index).varint(records));
      return out.take();
    }
    return records == 0
        ? new ByteWriter(10).u8(BY_LOG).varint(index).take()
        : new ByteWriter(16).u8(WITHIN_ENTRY).varint(index + 1).varint(records).take();
  }

  /// Returns the frontier of a replica's encoded position. Unlike [#seen], it retains the writes
  /// after a gap.
  public static Frontier readFrontier(Bytes position) throws MalformedException {
    ByteReader in = new ByteReader(position);
    if (in.u8() != OF_REPLICA || in.varint() <= 0 || in.varint() < 0 || in.varint() < 0) {
      throw new MalformedException("invalid replica position");
    }
    return Frontier.read(in);
  }

  public static PartitionPosition read(Bytes position) throws MalformedException {
    ByteReader in = new ByteReader(position);
    int kind = in.u8();
    if (kind < BY_LOG || kind > OF_REPLICA) {
      throw new MalformedException("invalid partition position");
    }
    long origin = kind == OF_REPLICA ? in.varint() : 0;
    long index = in.varint() - (kind == WITHIN_ENTRY ? 1 : 0);
    long records = kind == BY_LOG ? 0 : in.varint();
    Frontier seen = kind == OF_REPLICA ? Frontier.read(in) : Frontier.EMPTY;
    in.finish();
    boolean isOriginValid = kind != OF_REPLICA || origin > 0;
    if (index < 0 || records < 0 || records > RECORDS_MAX || !isOriginValid) {
      throw new MalformedException("invalid log position");
    }
    return new PartitionPosition(index, (int) records, origin, seen);
  }
}
