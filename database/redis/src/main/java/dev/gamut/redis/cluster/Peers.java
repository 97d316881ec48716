package dev.gamut.redis.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.RedisCommandTable;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/// The links of a node's Redis service to all others, and to itself. Messages leave at the end of
/// the loop's turn, so that those of one turn share a frame.
final class Peers implements Link.Listener {
  static final long TICK_NANOS = 100_000_000;

  private final RedisHost host;
  private final RedisCommandTable commands;
  private final Listener listener;
  private final Map<NodeId, Link> links = new TreeMap<>();
  private final ArrayDeque<RedisPeerMessage> toSelf = new ArrayDeque<>();

  /// What waits for each [RedisPeerMessage.Synced] of a link, in order.
  private final Map<NodeId, ArrayDeque<LongConsumer>> syncs = new TreeMap<>();

  private boolean isFlushScheduled;

  interface Listener {
    /// @param downNanos how long the link may have been down
    void established(NodeId peer, long downNanos);

    /// @param heardNanos when the peer was last heard
    void broken(NodeId peer, long heardNanos);

    void received(NodeId peer, RedisPeerMessage message);
  }

  Peers(RedisHost host, RedisCommandTable commands, Listener listener) {
    this.host = host;
    this.commands = commands;
    this.listener = listener;
  }

  private Link link(NodeId peer) {
    return links.computeIfAbsent(peer, _ -> new Link(host, peer, this));
  }

  boolean isUp(NodeId peer) {
    Link link = links.get(peer);
    return peer.equals(host.self()) || (link != null && link.isUp());
  }

  boolean isDownFor(NodeId peer, long nanos) {
    return !isUp(peer) && host.nanos() - link(peer).heardNanos > nanos;
  }

  /// Sends a message, which is dropped if the link is down.
  void send(NodeId to, RedisPeerMessage message) {
    if (to.equals(host.self())) {
      toSelf.add(message);
    } else {
      link(to).send(message);
    }
    flushSoon();
  }

  /// Sends a message to every other node that is connected.
  void broadcast(RedisPeerMessage message) {
    links.values().forEach(link -> link.send(message));
    flushSoon();
  }

  /// Breaks the link to a node that has fallen too far behind.
  void limitBacklog(NodeId peer, long bytesMax) {
    Link link = links.get(peer);
    if (link != null && link.queuedBytes() > bytesMax) {
      link.reset();
    }
  }

  /// Calls back once a node has applied all earlier messages, with
  /// [RedisPeerMessage.Synced#quietNanos]; or with 0 if its link breaks first.
  void sync(NodeId peer, LongConsumer done) {
    syncs.computeIfAbsent(peer, _ -> new ArrayDeque<>()).add(done);
    send(peer, new RedisPeerMessage.Sync());
  }

  /// Calls back once every connected node has applied all earlier messages, or is disconnected.
  void syncAll(Runnable done) {
    int[] left = {1};
    LongConsumer countDown =
        _ -> {
          if (--left[0] == 0) {
            done.run();
          }
        };
    for (Link link : links.values()) {
      if (link.isUp()) {
        left[0]++;
        sync(link.peer, countDown);
      }
    }
    countDown.accept(0);
  }

  private void flushSoon() {
    if (!isFlushScheduled) {
      isFlushScheduled = true;
      host.loop().atTurnEnd(this::flush);
    }
  }

  private void flush() {
    while (!toSelf.isEmpty()) {
      listener.received(host.self(), toSelf.remove());
    }
    isFlushScheduled = false;
    links.values().forEach(Link::flush);
  }

  void receive(NodeId from, Bytes frame) {
    Link link = link(from);
    try {
      link.receive(frame);
    } catch (MalformedException e) {
      host.report("", "a message from " + from + " is malformed: " + e.getMessage(), null);
      link.reset();
    }
    flushSoon();
  }

  /// The peer's process has probably ended.
  void ended(NodeId peer) {
    Link link = links.get(peer);
    if (link != null && link.isUp()) {
      link.reset();
    }
  }

  /// @param connects whether this node has clients, and so needs every link
  void tick(boolean connects) {
    Catalog catalog = host.catalog();
    for (Member member : catalog.members()) {
      if (!member.id().equals(host.self())) {
        link(member.id());
      }
    }
    List.copyOf(links.values()).forEach(link -> link.tick(connects));
    links.values().removeIf(link -> !link.isUp() && catalog.member(link.peer) == null);
  }

  @Override
  public void established(Link link) {
    listener.established(link.peer, link.possibleOutageNanos());
  }

  @Override
  public void broken(Link link) {
    listener.broken(link.peer, link.heardNanos);
    ArrayDeque<LongConsumer> waiting = syncs.remove(link.peer);
    if (waiting != null) {
      waiting.forEach(each -> each.accept(0));
    }
  }

  @Override
  public void received(Link link, ByteReader encoded) throws MalformedException {
    RedisPeerMessage message = RedisPeerMessageCodec.read(encoded, commands);
    if (message instanceof RedisPeerMessage.Synced(long quietNanos)) {
      ArrayDeque<LongConsumer> waiting = syncs.get(link.peer);
      if (waiting == null || waiting.isEmpty()) {
        throw new MalformedException("an unrequested confirmation");
      }
      waiting.remove().accept(quietNanos);
    } else if (message != null) {
      listener.received(link.peer, message);
    }
  }
}
