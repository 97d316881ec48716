package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OwnCall;
import dev.gamut.protocol.leaderless.message.LeaderlessCodec;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage.RetryLookupRequest;
import dev.gamut.wire.Attempts;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Request;
import org.junit.jupiter.api.Test;

/// A replica that restarted after a write's first attempt must not report that it never received
/// the write. The age in a lookup therefore includes the time that the retry waited on the node.
final class RetryAgeTest {
  private static final long SECOND = 1_000_000_000L;

  private final LoneHome home = new LoneHome(LoneHome.table(3, 2));

  private NodeCall retry(long ageNanos) {
    Envelope envelope =
        new Envelope(
            1,
            "",
            Priority.INTERACTIVE,
            5 * SECOND,
            Requests.name(9, 1, 1),
            0,
            Level.OF_TABLE,
            Bytes.EMPTY,
            LoneHome.ID,
            PartitionDescriptor.FIRST_EPOCH,
            false,
            0,
            new Attempts(ageNanos, 0, false),
            false);
    Request put = new Request(envelope, Requests.put(Key.of("k").place(PartitionBy.RANGE), "v"));
    return new OwnCall(put, home.host.monotonicNanos() + 5 * SECOND, (_, _) -> {});
  }

  @Test
  void theAgeOfARetryIncludesItsWaitOnTheNode() throws MalformedException {
    NodeCall retry = retry(SECOND);
    for (int i = 0; i < 7; i++) {
      home.pass();
    }
    home.replica().handle(retry);
    ByteReader sent = new ByteReader(home.host.sent.getLast().body());
    assertEquals(LoneHome.PLAIN, sent.u8());
    var lookup = assertInstanceOf(RetryLookupRequest.class, LeaderlessCodec.read(sent));
    assertEquals(SECOND + 7 * SECOND / 10, lookup.ageNanos());
  }
}
