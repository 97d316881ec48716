package dev.gamut.model;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.internal.SystemTables;
import dev.gamut.model.internal.TableHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The cluster's metadata: its members, tables, partitions and flags. Immutable; every change is an
/// entry in the catalog's log and produces a new catalog with a higher version. Nodes serve
/// requests under the last version that they applied, and clients cache it to route requests.
public final class Catalog {
  /// A catalog is written in the first format that has a place for all of it, so that releases that
  /// know no more than that can read it.
  static final int FORMAT = 1;

  /// With indexes and times to live.
  static final int FORMAT_INDEXED = 2;

  /// With flags, and what tables give up when their nodes are overloaded.
  static final int FORMAT_FLAGS = 3;

  /// With single-leader tables, and when they acknowledge writes.
  static final int FORMAT_SINGLE_LEADER = 4;

  /// With options of tables by their names: later ones need no other format.
  static final int FORMAT_OPTIONS = 5;

  /// With the sites of members, multi-leader tables, and conflicts that merge.
  static final int FORMAT_SITES = 6;

  /// With users.
  static final int FORMAT_USERS = 7;

  /// The format that adds joining and leaving nodes, and replica moves of totally ordered tables.
  public static final int FORMAT_MEMBERS = 8;

  /// With dropped tables whose transactions others have yet to finish.
  static final int FORMAT_DROPPED = 9;

  /// The format that adds [PendingReplicas].
  static final int FORMAT_PENDING = 10;

  /// The format that adds [BackupState].
  static final int FORMAT_BACKUPS = 11;

  /// The format of every catalog from [ClusterVersion#V0_6] on.
  static final int FORMAT_CLUSTER_VERSION = 12;

  /// The latest format that this release can read.
  public static final int LAST_FORMAT = FORMAT_CLUSTER_VERSION;

  private final ClusterIdentity cluster;
  private final long version;
  private final List<Member> members;
  private final SortedMap<String, Table> tables;
  private final SortedMap<TableId, Table> dropped;
  private final SortedMap<String, Flag> flags;

  /// What only nodes know.
  private final SortedMap<String, User> users;

  private final Counters counters;
  private final PendingReplicas pending;
  private final BackupState backups;
  private final TableHistory history;

  /// The next value of each kind of id that the catalog grants and never reuses.
  ///
  /// @param node the next node id; 0 while the cluster has only its initial nodes
  public record Counters(int table, long partition, long origin, long client, int node) {
    /// The initial counters. Partition 0 and origin 1 belong to the catalog.
    public static final Counters FIRST = new Counters(1, 1, 2, 1);

    public Counters(int table, long partition, long origin, long client) {
      this(table, partition, origin, client, 0);
    }

    public Counters withTable(int next) {
      return new Counters(next, partition, origin, client, node);
    }

    public Counters withPartitions(long nextPartition, long nextOrigin) {
      return new Counters(table, nextPartition, nextOrigin, client, node);
    }

    public Counters withOrigin(long next) {
      return withPartitions(partition, next);
    }

    public Counters withClient(long next) {
      return new Counters(table, partition, origin, next, node);
    }

    public Counters withNode(int next) {
      return new Counters(table, partition, origin, client, next);
    }
  }

  Catalog(
      ClusterIdentity cluster,
      long version,
      List<Member> members,
      SortedMap<String, Table> tables,
      SortedMap<TableId, Table> dropped,
      SortedMap<String, Flag> flags,
      SortedMap<String, User> users,
      Counters counters,
      PendingReplicas pending,
      BackupState backups,
      TableHistory history) {
    this.cluster = cluster;
    this.version = version;
    this.members = List.copyOf(members);
    this.tables = tables;
    this.dropped = dropped;
    this.flags = flags;
    this.users = users;
    this.counters = counters;
    this.pending = pending;
    this.backups = backups;
    this.history = history;
  }

  public static Catalog first(UUID cluster, List<Member> members) {
    return new Catalog(
        new ClusterIdentity(cluster, ClusterVersion.V0_5, 0),
        0,
        members,
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        Counters.FIRST,
        PendingReplicas.UNTRACKED,
        BackupState.NONE,
        TableHistory.EMPTY);
  }

  public UUID cluster() {
    return cluster.id();
  }

  /// Returns the version that determines which formats the cluster uses.
  public ClusterVersion clusterVersion() {
    return cluster.version();
  }

  /// Returns a random number that distinguishes this cluster from others with the same
  /// configuration, or 0 before [ClusterVersion#V0_6].
  public long instance() {
    return cluster.instance();
  }

  public Catalog withClusterVersion(long version, ClusterVersion next) {
    return with(version, new ClusterIdentity(cluster(), next, instance()));
  }

  public Catalog withInstance(long instance) {
    return with(version, new ClusterIdentity(cluster(), clusterVersion(), instance));
  }

  private Catalog with(long version, ClusterIdentity cluster) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  /// Returns this catalog for a client that reads formats up to the given one.
  public Catalog readableIn(long format) {
    return format >= FORMAT_CLUSTER_VERSION
        ? this
        : withClusterVersion(version, ClusterVersion.V0_5);
  }

  /// Returns the index of the log entry that produced this catalog. It increases with every change.
  public long version() {
    return version;
  }

  public List<Member> members() {
    return members;
  }

  /// Returns all tables, sorted by name.
  public Map<String, Table> tables() {
    return Collections.unmodifiableMap(tables);
  }

  /// Returns the tables that users created, excluding system tables.
  public List<Table> userTables() {
    return tables.values().stream()
        .filter(table -> !table.name().equals(SystemTables.LOCKS))
        .filter(table -> !GlobalIndex.isTable(table.spec()))
        .filter(this::isInPlace)
        .toList();
  }

  /// Returns whether a table is the one that users know by its name, or an index of it, rather than
  /// the target of a migration in progress or the remainder of a replaced table.
  public boolean isInPlace(Table table) {
    TableSpec owner = tables.getOrDefault(GlobalIndex.ownerOf(table.name()), table).spec();
    return !TableCopy.isCopy(owner) && !TableCopy.isReplaced(owner);
  }

  /// Returns the name of the table whose privileges apply to the given table. A table's privileges
  /// cover its indexes, its migration target and the tables that it replaced. A staged table has
  /// the privileges of the name under which it will be published.
  public String ownerOf(Table table) {
    String name = GlobalIndex.ownerOf(table.name());
    TableSpec spec = tables.getOrDefault(name, table).spec();
    TableId original = TableCopy.original(spec);
    TableId other = original == null ? TableCopy.replacedBy(spec) : original;
    Table owner = other == null ? null : table(other);
    if (owner != null) {
      return ownerOf(owner);
    }
    return TableRestore.isStaged(spec) ? TableRestore.target(spec) : name;
  }

  /// Returns the table with the given id, or null if it does not exist.
  public @Nullable Table table(TableId id) {
    for (Table table : tables.values()) {
      if (table.id().equals(id)) {
        return table;
      }
    }
    return null;
  }

  /// Returns the table that the given table replaced, while its changes are retained, or null.
  public @Nullable Table replacedBy(TableId copy) {
    for (Table table : tables.values()) {
      if (copy.equals(TableCopy.replacedBy(table.spec()))) {
        return table;
      }
    }
    return null;
  }

  /// Returns the migration target that will replace a table, or null if there is none.
  public @Nullable Table copyOf(Table table) {
    TableId copy = TableCopy.copy(table.spec());
    return copy == null ? null : table(copy);
  }

  /// Returns the tables that store the global indexes of a table.
  public List<Table> indexTables(Table of) {
    return tables.tailMap(of.name() + ".").values().stream()
        .takeWhile(table -> table.name().startsWith(of.name() + "."))
        .filter(table -> GlobalIndex.isTable(table.spec()))
        .toList();
  }

  /// Returns a table as clients see it, with its global indexes listed alongside its local ones.
  public Table withGlobalIndexes(Table table) {
    List<IndexSpec> indexes = new ArrayList<>(table.indexes());
    for (Table each : indexTables(table)) {
      IndexSpec found = GlobalIndex.indexIn(each.spec());
      if (found != null) {
        indexes.add(found);
      }
    }
    return indexes.size() == table.indexes().size() ? table : table.with(indexes);
  }

  /// Returns the table that stores a global index, or null if the index was dropped, even if
  /// another index now has its name.
  public @Nullable Table tableOf(Table table, IndexSpec index) {
    Table found = tables.get(GlobalIndex.tableName(table.name(), index.name()));
    if (found == null || !index.equals(GlobalIndex.indexIn(found.spec()))) {
      return null;
    }
    // A synchronous index has a unique ID, and outlasts the migrations of its table.
    GlobalIndex asynchronous = GlobalIndex.of(found.spec());
    return asynchronous == null || asynchronous.of().equals(table.id()) ? found : null;
  }

  public @Nullable Table table(String name) {
    return tables.get(name);
  }

  /// Returns all feature flags, sorted by name.
  public Map<String, Flag> flags() {
    return Collections.unmodifiableMap(flags);
  }

  /// The same map with another value of a name; null for none.
  private static <T> SortedMap<String, T> put(
      SortedMap<String, T> map, String name, @Nullable T value) {
    TreeMap<String, T> changed = new TreeMap<>(map);
    if (value == null) {
      changed.remove(name);
    } else {
      changed.put(name, value);
    }
    return changed;
  }

  /// Adds or replaces a flag.
  public Catalog with(long version, Flag flag) {
    return withFlags(version, put(flags, flag.name(), flag));
  }

  public Catalog withoutFlag(long version, String flag) {
    return withFlags(version, put(flags, flag, null));
  }

  private Catalog withFlags(long version, SortedMap<String, Flag> flags) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  /// Returns all users, sorted by name. The map is empty in the catalog that clients receive.
  public Map<String, User> users() {
    return Collections.unmodifiableMap(users);
  }

  /// Adds or replaces a user.
  public Catalog with(long version, User user) {
    return with(version, put(users, user.name(), user));
  }

  public Catalog withoutUser(long version, String user) {
    return with(version, put(users, user, null));
  }

  /// Returns this catalog as clients may see it, without the parts that only nodes need.
  public Catalog withoutUsers() {
    return users.isEmpty()
            && dropped.isEmpty()
            && !pending.isTracked()
            && backups.equals(BackupState.NONE)
        ? this
        : with(version, new TreeMap<>())
            .withDropped(version, new TreeMap<>())
            .withPending(PendingReplicas.UNTRACKED)
            .with(BackupState.NONE);
  }

  /// Returns this catalog as an administrator may see it, without the digests of tokens.
  public Catalog withoutDigests() {
    TreeMap<String, User> shown = new TreeMap<>(users);
    shown.replaceAll((unused, user) -> user.withoutDigest());
    return withoutUsers().with(version, shown);
  }

  /// Returns this catalog as a user may see it, with split points only for the tables that the user
  /// may read.
  ///
  /// @param user the user; null for a caller without privileges
  public Catalog shownTo(@Nullable User user) {
    return withEach(
        table ->
            user != null && user.may(Right.READ, ownerOf(table)) ? table : table.withoutKeys());
  }

  /// Returns the same version with every table changed. The change must keep the name.
  Catalog withEach(UnaryOperator<Table> change) {
    SortedMap<String, Table> changed = new TreeMap<>(tables);
    changed.replaceAll((unused, table) -> change.apply(table));
    return withTables(version, changed, counters);
  }

  /// Returns this catalog restricted to the tables that a caller may know about.
  ///
  /// @param isShown tests the name of a table
  public Catalog only(Predicate<String> isShown) {
    SortedMap<String, Table> shown = new TreeMap<>(tables);
    shown
        .values()
        .removeIf(table -> !isShown.test(isInPlace(table) ? table.name() : ownerOf(table)));
    return withTables(version, shown, counters);
  }

  private Catalog with(long version, SortedMap<String, User> users) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  public Counters counters() {
    return counters;
  }

  /// Returns the replicas that nodes have yet to accept. Clients do not see them.
  public PendingReplicas pending() {
    return pending;
  }

  public Catalog withPending(PendingReplicas pending) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  /// Returns the backup schedule and its status. They are absent from the catalog of clients.
  public BackupState backups() {
    return backups;
  }

  public Catalog with(BackupState backups) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  /// Returns the recent changes to the settings and names of tables.
  public TableHistory history() {
    return history;
  }

  public Catalog with(long version, TableHistory history) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  public Catalog withMembers(long version, List<Member> members) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  /// Returns the nodes to which replicas can be assigned.
  public List<Member> replicaNodes() {
    return members.stream().filter(Member::takesReplicas).toList();
  }

  /// Returns the member with the given id, or null if it is not in the cluster.
  public @Nullable Member member(NodeId id) {
    for (Member member : members) {
      if (member.id().equals(id)) {
        return member;
      }
    }
    return null;
  }

  /// Returns the id of the next node to join.
  public NodeId nextNode() {
    int greatest = members.stream().mapToInt(member -> member.id().value()).max().orElse(0);
    return new NodeId(Math.max(counters.node(), greatest + 1));
  }

  /// Returns whether nodes have joined or left since the cluster was created.
  public boolean hasOtherMembers() {
    return counters.node() > 0;
  }

  /// Returns the member to record when a node reports the given description of itself. The node
  /// keeps its site while multi-leader tables exist, because their quorums are counted per site and
  /// clients route by site.
  public Member admitted(Member said) {
    boolean hasTablesOfSites =
        tables.values().stream().anyMatch(table -> table.spec().strategy().isOfSites());
    Member known = member(said.id());
    if (known == null) {
      return said;
    }
    String site = hasTablesOfSites && !known.site().isEmpty() ? known.site() : said.site();
    return new Member(said.id(), said.address(), said.httpAddress(), site, known.state());
  }

  /// Adds or replaces a table.
  public Catalog with(long version, Table table, Counters counters) {
    SortedMap<String, Table> more = put(tables, table.name(), table);
    return withTables(version, more, counters);
  }

  /// Returns a catalog without the given table and its global indexes.
  public Catalog without(long version, String table) {
    SortedMap<String, Table> left = put(tables, table, null);
    Table gone = tables.get(table);
    if (gone != null) {
      indexTables(gone).forEach(index -> left.remove(index.name()));
    }
    return withTables(version, left, counters);
  }

  private Catalog withTables(long version, SortedMap<String, Table> tables, Counters counters) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  /// Returns a catalog that retains the partitions of a dropped table. Nodes keep them until the
  /// table's transactions have completed everywhere.
  public Catalog keeping(Table table) {
    TreeMap<TableId, Table> more = new TreeMap<>(dropped);
    more.put(table.id(), table);
    return withDropped(version, more);
  }

  /// Returns a catalog that no longer retains the given dropped table.
  public Catalog without(long version, TableId table) {
    TreeMap<TableId, Table> left = new TreeMap<>(dropped);
    return left.remove(table) == null ? this : withDropped(version, left);
  }

  private Catalog withDropped(long version, SortedMap<TableId, Table> dropped) {
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }

  /// Returns the dropped tables that may have decided transactions that other tables have yet to
  /// complete. Clients do not see them.
  public Collection<Table> dropped() {
    return Collections.unmodifiableCollection(dropped.values());
  }

  /// Returns all tables that have replicas, including dropped ones.
  public List<Table> tablesWithReplicas() {
    List<Table> all = new ArrayList<>(tables.values());
    all.addAll(dropped.values());
    return all;
  }

  public Catalog withCounters(Counters counters) {
    return withTables(version, tables, counters);
  }

  /// Returns the partitions of all tables, by id.
  public SortedMap<PartitionId, PartitionDescriptor> partitions() {
    return partitions(tables.values());
  }

  /// Returns all partitions that have replicas, including those of dropped tables.
  public SortedMap<PartitionId, PartitionDescriptor> partitionsWithReplicas() {
    return partitions(tablesWithReplicas());
  }

  private static SortedMap<PartitionId, PartitionDescriptor> partitions(Collection<Table> tables) {
    TreeMap<PartitionId, PartitionDescriptor> all = new TreeMap<>();
    for (Table table : tables) {
      table.partitions().forEach(partition -> all.put(partition.id(), partition));
    }
    return all;
  }

  public Bytes encode() {
    return CatalogCodec.encode(this);
  }

  public static Catalog decode(Bytes bytes) throws MalformedException {
    return CatalogCodec.decode(bytes);
  }
}
