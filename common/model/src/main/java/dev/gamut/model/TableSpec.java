package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.internal.SystemTables;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The definition of a table: its name, replication strategy, partitioning and options. Immutable
/// and thread-safe.
///
/// ```java
/// TableSpec carts = TableSpec.leaderless("carts");
/// TableSpec feeds = TableSpec.consensus("feeds").byRange("h", "p").withReplicas(5);
/// ```
///
/// Unspecified settings are resolved when the table is created (see [#forNodes]). The defaults are
/// eight hash partitions, three replicas (or one per node in a smaller cluster) and majority
/// quorums. Constructors and methods throw [IllegalArgumentException] for a value that is out of
/// range or that the strategy does not support.
///
/// @param name 1 to 64 characters from a-z, 0-9, `-` and `_`, starting with a letter
/// @param strategy the replication strategy
/// @param partitionBy the partitioning scheme
/// @param partitionCount the initial number of partitions; 0 if unspecified
/// @param replicaCount the number of replicas of each partition, 1 to 7 (per site for a
///   multi-leader table); 0 if unspecified
/// @param splitAt the split points of a range-partitioned table: partition keys (not encoded keys)
///   in ascending order, one fewer than there are partitions. Empty for a table with several
///   partitions whose split points are chosen later, see [#isCutLater]
/// @param quorums the quorums of a leaderless or multi-leader table; [Quorums#NONE] for other
///   strategies, and for majority quorums while the number of replicas is unspecified
/// @param ttlMillis the time to live (TTL) of items whose write does not set one; 0 for no
///   expiration
/// @param acknowledgement the acknowledgement mode of a single-leader table; [Acknowledgement#NONE]
///   for other strategies
/// @param settings the options that apply to every strategy
public record TableSpec(
    String name,
    StrategyKind strategy,
    PartitionBy partitionBy,
    int partitionCount,
    int replicaCount,
    List<Bytes> splitAt,
    Quorums quorums,
    long ttlMillis,
    Acknowledgement acknowledgement,
    TableSettings settings) {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_-]*");

  /// The default number of partitions of a hash-partitioned table.
  public static final int PARTITIONS = 8;

  private static final int REPLICAS = 3;

  public TableSpec {
    Invariant.requireGiven(name, "name");
    Invariant.requireGiven(strategy, "strategy");
    Invariant.requireGiven(partitionBy, "partitionBy");
    splitAt = Invariant.requireAllGiven(splitAt, "splitAt");
    Invariant.requireGiven(quorums, "quorums");
    Invariant.requireGiven(acknowledgement, "acknowledgement");
    Invariant.requireGiven(settings, "settings");
    Invariant.require(
        SystemTables.isLocksTable(name, strategy, partitionBy, partitionCount)
            || (NAME.matcher(name).matches() && name.length() <= Limits.TABLE_NAME_LENGTH_MAX)
            || (GlobalIndex.isName(name) && strategy == StrategyKind.CONSENSUS && replicaCount > 0),
        "a table name must have 1 to %d characters from a-z, 0-9, '-' and '_', and start"
            + " with a letter: '%s'",
        Limits.TABLE_NAME_LENGTH_MAX,
        name);
    if (partitionCount != 0) {
      PartitionRules.requirePartitions(partitionCount);
    }
    if (replicaCount != 0) {
      PartitionRules.requireReplicas(replicaCount);
    }
    Invariant.require(
        strategy.isReplicated() || replicaCount == 1,
        "a local table has one replica, not %d",
        replicaCount);
    if (strategy.hasQuorums()) {
      if (replicaCount != 0) {
        quorums.requireWithin(replicaCount);
      }
      Invariant.require(
          !strategy.isOfSites() || !(quorums.sloppy() || quorums.conditionalOnly()),
          "a multi-leader table cannot be sloppy or conditional-only%s",
          ": use a leaderless table");
    } else {
      Invariant.require(
          quorums.equals(Quorums.NONE),
          "quorums apply only to leaderless and multi-leader tables, not to %s tables",
          strategy.label());
    }
    acknowledgement = acknowledgement.within(strategy, replicaCount);
    PartitionRules.requireFitting(partitionBy, partitionCount, splitAt);
    Invariant.require(
        ttlMillis >= 0 && ttlMillis <= Limits.TTL_MILLIS_MAX, "invalid TTL: %d ms", ttlMillis);
    Invariant.require(
        ttlMillis == 0 || quorums.conflict() != ConflictPolicy.COUNTER,
        "counters in a leaderless table do not support a TTL: delete them explicitly, or"
            + " use a consensus, single-leader or local table%s",
        "");
  }

  /// Creates a definition with no TTL, the default acknowledgement mode and the default settings.
  public TableSpec(
      String name,
      StrategyKind strategy,
      PartitionBy partitionBy,
      int partitionCount,
      int replicaCount,
      List<Bytes> splitAt,
      Quorums quorums) {
    this(
        name,
        strategy,
        partitionBy,
        partitionCount,
        replicaCount,
        splitAt,
        quorums,
        0,
        Acknowledgement.NONE,
        TableSettings.NONE);
  }

  /// Creates a definition with explicit partition and replica counts, and with majority quorums if
  /// the strategy uses quorums.
  public TableSpec(
      String name,
      StrategyKind strategy,
      PartitionBy partitionBy,
      int partitionCount,
      int replicaCount,
      List<Bytes> splitAt) {
    this(
        name,
        strategy,
        partitionBy,
        PartitionRules.requirePartitions(partitionCount),
        PartitionRules.requireReplicas(replicaCount),
        splitAt,
        strategy.hasQuorums() ? Quorums.majorities(replicaCount) : Quorums.NONE);
  }

  /// Defines a table that is replicated with Raft. Reads and writes of a key are linearizable and
  /// require a majority of the replicas. Suitable for inventory, payments and locks.
  public static TableSpec consensus(String name) {
    return of(name, StrategyKind.CONSENSUS);
  }

  /// Defines a table whose leader orders all writes. Its [Acknowledgement] specifies how many
  /// replicas must have a write before it is acknowledged. Suitable for events, logs and read
  /// replicas.
  public static TableSpec singleLeader(String name) {
    return of(name, StrategyKind.SINGLE_LEADER);
  }

  /// Defines a table in which every replica accepts writes, so that it remains writable while some
  /// replicas are unreachable. By default, concurrent values of a key are retained as siblings
  /// until they are merged. Suitable for carts, feeds and sessions.
  public static TableSpec leaderless(String name) {
    return of(name, StrategyKind.LEADERLESS);
  }

  /// Defines a table in which every site accepts writes on its own replicas. Each site reads and
  /// writes with local latency and remains available during a network partition between sites.
  /// Suitable for data that is updated in several regions, such as profiles, carts and sessions.
  public static TableSpec multiLeader(String name) {
    return of(name, StrategyKind.MULTI_LEADER);
  }

  /// Defines an unreplicated table. Each partition is stored on one node, which is fast, but the
  /// partition is lost if that node is lost.
  public static TableSpec local(String name) {
    return of(name, StrategyKind.LOCAL);
  }

  static TableSpec of(String name, StrategyKind strategy) {
    int replicas = strategy.isReplicated() ? 0 : 1;
    return new TableSpec(name, strategy, PartitionBy.HASH, 0, replicas, List.of(), Quorums.NONE);
  }

  /// Returns a copy of this definition with the given initial number of partitions, 1 to 4,096.
  public TableSpec withPartitions(int count) {
    return divided(partitionBy, PartitionRules.requirePartitions(count), splitAt);
  }

  /// Returns a copy of this definition with the given number of replicas per partition, 1 to 7.
  /// Majority quorums are adjusted to remain majorities.
  public TableSpec withReplicas(int count) {
    PartitionRules.requireReplicas(count);
    Quorums changed = strategy.hasQuorums() ? quorums.resized(replicaCount, count) : quorums;
    return kept(count, changed, ttlMillis, acknowledgement.resized(replicaCount), settings);
  }

  /// Returns a copy of this definition that is partitioned by range. Keys are stored in order, so
  /// range and prefix scans read only the partitions that contain matching keys.
  ///
  /// @param keys the split points, in ascending order. With none, the table has one partition,
  ///   unless a partition count is set: the split points are then chosen later, see [#isCutLater]
  public TableSpec byRange(String... keys) {
    List<Bytes> points = Stream.of(keys).map(Bytes::utf8).toList();
    int count = points.isEmpty() ? partitionCount : points.size() + 1;
    return divided(PartitionBy.RANGE, count, points);
  }

  /// The same, divided by range at these partition keys.
  TableSpec dividedAt(List<Bytes> points) {
    return divided(partitionBy, partitionCount == 0 ? points.size() + 1 : partitionCount, points);
  }

  /// Returns a copy of this leaderless or multi-leader definition with the given quorums.
  public TableSpec with(Quorums changed) {
    return kept(replicaCount, changed, ttlMillis, acknowledgement, settings);
  }

  /// Returns a copy of this single-leader definition with the given acknowledgement mode.
  public TableSpec with(Acknowledgement changed) {
    return kept(replicaCount, quorums, ttlMillis, changed, settings);
  }

  /// Returns a copy of this leaderless or multi-leader definition that resolves conflicts by
  /// last-writer-wins. Of concurrent values of a key, the one with the latest timestamp is
  /// retained, and the others are discarded after a day.
  public TableSpec lastWriterWins() {
    return with(quorums.with(ConflictPolicy.LAST_WRITER_WINS));
  }

  /// Returns a copy of this leaderless or multi-leader definition in which a delete removes only
  /// the values that it has seen. Use it for sets and maps that store one item per element. Of
  /// concurrent values of an item, reads return the one with the latest timestamp.
  public TableSpec addWins() {
    return with(quorums.with(ConflictPolicy.ADD_WINS));
  }

  /// Returns a copy of this leaderless or multi-leader definition whose items are counters: numbers
  /// that support only addition, and to which every concurrent addition contributes. Suitable for
  /// likes and page views.
  public TableSpec counters() {
    return with(quorums.with(ConflictPolicy.COUNTER));
  }

  /// Returns a copy of this definition with a default time to live (TTL). Items expire that long
  /// after they are written, unless the write sets its own TTL.
  ///
  /// @param ttl 1 ms to 10 years, or [Duration#ZERO] for no expiration
  public TableSpec withTtl(Duration ttl) {
    long millis = ttl.isZero() ? 0 : Value.ttlMillis(ttl);
    return kept(replicaCount, quorums, millis, acknowledgement, settings);
  }

  /// Returns a copy of this definition with a change feed (change data capture).
  ///
  /// @param kept how long changes are retained for consumers; [Duration#ZERO] disables the feed
  public TableSpec withChanges(Duration kept) {
    return TableOptions.CHANGES.set(this, TableOption.text(kept));
  }

  /// Returns a copy of this definition whose change feed stores or omits the value that each write
  /// replaced. Omitting old values makes writes faster. By default, they are stored.
  public TableSpec withOldValues(boolean areStored) {
    return TableOptions.CHANGE_VALUES.set(this, areStored ? "old-and-new" : "new");
  }

  /// Returns a copy of this consensus or single-leader definition with a home site. The table's
  /// leaders, and those of its global indexes, are in that site whenever it is available.
  ///
  /// @param site the site of at least one node, or `none` to remove the home site
  public TableSpec withHome(String site) {
    return TableOptions.HOME.set(this, Invariant.requireGiven(site, "site"));
  }

  /// Returns a copy of this consensus or single-leader definition with lease reads on or off. With
  /// a lease, a leader serves linearizable reads without a round trip. That assumes bounded clock
  /// drift and delays a failover (see [TableOptions#READS]), so it is off by default.
  public TableSpec withLeaseReads(boolean isOn) {
    return TableOptions.READS.set(this, isOn ? "lease" : "quorum");
  }

  /// Returns a copy of this definition with a default consistency level for reads.
  ///
  /// @throws IllegalArgumentException if the table's strategy does not support the level
  public TableSpec with(Level defaultLevel) {
    for (Level.Rung rung : defaultLevel.rungs()) {
      LevelOffer offer = LevelOffer.of(strategy, quorums, rung.kind());
      Invariant.require(
          offer.isOffered(),
          "table '%s' does not support level %s: %s; it offers %s",
          name,
          rung,
          offer.how(),
          LevelOffer.levels(strategy, quorums).toString().toLowerCase(Locale.ROOT));
    }
    return with(new TableSettings(defaultLevel, settings.whenOverloaded(), settings.more()));
  }

  /// Returns a copy of this definition that degrades as specified while its nodes are overloaded.
  public TableSpec with(Degradation whenOverloaded) {
    return with(new TableSettings(settings.defaultLevel(), whenOverloaded, settings.more()));
  }

  TableSpec with(TableSettings changed) {
    return kept(replicaCount, quorums, ttlMillis, acknowledgement, changed);
  }

  /// Returns a copy of this definition with another name.
  public TableSpec named(String other) {
    return new TableSpec(
        other,
        strategy,
        partitionBy,
        partitionCount,
        replicaCount,
        splitAt,
        quorums,
        ttlMillis,
        acknowledgement,
        settings);
  }

  private TableSpec divided(PartitionBy by, int count, List<Bytes> points) {
    return new TableSpec(
        name,
        strategy,
        by,
        count,
        replicaCount,
        points,
        quorums,
        ttlMillis,
        acknowledgement,
        settings);
  }

  private TableSpec kept(
      int replicas, Quorums agreed, long ttl, Acknowledgement acknowledged, TableSettings set) {
    return new TableSpec(
        name,
        strategy,
        partitionBy,
        partitionCount,
        replicas,
        splitAt,
        agreed,
        ttl,
        acknowledged,
        set);
  }

  /// Returns whether both the partition count and the replica count are specified.
  public boolean isComplete() {
    return partitionCount != 0 && replicaCount != 0;
  }

  /// Returns a copy of this definition in which unspecified counts have their defaults for a
  /// cluster of `nodeCount` nodes.
  public TableSpec forNodes(int nodeCount) {
    int partitions = partitionBy == PartitionBy.HASH ? PARTITIONS : splitAt.size() + 1;
    TableSpec divided = partitionCount == 0 ? withPartitions(partitions) : this;
    return replicaCount == 0 ? divided.withReplicas(replicasFor(nodeCount)) : divided;
  }

  /// Returns a copy of this definition in which unspecified counts have their defaults for a
  /// cluster of the given nodes. Nodes that accept no replicas are ignored. For a multi-leader
  /// table, the smallest site determines the number of replicas per site.
  public TableSpec forMembers(Collection<Member> members) {
    List<Member> taking = members.stream().filter(Member::takesReplicas).toList();
    Collection<List<NodeId>> sites = Member.sites(taking).values();
    return forNodes(
        strategy.isOfSites()
            ? sites.stream().mapToInt(List::size).min().orElse(0)
            : Math.max(1, taking.size()));
  }

  /// Returns the default number of replicas in a cluster of `nodeCount` nodes.
  public static int replicasFor(int nodeCount) {
    return Math.min(REPLICAS, nodeCount);
  }

  /// Returns the retention period of the change feed in milliseconds, or 0 if it is disabled.
  public long changesMillis() {
    Duration kept = TableOptions.CHANGES.of(this);
    long wanted = kept == null ? 0 : kept.toMillis();
    return TableCopy.copy(this) == null ? wanted : Math.max(wanted, TableCopy.CHANGES_MILLIS);
  }

  /// Returns whether the split points are deferred. Such a table has no partitions until its first
  /// writer, which may have sampled the keys to be written, chooses the split points.
  public boolean isCutLater() {
    return partitionBy == PartitionBy.RANGE && splitAt.isEmpty() && partitionCount > 1;
  }

  /// Returns a copy of this definition with the given split points, and one partition more than
  /// there are points.
  public TableSpec cutAt(List<Bytes> points) {
    return divided(partitionBy, points.size() + 1, points);
  }

  /// Validates a list of split points.
  ///
  /// @throws IllegalArgumentException if a point is empty or too long, if there are too many, or if
  ///   they are not in ascending order
  public static void requireRising(List<Bytes> splitAt) {
    PartitionRules.requireRising(splitAt);
  }

  /// Serializes this definition like [#write], followed by the TTL, which the first format lacks.
  public void writeAll(ByteWriter out) {
    write(out);
    out.varint(ttlMillis);
  }

  public static TableSpec readAll(ByteReader in) throws MalformedException {
    TableSpec spec = read(in);
    long ttl = in.varint();
    if (ttl < 0 || ttl > Limits.TTL_MILLIS_MAX) {
      throw new MalformedException("invalid TTL: " + ttl + " ms");
    }
    return ttl == 0
        ? spec
        : in.valid("a time to live", unused -> spec.withTtl(Duration.ofMillis(ttl)));
  }

  /// Serializes this definition like [#writeAll], followed by its settings.
  public void writeWithSettings(ByteWriter out) {
    writeAll(out);
    settings.writeAll(out);
  }

  public static TableSpec readWithSettings(ByteReader in) throws MalformedException {
    return readAll(in).with(TableSettings.readAll(in));
  }

  /// Returns whether [#write] serializes this definition completely.
  public boolean isOfFirstFormat() {
    return ttlMillis == 0 && !hasSettings();
  }

  public boolean hasSettings() {
    return !settings.equals(TableSettings.NONE);
  }

  /// Returns the earliest catalog format that can represent this definition. A node that does not
  /// support that format exits.
  public int catalogFormat() {
    if (strategy.isOfSites() || !quorums.conflict().isOfFirstReleases()) {
      return Catalog.FORMAT_SITES;
    }
    if (!settings.more().isEmpty()) {
      return Catalog.FORMAT_OPTIONS;
    }
    if (strategy == StrategyKind.SINGLE_LEADER) {
      return Catalog.FORMAT_SINGLE_LEADER;
    }
    if (hasSettings()) {
      return Catalog.FORMAT_FLAGS;
    }
    return isOfFirstFormat() ? Catalog.FORMAT : Catalog.FORMAT_INDEXED;
  }

  /// Serializes this definition, which must be complete, in the following format. [#writeAll]
  /// appends `time to live LEB128`, in milliseconds.
  ///
  ///     name text · strategy u8 · partition by u8 · partitions LEB128 · replicas LEB128
  ///     · split points LEB128 · bytes… · quorums, of a leaderless table
  ///     · acknowledgement, of a single-leader table
  public void write(ByteWriter out) {
    Invariant.check(isComplete(), "a table is written before all of it is decided: %s", name);
    out.text(name).u8(strategy.code()).u8(partitionBy.ordinal());
    out.varint(partitionCount).varint(replicaCount).list(splitAt, out::bytes);
    if (strategy.hasQuorums()) {
      quorums.write(out);
    }
    if (strategy == StrategyKind.SINGLE_LEADER) {
      acknowledgement.write(out);
    }
  }

  public static TableSpec read(ByteReader in) throws MalformedException {
    String name = in.text();
    StrategyKind strategy = StrategyKind.of(in.u8());
    PartitionBy by = PartitionBy.of(in.u8());
    int partitionCount = in.natural();
    int replicaCount = in.natural();
    List<Bytes> splitAt = in.list(1, ByteReader::bytes);
    Quorums quorums = strategy.hasQuorums() ? Quorums.read(in) : Quorums.NONE;
    Acknowledgement acknowledgement =
        strategy == StrategyKind.SINGLE_LEADER ? Acknowledgement.read(in) : Acknowledgement.NONE;
    try {
      PartitionRules.requirePartitions(partitionCount);
      PartitionRules.requireReplicas(replicaCount);
      return new TableSpec(name, strategy, by, partitionCount, replicaCount, splitAt, quorums)
          .with(acknowledgement);
    } catch (IllegalArgumentException e) {
      throw new MalformedException(e.getMessage() + "", e);
    }
  }
}
