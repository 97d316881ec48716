package dev.gamut.client.snapshot;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.LossRanges;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.model.Catalog;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes a snapshot of tables and reads it: the implementation of `Gamut.snapshot`, backups,
/// exports and SQL. It returns everything that is reachable, and [#missing] lists whatever may keep
/// an acknowledged write out of the result.
///
/// Consensus, single-leader and local tables are read from one snapshot. Leaderless and
/// multi-leader tables are merged from their replicas, page by page. After [#open], parts may be
/// read concurrently.
public final class ClusterSnapshot implements AutoCloseable {

  /// Nodes that have just started need several attempts.
  public static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final int RETRIES_MAX = 10;
  private static final int RETRIES_OF_BUSY_MAX = 600;

  /// A view that waits for its turn is read this often, or its node would close it.
  private static final long TOUCH_SECONDS = 60;

  static final long PAUSE_MILLIS = 500;
  public static final String DROPPED = "it was dropped or renamed while it was being read";

  private final ClusterClient client;
  private final boolean isBackup;
  private final long timeoutNanos;
  private final long begun;
  private final SnapshotOmissions omissions = new SnapshotOmissions();
  private final ScheduledExecutorService touching =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofVirtual().name("gamut-snapshot-lease").factory());
  private List<Reply.PartitionView> views = List.of();
  private @Nullable Catalog catalog;

  private @Nullable MergedReplicaScans replicas;

  /// A part cannot be read to its end, because its nodes restarted, or its leaderless table was
  /// migrated. A new [ClusterSnapshot] can read it.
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

  /// The items of a partition in a snapshot.
  ///
  /// @param state equal for two parts only if their stored items are the same
  /// @param millis the time by which expired items are omitted
  public record Contents(String state, long millis) {}

  public ClusterSnapshot(ClusterClient client) {
    this(client, false);
  }

  private ClusterSnapshot(ClusterClient client, boolean isBackup) {
    this.isBackup = isBackup;
    this.client = client;
    this.begun = client.currentMillis();
    this.timeoutNanos = client.timeoutNanos();
  }

  /// Returns a snapshot that can be taken even if other snapshots have reached a partition's limit.
  /// Its items include what a restore needs; see [BackupCall.ScanReplicas#isForRestore].
  public static ClusterSnapshot forBackup(ClusterClient client) {
    return new ClusterSnapshot(client, true);
  }

  /// Returns the tables of a full backup: locks end with their holders, and indexes are rebuilt.
  public static List<Table> all(Catalog catalog) {
    return catalog.userTables();
  }

  /// Takes the snapshot of the tables that now have these names. Call it once.
  public void open(Collection<Table> tables) throws InterruptedException {
    openNamed(tables.stream().map(Table::name).toList());
  }

  /// Takes the snapshot of the named tables, or with null of [#all] tables.
  public void openNamed(@Nullable List<String> names) throws InterruptedException {
    openCurrent(names, Math.max(timeoutNanos, OPEN_NANOS));
  }

  /// Takes the snapshot like [#openNamed], within the given time.
  public void openCurrent(@Nullable List<String> names, long openNanos)
      throws InterruptedException {
    List<Reply.MemberStatus> members = client.responsiveMembers();
    requireSupported(members);
    long snapshotId = client.randomId() | 1;
    Reply reply = client.ask(new BackupCall.OpenViews(names, snapshotId, isBackup, openNanos));
    if (!(reply instanceof Reply.Views opened)) {
      throw client.failure(reply);
    }
    views = opened.views();
    catalog = opened.catalog();
    opened.gaps().forEach(gap -> omissions.add(gap.table().name(), gap.partition(), gap.reason()));
    for (String name : names == null ? List.<String>of() : names) {
      if (table(name) == null) {
        omissions.add(name, null, DROPPED);
      }
    }
    // An incremental backup does not ask a node again that was down at the start.
    if (isBackup && MergedReplicaScans.needsOthers(selected(opened.catalog(), names), members)) {
      members = client.members();
    }
    replicas = new MergedReplicaScans(client, members, omissions, isBackup);
    var unused =
        touching.scheduleWithFixedDelay(
            this::touch, TOUCH_SECONDS, TOUCH_SECONDS, TimeUnit.SECONDS);
  }

  private void requireSupported(List<Reply.MemberStatus> members) {
    for (Reply.MemberStatus each : members) {
      NodeStatus status = each.status();
      if (status != null && !status.supports(Operation.LAST_NUMBER_OF_0_5)) {
        throw client.unsupported(
            each.member().id() + " runs a release before 0.5.0", "Upgrade all nodes first.");
      }
    }
  }

  /// Returns the named user tables that exist, or with null all of them.
  public static List<Table> selected(Catalog catalog, @Nullable List<String> names) {
    return names == null
        ? all(catalog)
        : names.stream().map(catalog::table).filter(Objects::nonNull).toList();
  }

  /// Returns whether a failed leader of a table can have writes that no other replica has.
  public static boolean isAsynchronous(Table table) {
    return table.spec().strategy() == StrategyKind.SINGLE_LEADER
        && table.spec().acknowledgement().canLose();
  }

  /// Returns the acknowledged writes of a table that may be only on a former leader.
  public static List<String> failovers(Table table, List<Reply.MemberStatus> members) {
    return isAsynchronous(table)
        ? LossRanges.byNode(table, members).stream()
            .filter(range -> !range.isGone())
            .map(LossRanges::text)
            .toList()
        : List.of();
  }

  /// Returns the reader of leaderless and multi-leader tables.
  public MergedReplicaScans replicas() {
    return requireNonNull(replicas, "not opened");
  }

  /// Returns the catalog as of the snapshot.
  public Catalog catalog() {
    return requireNonNull(catalog, "not opened");
  }

  /// Returns the table that is read under this name, or null if it was dropped before the snapshot.
  public @Nullable Table table(String name) {
    return catalog().table(name);
  }

  /// Returns the time of the snapshot, in milliseconds since 1970.
  public long snapshotMillis() {
    return views.stream().mapToLong(view -> view.opened().millis()).max().orElse(begun);
  }

  /// Returns what is missing from the parts that were read so far, with the names of the tables.
  public List<String> missing() {
    return omissions.tables().stream()
        .flatMap(name -> missing(name).stream().map(reason -> "table " + name + ": " + reason))
        .toList();
  }

  /// Returns what is missing from one table.
  public List<String> missing(String table) {
    return omissions.of(table);
  }

  /// Returns the names of the tables from which something is missing.
  public List<String> incomplete() {
    return omissions.tables();
  }

  /// Returns the open views of a table, in the order of its partitions.
  public List<Reply.PartitionView> viewsOf(Table table) {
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
    MergedReplicaScans scans = replicas();
    return table.partitions().stream()
        .<Part>map(
            partition -> each -> scans.pages(table, partition, partition.from()).forEach(each))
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
      Table table = view.table();
      new SnapshotViewPager(
              client, omissions, table.name(), table.id(), ViewAddress.of(view), Bytes.EMPTY)
          .forEach(each);
    }
  }

  /// Reads from a view, and retries after transient failures.
  public Reply readView(BackupCall read) throws InterruptedException {
    Reply reply = client.ask(read);
    for (int failures = 1; failures <= retries(client, reply); failures++) {
      client.sleep(PAUSE_MILLIS);
      reply = client.ask(read);
    }
    return reply;
  }

  /// Returns how often a read that has failed in this way is worth retrying.
  ///
  /// @throws RuntimeException see [ClusterClient#failure], if the user may not read the table
  static int retries(ClusterClient client, Reply reply) {
    if (!(reply instanceof Reply.Failed(Failure failure))) {
      return 0;
    }
    return switch (failure.reason()) {
      case FORBIDDEN, CLOSED, CLUSTER_REPLACED -> throw client.failure(reply);
      case OVERLOADED -> RETRIES_OF_BUSY_MAX;
      case UNAVAILABLE -> RETRIES_MAX;
      default -> 0;
    };
  }

  /// Reports a forbidden read as a lost snapshot if a restore has moved the table to another name,
  /// on which the user need not have a privilege.
  static void checkReplaced(ClusterClient client, Reply reply, String name, TableId id)
      throws ViewLostException, InterruptedException {
    if (reply instanceof Reply.Failed(Failure why) && why.reason() == Failure.Reason.FORBIDDEN) {
      Catalog now = client.catalog();
      Table read = now.table(id);
      if (read != null
          && now.isInPlace(read)
          && !read.name().equals(name)
          && now.table(name) != null) {
        throw new ViewLostException("table " + name + " was replaced");
      }
    }
  }

  public static String describe(Reply reply) {
    return reply instanceof Reply.Failed(Failure failure) ? failure.message() : reply.toString();
  }

  private void touch() {
    for (Reply.PartitionView view : views) {
      for (ViewAddress replica :
          isBackup ? List.of(ViewAddress.of(view)) : ViewAddress.replicasOf(view)) {
        var unused =
            client
                .submit(new BackupCall.ReadViewAt(replica, Bytes.EMPTY, 1, 1, timeoutNanos))
                .thenAccept(this::stopIfClosed);
      }
    }
  }

  private void stopIfClosed(Reply reply) {
    if (reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.CLOSED) {
      touching.shutdown();
    }
  }

  @Override
  public void close() {
    touching.shutdownNow();
    var unused = client.submit(new BackupCall.CloseViews(views, timeoutNanos));
    touching.close();
    if (replicas != null) {
      replicas.close();
    }
  }
}
