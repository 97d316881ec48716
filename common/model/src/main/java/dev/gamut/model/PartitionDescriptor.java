package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.internal.ReplicaOrigins;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition as the catalog describes it: a contiguous range of encoded keys, its replicas, and
/// the epoch of this description. The first replica is the preferred leader. Immutable.
///
/// In the encoding, a field without a type is a varint. `count` is the number of replicas, combined
/// with flags that indicate further fields:
///
///     ID · table · epoch · origin · first key bytes · (0 | 1 · end key bytes) · count u8 · node…
///     0x80  leaderless   count u8 · handoff node… · the origin of each replica and handoff node
///     0x40  has moved    count · former origin… · (0 | 1 · move)
///     0x20  rebuilding   count u8 · node…
///     move  from · to · origin · lost u8 · stage u8
///
/// A totally ordered partition keeps its epoch during a move, uses only the stages joining,
/// withdrawing, adding and removing, and counts them in the move's `origin`.
///
/// @param from the inclusive lower bound; empty for the start of the table
/// @param to the exclusive upper bound; null for the end of the table
/// @param origin the origin of the writes in the partition's log; if each replica has its own log,
///   the origin of the first replica
/// @param peers the additional state of a leaderless partition. For a totally ordered partition, it
///   contains only the current move and, in `former`, the ids of the nodes that received their
///   replica through a move; it is [Peers#NONE] until the first move
public record PartitionDescriptor(
    PartitionId id,
    TableId table,
    long epoch,
    long origin,
    Bytes from,
    @Nullable Bytes to,
    List<NodeId> replicas,
    Peers peers) {
  private static final int HAS_PEERS = 0x80;
  private static final int HAS_MOVED = 0x40;
  private static final int HAS_REBUILDING = 0x20;

  /// The epoch of a partition that still has its initial replicas.
  public static final long FIRST_EPOCH = 1;

  /// The nodes that can accept writes for a leaderless partition.
  ///
  /// @param fallbacks the handoff nodes that substitute for unreachable replicas, in order
  /// @param origins the origin of each replica, then of each handoff node; a dot names one of them
  /// @param former the origins of former participants, whose dots remain in items
  /// @param move the replica move in progress; null if there is none
  /// @param rebuilding the replicas that lost their data and are copying it from the others. They
  ///   count toward a quorum only together with all of those
  public record Peers(
      List<NodeId> fallbacks,
      List<Long> origins,
      List<Long> former,
      @Nullable Move move,
      List<NodeId> rebuilding) {
    public static final Peers NONE = new Peers(List.of(), List.of());

    public Peers {
      fallbacks = List.copyOf(fallbacks);
      origins = List.copyOf(origins);
      former = List.copyOf(former);
      rebuilding = List.copyOf(rebuilding);
    }

    public Peers(List<NodeId> fallbacks, List<Long> origins) {
      this(fallbacks, origins, List.of(), null, List.of());
    }

    private boolean hasMoved() {
      return move != null || !former.isEmpty();
    }
  }

  public PartitionDescriptor {
    replicas = List.copyOf(replicas);
    Invariant.require(!replicas.isEmpty(), "%s has no replicas", id);
    Invariant.require(to == null || from.compareTo(to) < 0, "%s ends before it begins", id);
    Invariant.require(
        (peers.origins().isEmpty() && peers.fallbacks().isEmpty())
            || peers.origins().size() == replicas.size() + peers.fallbacks().size(),
        "%s has %d origins",
        id,
        peers.origins().size());
    Invariant.require(
        replicas.containsAll(peers.rebuilding()),
        "%s rebuilds what is no replica of %s",
        peers.rebuilding(),
        id);
    Move move = peers.move();
    if (move != null) {
      Invariant.require(
          replicas.contains(move.isLeaving() ? move.to() : move.from())
              && !replicas.contains(move.guest())
              && !peers.fallbacks().contains(move.guest()),
          "%s cannot be under way in %s",
          move,
          id);
    }
  }

  public PartitionDescriptor(
      PartitionId id,
      TableId table,
      long epoch,
      long origin,
      Bytes from,
      @Nullable Bytes to,
      List<NodeId> replicas) {
    this(id, table, epoch, origin, from, to, replicas, Peers.NONE);
  }

  /// Returns the origin of the dots that a replica or handoff node of a leaderless partition
  /// assigns, or 0 if the node assigns none.
  public long originOf(NodeId node) {
    Move move = peers.move();
    if (move != null && move.guest().equals(node)) {
      return move.origin();
    }
    int index = replicas.indexOf(node);
    if (index < 0) {
      int fallback = peers.fallbacks().indexOf(node);
      index = fallback < 0 ? -1 : replicas.size() + fallback;
    }
    return index < 0 || peers.origins().isEmpty() ? 0 : peers.origins().get(index);
  }

  /// Returns whether a node's replica lost its data and does not count toward quorums yet.
  public boolean isRebuilding(NodeId node) {
    return peers.rebuilding().contains(node);
  }

  /// Returns whether a node is about to become a replica or to stop being one. It is never the only
  /// holder of a write acknowledged during the move, because quorums are counted in both replica
  /// sets.
  public boolean isGuest(NodeId node) {
    Move move = peers.move();
    return move != null && move.guest().equals(node);
  }

  /// Returns whether a node that loses data has no other replica to rebuild from. A handoff node
  /// may have data that the other nodes lack.
  public boolean isOnlyReplica(NodeId node) {
    return replicas.size() == 1 && (replicas.contains(node) || peers.fallbacks().contains(node));
  }

  /// Returns every node that stores data of this partition: the replicas, then the handoff nodes,
  /// then any node that is joining or leaving.
  public List<NodeId> participants() {
    List<NodeId> all = new ArrayList<>(replicas);
    all.addAll(peers.fallbacks());
    Move move = peers.move();
    if (move != null) {
      all.add(move.guest());
    }
    return all;
  }

  /// Returns the nodes other than replicas that may hold the only copies of a write to a sloppy
  /// table: the handoff nodes, and a former handoff node that is still handing over its writes.
  public List<NodeId> hintHolders() {
    List<NodeId> holders = new ArrayList<>(peers.fallbacks());
    Move move = peers.move();
    if (move != null
        && (move.stage() == Move.Stage.RETIRING || move.stage() == Move.Stage.WITHDRAWING)) {
      holders.add(move.guest());
    }
    return holders;
  }

  /// Returns whether a dot with the given origin can belong to this partition.
  public boolean isOrigin(long dotOrigin) {
    long of = ReplicaOrigins.owner(dotOrigin);
    Move move = peers.move();
    return peers.origins().contains(of)
        || peers.former().contains(of)
        || (move != null && move.origin() == of);
  }

  /// Whether a replica moves or has moved, and the partition has one order of writes.
  boolean hasOrderedMoves() {
    return !isLeaderless() && peers.hasMoved();
  }

  /// Returns whether a node received its replica of a totally ordered partition through a move.
  /// Such a node may have had a replica before, so it cannot assume that the partition is new when
  /// it has no state.
  public boolean hasJoined(NodeId node) {
    Move move = peers.move();
    return !isLeaderless()
        && (peers.former().contains((long) node.value()) || (move != null && move.brings(node)));
  }

  /// Returns the number that identifies the current stage of a move. The epoch of a totally ordered
  /// partition does not change during a move, because its log records the membership.
  public long stage() {
    Move move = peers.move();
    return isLeaderless() || move == null ? NameGeneration.partitionEpoch(epoch) : move.origin();
  }

  /// Returns a copy of this totally ordered partition with other replicas.
  public PartitionDescriptor movedTo(List<NodeId> changed, Peers peers) {
    return new PartitionDescriptor(id, table, epoch, origin, from, to, changed, peers);
  }

  /// Returns the description of this leaderless partition in the next epoch.
  public PartitionDescriptor next(List<NodeId> changed, Peers peers) {
    return new PartitionDescriptor(
        id, table, epoch + 1, peers.origins().getFirst(), from, to, changed, peers);
  }

  /// Returns the same partition with the epoch that clients see, see [NameGeneration].
  PartitionDescriptor withEpoch(long shown) {
    return new PartitionDescriptor(id, table, shown, origin, from, to, replicas, peers);
  }

  /// The same with other ends, for somebody who may not know them.
  PartitionDescriptor hidden(Bytes otherFrom, @Nullable Bytes otherTo) {
    return new PartitionDescriptor(id, table, 0, origin, otherFrom, otherTo, replicas, peers);
  }

  /// Returns the number of replicas among which quorums are counted: all of them, or those of one
  /// site. A replaced table can shrink until its replicas no longer form equal sites.
  public int countInSite(TableSpec of) {
    return of.strategy().isOfSites() && replicas.size() % of.replicaCount() == 0
        ? of.replicaCount()
        : replicas.size();
  }

  /// Returns the replicas grouped by site, in the order of the site names. If the table's replicas
  /// agree across sites, they form one group.
  public List<List<NodeId>> sites(TableSpec of) {
    int count = countInSite(of);
    List<List<NodeId>> sites = new ArrayList<>();
    for (int from = 0; from < replicas.size(); from += count) {
      sites.add(replicas.subList(from, from + count));
    }
    return sites;
  }

  /// Returns the replicas in the site of the given replica, or of a node that is joining or
  /// leaving.
  public List<NodeId> siteOf(NodeId node, TableSpec of) {
    Move move = peers.move();
    NodeId place = node;
    if (move != null && !replicas.contains(node)) {
      place = replicas.contains(move.from()) ? move.from() : move.to();
    }
    int count = countInSite(of);
    int from = Math.max(0, replicas.indexOf(place)) / count * count;
    return replicas.subList(from, from + count);
  }

  /// Returns whether every replica accepts writes, without a leader.
  public boolean isLeaderless() {
    return !peers.origins().isEmpty();
  }

  public boolean holds(Bytes encodedKey) {
    return encodedKey.compareTo(from) >= 0 && (to == null || encodedKey.compareTo(to) < 0);
  }

  public void write(ByteWriter out) {
    out.varint(id.value()).varint(table.value()).varint(epoch).varint(origin).bytes(from);
    out.optional(to, out::bytes);
    boolean hasPeers = isLeaderless();
    out.u8(replicas.size() | (hasPeers ? HAS_PEERS : 0) | changes());
    replicas.forEach(node -> out.varint(node.value()));
    if (hasPeers) {
      out.u8(peers.fallbacks().size());
      peers.fallbacks().forEach(node -> out.varint(node.value()));
      peers.origins().forEach(out::varint);
    }
    if (peers.hasMoved()) {
      out.list(peers.former(), out::varint).optional(peers.move(), move -> move.write(out));
    }
    if (!peers.rebuilding().isEmpty()) {
      out.u8(peers.rebuilding().size());
      peers.rebuilding().forEach(node -> out.varint(node.value()));
    }
  }

  private int changes() {
    return (peers.hasMoved() ? HAS_MOVED : 0) | (peers.rebuilding().isEmpty() ? 0 : HAS_REBUILDING);
  }

  public static PartitionDescriptor read(ByteReader in) throws MalformedException {
    return in.valid("a partition", PartitionDescriptor::readFields);
  }

  private static PartitionDescriptor readFields(ByteReader in) throws MalformedException {
    PartitionId id = PartitionId.read(in);
    TableId table = new TableId(in.natural());
    long epoch = in.varint();
    long origin = in.varint();
    Bytes from = in.bytes();
    Bytes to = in.bool() ? in.bytes() : null;
    int count = in.u8();
    List<NodeId> replicas = readNodes(in, count & ~(HAS_PEERS | HAS_MOVED | HAS_REBUILDING));
    Peers peers = readPeers(in, count, replicas.size());
    return new PartitionDescriptor(id, table, epoch, origin, from, to, replicas, peers);
  }

  private static List<NodeId> readNodes(ByteReader in, int count) throws MalformedException {
    return in.repeated(count, each -> new NodeId(each.natural()));
  }

  private static Peers readPeers(ByteReader in, int flags, int replicaCount)
      throws MalformedException {
    boolean hasPeers = (flags & HAS_PEERS) != 0;
    boolean hasMoved = (flags & HAS_MOVED) != 0;
    List<NodeId> fallbacks = readNodes(in, hasPeers ? in.u8() : 0);
    int originCount = hasPeers ? replicaCount + fallbacks.size() : 0;
    if (hasPeers && originCount == 0) {
      throw new MalformedException("peers without origins");
    }
    List<Long> origins = in.repeated(originCount, ByteReader::varint);
    List<Long> former = in.repeated(hasMoved ? in.count(1) : 0, ByteReader::varint);
    Move move = hasMoved && in.bool() ? Move.read(in) : null;
    List<NodeId> rebuilding = readNodes(in, (flags & HAS_REBUILDING) == 0 ? 0 : in.u8());
    return new Peers(fallbacks, origins, former, move, rebuilding);
  }
}
