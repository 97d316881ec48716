package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.MessageFormat.Message;
import dev.gamut.simulation.world.MessageFormat.Traffic;
import dev.gamut.simulation.world.TargetedDelays.Delay;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Faults that affect single messages of a frame: targeted delays, the messages that a lagging
/// replica misses, and the requests that an overloaded node rejects.
///
/// A delayed request keeps its send time, so the node knows how much of its timeout is left. Later
/// requests overtake it, as they do when it is forwarded, queued by admission control, or left on a
/// connection that its sender has abandoned.
///
/// Messages are selected by type and sender ([TargetedDelays]). A target is left alone for a few
/// seconds after each hit, so that common messages do not crowd out rare ones.
///
/// - A delay lasts from 1 ms to 10 s. Some end right after a rare message for the same partition,
///   such as the next step of a cutover. Most end before the request's timeout, because nodes
///   reject expired requests.
/// - For a third of the requests and responses, the connection also breaks, so the sender retries
///   immediately. The original request is still delivered.
/// - Some hits delay all messages of the target for up to 6 s, so that leases expire.
public final class MessageFaults {
  /// The share of delayed requests and responses whose connection breaks, so that the sender
  /// retries immediately. The request is still delivered; the response is lost.
  private static final double DISCONNECTS = 0.35;

  private static final double DUPLICATES = 0.4;
  private static final String RESET = "reset on the way";

  private final SimulatedWorld world;
  private final SeededRandom draws;
  private final TargetedDelays requests;
  private final TargetedDelays responses;
  private final TargetedDelays peers;
  private MessageFormat format = MessageFormat.OPAQUE;
  private @Nullable Lag lag;
  private @Nullable Overload overload;

  /// Selected messages from the peers of a node arrive late or not at all.
  ///
  /// @param delayNanos 0 if the messages are lost
  public record Lag(
      NodeId node, Predicate<Message> affects, long delayNanos, SimulatedFault fault) {}

  /// A node rejects selected requests as if its memory for requests were exhausted.
  public record Overload(SimulatedMachine node, Predicate<Message> rejects, SimulatedFault fault) {}

  MessageFaults(SimulatedWorld world, SeededRandom draws) {
    this.world = world;
    this.draws = draws;
    this.requests = new TargetedDelays(world, Traffic.REQUEST, draws.purpose("requests"));
    this.responses = new TargetedDelays(world, Traffic.RESPONSE, draws.purpose("responses"));
    this.peers = new TargetedDelays(world, Traffic.PEER, draws.purpose("peers"));
  }

  public void setFormat(MessageFormat newFormat) {
    format = newFormat;
  }

  public void setLag(@Nullable Lag newLag) {
    lag = newLag;
  }

  public void setOverload(@Nullable Overload newOverload) {
    overload = newOverload;
  }

  /// Sends a frame to a peer, without the messages that are delayed or lost.
  void sendToPeer(SimulatedMachine from, NodeId to, Bytes frame) {
    Lag lagging = lag != null && lag.node().equals(to) ? lag : null;
    if (lagging == null && !peers.isActive()) {
      world.network().send(from, to, frame);
      return;
    }
    List<Message> all = format.split(Traffic.PEER, frame);
    List<Message> onTime = new ArrayList<>();
    List<Message> behind = new ArrayList<>();
    for (Message message : all) {
      if (lagging != null && lagging.affects().test(message)) {
        lagging.fault().fire();
        behind.add(message);
      } else if (isOnTime(from, to, frame, message)) {
        onTime.add(message);
      }
    }
    if (lagging != null && lagging.delayNanos() > 0 && !behind.isEmpty()) {
      Bytes late = format.join(Traffic.PEER, frame, behind);
      world.after(lagging.delayNanos(), () -> world.network().send(from, to, late));
    }
    Bytes rest = remainder(Traffic.PEER, frame, all, onTime);
    if (rest != null) {
      world.network().send(from, to, rest);
    }
  }

  /// A duplicate is both on time and late.
  private boolean isOnTime(SimulatedMachine from, NodeId to, Bytes frame, Message message) {
    Delay delay = peers.select(message.type(), message, from);
    if (delay == null) {
      return true;
    }
    Bytes late = format.join(Traffic.PEER, frame, List.of(message));
    delay.start(
        () -> {
          world.faultCounters().count(FaultKind.PEER_MESSAGE_LATE);
          world.network().send(from, to, late);
        });
    return !delay.isInBurst() && draws.chance(DUPLICATES);
  }

  private @Nullable Bytes remainder(
      Traffic traffic, Bytes frame, List<Message> all, List<Message> kept) {
    if (kept.size() == all.size()) {
      return frame;
    }
    return kept.isEmpty() ? null : format.join(traffic, frame, kept);
  }

  /// The faults of one connection.
  final class OfConnection {
    private final SimulatedConnection client;
    private final SimulatedConnection server;

    /// The requests without a response, by ID. They determine the types of the responses.
    private final Map<Long, Message> unanswered = new HashMap<>();

    private int delayedRequests;

    /// Why the client's side ended, if the server is yet to learn of it.
    private @Nullable String deferredEnd;

    OfConnection(SimulatedConnection client, SimulatedConnection server) {
      this.client = client;
      this.server = server;
    }

    /// Handles a frame that has reached one end. Returns the part that is delivered now, if any.
    @Nullable Bytes arrive(SimulatedConnection at, Bytes frame) {
      return at == server ? arriveAtServer(frame) : arriveAtClient(frame);
    }

    /// Ends the connection for one end. The server first receives the requests that are delayed.
    void end(SimulatedConnection at, String reason) {
      if (at == server && delayedRequests > 0) {
        deferredEnd = reason;
      } else {
        at.end(reason);
      }
    }

    private @Nullable Bytes arriveAtServer(Bytes frame) {
      SimulatedMachine node = server.owner.machine();
      Overload full =
          overload != null && overload.node() == node && !node.isPaused() ? overload : null;
      if (full == null && !requests.isActive() && !responses.isActive()) {
        return frame;
      }
      List<Message> all = format.split(Traffic.REQUEST, frame);
      List<Message> onTime = new ArrayList<>();
      for (Message request : all) {
        if (responses.isActive()) {
          unanswered.put(request.requestId(), request);
        }
        if (full != null && full.rejects().test(request)) {
          full.fault().fire();
          server.send(format.rejection(request));
        } else if (!delayRequest(frame, request)) {
          onTime.add(request);
        }
      }
      return remainder(Traffic.REQUEST, frame, all, onTime);
    }

    private boolean delayRequest(Bytes frame, Message request) {
      Delay delay = requests.select(request.type(), request, client.owner.machine());
      if (delay == null) {
        return false;
      }
      Bytes late = format.join(Traffic.REQUEST, frame, List.of(request));
      delayedRequests++;
      delay.start(
          () -> {
            deliver(FaultKind.REQUEST_LATE, server, late);
            if (--delayedRequests == 0 && deferredEnd != null) {
              server.end(deferredEnd);
            }
          });
      maybeDisconnect(delay);
      return true;
    }

    private @Nullable Bytes arriveAtClient(Bytes frame) {
      if (!responses.isActive()) {
        return frame;
      }
      List<Message> all = format.split(Traffic.RESPONSE, frame);
      List<Message> onTime = new ArrayList<>();
      for (Message response : all) {
        Message request = unanswered.remove(response.requestId());
        if (request == null || !delayResponse(frame, request, response)) {
          onTime.add(response);
        }
      }
      return client.isOver() ? null : remainder(Traffic.RESPONSE, frame, all, onTime);
    }

    private boolean delayResponse(Bytes frame, Message request, Message response) {
      // The sender of the request is the one whose protocol is disturbed.
      Delay delay =
          responses.select(request.type() + " " + response.type(), request, client.owner.machine());
      if (delay == null) {
        return false;
      }
      Bytes late = format.join(Traffic.RESPONSE, frame, List.of(response));
      delay.start(() -> deliver(FaultKind.RESPONSE_LATE, client, late));
      maybeDisconnect(delay);
      return true;
    }

    private void maybeDisconnect(Delay delay) {
      if (!delay.isInBurst() && !client.isOver() && draws.chance(DISCONNECTS)) {
        client.outgoing().finish(RESET);
        client.end(RESET);
      }
    }

    private void deliver(FaultKind kind, SimulatedConnection to, Bytes frame) {
      if (!to.isOver()) {
        world.faultCounters().count(kind);
        to.loop.post(() -> to.receive(frame));
      }
    }
  }
}
