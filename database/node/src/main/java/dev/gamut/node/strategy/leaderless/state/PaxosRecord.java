package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import org.jspecify.annotations.Nullable;

/// Encodes the Paxos requests in the log of a leaderless replica. The acceptor responds to them in
/// log order, once they are durable and applied.
///
/// These records have format 2, whereas a [LeaderlessLogRecord] has format 1: `format u8 = 2 ·
/// message`.
public final class PaxosRecord {
  private static final int FORMAT = 2;

  private PaxosRecord() {}

  public static Bytes encode(PaxosMessage request) {
    ByteWriter out = new ByteWriter(128).u8(FORMAT);
    PaxosCodec.write(out, request);
    return out.take();
  }

  /// Returns the Paxos request in a record, or null if the record has another format.
  public static @Nullable PaxosMessage decode(Bytes record) throws MalformedException {
    if (record.isEmpty() || record.get(0) != FORMAT) {
      return null;
    }
    return PaxosCodec.read(new ByteReader(record.slice(1, record.length())));
  }

  /// Decodes a proposal, which is the log record to apply if it is decided.
  public static LeaderlessLogRecord proposal(Bytes proposal) {
    try {
      return LeaderlessLogRecord.decode(proposal);
    } catch (MalformedException e) {
      throw new IllegalStateException("a proposal that cannot be read", e);
    }
  }
}
