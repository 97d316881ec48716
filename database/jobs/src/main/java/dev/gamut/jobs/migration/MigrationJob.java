package dev.gamut.jobs.migration;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.jobs.lease.Backfill;
import dev.gamut.jobs.lease.BackfillPageSource;
import dev.gamut.jobs.lease.BackfillProgress;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.lease.JobTableReader;
import dev.gamut.jobs.migration.MigrationRequestFanOut.Answer;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Cutover;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.LossReports;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.LossSummary;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.RequestRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs an online migration under one lease: it copies all items to the target table, follows the
/// source's change feed, and starts a [CutoverRun] when the target is close behind.
///
/// Items retain their versions, and the last change of each item determines its state.
final class MigrationJob implements Backfill.Target {
  /// Exceeds the retention of a conflict log.
  private static final long WATCH_MILLIS = 25 * 3_600_000L;

  /// Exceeds the retention of a loss report.
  private static final long LOSS_WATCH_MILLIS = 31 * 24 * 3_600_000L;

  private static final int PAGE_COUNT = 1_000;
  private static final int PAGE_SIZE = 256 << 10;
  private static final int COMPLETE_PERMILLE = 1_000;

  /// A page with this many changes shows that the target is behind; see [MigrationBacklog] for
  /// others.
  private static final int CLOSE_COUNT = 500;

  /// Short: a question that a node still holds when the keys are locked keeps callers waiting.
  private static final long WAIT_NANOS = 80_000_000;

  private static final Limit CHECKPOINT_NANOS =
      new Limit("jobs.checkpoint-nanos", 1_000_000_000, 0, 100_000_000);

  /// After an attempt that failed; twice as long after each further one, up to the greatest.
  private static final long RETRY_NANOS = 500_000_000;

  private static final long RETRY_NANOS_MAX = 30_000_000_000L;

  /// After a [CutoverPreparation] found that an attempt could not succeed.
  private static final long PROBE_NANOS = 1_000_000_000;

  final MigrationWorker worker;
  final JobLease lease;
  final JobTableReader reader;
  final MigrationWriter writer;
  private final MigrationBacklog backlog;
  private final MigrationTargetIndexes targetIndexes;
  private final MigrationLeftoverValues leftOver;
  private final ItemConversion conversion;

  /// The copied items for which [ItemConversion#dependsOnExpiration] holds.
  private final Map<Key, Item> expiring = new LinkedHashMap<>();

  private BackfillProgress progress = BackfillProgress.begin(0, 0, ChangePosition.NOW);

  /// The stored position, from which the next worker would resume.
  private ChangePosition checkpoint = ChangePosition.NOW;

  private long savedNanos;
  private long retryNanos = RETRY_NANOS;
  private long notBeforeNanos;

  /// As of the last [#readCatalog].
  private List<Member> members = List.of();

  private ClusterVersion clusterVersion = ClusterVersion.V0_5;

  final FenceTransfer fences = new FenceTransfer(this);

  /// How long the table, or one that it has replaced, may list conflicts or lost writes.
  private long watchMillis;

  /// The result of the [CutoverPreparation] for the next attempt; null if there is none yet.
  private @Nullable Map<PartitionId, Long> transferred;

  /// Whether the table has [RedisItems#PENDING], as of the changes that the target has.
  private boolean hasPendingCommit;

  MigrationJob(MigrationWorker worker, JobLease lease) {
    this.worker = worker;
    this.lease = lease;
    this.reader =
        new JobTableReader(lease, worker.boundTo(worker.source), worker.source, this::restart);
    this.backlog = new MigrationBacklog(lease, reader);
    this.targetIndexes = new MigrationTargetIndexes(worker, lease);
    this.writer = new MigrationWriter(lease);
    this.leftOver = new MigrationLeftoverValues(lease, writer, worker.leftOver);
    this.conversion = new ItemConversion(worker.source.spec(), worker.target.spec());
    this.notBeforeNanos = lease.context().nowNanos();
    this.savedNanos = notBeforeNanos - CHECKPOINT_NANOS.production();
  }

  void begin() {
    awaitNoCutover(
        () ->
            leftOver.load(
                () ->
                    writer.note(
                        worker.target, MigrationRequest.Figures.NONE, Bytes.EMPTY, this::resume)));
  }

  /// Responds with the catalog and the table in it, as long as this is its copy.
  void readCatalog(BiConsumer<Catalog, Table> done) {
    lease.ask(
        lease.context().client(),
        new Call.GetCatalog(JobLease.TIMEOUT_NANOS),
        reply -> {
          Catalog catalog = reply instanceof Reply.CatalogIs(Catalog found) ? found : null;
          Table now = catalog == null ? null : catalog.table(worker.source.id());
          if (catalog == null
              || now == null
              || !worker.target.id().equals(TableState.of(now).target())) {
            // It has the place, or was cancelled.
            lease.end();
          } else {
            members = catalog.members();
            clusterVersion = catalog.clusterVersion();
            fences.follow(clusterVersion, now);
            LossReports.sources(catalog, now).stream()
                .filter(each -> TableState.of(each).isReplaced())
                .forEach(this::watchFor);
            done.accept(catalog, now);
          }
        });
  }

  /// Goes on once the catalog says that the table has its place, and nobody tries to change that.
  private void awaitNoCutover(Runnable then) {
    readCatalog(
        (catalog, table) -> {
          if (TableState.of(table).isCuttingOver()) {
            lease.pause(() -> awaitNoCutover(then));
          } else {
            writer.knows(catalog);
            then.run();
          }
        });
  }

  /// @param noted how far earlier lease holders have come; empty when none has written anything
  private void resume(Bytes noted) {
    Backfill backfill = new Backfill(lease, reader, pages(), this);
    if (noted.isEmpty()) {
      // Its number says when it began.
      backfill.begin(lease.context().nowMillis());
      return;
    }
    try {
      BackfillProgress found = BackfillProgress.of(noted);
      progress = found;
      checkpoint = found.position();
      if (found.permille() == COMPLETE_PERMILLE) {
        reader.readFrom(found.position());
        finished(found);
      } else {
        backfill.resume(found);
      }
    } catch (MalformedException _) {
      restart();
    }
  }

  /// A migration that release 0.4.0 started stays sequential, because a worker of release 0.5.0
  /// resumes it that way.
  Backfill.Pages pages() {
    return TableIdentity.recorded(worker.target.spec()) == null
        ? BackfillPageSource.sequential(worker.source, this::page)
        : BackfillPageSource.parallel(worker.source, this::page);
  }

  private void page(@Nullable Bytes resume, Consumer<Reply.Page> done) {
    Bytes from = resume == null ? Bytes.EMPTY : resume;
    if (leftOver.keyCount() > ItemConversion.LEFT_OVER_COUNT_MAX) {
      lease.pause(() -> done.accept(new Reply.Page(List.of(), from)));
    } else {
      reader.storedPage(PAGE_COUNT, PAGE_SIZE, from, done);
    }
  }

  /// What the target has cannot be trusted: another one begins.
  void restart() {
    change(MigrationStep.RESTART, worker.target.id().value(), lease::end);
  }

  void change(MigrationStep step, long attempt, Runnable then) {
    CatalogChange change = new CatalogChange.AdvanceMigration(worker.source.id(), step, attempt);
    lease.ask(
        lease.context().client(), new Call.Change(change, JobLease.TIMEOUT_NANOS), _ -> then.run());
  }

  @Override
  public void started(BackfillProgress first, Runnable then) {
    progress = first;
    saveProgressNow(then);
  }

  @Override
  public void write(List<Reply.Row> page, Runnable then) {
    Map<Key, @Nullable Item> items = new LinkedHashMap<>();
    page.forEach(row -> items.put(row.key(), row.item()));
    adopt(items, then);
  }

  @Override
  public void follow(List<TableChange> changes, Runnable then) {
    Map<Key, @Nullable Item> items = new LinkedHashMap<>();
    changes.forEach(change -> items.put(change.key(), change.after()));
    if (items.containsKey(RedisItems.PENDING)) {
      hasPendingCommit = items.get(RedisItems.PENDING) != null;
    }
    HiddenSiblingReader hidden = new HiddenSiblingReader(lease, reader, worker.source.spec());
    rewindCheckpoint(changes, () -> hidden.addTo(items, () -> adopt(items, then)));
  }

  /// Must complete before the target gets anything from a replica that is behind the checkpoint.
  private void rewindCheckpoint(List<TableChange> changes, Runnable then) {
    ChangePosition rewound = checkpoint;
    for (TableChange change : changes) {
      rewound = MigrationCheckpoints.rewind(rewound, change.partition(), change.next());
    }
    // The next page of items comes from the same replica, even if it had no changes.
    for (Map.Entry<PartitionId, Bytes> read : reader.position().partitions().entrySet()) {
      rewound = MigrationCheckpoints.rewind(rewound, read.getKey(), read.getValue());
    }
    if (rewound.equals(checkpoint)) {
      then.run();
    } else {
      progress = progress.at(rewound, progress.knownMillis());
      saveProgressNow(then);
    }
  }

  /// @param shown what keys of the table hold now; null for nothing
  private void adopt(Map<Key, @Nullable Item> shown, Runnable then) {
    Map<Key, @Nullable Item> items = new LinkedHashMap<>();
    Map<Key, List<Item.Sibling>> others = new LinkedHashMap<>();
    long millis = lease.context().nowMillis();
    shown.forEach(
        (key, item) -> {
          ItemConversion.Converted converted = conversion.of(item, millis);
          items.put(key, converted.item());
          others.put(key, converted.leftOver());
          if (item != null && conversion.dependsOnExpiration(item, millis)) {
            expiring.put(key, item);
          } else {
            expiring.remove(key);
          }
        });
    leftOver.keep(others, () -> writer.adopt(worker.target, items, then));
  }

  /// Converts the items again in which a value has expired. Called while the source is locked.
  void applyExpirations(Runnable then) {
    long millis = lease.context().nowMillis();
    Map<Key, @Nullable Item> due = new LinkedHashMap<>(expiring);
    due.values().removeIf(item -> item == null || item.at(millis).equals(item));
    adopt(due, then);
  }

  @Override
  public void saveProgress(BackfillProgress next, Runnable then) {
    progress = next;
    if (!CHECKPOINT_NANOS.isReachedBy(lease.context().nowNanos() - savedNanos)) {
      then.run();
    } else {
      saveProgressNow(then);
    }
  }

  private void saveProgressNow(Runnable then) {
    savedNanos = lease.context().nowNanos();
    checkpoint = progress.position();
    int permille = progress.permille();
    long seconds = Math.max(0, lease.context().nowMillis() - progress.build()) / 1_000;
    long left = permille == 0 ? 0 : seconds * (COMPLETE_PERMILLE - permille) / permille;
    var figures =
        new MigrationRequest.Figures(progress.documents(), permille, leftOver.keyCount(), left);
    // The next worker can find the expiring items only by reading the table again.
    BackfillProgress resumable =
        expiring.isEmpty()
            ? progress
            : BackfillProgress.begin(progress.build(), progress.knownMillis(), checkpoint);
    writer.note(worker.target, figures, resumable.encode(), _ -> then.run());
  }

  @Override
  public void finished(BackfillProgress last) {
    progress = last.with(0, COMPLETE_PERMILLE, null, List.of());
    saveProgressNow(() -> findPendingCommit(this::follow));
  }

  private boolean removesRedisExecutor() {
    return RequestRules.onePartition(worker.source.spec()) == null
        && RequestRules.onePartition(worker.target.spec()) != null;
  }

  /// The read is at least as new as the change feed's position, so later changes correct it.
  private void findPendingCommit(Runnable then) {
    if (!removesRedisExecutor()) {
      then.run();
      return;
    }
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, JobLease.TIMEOUT_NANOS);
    lease.ask(
        worker.boundTo(worker.source),
        new Call.Get(worker.source.name(), RedisItems.PENDING, terms),
        reply -> {
          if (reply instanceof Reply.Read(Item item, _)) {
            hasPendingCommit = item != null;
            then.run();
          } else {
            lease.end();
          }
        });
  }

  /// Returns whether a cutover would leave a Redis commit half applied permanently.
  boolean wouldTearRedisCommit() {
    return hasPendingCommit && removesRedisExecutor();
  }

  /// Keeps the target as new as the table, until it takes its place.
  private void follow() {
    reader.next(
        WAIT_NANOS,
        found ->
            follow(
                found.changes(),
                () -> {
                  progress = progress.at(found.position(), progress.knownMillis());
                  boolean mayBeClose =
                      found.changes().size() < CLOSE_COUNT
                          && lease.context().nowNanos() >= notBeforeNanos;
                  Runnable behind = () -> saveProgress(progress, this::follow);
                  if (mayBeClose) {
                    backlog.check(found, () -> readCatalog(this::cutOverIfReady), behind);
                  } else {
                    behind.run();
                  }
                }));
  }

  private void cutOverIfReady(Catalog catalog, Table table) {
    if (!mayCutOver(table) || TableState.of(table).isUnlocking()) {
      later(RETRY_NANOS);
    } else if (transferred == null) {
      targetIndexes.check(
          catalog.indexTables(worker.target), () -> attempt(table), () -> later(RETRY_NANOS));
    } else {
      // Waiting for the indexes again would discard every slow preparation.
      attempt(table);
    }
  }

  /// The target catches up again between the preparation and the attempt.
  private void attempt(Table table) {
    Cutover cutover = Cutover.of(table.spec());
    Map<PartitionId, Long> indexes = cutover == null ? Map.of() : transferred;
    transferred = null;
    if (indexes != null) {
      new CutoverRun(this, indexes).begin();
    } else if (cutover != null) {
      new CutoverPreparation(this, table, cutover, this::prepared, () -> later(PROBE_NANOS))
          .begin();
    }
  }

  private void prepared(Map<PartitionId, Long> indexes) {
    transferred = indexes;
    follow();
  }

  /// Continues unless a former leader has yet to report, after the catalog has recorded how long
  /// the table's loss reports must be kept.
  ///
  /// @param answers to [MigrationRequest.ReadLosses]
  void checkLosses(Cutover cutover, List<Answer> answers, Runnable then, Runnable otherwise) {
    List<LossSummary> losses = answers.stream().map(Answer::losses).toList();
    long keepMillis = losses.stream().mapToLong(LossSummary::keepMillis).max().orElse(0);
    if (keepMillis > 0) {
      watchFor(worker.source);
    }
    boolean isAwaited =
        losses.stream()
            .flatMap(each -> each.unreported().stream())
            .anyMatch(node -> members.stream().anyMatch(each -> LossReports.canReport(each, node)));
    if (isAwaited && !cutover.acceptsLoss()) {
      otherwise.run();
    } else if (keepMillis > cutover.keepReportsMillis()) {
      change(MigrationStep.KEEP_REPORTS, keepMillis, then);
    } else {
      then.run();
    }
  }

  /// Whether nothing is known that an attempt would have to wait for.
  boolean mayCutOver(Table table) {
    return (!hasLeftOver() || TableState.of(table).takesLatest())
        && table.partitions().stream().noneMatch(TableCopy::isChangingReplicas);
  }

  /// Returns the keys whose last change in the table's feed may differ from their state in the
  /// copy.
  List<Key> keysToAnnounce() {
    boolean hasFeed = TableCopy.forNew(worker.target.spec()).changesMillis() > 0;
    return hasFeed && clusterVersion.isAtLeast(ClusterVersion.V0_6)
        ? Stream.concat(leftOver.keys().stream(), expiring.keySet().stream()).distinct().toList()
        : List.of();
  }

  private void watchFor(Table source) {
    boolean isOrdered = source.spec().strategy().ordersWrites();
    watchMillis = Math.max(watchMillis, isOrdered ? LOSS_WATCH_MILLIS : WATCH_MILLIS);
  }

  /// Returns until when the target records removed writes, for restores of lost values.
  long watchUntilMillis(HybridTime locked) {
    return watchMillis > 0 && clusterVersion.isAtLeast(ClusterVersion.V0_6)
        ? locked.millis() + watchMillis
        : 0;
  }

  boolean hasLeftOver() {
    return leftOver.keyCount() > 0;
  }

  private void later(long pauseNanos) {
    transferred = null;
    notBeforeNanos = lease.context().nowNanos() + pauseNanos;
    saveProgress(progress, this::follow);
  }

  /// An attempt to switch has failed: the table has its place still.
  void failed() {
    notBeforeNanos = lease.context().nowNanos() + retryNanos;
    retryNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
    awaitNoCutover(this::follow);
  }
}
