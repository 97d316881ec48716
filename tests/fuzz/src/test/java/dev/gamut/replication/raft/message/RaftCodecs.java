package dev.gamut.replication.raft.message;

import dev.gamut.base.NodeId;
import dev.gamut.fuzz.Codec;
import java.util.List;

/// The messages and persistent state of Raft.
public final class RaftCodecs {
  private RaftCodecs() {}

  public static List<Codec<?>> all() {
    List<RaftMessage> messages = RaftCodecTest.ALL;
    return List.of(
        Codec.of(
            'r',
            random -> messages.get(random.below(messages.size())),
            (message, out) -> RaftCodec.write(out, message),
            RaftCodec::read),
        Codec.of(
            'h', _ -> new HardState(7, new NodeId(2), 300), HardState::write, HardState::read));
  }
}
