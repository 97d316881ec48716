package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.node.peer.FailureDetector;
import dev.gamut.wire.MessageBatch;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OlderReleaseTest {
  private static final NodeId PEER = new NodeId(2);

  /// Announcements without fields, and with those of releases 0.4.0, 0.5.0 and 0.6.0.
  @ParameterizedTest
  @CsvSource({"'', false", "350a08, false", "400a0b09, true", "450a0c0901, true"})
  void aReleaseBefore05IsRejectedWithARemedy(String announcement, boolean isSupported)
      throws IOException {
    LoneNode lone = new LoneNode();
    Bytes body = Bytes.wrap(HexFormat.of().parseHex(announcement));
    MessageBatch batch = new MessageBatch();
    batch.add(out -> out.varint(FailureDetector.CHANNEL.value()).varint(0).raw(body));
    lone.loop.post(() -> lone.node.peers().receive(PEER, batch.take()));
    lone.loop.settle();
    assertEquals(
        isSupported,
        lone.node.registry().liveness().admission().supports(PEER, ClusterVersion.V0_5));
    assertEquals(
        isSupported,
        lone.events.stream().noneMatch(each -> each.contains("install 0.5.0 on every node")));
  }
}
