package dev.gamut.model.internal;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Records the partitions of a leaderless or multi-leader table in which an acknowledged write can
/// have fewer than W copies. A partition is *unsynchronized* from a change of W, or the loss of a
/// node that held sloppy writes, until all its replicas have the writes from before. Immutable. An
/// increase of R has the same effect if a node that misses it would keep a smaller quorum.
///
/// The state is kept in two internal table options, which exist only during that time. `copies` has
/// the components in order, separated by commas. `discarded` lists the nodes whose sloppy writes
/// were discarded, as `partition:node,…`.
///
/// @param since the catalog version of the last such change of R or W
/// @param formerWrite the highest W on which a node with an older catalog may base its reads; 0 if
///   W was not lowered
/// @param isForced whether the lower W applies although such nodes could miss its writes
/// @param firstPartition the ID of the partition that the first digit describes
/// @param digits the guaranteed copies of each partition, in base 36; 0 if it is synchronized
/// @param formerQuorum the fewest nodes that could serve the table with its earlier settings
public record GuaranteedCopies(
    long since,
    int formerWrite,
    boolean isForced,
    long firstPartition,
    String digits,
    int formerQuorum) {
  public static final String OPTION = "copies";
  public static final String DISCARDED = "discarded";

  private static final GuaranteedCopies NONE = new GuaranteedCopies(0, 0, false, 0, "", 0);

  /// Returns the state of a table.
  public static GuaranteedCopies of(TableSpec table) {
    String value = table.settings().more().get(OPTION);
    if (value == null) {
      return NONE;
    }
    String[] fields = value.split(",", -1);
    return new GuaranteedCopies(
        Long.parseLong(fields[0]),
        Integer.parseInt(fields[1]),
        fields[2].equals("1"),
        Long.parseLong(fields[3]),
        fields[4],
        Integer.parseInt(fields[5]));
  }

  /// Returns how many nodes have acknowledged each write of a partition, at least.
  public static int in(TableSpec table, PartitionId partition) {
    int copies = of(table).digit(partition);
    return copies == 0 ? table.quorums().write() : copies;
  }

  /// Returns how many replicas a read of any partition needs to see every acknowledged write.
  public static int regularReaders(TableSpec table) {
    int copies =
        of(table)
            .digits
            .chars()
            .map(digit -> Character.digit(digit, Character.MAX_RADIX))
            .filter(digit -> digit > 0)
            .reduce(table.quorums().write(), Math::min);
    return table.replicaCount() + 1 - copies;
  }

  /// Returns the highest W on which any node may base its reads, unless a lower one was forced.
  public static int assumedByReads(TableSpec table) {
    GuaranteedCopies state = of(table);
    return Math.max(table.quorums().write(), state.isForced ? 0 : state.formerWrite);
  }

  /// Returns the W on which the nodes that missed a forced change may base their reads, or 0. A
  /// write with fewer copies must remain in the causal past of sessions, which can reach them.
  public static int assumedByExemptNodes(TableSpec table) {
    GuaranteedCopies state = of(table);
    return state.isForced ? state.formerWrite : 0;
  }

  /// Returns the nodes whose sloppy writes were discarded since the partition was synchronized.
  public static List<NodeId> discarded(TableSpec table, PartitionId partition) {
    String prefix = partition.value() + ":";
    return discards(table)
        .filter(entry -> entry.startsWith(prefix))
        .map(entry -> new NodeId(Integer.parseInt(entry.substring(prefix.length()))))
        .toList();
  }

  /// Returns whether all partitions are synchronized.
  public boolean isSynchronized() {
    return digits.isEmpty();
  }

  /// Returns whether one partition is synchronized.
  public boolean isSynchronized(PartitionId partition) {
    return digit(partition) == 0;
  }

  /// Returns whether writes keep using [#formerWrite] while the given nodes are unreachable,
  /// because those could serve a read that misses a write with fewer copies.
  public boolean isLoweringBlocked(Table table, Collection<NodeId> unreachable) {
    return !isForced
        && formerWrite > table.spec().quorums().write()
        && table.partitions().stream()
            .filter(partition -> !isSynchronized(partition.id()))
            .flatMap(partition -> partition.sites(table.spec()).stream())
            .map(site -> site.stream().filter(node -> !unreachable.contains(node)).count())
            .anyMatch(reachable -> reachable > 0 && reachable < formerWrite);
  }

  /// Returns an altered table, with all partitions unsynchronized if W has changed or its smallest
  /// quorum has grown.
  public static Table afterAlteration(Table before, Table after, long version) {
    int old = before.spec().quorums().write();
    int write = after.spec().quorums().write();
    int quorum = NameChangePrerequisites.servingQuorum(before.spec());
    if ((old == write && quorum >= NameChangePrerequisites.servingQuorum(after.spec()))
        || !after.isCut()) {
      return after;
    }
    GuaranteedCopies state = of(before.spec()).covering(before, version);
    boolean isLowered = write < old && !after.spec().quorums().sloppy();
    int former = isLowered ? Math.max(old, state.formerWrite) : state.formerWrite;
    state =
        new GuaranteedCopies(
            version,
            former,
            state.isForced && !isLowered,
            state.firstPartition,
            state.digits,
            Math.min(quorum, state.formerQuorum));
    for (PartitionDescriptor partition : after.partitions()) {
      state = state.with(partition.id(), Math.min(write, in(before.spec(), partition.id())));
    }
    return after.with(state.recordIn(after.spec()));
  }

  /// Returns a table after a node's data was discarded. Only sloppy writes can lose a copy by that:
  /// a replacement copies from the replicas, but not from the handoff nodes.
  public static Table afterDiscarding(
      Table table, PartitionDescriptor partition, NodeId node, long version) {
    List<NodeId> handoffNodes = partition.hintHolders();
    if (!table.spec().quorums().sloppy()
        || handoffNodes.isEmpty()
        || !(handoffNodes.contains(node) || partition.replicas().contains(node))) {
      return table;
    }
    PartitionId id = partition.id();
    TableSpec spec =
        of(table.spec())
            .covering(table, version)
            .with(id, in(table.spec(), id))
            .recordIn(table.spec());
    return table.with(
        withDiscards(
            spec, Stream.concat(discards(spec), Stream.of(id.value() + ":" + node.value()))));
  }

  /// Returns a table in which an unsynchronized partition has become synchronized.
  public static TableSpec afterSync(TableSpec table, PartitionId partition) {
    return withDiscards(
        of(table).with(partition, 0).recordIn(table),
        discards(table).filter(entry -> !entry.startsWith(partition.value() + ":")));
  }

  /// Returns a table whose lowered W applies immediately.
  public static TableSpec forced(TableSpec table) {
    GuaranteedCopies state = of(table);
    return new GuaranteedCopies(
            state.since,
            state.formerWrite,
            true,
            state.firstPartition,
            state.digits,
            state.formerQuorum)
        .recordIn(table);
  }

  private int digit(PartitionId partition) {
    return isSynchronized()
        ? 0
        : Character.digit(
            digits.charAt((int) (partition.value() - firstPartition)), Character.MAX_RADIX);
  }

  /// Returns this state, with a digit for each partition.
  private GuaranteedCopies covering(Table table, long version) {
    if (!isSynchronized()) {
      return this;
    }
    LongSummaryStatistics ids =
        table.partitions().stream().mapToLong(each -> each.id().value()).summaryStatistics();
    return new GuaranteedCopies(
        version,
        0,
        false,
        ids.getMin(),
        "0".repeat((int) (ids.getMax() - ids.getMin() + 1)),
        NameChangePrerequisites.servingQuorum(table.spec()));
  }

  private GuaranteedCopies with(PartitionId partition, int copies) {
    StringBuilder changed = new StringBuilder(digits);
    changed.setCharAt(
        (int) (partition.value() - firstPartition),
        Character.forDigit(copies, Character.MAX_RADIX));
    return new GuaranteedCopies(
        since, formerWrite, isForced, firstPartition, changed.toString(), formerQuorum);
  }

  private TableSpec recordIn(TableSpec table) {
    String value =
        digits.chars().allMatch(digit -> digit == '0')
            ? ""
            : Text.format(
                "%d,%d,%d,%d,%s,%d",
                since, formerWrite, isForced ? 1 : 0, firstPartition, digits, formerQuorum);
    return TableCopy.with(table, OPTION, value);
  }

  private static Stream<String> discards(TableSpec table) {
    String value = table.settings().more().get(DISCARDED);
    return value == null ? Stream.empty() : Arrays.stream(value.split(",", -1));
  }

  private static TableSpec withDiscards(TableSpec table, Stream<String> entries) {
    return TableCopy.with(table, DISCARDED, entries.distinct().collect(Collectors.joining(",")));
  }
}
