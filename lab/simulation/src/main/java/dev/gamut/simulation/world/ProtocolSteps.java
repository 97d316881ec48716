package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reports each [ProtocolStep] of a run to listeners. Messages are decoded only if there is one.
///
/// A listener runs inside the sender's event, before the message leaves: if it cuts the link, the
/// message is blocked. To end a process, it must schedule an event of its own.
public final class ProtocolSteps {
  private final List<Consumer<ProtocolStep>> listeners = new ArrayList<>();
  private @Nullable Decoder decoder;
  private long requestFrames;

  /// Finds the steps in frames, and passes them to [#reached].
  public interface Decoder {
    void peerFrame(SimulatedMachine from, SimulatedMachine to, Bytes frame);

    /// @param connection a number that is unique in the run
    void requests(long connection, SimulatedMachine from, SimulatedMachine to, Bytes frame);

    void responses(long connection, SimulatedMachine from, SimulatedMachine to, Bytes frame);
  }

  public void decodeWith(Decoder newDecoder) {
    decoder = newDecoder;
  }

  public void listen(Consumer<ProtocolStep> listener) {
    listeners.add(listener);
  }

  public void reached(ProtocolStep step) {
    for (Consumer<ProtocolStep> listener : listeners) {
      listener.accept(step);
    }
  }

  /// Reports a line of a node's log as the step `Event.<name of the log event>`.
  public void logged(SimulatedMachine node, String line) {
    int end = line.indexOf(' ');
    String event = end < 0 ? line : line.substring(0, end);
    reached(new ProtocolStep("Event." + event, node, node, null));
  }

  void peerFrame(SimulatedMachine from, SimulatedMachine to, Bytes frame) {
    if (decoder != null && !listeners.isEmpty()) {
      decoder.peerFrame(from, to, frame);
    }
  }

  /// Returns how many frames the client ends of all connections have sent.
  public long requestFrames() {
    return requestFrames;
  }

  void connectionFrame(SimulatedConnection sender, SimulatedMachine to, Bytes frame) {
    requestFrames += sender.isClientEnd() ? 1 : 0;
    if (decoder == null || listeners.isEmpty()) {
      return;
    }
    if (sender.isClientEnd()) {
      decoder.requests(sender.number(), sender.owner.machine(), to, frame);
    } else {
      decoder.responses(sender.number(), sender.owner.machine(), to, frame);
    }
  }
}
