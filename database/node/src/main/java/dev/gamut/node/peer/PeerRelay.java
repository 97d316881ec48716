package dev.gamut.node.peer;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.io.Network;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.wire.MessageBatch;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Routes frames around a failed link through a third node, so that no protocol has to.
///
///     request   a node that receives nothing directly from a member sends it an empty frame
///               through every peer that it can reach
///     detour    the member sends its frames through the first of those relays, for as long as
///               requests keep arriving through it; the requester answers the same way
///     probe     both keep sending probes over the direct link; when they arrive, the requests
///               stop and the detour expires
///
/// A frame is relayed at most once, and may be lost or reordered like any other. Release 0.5.0
/// ignores these messages, so a detour forms only among nodes that support it.
///
/// [#send] and [#isWritable] are thread-safe; everything else runs on the first loop.
///
/// A message is alone in its frame, and is `kind u8 · node varint · frame`. Kind 0 probes the
/// direct link, 1 asks the receiver to forward the frame to the node, and 2 delivers it from the
/// node.
public final class PeerRelay implements Network {
  /// The partition id of relay messages, each of which has a frame of its own.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 16);

  private static final int PROBE = 0;
  private static final int FORWARD = 1;
  private static final int FORWARDED = 2;

  /// The duration of a tick. The silence of a link is counted in ticks instead of elapsed time, so
  /// that a pause of this node does not look like a failed link.
  private static final long TICK_NANOS = 250_000_000L;

  private static final int SILENT_TICKS = 8;
  private static final int DETOUR_TICKS = 6;

  private final NodeId self;
  private final Network direct;
  private final Loop loop;
  private final Clock clock;
  private final Supplier<Catalog> catalog;
  private final Consumer<NodeId> onDetour;
  private final Map<NodeId, Link> links = new TreeMap<>();

  /// For each peer whose direct link has failed, the node that relays frames to it. The map is
  /// replaced as a whole, because other threads read it.
  private volatile Map<NodeId, NodeId> detours = Map.of();

  private Loop.Timer timer = () -> {};

  private static final class Link {
    long silentTicks;
    int detourTicksLeft;

    /// After the direct link to a peer has recovered, the remaining timer ticks until this node
    /// uses that link to relay frames between other nodes. When a network partition ends, their own
    /// links also recover within that time. Relaying until then would needlessly double the traffic
    /// of catching up.
    int settlingTicksLeft;
  }

  /// Wraps a node's network so that its frames can be relayed around failed links.
  ///
  /// @param onDetour called with a peer when frames to it start to go through another node
  public PeerRelay(
      NodeId self, NodeEnvironment world, Supplier<Catalog> catalog, Consumer<NodeId> onDetour) {
    this.self = self;
    this.direct = world.network();
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.catalog = catalog;
    this.onDetour = onDetour;
  }

  @Override
  public void send(NodeId to, Bytes frame) {
    NodeId via = detours.get(to);
    if (via == null) {
      direct.send(to, frame);
    } else {
      sendMessage(via, FORWARD, to, frame);
    }
  }

  @Override
  public void reject(NodeId peer, String reason) {
    direct.reject(peer, reason);
  }

  @Override
  public boolean isWritable(NodeId to) {
    return direct.isWritable(detours.getOrDefault(to, to));
  }

  /// Returns the members from which nothing has arrived directly for two seconds.
  public List<NodeId> silentPeers() {
    return others().stream().filter(this::isSilent).toList();
  }

  /// Returns a receiver that handles relay messages, and passes the frames that are addressed to
  /// this node, directly or through a relay, to `node`.
  public Receiver receiver(Receiver node) {
    return new Receiver() {
      @Override
      public void receive(NodeId from, Bytes frame) {
        link(from).silentTicks = 0;
        if (!receiveMessage(from, frame, node)) {
          node.receive(from, frame);
        }
      }

      @Override
      public void ended(NodeId peer) {
        // Ignore the exit of a peer that is reached through a relay: a firewall that refuses
        // connections looks like a process that has exited.
        if (!detours.containsKey(peer)) {
          node.ended(peer);
        }
      }
    };
  }

  public void start() {
    timer = loop.schedule(clock.monotonicNanos() + TICK_NANOS, this::tick);
  }

  public void close() {
    timer.cancel();
  }

  private void tick() {
    List<NodeId> others = others();
    for (NodeId peer : others) {
      Link link = link(peer);
      link.silentTicks++;
      link.settlingTicksLeft =
          isSilent(peer) ? DETOUR_TICKS : Math.max(0, link.settlingTicksLeft - 1);
      if (isSilent(peer)) {
        others.stream()
            .filter(via -> link(via).settlingTicksLeft == 0)
            .forEach(via -> sendMessage(via, FORWARD, peer, Bytes.EMPTY));
      }
    }
    for (NodeId peer : detours.keySet()) {
      sendMessage(peer, PROBE, self, Bytes.EMPTY);
      if (--link(peer).detourTicksLeft == 0) {
        setDetour(peer, null);
      }
    }
    start();
  }

  /// Handles a frame that is a relay message. Returns false if it is not a well-formed one.
  private boolean receiveMessage(NodeId from, Bytes frame, Receiver node) {
    try {
      ByteReader in = new ByteReader(MessageBatch.next(new ByteReader(frame)));
      if (in.varint() != CHANNEL.value() || in.varint() != 0) {
        return false;
      }
      int kind = in.u8();
      long number = in.varint();
      if (number < 1 || number > Integer.MAX_VALUE) {
        return false;
      }
      NodeId other = new NodeId((int) number);
      if (kind == FORWARD && link(other).settlingTicksLeft == 0) {
        sendMessage(other, FORWARDED, from, in.rest());
      } else if (kind == FORWARDED) {
        deliver(other, from, in.rest(), node);
      }
      return true;
    } catch (MalformedException _) {
      return false;
    }
  }

  private void deliver(NodeId origin, NodeId via, Bytes frame, Receiver node) {
    if (catalog.get().member(origin) == null && origin.compareTo(catalog.get().nextNode()) < 0) {
      // The sender was removed from the cluster, and its direct connection would be refused too.
      return;
    }
    if ((frame.isEmpty() || isSilent(origin)) && detours.getOrDefault(origin, via).equals(via)) {
      link(origin).detourTicksLeft = DETOUR_TICKS;
      if (!detours.containsKey(origin)) {
        setDetour(origin, via);
        onDetour.accept(origin);
      }
    }
    if (!frame.isEmpty()) {
      node.receive(origin, frame);
    }
  }

  private void setDetour(NodeId peer, @Nullable NodeId via) {
    Map<NodeId, NodeId> next = new TreeMap<>(detours);
    next.compute(peer, (_, _) -> via);
    detours = next;
    direct.relayConnections(peer, via);
  }

  private void sendMessage(NodeId to, int kind, NodeId other, Bytes frame) {
    MessageBatch batch = new MessageBatch();
    batch.add(
        out -> out.varint(CHANNEL.value()).varint(0).u8(kind).varint(other.value()).raw(frame));
    batch.drainTo(bytes -> direct.send(to, bytes));
  }

  private boolean isSilent(NodeId peer) {
    return link(peer).silentTicks >= SILENT_TICKS;
  }

  private Link link(NodeId peer) {
    return links.computeIfAbsent(peer, _ -> new Link());
  }

  private List<NodeId> others() {
    return catalog.get().members().stream().map(Member::id).filter(id -> !id.equals(self)).toList();
  }
}
