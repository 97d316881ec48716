package dev.gamut.replication.leaderless.message;

import dev.gamut.fuzz.Codec;
import java.util.List;

/// The messages and log records of leaderless replication.
public final class LeaderlessCodecs {
  private LeaderlessCodecs() {}

  public static List<Codec<?>> all() {
    return List.of(
        Codec.of(
            'l',
            LeaderlessCodecTest::message,
            (message, out) -> LeaderlessCodec.write(out, message),
            LeaderlessCodec::read),
        new Codec<>(
            'g',
            LeaderlessCodecTest::record,
            LeaderlessLogRecord::encode,
            LeaderlessLogRecord::decode));
  }
}
