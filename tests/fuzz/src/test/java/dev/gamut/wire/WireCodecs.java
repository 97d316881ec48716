package dev.gamut.wire;

import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.Codec;
import dev.gamut.model.ModelSamples;
import dev.gamut.model.Receipt;
import dev.gamut.node.statemachine.Command;
import dev.gamut.wire.frame.ClusterMembership;
import dev.gamut.wire.frame.GoodbyeFrame;
import dev.gamut.wire.frame.HandshakeResponse;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.ProtocolVersionRange;
import java.util.List;
import java.util.UUID;

/// The messages between clients and nodes, and the log entries that contain their operations.
public final class WireCodecs {
  private static final ProtocolVersionRange VERSIONS = new ProtocolVersionRange(1, 2);
  private static final UUID CLUSTER = new UUID(1, 2);

  private WireCodecs() {}

  public static List<Codec<?>> all() {
    return List.of(
        Codec.of('q', WireCodecs::request, Request::write, Request::read),
        Codec.of('p', WireCodecs::response, Response::write, Response::read),
        Codec.of('o', WireSamples::operation, Operation::write, Operation::read),
        Codec.of('r', WireSamples::result, Result::write, Result::read),
        new Codec<>('c', WireCodecs::command, Command::encode, Command::decode),
        new Codec<>('H', WireCodecs::hello, Hello::encode, Hello::decode),
        new Codec<>(
            'W',
            WireCodecs::welcome,
            HandshakeResponse.Welcome::encode,
            HandshakeResponse.Welcome::decode),
        new Codec<>(
            'R',
            WireCodecs::refused,
            HandshakeResponse.Refused::encode,
            HandshakeResponse.Refused::decode),
        new Codec<>(
            'G', _ -> new GoodbyeFrame("stopping"), GoodbyeFrame::encode, GoodbyeFrame::decode));
  }

  private static Request request(RandomSource random) {
    return new Request(WireSamples.envelope(random), WireSamples.operation(random));
  }

  private static Response response(RandomSource random) {
    Receipt receipt = random.chance(0.5) ? ModelSamples.receipt(random) : null;
    return new Response(ModelSamples.number(random), WireSamples.result(random), receipt);
  }

  private static Command command(RandomSource random) {
    return new Command(
        ModelSamples.natural(random),
        ModelSamples.operation(random),
        WireSamples.operation(random));
  }

  private static Hello hello(RandomSource random) {
    if (random.chance(0.5)) {
      return new Hello(VERSIONS, Hello.ConnectionRole.CLIENT, CLUSTER, 0, 0, 0, 1 << 20, "client")
          .withToken("token");
    }
    var members =
        new ClusterMembership(
            ModelSamples.nodes(random, 1), List.of(), ClusterMembership.Standing.FOUNDED);
    return new Hello(
        VERSIONS, Hello.ConnectionRole.PEER, CLUSTER, 1, 7, 2, 1 << 20, "node", members, "", 0);
  }

  private static HandshakeResponse.Welcome welcome(RandomSource random) {
    var welcome = new HandshakeResponse.Welcome(1, CLUSTER, 2, 7, 1 << 20, "node");
    return random.chance(0.5) ? welcome : welcome.at(42);
  }

  private static HandshakeResponse.Refused refused(RandomSource random) {
    var reasons = HandshakeResponse.Refused.Reason.values();
    return new HandshakeResponse.Refused(reasons[random.below(reasons.length)], VERSIONS, "why");
  }
}
