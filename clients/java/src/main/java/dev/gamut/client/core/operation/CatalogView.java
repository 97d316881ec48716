package dev.gamut.client.core.operation;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.SessionTables;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.Catalog;
import dev.gamut.model.FormerNames;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.model.internal.TableState;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestOrigin;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.Submitted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One version of the catalog, with a [PartitionRoute] for each partition.
public final class CatalogView {
  private final Catalog catalog;
  private final String site;
  private final int origin;

  /// The nodes in the client's site, or all nodes if it has no site.
  private final Set<RequestChannel> near = new HashSet<>();

  private final Map<NodeId, RequestChannel> nodes = new LinkedHashMap<>();
  private final Map<String, TableView> tables = new HashMap<>();
  private final Map<TableId, Long> generations = new HashMap<>();

  /// By table name, the table that is being prepared to take over that name: the target of a
  /// migration, or the table that a restore is filling.
  private final Map<String, Table> successors = new HashMap<>();

  private final Map<TableId, Table> byId = new HashMap<>();
  private final Map<String, List<TableHistory.Event>> departures = new HashMap<>();

  /// The monotonic time at which the client first saw each table under its present name.
  private final Map<TableId, Long> firstSeenNanos = new HashMap<>();

  private final PartitionRoute catalogRoute;

  /// A table with the routes to its partitions, in their order.
  public record TableView(Table table, List<PartitionRoute> routes) {
    /// Encodes a key for this table's partitioning scheme.
    public Bytes encodedKey(Key key) {
      return key.encodedKey(table.spec().partitionBy());
    }

    /// Describes an operation on an encoded key of this table.
    public PendingOperation.Spec spec(
        Bytes encodedKey, Operation operation, ReadTerms terms, long deadlineNanos) {
      return new PendingOperation.Spec(operation, terms, deadlineNanos, where(encodedKey));
    }

    PendingOperation.Where where(Bytes encodedKey) {
      return new PendingOperation.Where(
          table.name(), table.id(), table.spec().partitionBy(), encodedKey);
    }

    PartitionRoute locate(Bytes encodedKey) {
      return routes.get(table.indexOf(encodedKey));
    }
  }

  /// Builds the routes for one version of the catalog.
  ///
  /// @param site the client's site; empty if it has none
  /// @param older the previous version's view, from which the routes inherit their preferred
  ///   replicas; null if there is none
  CatalogView(Catalog catalog, RequestChannels peers, String site, @Nullable CatalogView older) {
    this.catalog = catalog;
    this.site = site;
    this.origin = RequestOrigin.of(catalog, site);
    for (Member member : catalog.members()) {
      RequestChannel peer = peers.at(member.address());
      nodes.put(member.id(), peer);
      if (site.isEmpty() || member.site().equals(site)) {
        near.add(peer);
      }
    }
    List<RequestChannel> members = List.copyOf(members());
    long nowNanos = peers.clock().monotonicNanos();
    for (Table table : catalog.tables().values()) {
      firstSeenNanos.put(
          table.id(), older == null ? nowNanos : older.firstSeenNanos(table, nowNanos));
      Table shown = catalog.withGlobalIndexes(table);
      tables.put(table.name(), new TableView(shown, routes(table, members, older)));
      generations.put(table.id(), NameGeneration.of(table.spec()));
      byId.put(table.id(), table);
      Table copy = catalog.copyOf(table);
      if (copy != null) {
        successors.put(table.name(), copy);
      }
      if (TableRestore.isStaged(table.spec())) {
        successors.putIfAbsent(TableRestore.target(table.spec()), table);
      }
    }
    catalog.history().events().forEach(this::addDeparture);
    // Renames from before catalog format 12 are recorded in the renamed table, not in the history.
    catalog.tables().values().stream().flatMap(FormerNames::events).forEach(this::addDeparture);
    catalogRoute =
        new PartitionRoute(null, members, members, new PartitionRoute.Nearness(near, false));
    if (older != null) {
      catalogRoute.learnFrom(older.catalogRoute);
    }
  }

  /// Returns the monotonic time since which the client has known a table under its present name, or
  /// `nowNanos` if this version of the catalog does not have it under that name.
  public long firstSeenNanos(Table table, long nowNanos) {
    Table known = byId.get(table.id());
    return known != null && known.name().equals(table.name())
        ? firstSeenNanos.getOrDefault(table.id(), nowNanos)
        : nowNanos;
  }

  private void addDeparture(TableHistory.Event event) {
    Table holder = catalog.table(event.name());
    if (event.kind() != TableHistory.Kind.ALTERED
        && holder != null
        && !holder.id().equals(event.table())) {
      List<TableHistory.Event> all =
          departures.computeIfAbsent(event.name(), unused -> new ArrayList<>());
      all.removeIf(each -> each.table().equals(event.table()) && each.millis() <= event.millis());
      all.add(event);
    }
  }

  /// Returns the history events in which earlier tables gave up a name that another table has now.
  public List<TableHistory.Event> departures(String name) {
    return departures.getOrDefault(name, List.of());
  }

  private List<PartitionRoute> routes(
      Table table, List<RequestChannel> members, @Nullable CatalogView older) {
    TableView before = older == null ? null : older.table(table.name());
    List<PartitionRoute> routes = new ArrayList<>(table.partitions().size());
    HomeSite home = HomeSite.of(table.spec(), catalog.members());
    for (PartitionDescriptor partition : table.partitions()) {
      PartitionRoute route =
          new PartitionRoute(
              partition,
              reachable(partition.participants()),
              members,
              new PartitionRoute.Nearness(near, table.spec().strategy().isOfSites()));
      route.expectLeaderAmong(
          home.preferredLeaders(partition).stream().map(nodes::get).toList(),
          home.name().equals(site));
      if (before != null && before.table().isCut()) {
        route.learnFrom(before.locate(partition.from()));
      }
      routes.add(route);
    }
    return routes;
  }

  /// Returns the client's site, or an empty string if it has none.
  String site() {
    return site;
  }

  /// Returns the client's site as its requests state it; see [RequestOrigin].
  int origin() {
    return origin;
  }

  /// Whether a node is in the client's site.
  public boolean isNear(NodeId node) {
    RequestChannel peer = nodes.get(node);
    return peer != null && near.contains(peer);
  }

  public Catalog catalog() {
    return catalog;
  }

  @Nullable
  public TableView table(String name) {
    return tables.get(name);
  }

  /// Returns the table with an ID. It must exist in this catalog, as it does for any operation that
  /// [#locate] has found a route for.
  Table table(TableId id) {
    return requireNonNull(byId.get(id));
  }

  /// Returns whether this catalog may be too old for a session, which may already have used a later
  /// table with the same name as `table`.
  ///
  /// The check is conservative, and covers the tables that the session token does not list by name.
  /// A token omits tables if it is full, or if a client of an earlier release used them.
  public boolean mayBeOutdatedFor(SessionView session, @Nullable TableView table) {
    Table copy = table == null ? null : successors.get(table.table().name());
    SessionTables used = session.tables();
    if (used.unlisted() >= (copy == null ? catalog.counters().table() : copy.id().value())) {
      return true;
    }
    PartitionId latest = used.isComplete() ? PartitionId.CATALOG : session.latest();
    return latest.value() >= catalog.counters().partition()
        || (copy != null
            && copy.partitions().stream().anyMatch(each -> each.id().compareTo(latest) <= 0));
  }

  /// Returns whether a session's read must fetch the catalog first, because the session may have
  /// used a later table with the same name. The target of a running migration does not count: the
  /// cutover locks the old table's replicas, so they cannot serve an outdated read.
  public boolean needsRefreshFor(SessionView session, @Nullable TableView table) {
    boolean isMigrating = table != null && TableState.of(table.table()).isMigrating();
    return mayBeOutdatedFor(session, isMigrating ? null : table);
  }

  /// Returns whether a session has used a table that takes over a name only in a later catalog. A
  /// later table that the session token omits can have any name.
  public boolean isOutdatedFor(SessionView session, String name) {
    long used = session.tables().generationOf(name);
    Table successor = successors.get(name);
    return Math.max(used, session.tables().unlisted()) >= catalog.counters().table()
        || (successor != null && used == successor.id().value());
  }

  /// Returns the route of an operation, or null if one of its tables or its index no longer exists,
  /// even if another one has the name.
  @Nullable PartitionRoute locate(PendingOperation pending) {
    PendingOperation.Where where = pending.where;
    if (where == null) {
      return catalogRoute;
    }
    TableView table = tables.get(where.table());
    if (table == null || !table.table().id().equals(where.id())) {
      return locateLookup(pending, where);
    }
    if (pending.operation instanceof Operation.OfTransaction(Submitted transaction)
        && (!areCurrent(transaction.steps(), pending)
            || mustRestart(transaction, pending, where))) {
      return null;
    }
    boolean isIndexGone =
        pending.operation instanceof Operation.Query query
            && table.table().indexes().stream().noneMatch(each -> each.id() == query.index());
    return isIndexGone ? null : table.locate(where.encodedKey());
  }

  /// Returns the route to the old table for the retry of a write whose leaderless table a migration
  /// has replaced. An earlier attempt may have been applied there, and only the old replicas know.
  /// Returns null if no such lookup is needed, as when all attempts were rejected.
  private @Nullable PartitionRoute locateLookup(
      PendingOperation pending, PendingOperation.Where where) {
    Table former = catalog.table(where.id());
    if (former == null
        || !TableState.of(former).isReplaced()
        || !(pending.operation instanceof Operation.Write)
        || pending.outcome.isCertain()
        || !needsLookup(pending)) {
      return null;
    }
    SessionView session = pending.terms.session();
    TableView successor = tables.get(where.table());
    if (session != null && successor != null) {
      session.sawTable(successor.table());
    }
    TableView replaced = tables.get(former.name());
    return replaced == null ? null : replaced.locate(where.encodedKey());
  }

  private static boolean needsLookup(PendingOperation pending) {
    return pending.isOfLeaderless();
  }

  /// Returns whether a transaction must be planned again: all its attempts were rejected, and a
  /// migration has replaced one of its tables other than the coordinator's.
  private boolean mustRestart(
      Submitted transaction, PendingOperation pending, PendingOperation.Where home) {
    return pending.latest != null
        && pending.outcome.isCertain()
        && transaction.steps().stream()
            .map(Step::table)
            .anyMatch(id -> !id.equals(home.id()) && TableState.of(table(id)).isReplaced());
  }

  /// Returns whether all tables of a transaction still exist, and none has received its name by a
  /// rename or restore since the transaction was first routed.
  private boolean areCurrent(List<Step> steps, PendingOperation pending) {
    if (pending.generation < 0) {
      pending.generation = Collections.max(generations.values());
    }
    return steps.stream()
        .allMatch(
            step -> generations.getOrDefault(step.table(), Long.MAX_VALUE) <= pending.generation);
  }

  /// Redirects a write to the table that replaced its ordered table in a migration. A retry is safe
  /// there, because the new table has inherited the outcomes of earlier attempts. Returns null for
  /// any other operation.
  PendingOperation.@Nullable Spec afterReplacement(PendingOperation pending) {
    PendingOperation.Where where = pending.where;
    TableView table = where == null ? null : tables.get(where.table());
    if (where == null
        || table == null
        || !(pending.operation instanceof Operation.Write write)
        || needsLookup(pending)
        || !where.id().equals(TableState.of(table.table()).predecessor())) {
      return null;
    }
    SessionView session = pending.terms.session();
    if (session != null) {
      session.sawTable(table.table());
    }
    try {
      Bytes encodedKey = table.encodedKey(Key.fromEncodedKey(where.order(), where.encodedKey()));
      return pending.spec(write.at(encodedKey), table.where(encodedKey));
    } catch (MalformedException unused) {
      return null;
    }
  }

  PartitionRoute catalogRoute() {
    return catalogRoute;
  }

  @Nullable
  public RequestChannel nodeOrNull(NodeId id) {
    return nodes.get(id);
  }

  /// Returns the channels of all members, in catalog order.
  public List<RequestChannel> members() {
    return reachable(catalog.members().stream().map(Member::id).toList());
  }

  /// Returns the channels of the given nodes that are still members. If none is, it returns all
  /// members, any of which can supply a newer catalog.
  private List<RequestChannel> reachable(List<NodeId> ids) {
    List<RequestChannel> peers = new ArrayList<>(ids.size());
    for (NodeId id : ids) {
      RequestChannel peer = nodes.get(id);
      if (peer != null) {
        peers.add(peer);
      }
    }
    return peers.isEmpty() ? List.copyOf(nodes.values()) : peers;
  }
}
