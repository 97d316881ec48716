package dev.gamut.simulation.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.strategy.MessageStep;
import dev.gamut.simulation.world.ProtocolStep;
import dev.gamut.simulation.world.ProtocolSteps;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Names the [ProtocolStep] of each message after its type, so that a new message is a new step.
///
/// | Name | Step |
/// |---|---|
/// | `Copy.LockAll` | A request of a client, a background worker or another node |
/// | `Copy.LockAll.reply`, `Copy.LockAll.rejected` | The response to it |
/// | `Copy.LockAll.append` | A leader replicates the log entry |
/// | `Copy.LockAll.accepted` | A follower acknowledges the entry, which may commit it |
/// | `Raft.RequestVote`, `Paxos.Commit`, `Leaderless.Fetch` | Any other message between replicas |
final class StepDecoder implements ProtocolSteps.Decoder {
  private final ProtocolSteps steps;
  private final LongFunction<@Nullable Boolean> isLeaderless;
  private final Map<RequestId, ProtocolStep> unanswered = new HashMap<>();
  private final Map<Follower, ArrayDeque<SentEntry>> unacknowledged = new HashMap<>();

  private record RequestId(long connection, long request) {}

  private record Follower(PartitionId partition, String node) {}

  private record SentEntry(long index, String name) {}

  /// @param isLeaderless of a partition number; null for one that is not in the catalog
  StepDecoder(ProtocolSteps steps, LongFunction<@Nullable Boolean> isLeaderless) {
    this.steps = steps;
    this.isLeaderless = isLeaderless;
  }

  @Override
  public void requests(long connection, SimulatedMachine from, SimulatedMachine to, Bytes frame) {
    forEachMessage(
        FrameSendTime.messages(frame),
        message -> {
          Request request = Request.read(message);
          var step =
              new ProtocolStep(name(request.operation()), from, to, request.envelope().partition());
          unanswered.put(new RequestId(connection, request.envelope().requestId()), step);
          steps.reached(step);
        });
  }

  @Override
  public void responses(long connection, SimulatedMachine from, SimulatedMachine to, Bytes frame) {
    forEachMessage(
        FrameSendTime.messages(frame),
        message -> {
          Response response = Response.read(message);
          ProtocolStep request = unanswered.remove(new RequestId(connection, response.requestId()));
          if (request != null) {
            String suffix = response.result() instanceof Result.Refused ? ".rejected" : ".reply";
            steps.reached(new ProtocolStep(request.name() + suffix, from, to, request.partition()));
          }
        });
  }

  @Override
  public void peerFrame(SimulatedMachine from, SimulatedMachine to, Bytes frame) {
    forEachMessage(
        new ByteReader(frame),
        message -> {
          long number = message.varint();
          message.varint();
          if (number >= MessageInspector.PARTITION_MAX) {
            String channel = "Node.channel" + (Long.MAX_VALUE - number);
            steps.reached(new ProtocolStep(channel, from, to, null));
            return;
          }
          Boolean leaderless = isLeaderless.apply(number);
          Route route = new Route(from, to, new PartitionId(number));
          if (Boolean.TRUE.equals(leaderless)) {
            report(MessageStep.ofLeaderless(message), route);
          } else if (leaderless != null) {
            report(MessageStep.ofRaft(message), route);
          }
        });
  }

  private record Route(SimulatedMachine from, SimulatedMachine to, PartitionId partition) {}

  private void reached(String name, Route route) {
    steps.reached(new ProtocolStep(name, route.from(), route.to(), route.partition()));
  }

  private void report(MessageStep message, Route route) {
    switch (message) {
      case MessageStep.Append append -> {
        ArrayDeque<SentEntry> sent = sentTo(route.to(), route.partition());
        while (!sent.isEmpty() && sent.getLast().index() > append.prevIndex()) {
          sent.removeLast();
        }
        for (MessageStep.Appended entry : append.entries()) {
          String name = name(entry);
          sent.add(new SentEntry(entry.index(), name));
          reached(name + ".append", route);
        }
      }
      case MessageStep.Accepted accepted -> {
        ArrayDeque<SentEntry> sent = sentTo(route.from(), route.partition());
        while (!sent.isEmpty() && sent.getFirst().index() <= accepted.matchIndex()) {
          reached(sent.removeFirst().name() + ".accepted", route);
        }
      }
      case MessageStep.Named(String name) -> reached(name, route);
    }
  }

  private ArrayDeque<SentEntry> sentTo(SimulatedMachine node, PartitionId partition) {
    return unacknowledged.computeIfAbsent(
        new Follower(partition, node.name()), _ -> new ArrayDeque<>());
  }

  private static String name(MessageStep.Appended entry) {
    if (entry.command().isEmpty()) {
      return "Raft." + entry.kind();
    }
    try {
      return name(Command.decode(entry.command()).operation());
    } catch (MalformedException e) {
      throw new IllegalStateException("a leader sent an entry that cannot be decoded", e);
    }
  }

  private static String name(Operation operation) {
    return switch (operation) {
      case Operation.OfTransaction(var request) -> "Transaction." + typeOf(request);
      case Operation.MigrationOperation(var request) -> "Copy." + typeOf(request);
      case Operation.OfLocks(var request) -> "Lock." + typeOf(request);
      case Operation.SnapshotOperation cut -> "Cut." + cut.step();
      case CatalogChange.AdvanceMigration proceed -> "Catalog.ProceedCopy." + proceed.step();
      case CatalogChange change -> "Catalog." + typeOf(change);
      default -> "Request." + typeOf(operation);
    };
  }

  private static String typeOf(Object message) {
    return message.getClass().getSimpleName();
  }

  private interface MessageReader {
    void read(ByteReader message) throws MalformedException;
  }

  private static void forEachMessage(ByteReader frame, MessageReader reader) {
    try {
      while (frame.remaining() > 0) {
        reader.read(new ByteReader(MessageBatch.next(frame)));
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a message that was sent cannot be decoded", e);
    }
  }
}
