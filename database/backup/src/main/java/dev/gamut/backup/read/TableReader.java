package dev.gamut.backup.read;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.ClusterClient;
import dev.gamut.base.Bytes;
import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Table;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads tables for a backup, an export or a report. It returns everything that is reachable, and
/// [#missing] lists whatever may keep an acknowledged write out of the result.
///
/// Consensus, single-leader and local tables are read from one snapshot. Leaderless and
/// multi-leader tables are merged from their replicas, page by page. After [#open], parts may be
/// read concurrently.
public final class TableReader implements AutoCloseable {
  private static final Release FIRST_RELEASE = Release.of(0, 4, 0);

  /// Nodes that have just started need several attempts.
  private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final int RETRIES_MAX = 10;
  private static final int RETRIES_OF_BUSY_MAX = 600;

  /// A view that waits for its turn is read this often, or its node would close it.
  private static final long TOUCH_SECONDS = 60;

  static final int PAGE_COUNT = 1_000;
  static final int PAGE_BYTES = 1 << 20;
  static final long PAUSE_MILLIS = 500;
  public static final String DROPPED = "it was dropped or renamed while it was being read";

  private final ClusterClient client;
  private final long timeoutNanos;
  private final long begun = System.currentTimeMillis();
  private final Omissions omissions = new Omissions();
  private final ScheduledExecutorService touching = Executors.newSingleThreadScheduledExecutor();
  private List<Reply.PartitionView> views = List.of();
  private @Nullable Catalog catalog;
  private boolean supportsTracking;

  /// Null if some node is too old to be read replica by replica.
  private @Nullable ReplicaScans replicas;

  /// A part cannot be read to its end, because its node restarted, its replica moved, or its table
  /// was converted. A new [TableReader] can read it.
  public static final class ViewLostException extends IOException {
    private static final long serialVersionUID = 1;

    public ViewLostException(String message) {
      super(message);
    }
  }

  /// A range of a table. The parts of a table are in the order of its keys.
  public interface Part {
    void read(Consumer<Reply.Row> each) throws IOException, InterruptedException;

    /// Returns what identifies the items of this part, or null if nothing does.
    default @Nullable Contents contents() {
      return null;
    }
  }

  /// A client that can read leaderless and multi-leader tables from nodes of release 0.4.0.
  public interface EarlierRelease {
    Part scan(Table table, Omissions omissions);
  }

  /// The items of a partition in a snapshot.
  ///
  /// @param state equal for two parts only if their stored items are the same
  /// @param millis the time by which expired items are omitted
  public record Contents(String state, long millis) {}

  public TableReader(ClusterClient client) {
    this.client = client;
    this.timeoutNanos = client.timeoutNanos();
  }

  /// Returns the tables of a full backup: locks end with their holders, and indexes are rebuilt.
  public static List<Table> all(Catalog catalog) {
    return catalog.userTables();
  }

  /// Returns the fencing tokens that a table has accepted so far.
  ///
  /// @throws BackupException if a partition is unavailable
  public static FencingTokens fences(ClusterClient client, String name)
      throws InterruptedException {
    try (TableReader reader = new TableReader(client)) {
      reader.openNamed(List.of(name));
      Table table = reader.table(name);
      if (table == null || table.spec().strategy().hasQuorums()) {
        return FencingTokens.NONE;
      }
      if (reader.viewsOf(table).size() < table.partitions().size()) {
        throw BackupException.unavailable(
            "the fencing tokens cannot be read: " + String.join("; ", reader.missing()),
            "Start the nodes that are down, and try again.");
      }
      return reader.fences(table);
    }
  }

  /// Takes the snapshot of the tables that now have these names. Call it once.
  public void open(Collection<Table> tables) throws InterruptedException {
    openNamed(tables.stream().map(Table::name).toList());
  }

  /// Takes the snapshot of the named tables, or with null of [#all] tables.
  void openNamed(@Nullable List<String> names) throws InterruptedException {
    List<Reply.MemberStatus> members = client.members();
    if (selected(client.catalog(), names).stream()
        .anyMatch(table -> table.spec().strategy().ordersWrites())) {
      requireSnapshots(members);
    }
    long cut = new SecureRandom().nextLong() | 1;
    Call open = new BackupCall.OpenViews(names, cut, Math.max(timeoutNanos, OPEN_NANOS));
    Reply.Views opened = client.ask(open, Reply.Views.class);
    views = opened.views();
    catalog = opened.catalog();
    opened.gaps().forEach(gap -> omissions.add(gap.table().name(), gap.partition(), gap.reason()));
    for (String name : names == null ? List.<String>of() : names) {
      if (table(name) == null) {
        omissions.add(name, null, DROPPED);
      }
    }
    if (allSupport(members, Operation.ScanReplica.NUMBER)) {
      replicas = new ReplicaScans(client, members, omissions);
    }
    supportsTracking = allSupport(members, BackupChange.NUMBER);
    noteFailovers(selected(opened.catalog(), names));
    var _ =
        touching.scheduleWithFixedDelay(
            this::touch, TOUCH_SECONDS, TOUCH_SECONDS, TimeUnit.SECONDS);
  }

  private static void requireSnapshots(List<Reply.MemberStatus> members) {
    for (Reply.MemberStatus each : members) {
      NodeStatus status = each.status();
      Release release = status == null ? Release.CURRENT : status.release();
      if (release == null || release.compareTo(FIRST_RELEASE) < 0) {
        throw BackupException.refused(
            each.member().id()
                + " runs an earlier release, which has no snapshots of consensus,"
                + " single-leader and local tables",
            "Upgrade all nodes to " + FIRST_RELEASE + " first.");
      }
    }
  }

  private static boolean allSupport(List<Reply.MemberStatus> members, int operation) {
    return members.stream()
        .map(Reply.MemberStatus::status)
        .allMatch(status -> status == null || status.supports(operation));
  }

  /// Returns the named user tables that exist, or with null all of them.
  static List<Table> selected(Catalog catalog, @Nullable List<String> names) {
    return names == null
        ? all(catalog)
        : names.stream().map(catalog::table).filter(Objects::nonNull).toList();
  }

  /// With asynchronous replication, a failed leader may have writes that no other replica has.
  private void noteFailovers(List<Table> tables) throws InterruptedException {
    List<Reply.MemberStatus> members =
        tables.stream().anyMatch(Snapshots::isAsynchronous) ? client.members() : List.of();
    for (Table table : tables) {
      Snapshots.failovers(table, members)
          .forEach(reason -> omissions.add(table.name(), null, reason));
    }
  }

  /// Returns the tracked changes of a table since earlier positions, or null if a node is too old
  /// to track changes.
  @Nullable Captured changes(Table table, Map<String, Bytes> positions, ChangeCapture.Sink sink)
      throws IOException, InterruptedException {
    ReplicaScans scans = replicas;
    if (!supportsTracking || scans == null) {
      return null;
    }
    return new ChangeCapture(
            scans.clientFor(table), viewsOf(table), scans.down(), ChangeCapture.PAGE_COUNT, sink)
        .read(List.of(table), _ -> positions)
        .get(table.id());
  }

  /// Returns the catalog as of the snapshot.
  Catalog catalog() {
    return requireNonNull(catalog, "not opened");
  }

  /// Returns the table that is read under this name, or null if it was dropped before the snapshot.
  public @Nullable Table table(String name) {
    return catalog().table(name);
  }

  /// Returns the time of the snapshot, in milliseconds since 1970.
  public long cutMillis() {
    return views.stream().mapToLong(view -> view.opened().millis()).max().orElse(begun);
  }

  /// Returns what is missing from the parts that were read so far, with the names of the tables.
  public List<String> missing() {
    return omissions.tables().stream()
        .flatMap(name -> missing(name).stream().map(reason -> "table " + name + ": " + reason))
        .toList();
  }

  /// Returns what is missing from one table.
  List<String> missing(String table) {
    return omissions.of(table);
  }

  /// Returns the names of the tables from which something is missing.
  List<String> incomplete() {
    return omissions.tables();
  }

  /// Returns the fencing tokens of the partitions in the snapshot. Release 0.4.0 reports none.
  FencingTokens fences(Table table) {
    return Snapshots.fences(table, views);
  }

  private List<Reply.PartitionView> viewsOf(Table table) {
    return views.stream().filter(view -> view.table().id().equals(table.id())).toList();
  }

  /// Returns the readable parts of the table that had this one's name at the snapshot.
  public List<Part> parts(Table named) {
    Table table = table(named.name());
    if (table == null) {
      return List.of();
    }
    if (table.spec().strategy().ordersWrites()) {
      return viewsOf(table).stream().<Part>map(ViewPart::new).toList();
    }
    ReplicaScans scans = replicas;
    if (scans == null) {
      if (client instanceof EarlierRelease earlier) {
        return List.of(earlier.scan(table, omissions));
      }
      throw BackupException.refused("a node runs an earlier release", "Upgrade all nodes first.");
    }
    return table.partitions().stream()
        .<Part>map(partition -> each -> scans.read(table, partition, each))
        .toList();
  }

  private final class ViewPart implements Part {
    private final Reply.PartitionView view;

    ViewPart(Reply.PartitionView view) {
      this.view = view;
    }

    @Override
    public @Nullable Contents contents() {
      Result.ViewDetails details = view.opened().details();
      return details == null
          ? null
          : new Contents(
              Text.format("%d-%x", view.partition().value(), details.state()),
              view.opened().millis());
    }

    @Override
    public void read(Consumer<Reply.Row> each) throws IOException, InterruptedException {
      Bytes from = Bytes.EMPTY;
      int failures = 0;
      while (from != null) {
        Reply reply = client.ask(page(view, from, PAGE_COUNT));
        if (reply instanceof Reply.Page page) {
          failures = 0;
          page.rows().forEach(each);
          from = page.resume();
        } else if (++failures <= retries(reply)) {
          Thread.sleep(PAUSE_MILLIS);
        } else if (isDropped(client.catalog(), view.table())) {
          omissions.add(view.table().name(), null, DROPPED);
          return;
        } else {
          throw new ViewLostException(
              Text.format(
                  "%s of table %s: %s", view.partition(), view.table().name(), describe(reply)));
        }
      }
    }
  }

  /// Returns how often a read that has failed in this way is worth retrying.
  ///
  /// @throws BackupException if the user may not read the table
  static int retries(Reply reply) {
    if (!(reply instanceof Reply.Failed(Failure failure))) {
      return 0;
    }
    return switch (failure.reason()) {
      case FORBIDDEN, CLOSED -> throw BackupException.of(reply);
      case OVERLOADED -> RETRIES_OF_BUSY_MAX;
      case UNAVAILABLE -> RETRIES_MAX;
      default -> 0;
    };
  }

  static String describe(Reply reply) {
    return reply instanceof Reply.Failed(Failure failure) ? failure.message() : reply.toString();
  }

  /// Returns whether a table is gone, and no other has taken its name.
  static boolean isDropped(Catalog now, Table table) {
    return now.table(table.id()) == null && now.table(table.name()) == null;
  }

  private void touch() {
    for (Reply.PartitionView view : views) {
      var _ = client.submit(page(view, Bytes.EMPTY, 1));
    }
  }

  private Call page(Reply.PartitionView view, Bytes from, int count) {
    return new BackupCall.ReadView(view, from, count, PAGE_BYTES, timeoutNanos);
  }

  @Override
  public void close() {
    touching.shutdownNow();
    var _ = client.submit(new BackupCall.CloseViews(views, timeoutNanos));
    touching.close();
    if (replicas != null) {
      replicas.close();
    }
  }
}
