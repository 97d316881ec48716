package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import org.junit.jupiter.api.Test;

final class FrameSendTimeTest {
  private static final Response ANSWER = new Response(7, new Result.Missing(), null);

  @Test
  void aFrameSaysWhenItWasSentBeforeItsMessages() throws MalformedException {
    for (long nanos : new long[] {0, 1, -1, Long.MAX_VALUE, 0x0807060504030201L}) {
      MessageBatch batch = new MessageBatch();
      FrameSendTime.write(batch, nanos);
      batch.add(ANSWER::write);
      Bytes frame = batch.take();
      assertEquals(nanos, FrameSendTime.of(frame));
      ByteReader in = FrameSendTime.messages(frame);
      assertEquals(ANSWER, Response.read(new ByteReader(MessageBatch.next(in))));
      assertEquals(0, in.remaining());
    }
  }

  @Test
  void aFrameOfAnEarlierReleaseDoesNotSayIt() throws MalformedException {
    MessageBatch batch = new MessageBatch();
    batch.add(ANSWER::write);
    Bytes frame = batch.take();
    assertEquals(FrameSendTime.UNKNOWN, FrameSendTime.of(frame));
    assertEquals(frame, FrameSendTime.messages(frame).rest());
    assertEquals(FrameSendTime.UNKNOWN, FrameSendTime.of(Bytes.EMPTY));
  }

  @Test
  void theFormatIsTheOneThatWasReleased() {
    MessageBatch batch = new MessageBatch();
    FrameSendTime.write(batch, 0x0807060504030201L);
    assertEquals("09000000000102030405060708", batch.take().toHex());
  }
}
