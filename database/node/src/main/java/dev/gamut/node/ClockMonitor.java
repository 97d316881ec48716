package dev.gamut.node;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.io.Clock;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.clock.ClockReading;
import dev.gamut.node.clock.ClusterTimeEstimator;
import dev.gamut.node.shard.Shards;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Compares this node's clock with those of the other nodes, makes the replicas use the majority's
/// time, and logs which clocks are wrong. Runs on the first loop.
///
/// Peers are queried in every housekeeping round and on first contact, so a newly elected leader
/// has usually read the clocks of the nodes that voted for it.
final class ClockMonitor {
  /// The reserved partition id under which clock requests and responses are sent.
  static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 1);

  private static final int REQUEST = 0;
  private static final int RESPONSE = 1;

  /// How long a peer's round trips count after its last response. The links of a node that is down
  /// delay nothing.
  private static final long RESPONSIVE_NANOS = 10_000_000_000L;

  private final NodeId self;
  private final Clock clock;
  private final Shards shards;
  private final Supplier<Catalog> catalog;
  private final ClusterTimeEstimator clocks;
  private final Set<NodeId> queried = new HashSet<>();

  /// Each responsive peer's longest round trip, which can exceed all of this node's.
  private final Map<NodeId, PeerRoundTrip> peerRoundTrips = new TreeMap<>();

  private record PeerRoundTrip(long nanos, long receivedNanos) {}

  /// The nodes whose clocks were wrong at the last comparison, with their offsets in milliseconds.
  private Map<NodeId, Long> skewedClocks = Map.of();

  ClockMonitor(NodeId self, Clock clock, Shards shards, Supplier<Catalog> catalog) {
    this.self = self;
    this.clock = clock;
    this.shards = shards;
    this.catalog = catalog;
    this.clocks = new ClusterTimeEstimator(self, clock.monotonicNanos());
  }

  void runMaintenance() {
    for (NodeId member : members()) {
      if (!member.equals(self)) {
        query(member);
      }
    }
    compare();
  }

  private List<NodeId> members() {
    return catalog.get().members().stream().map(Member::id).toList();
  }

  private void query(NodeId to) {
    long now = clock.monotonicNanos();
    shards.first().send(to, CHANNEL, 0, out -> out.u8(REQUEST).i64(now));
  }

  /// Queries a member's clock when the first message of its current process arrives.
  void contacted(NodeId from) {
    if (queried.add(from) && members().contains(from)) {
      query(from);
    }
  }

  /// Records that a peer's process has exited, so that its clock is queried again on the next
  /// contact. The clock may be changed before the peer restarts.
  void peerExited(NodeId peer) {
    queried.remove(peer);
  }

  void receive(NodeId from, Bytes body) {
    try {
      ByteReader in = new ByteReader(body);
      int kind = in.u8();
      long requestNanos = in.i64();
      if (kind == REQUEST) {
        shards.first().send(from, CHANNEL, 0, response(requestNanos));
      } else {
        clocks.readResponse(from, in.i64(), requestNanos, clock.monotonicNanos());
        long nanos = in.remaining() > 0 ? in.varint() : 0;
        peerRoundTrips.put(from, new PeerRoundTrip(nanos, clock.monotonicNanos()));
        compare();
      }
    } catch (MalformedException e) {
      shards.first().event(LogLine.of("clock-dropped", "from", from, "reason", e.getMessage()));
    }
  }

  /// The round trip is omitted if it is negligible. Release 0.5.0 ignores it.
  private Consumer<ByteWriter> response(long requestNanos) {
    long wallMillis = ClockReading.midpointMillis(clock.wall());
    long roundTripNanos = clocks.roundTripNanos(peerRoundTrips.keySet());
    return out -> {
      out.u8(RESPONSE).i64(requestNanos).i64(wallMillis);
      if (roundTripNanos > 0) {
        out.varint(roundTripNanos);
      }
    };
  }

  private void compare() {
    List<NodeId> members = members();
    clocks.readOwn(ClockReading.own(clock.wall(), clock.monotonicNanos()), members);
    ClockReading agreed = clocks.agreed(members.size());
    boolean isCertain = agreed != null && clocks.isCertain(agreed, members.size());
    long roundTripNanos = clocks.roundTripNanos();
    long longestNanos = longestRoundTripNanos();
    shards.forEach(
        shard -> {
          if (agreed != null) {
            shard.time().follow(agreed, isCertain);
          }
          shard.time().setRoundTrip(roundTripNanos);
          shard.time().setLongestRoundTrip(longestNanos);
        });
    if (agreed != null) {
      logSkew(clocks.skewed(agreed), isCertain);
    }
  }

  /// Returns the longest round trip between any two responsive nodes.
  private long longestRoundTripNanos() {
    long now = clock.monotonicNanos();
    peerRoundTrips.values().removeIf(each -> now - each.receivedNanos() > RESPONSIVE_NANOS);
    return peerRoundTrips.values().stream()
        .mapToLong(PeerRoundTrip::nanos)
        .reduce(clocks.roundTripNanos(peerRoundTrips.keySet()), Math::max);
  }

  /// Returns how far this node's clock is ahead of the majority, or 0 if it is within the
  /// tolerance.
  long aheadMillis() {
    return skewedClocks.getOrDefault(self, 0L);
  }

  private void logSkew(Map<NodeId, Long> skewed, boolean certain) {
    skewed.forEach(
        (node, ahead) -> {
          Long before = skewedClocks.get(node);
          if (before == null || Math.abs(before - ahead) > Math.abs(before) / 2) {
            shards
                .first()
                .event(LogLine.of("clock-wrong", "node", node, "reason", reason(ahead, certain)));
          }
        });
    for (NodeId node : skewedClocks.keySet()) {
      if (!skewed.containsKey(node)) {
        shards.first().event(LogLine.of("clock-right-again", "node", node));
      }
    }
    skewedClocks = new TreeMap<>(skewed);
  }

  private static String reason(long aheadMillis, boolean certain) {
    long tenths = Math.round(Math.abs(aheadMillis) / 100.0);
    Duration apart = Duration.ofMillis(tenths < 600 ? tenths * 100 : (tenths + 5) / 10 * 1_000);
    String length = apart.toString().substring(2).toLowerCase(Locale.ROOT);
    String side = aheadMillis > 0 ? "ahead of" : "behind";
    return certain
        ? Text.format(
            "its clock is %s %s the majority of nodes, whose time is used instead: correct"
                + " the clock and check that NTP is running",
            length, side)
        : Text.format(
            "its clock is %s %s another node's, and too few nodes respond to determine"
                + " which is wrong, so the earlier time is used: check that NTP is running on both",
            length, side);
  }
}
