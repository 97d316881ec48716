package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.simulation.event.FaultKind;
import java.util.List;

/// Splits frames into messages, for faults that affect single messages.
public interface MessageFormat {
  /// Treats every frame as one message, for worlds whose machines use a protocol of their own.
  MessageFormat OPAQUE = new Opaque();

  /// The classes of messages, each with the fault that delays it.
  enum Traffic {
    REQUEST(FaultKind.REQUEST_LATE),
    RESPONSE(FaultKind.RESPONSE_LATE),
    PEER(FaultKind.PEER_MESSAGE_LATE);

    final FaultKind delay;

    Traffic(FaultKind delay) {
      this.delay = delay;
    }
  }

  /// One message of a frame.
  ///
  /// @param type identifies the protocol step
  /// @param partition the number of the partition that it concerns, or [#NO_PARTITION]
  /// @param requestId of a request or response; 0 for a message between peers
  /// @param timeoutNanos the time that a request had left when it was sent; 0 for other messages
  /// @param carriesData whether it transfers log entries, items or a snapshot to a replica
  record Message(
      String type,
      long partition,
      long requestId,
      long timeoutNanos,
      boolean carriesData,
      Bytes encoded) {
    public static final long NO_PARTITION = -1;
  }

  List<Message> split(Traffic traffic, Bytes frame);

  /// Returns a frame with some of the messages of `original`, and with its send time.
  Bytes join(Traffic traffic, Bytes original, List<Message> messages);

  /// Returns the frame with which an overloaded node rejects a request.
  Bytes rejection(Message request);

  /// See [#OPAQUE].
  final class Opaque implements MessageFormat {
    private Opaque() {}

    @Override
    public List<Message> split(Traffic traffic, Bytes frame) {
      return List.of(new Message("Frame", 0, 0, 0, true, frame));
    }

    @Override
    public Bytes join(Traffic traffic, Bytes original, List<Message> messages) {
      return original;
    }

    @Override
    public Bytes rejection(Message request) {
      return Bytes.EMPTY;
    }
  }
}
