package dev.gamut.replication.paxos;

import dev.gamut.fuzz.Codec;
import java.util.List;

/// The messages and persistent state of Paxos.
public final class PaxosCodecs {
  private PaxosCodecs() {}

  public static List<Codec<?>> all() {
    return List.of(
        Codec.of(
            'p',
            PaxosCodecTest::message,
            (message, out) -> PaxosCodec.write(out, message),
            PaxosCodec::read),
        new Codec<>('a', PaxosCodecTest::state, AcceptorState::encode, AcceptorState::decode));
  }
}
