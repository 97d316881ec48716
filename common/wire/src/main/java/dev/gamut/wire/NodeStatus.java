package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Release;
import dev.gamut.model.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How a node is: what people see in `gamut status`, and tests wait for.
///
/// @param mode the state of its request chain, in a word
/// @param figures named numbers: bytes of the journal, applied entries and so on
public record NodeStatus(
    NodeId node,
    String mode,
    long uptimeMillis,
    long catalogVersion,
    List<ReplicaStatus> replicas,
    Map<String, Long> figures) {
  /// The figure that is 1 while the node refuses requests because it is busy.
  public static final String REFUSING = "refusing_requests";

  /// How busy its loop is, in percent: over 100 when requests wait longer than they should.
  public static final String LOOP_BUSY = "loop_busy_percent";

  public static final String DISK_BUSY = "disk_busy_percent";

  /// About how many bytes its stores take.
  public static final String DATA_BYTES = "data_bytes";

  /// How many more bytes the disk has room for that its data is on.
  public static final String FREE_DISK_BYTES = "free_disk_bytes";

  /// The resident set size of its process. Absent up to release 0.5.0, and except on Linux.
  public static final String RESIDENT_MEMORY_BYTES = "resident_memory_bytes";

  /// The memory of its machine or container. Absent up to release 0.5.0.
  public static final String HOST_MEMORY_BYTES = "host_memory_bytes";

  /// The size of the objects in its Java heap, including garbage. Absent up to release 0.5.0.
  public static final String HEAP_USED_BYTES = "heap_used_bytes";

  /// How many requests about tables it has let in and answered since it was started.
  public static final String REQUESTS_ANSWERED = "requests_answered";

  /// The number of replicas that are receiving a snapshot or another bulk transfer; absent if 0.
  public static final String TRANSFERS_RUNNING = "transfers_running";

  /// The bytes that the running transfers have delivered so far.
  public static final String TRANSFERS_RUNNING_BYTES = "transfers_running_bytes";

  /// The number of replicas whose transfer is queued behind others; absent if 0.
  public static final String TRANSFERS_WAITING = "transfers_waiting";

  /// The bytes that it has received in bulk transfers since it started.
  public static final String TRANSFER_RECEIVED_BYTES = "transfer_received_bytes";

  /// The number of partition views that snapshots hold on a node; absent if there are none.
  public static final String OPEN_VIEWS = "open_views";

  /// The number of replicas that have a leader, and have not caught up with it since they started;
  /// absent if 0.
  public static final String REPLICAS_STARTING = "replicas_starting";

  /// The number of replicas that trail their leader by seconds; absent if 0.
  public static final String REPLICAS_BEHIND = "replicas_behind";

  /// The number of the release that it runs.
  public static final String RELEASE = "release";

  /// The number of the last operation that it supports. Absent up to release 0.4.0.
  public static final String LAST_OPERATION = "last_operation";

  /// The average number of replicas per node above which it rejects new tables. Absent up to
  /// release 0.4.0.
  public static final String REPLICA_LIMIT = "replica_limit";

  public NodeStatus {
    replicas = List.copyOf(replicas);
    figures = java.util.Collections.unmodifiableMap(new TreeMap<>(figures));
  }

  /// The same for somebody who may not know the keys of every table.
  ///
  /// @param isShown decides by a partition
  public NodeStatus withKeysOf(Predicate<PartitionId> isShown) {
    Map<String, Long> rest = new TreeMap<>(figures);
    rest.keySet()
        .removeIf(
            figure -> {
              PartitionId partition = KeyStatusMetric.partition(figure);
              return KeyStatusMetric.isOne(figure)
                  && (partition == null || !isShown.test(partition));
            });
    return new NodeStatus(node, mode, uptimeMillis, catalogVersion, replicas, rest);
  }

  /// Its figures without those that name keys, which are many and in no form for people.
  public Map<String, Long> plainFigures() {
    return withKeysOf(unused -> false).figures;
  }

  /// The release that it runs; null for a node of a release before those that say it.
  public @Nullable Release release() {
    Long number = figures.get(RELEASE);
    return number == null ? null : new Release(number);
  }

  /// Returns whether the node supports an operation that was added after release 0.4.0.
  public boolean supports(int operationNumber) {
    return figures.getOrDefault(LAST_OPERATION, 0L) >= operationNumber;
  }

  /// The figure of a replica that builds an index: how many items it has looked at.
  public static String buildingFigure(long index, PartitionId partition) {
    return "index_" + index + "_" + partition + "_building";
  }

  /// The figure of about how many bytes the items of a table take on the node.
  public static String tableBytesFigure(TableId table) {
    return "table_" + table + "_bytes";
  }

  /// The figure of the replica that notes the progress of a table's copy: how many items it has.
  public static String copiedItemsFigure(TableId copy) {
    return "copy_" + copy + "_items";
  }

  /// The same: which part of the table it has.
  public static String copiedPermilleFigure(TableId copy) {
    return "copy_" + copy + "_permille";
  }

  /// The same: about how many seconds it takes until it has all; 0 when that is not known.
  public static String copySecondsFigure(TableId copy) {
    return "copy_" + copy + "_seconds_left";
  }

  /// The same: how many keys have values for which it has no place.
  public static String leftOverFigure(TableId copy) {
    return "copy_" + copy + "_left_over";
  }

  /// The figure of a leader: how many bytes of the log another replica lacks.
  public static String backlogFigure(PartitionId partition, NodeId behind) {
    return "backlog_" + partition + "_" + behind + "_bytes";
  }

  /// The figure of a leader that reaches fewer replicas than its table wants for a write: how many.
  public static String tooFewFigure(PartitionId partition) {
    return "too_few_" + partition + "_reached";
  }

  /// Returns the name of the figure that is present while a node leads a partition outside its home
  /// site by an operator's choice.
  public static String chosenLeaderFigure(PartitionId partition) {
    return "chosen_" + partition + "_leader";
  }

  /// Returns the name of the figure that is present while nothing arrives directly from a peer.
  public static String linkDownFigure(NodeId peer) {
    return "link_down_" + peer;
  }

  /// The figure that is 1 while a table gives something up here, as it declared.
  public static String degradedFigure(TableId table) {
    return "table_" + table.value() + "_degraded";
  }

  /// How another home or fallback of a leaderless partition stands, as one replica knows.
  ///
  /// @param lacks writes that this replica has and the other is not known to have
  /// @param holds writes that the other has and this replica has not
  /// @param behindMillis for how long one of them has been missing; 0 when none is
  /// @param silentMillis since when the other was not heard; -1 for never
  /// @param compared what came of comparing this replica with it
  public record PeerStatus(
      NodeId node,
      long lacks,
      long holds,
      long behindMillis,
      long silentMillis,
      Compared compared) {
    void write(ByteWriter out) {
      out.varint(node.value()).varint(lacks).varint(holds);
      out.varint(behindMillis).varint(silentMillis + 1);
      compared.write(out);
    }

    static PeerStatus read(ByteReader in) throws MalformedException {
      return new PeerStatus(
          new NodeId(in.natural()),
          in.varint(),
          in.varint(),
          in.varint(),
          in.varint() - 1,
          Compared.read(in));
    }
  }

  /// What came of comparing what one home of a leaderless partition holds with another.
  ///
  /// @param agoMillis since the last whole comparison; -1 for none since the process began
  /// @param keys compared then
  /// @param differing keys then that the other does not hold as this one does, and should
  /// @param found keys that did since the process began
  /// @param count of whole comparisons since then
  public record Compared(long agoMillis, long keys, long differing, long found, long count) {
    public static final Compared NEVER = new Compared(-1, 0, 0, 0, 0);

    void write(ByteWriter out) {
      out.varint(agoMillis + 1).varint(keys).varint(differing).varint(found).varint(count);
    }

    static Compared read(ByteReader in) throws MalformedException {
      return new Compared(in.varint() - 1, in.varint(), in.varint(), in.varint(), in.varint());
    }
  }

  /// How one replica is.
  ///
  /// @param role leader, follower, candidate, learner or alone; of a leaderless partition home or
  ///   fallback
  /// @param last the last entry of its log
  /// @param lag on a leader: how many entries the slowest other replica is behind; else 0
  /// @param peers of a leaderless partition: how the others stand, as this replica knows; of a
  ///   leader: those that lack entries
  /// @param keptBytes of a leaderless partition: what this replica keeps in memory for others that
  ///   have not seen all that it has
  /// @param acceptorStates of a leaderless partition: keys of which this replica keeps what it
  ///   promised and accepted in Paxos
  public record ReplicaStatus(
      PartitionId partition,
      TableId table,
      String role,
      long term,
      @Nullable NodeId leader,
      long applied,
      long committed,
      long last,
      long lag,
      List<PeerStatus> peers,
      long keptBytes,
      long acceptorStates) {
    public ReplicaStatus {
      peers = List.copyOf(peers);
    }

    /// Of a partition that one log keeps.
    public ReplicaStatus(
        PartitionId partition,
        TableId table,
        String role,
        long term,
        @Nullable NodeId leader,
        long applied,
        long committed,
        long last,
        long lag) {
      this(partition, table, role, term, leader, applied, committed, last, lag, List.of(), 0, 0);
    }

    /// The same with how its followers stand.
    public ReplicaStatus with(List<PeerStatus> followers) {
      return new ReplicaStatus(
          partition, table, role, term, leader, applied, committed, last, lag, followers, 0, 0);
    }

    /// Whether the replicas of its partition elect a leader.
    public boolean hasLeader() {
      return !isLeaderless() && !role.equals("alone") && !role.equals("damaged");
    }

    /// Returns whether its role is one of a leaderless or multi-leader table.
    public boolean isLeaderless() {
      return switch (role) {
        case "home", "fallback", "suspect", "rebuilding" -> true;
        case "joining", "leaving", "retiring", "withdrawing" -> true;
        default -> false;
      };
    }

    void write(ByteWriter out) {
      out.varint(partition.value()).varint(table.value()).text(role).varint(term);
      out.varint(leader == null ? 0 : leader.value());
      out.varint(applied).varint(committed).varint(last).varint(lag);
      out.varint(keptBytes).varint(acceptorStates).varint(peers.size());
      peers.forEach(peer -> peer.write(out));
    }

    static ReplicaStatus read(ByteReader in) throws MalformedException {
      PartitionId partition = PartitionId.read(in);
      TableId table = new TableId(in.natural());
      String role = in.text();
      long term = in.varint();
      int leader = in.natural();
      long applied = in.varint();
      long committed = in.varint();
      long last = in.varint();
      long lag = in.varint();
      long keptBytes = in.varint();
      long acceptorStates = in.varint();
      int peerCount = in.count(10);
      List<PeerStatus> peers = new ArrayList<>(peerCount);
      for (int i = 0; i < peerCount; i++) {
        peers.add(PeerStatus.read(in));
      }
      return new ReplicaStatus(
          partition,
          table,
          role,
          term,
          leader == 0 ? null : new NodeId(leader),
          applied,
          committed,
          last,
          lag,
          peers,
          keptBytes,
          acceptorStates);
    }
  }

  void write(ByteWriter out) {
    out.varint(node.value()).text(mode).varint(uptimeMillis).varint(catalogVersion);
    out.varint(replicas.size());
    replicas.forEach(replica -> replica.write(out));
    out.varint(figures.size());
    figures.forEach((name, value) -> out.text(name).varint(value));
  }

  static NodeStatus read(ByteReader in) throws MalformedException {
    try {
      NodeId node = new NodeId(in.natural());
      String mode = in.text();
      long uptimeMillis = in.varint();
      long catalogVersion = in.varint();
      int replicaCount = in.count(8);
      List<ReplicaStatus> replicas = new ArrayList<>(replicaCount);
      for (int i = 0; i < replicaCount; i++) {
        replicas.add(ReplicaStatus.read(in));
      }
      int figureCount = in.count(2);
      Map<String, Long> figures = new TreeMap<>();
      for (int i = 0; i < figureCount; i++) {
        figures.put(in.text(), in.varint());
      }
      return new NodeStatus(node, mode, uptimeMillis, catalogVersion, replicas, figures);
    } catch (IllegalArgumentException e) {
      throw new MalformedException("invalid node status: " + e.getMessage(), e);
    }
  }
}
