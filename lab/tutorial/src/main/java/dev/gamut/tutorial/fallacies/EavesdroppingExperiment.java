package dev.gamut.tutorial.fallacies;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.io.Connection;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Request;
import dev.gamut.wire.frame.FrameDecoder;
import dev.gamut.wire.frame.FrameEncoder;
import dev.gamut.wire.frame.FrameKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Somebody on the way keeps what a program sends, changes bits of it, and sends it again when the
/// program has long written something else.
final class EavesdroppingExperiment extends Trial {
  private static final int WRITES = 200;
  private static final String SECRET = "the old value of ";
  private static final int CHANGES = 10;
  private static final int HEADER_SIZE = FrameEncoder.HEADER_SIZE;

  private final SeededRandom draws;
  private final List<Bytes> recorded = new ArrayList<>();
  private boolean listening = true;

  private EavesdroppingExperiment(long seed) {
    super(seed, 3, FaultMix.quiet());
    draws = new SeededRandom(seed).purpose("changes");
    open(TableSpec.consensus(TABLE).forNodes(3));
    SimulatedApplicationClient victim =
        new SimulatedApplicationClient(
            world, "victim", ClientConfig.of(cluster.addresses()), this::hear);
    for (int i = 0; i < WRITES; i++) {
      time(victim, put("k" + i, SECRET + i));
    }
    listening = false;
    for (int i = 0; i < WRITES; i++) {
      time(victim, put("k" + i, "new"));
    }
  }

  static List<ExperimentMetric> measure(long seed) {
    EavesdroppingExperiment run = new EavesdroppingExperiment(seed);
    run.sendAgain();
    long old = run.old();
    Taken changed = run.change();
    return List.of(
        ExperimentMetric.count("values readable in transit, of 200", run.readable()),
        ExperimentMetric.count("tampered messages accepted, of 2,000", changed.checked)
            .beside(ExperimentMetric.count("", changed.unchecked))
            .atMost(0),
        ExperimentMetric.count("replayed writes applied again, of 200", old).atMost(0));
  }

  private void hear(Bytes frame) {
    if (listening) {
      recorded.add(frame.copy());
    }
  }

  /// To every node, because only the one that leads a partition takes its writes.
  private void sendAgain() {
    SimulatedMachine stranger = world.addClient("stranger", 1);
    stranger.start(process -> process.loops().getFirst().post(() -> dialAll(process.dialer())));
    world.runFor(5 * SECOND);
  }

  private void dialAll(Connection.Dialer nodes) {
    cluster.addresses().forEach(address -> nodes.dial(address, new Sender()));
  }

  private final class Sender implements Connection.Handler {
    @Override
    public void opened(Connection connection) {
      recorded.forEach(connection::send);
    }

    @Override
    public void receive(Connection connection, Bytes frame) {}

    @Override
    public void closed(Connection connection, String reason) {}
  }

  private long old() {
    long old = 0;
    for (int i = 0; i < WRITES; i++) {
      old += text(program.await(get("k" + i))).equals("new") ? 0 : 1;
    }
    return old;
  }

  /// How many changed messages were taken for good.
  private record Taken(long checked, long unchecked) {}

  /// Changes a bit of each message, several times, and reads it with and without its checksum.
  private Taken change() {
    long checked = 0;
    long unchecked = 0;
    for (int i = 0; i < CHANGES * WRITES; i++) {
      Bytes payload = recorded.get(i % recorded.size());
      ByteWriter out = new ByteWriter(payload.length() + HEADER_SIZE);
      FrameEncoder.encode(FrameKind.DATA, payload, out);
      byte[] frame = out.take().toByteArray();
      int bit = 8 * HEADER_SIZE + draws.below(8 * payload.length());
      frame[bit / 8] ^= (byte) (1 << bit % 8);
      checked += isTaken(frame) ? 1 : 0;
      unchecked += isReadable(Bytes.wrap(frame, HEADER_SIZE, payload.length())) ? 1 : 0;
    }
    return new Taken(checked, unchecked);
  }

  private static boolean isTaken(byte[] frame) {
    try {
      return new FrameDecoder(1 << 20).next(ByteBuffer.wrap(frame));
    } catch (MalformedException e) {
      return false;
    }
  }

  private static boolean isReadable(Bytes payload) {
    try {
      ByteReader in = FrameSendTime.messages(payload);
      while (in.remaining() > 0) {
        Request.read(new ByteReader(MessageBatch.next(in)));
      }
      return true;
    } catch (MalformedException | IllegalArgumentException e) {
      return false;
    }
  }

  private long readable() {
    return recorded.stream()
        .filter(
            frame -> new String(frame.toByteArray(), StandardCharsets.ISO_8859_1).contains(SECRET))
        .count();
  }
}
