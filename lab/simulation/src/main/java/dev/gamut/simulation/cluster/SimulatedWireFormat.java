package dev.gamut.simulation.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.MessageType;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The messages of real nodes and clients.
///
/// @param isLeaderless whether a partition belongs to a leaderless table; null if that is unknown
record SimulatedWireFormat(LongFunction<@Nullable Boolean> isLeaderless) implements MessageFormat {
  private static final Result.Refused OVERLOADED =
      new Result.Refused(
          Result.Reason.OVERLOADED, "the node has too many requests in flight", 50, null);

  /// Like a send time, this message is a header of its frame, so every part of the frame keeps it.
  private static final String DEPENDENCIES = "Channel17.0";

  @Override
  public List<Message> split(Traffic traffic, Bytes frame) {
    ByteReader in = traffic == Traffic.PEER ? new ByteReader(frame) : FrameSendTime.messages(frame);
    List<Message> messages = new ArrayList<>();
    try {
      while (in.remaining() > 0) {
        Bytes encoded = MessageBatch.next(in);
        messages.add(
            switch (traffic) {
              case REQUEST -> request(encoded);
              case RESPONSE -> response(encoded);
              case PEER -> peerMessage(encoded);
            });
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a malformed frame was sent", e);
    }
    return messages;
  }

  @Override
  public Bytes join(Traffic traffic, Bytes original, List<Message> messages) {
    MessageBatch batch = new MessageBatch();
    try {
      long sendTime = traffic == Traffic.PEER ? FrameSendTime.UNKNOWN : FrameSendTime.of(original);
      if (sendTime != FrameSendTime.UNKNOWN) {
        FrameSendTime.write(batch, sendTime);
      }
      if (traffic == Traffic.PEER && !original.isEmpty()) {
        Message first = peerMessage(MessageBatch.next(new ByteReader(original)));
        if (first.type().equals(DEPENDENCIES) && !messages.contains(first)) {
          batch.add(out -> out.raw(first.encoded()));
        }
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a malformed frame was sent", e);
    }
    messages.forEach(message -> batch.add(out -> out.raw(message.encoded())));
    return batch.take();
  }

  @Override
  public Bytes rejection(Message request) {
    MessageBatch batch = new MessageBatch();
    batch.add(new Response(request.requestId(), OVERLOADED, null)::write);
    return batch.take();
  }

  private static Message request(Bytes encoded) throws MalformedException {
    Request request = Request.read(new ByteReader(encoded));
    Envelope envelope = request.envelope();
    return new Message(
        typeOf(request.operation()),
        envelope.partition().value(),
        envelope.requestId(),
        envelope.remainingNanos(),
        false,
        encoded);
  }

  private static String typeOf(Operation operation) {
    return switch (operation) {
      case Operation.MigrationOperation(var request) -> name(request);
      case Operation.OfTransaction(var request) -> name(request);
      case Operation.OfLocks(var request) -> name(request);
      case Operation.SnapshotOperation cut -> cut.step().name();
      case CatalogChange.AdvanceMigration proceed -> proceed.step().name();
      // The condition distinguishes the fenced writes of lock holders and index workers.
      case Operation.Write write -> name(write) + name(write.condition());
      default -> name(operation);
    };
  }

  private static Message response(Bytes encoded) throws MalformedException {
    Response response = Response.read(new ByteReader(encoded));
    String type =
        switch (response.result()) {
          case Result.Written(var outcome) -> name(outcome);
          case Result.Refused refused -> refused.reason().name();
          case Result.LockResult(var answer) -> name(answer);
          default -> name(response.result());
        };
    return new Message(type, Message.NO_PARTITION, response.requestId(), 0, false, encoded);
  }

  private Message peerMessage(Bytes encoded) throws MalformedException {
    ByteReader in = new ByteReader(encoded);
    long partition = in.varint();
    in.varint();
    if (partition < 0 || partition >= MessageInspector.PARTITION_MAX) {
      String type = "Channel" + (Long.MAX_VALUE - partition) + "." + firstByte(in);
      return new Message(type, Message.NO_PARTITION, 0, 0, false, encoded);
    }
    Boolean leaderless = isLeaderless.apply(partition);
    if (leaderless == null) {
      return new Message("UnknownPartition", partition, 0, 0, false, encoded);
    }
    MessageType type = leaderless ? MessageType.ofLeaderless(in) : MessageType.ofRaft(in);
    String name = partition == PartitionId.CATALOG.value() ? "Catalog" + type.name() : type.name();
    return new Message(name, partition, 0, 0, type.carriesData(), encoded);
  }

  private static int firstByte(ByteReader in) throws MalformedException {
    return in.remaining() > 0 ? in.u8() : 0;
  }

  private static String name(Object message) {
    return message.getClass().getSimpleName();
  }
}
