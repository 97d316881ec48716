package dev.gamut.simulation.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;

/// Counts what frames between clients and nodes carry.
public final class ClientMessageCounters {
  private ClientMessageCounters() {}

  public static int count(Bytes frame) {
    try {
      ByteReader in = FrameSendTime.messages(frame);
      int count = 0;
      while (in.remaining() > 0) {
        MessageBatch.next(in);
        count++;
      }
      return count;
    } catch (MalformedException e) {
      throw new IllegalArgumentException("not a frame of messages", e);
    }
  }

  /// How many answers say that a request was refused.
  public static int refusals(Bytes answers) {
    try {
      ByteReader in = FrameSendTime.messages(answers);
      int count = 0;
      while (in.remaining() > 0) {
        Response answer = Response.read(new ByteReader(MessageBatch.next(in)));
        count += answer.result() instanceof Result.Refused ? 1 : 0;
      }
      return count;
    } catch (MalformedException e) {
      throw new IllegalArgumentException("not a frame of answers", e);
    }
  }
}
