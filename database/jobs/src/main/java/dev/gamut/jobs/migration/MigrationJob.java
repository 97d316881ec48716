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
import dev.gamut.jobs.lease.BuildProgress;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.lease.TablePages;
import dev.gamut.jobs.lease.TableReader;
import dev.gamut.jobs.migration.PartRequests.Answer;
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

/// What is done for a copy in a turn: it gets all items, then follows the changes of its table, and
/// when it is close behind, [CutoverRun] tries to give it the place.
///
/// The items come with their versions, and the last change of each counts.
final class MigrationJob implements Backfill.Target {
  /// Exceeds the retention of a conflict log.
  private static final long WATCH_MILLIS = 25 * 3_600_000L;

  /// Exceeds the retention of a loss report.
  private static final long LOSS_WATCH_MILLIS = 31 * 24 * 3_600_000L;

  private static final int PAGE_COUNT = 1_000;
  private static final int PAGE_SIZE = 256 << 10;
  private static final int WHOLE_PERMILLE = 1_000;

  /// A page with this many changes shows that the copy is behind; see [ChangeBacklog] for others.
  private static final int CLOSE_COUNT = 500;

  /// Short: a question that a node still holds when the keys are locked keeps callers waiting.
  private static final long WAIT_NANOS = 80_000_000;

  private static final Limit NOTE_NANOS =
      new Limit("jobs.checkpoint-nanos", 1_000_000_000, 0, 100_000_000);

  /// After an attempt that failed; twice as long after each further one, up to the greatest.
  private static final long RETRY_NANOS = 500_000_000;

  private static final long RETRY_NANOS_MAX = 30_000_000_000L;

  /// After a [CutoverPreparation] found that an attempt could not succeed.
  private static final long PROBE_NANOS = 1_000_000_000;

  final MigrationWorker worker;
  final JobLease turn;
  final TableReader reader;
  final MigrationWriter writer;
  private final ChangeBacklog backlog;
  private final TargetIndexes targetIndexes;
  private final LeftOverValues leftOver;
  private final ItemConversion conversion;

  /// The copied items for which [ItemConversion#dependsOnExpiration] holds.
  private final Map<Key, Item> expiring = new LinkedHashMap<>();

  private BuildProgress progress = BuildProgress.begin(0, 0, ChangePosition.NOW);

  /// The stored position, from which the next worker would resume.
  private ChangePosition checkpoint = ChangePosition.NOW;

  private long notedNanos;
  private long retryNanos = RETRY_NANOS;
  private long notBeforeNanos;

  /// As of the last [#look].
  private List<Member> members = List.of();

  private ClusterVersion clusterVersion = ClusterVersion.V0_5;

  final FenceTransfer fences = new FenceTransfer(this);

  /// How long the table, or one that it has replaced, may list conflicts or lost writes.
  private long watchMillis;

  /// The result of the [CutoverPreparation] for the next attempt; null if there is none yet.
  private @Nullable Map<PartitionId, Long> transferred;

  /// Whether the table has [RedisItems#PENDING], as of the changes that the copy has.
  private boolean hasPendingCommit;

  MigrationJob(MigrationWorker worker, JobLease turn) {
    this.worker = worker;
    this.turn = turn;
    this.reader =
        new TableReader(turn, worker.only(worker.original), worker.original, this::restart);
    this.backlog = new ChangeBacklog(turn, reader);
    this.targetIndexes = new TargetIndexes(worker, turn);
    this.writer = new MigrationWriter(turn);
    this.leftOver = new LeftOverValues(turn, writer, worker.leftOver);
    this.conversion = new ItemConversion(worker.original.spec(), worker.copy.spec());
    this.notBeforeNanos = turn.context().nowNanos();
    this.notedNanos = notBeforeNanos - NOTE_NANOS.production();
  }

  void begin() {
    whenInPlace(
        () ->
            leftOver.load(
                () ->
                    writer.note(
                        worker.copy, MigrationRequest.Figures.NONE, Bytes.EMPTY, this::goOn)));
  }

  /// Answers with the catalog and the table in it, as long as this is its copy.
  void look(BiConsumer<Catalog, Table> done) {
    turn.ask(
        turn.context().client(),
        new Call.GetCatalog(JobLease.TIMEOUT_NANOS),
        reply -> {
          Catalog catalog = reply instanceof Reply.CatalogIs(Catalog found) ? found : null;
          Table now = catalog == null ? null : catalog.table(worker.original.id());
          if (catalog == null
              || now == null
              || !worker.copy.id().equals(TableState.of(now).target())) {
            // It has the place, or was cancelled.
            turn.end();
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
  private void whenInPlace(Runnable then) {
    look(
        (catalog, table) -> {
          if (TableState.of(table).isCuttingOver()) {
            turn.pause(() -> whenInPlace(then));
          } else {
            writer.knows(catalog);
            then.run();
          }
        });
  }

  /// @param noted how far earlier turns have come; empty when none has written anything
  private void goOn(Bytes noted) {
    Backfill backfill = new Backfill(turn, reader, pages(), this);
    if (noted.isEmpty()) {
      // Its number says when it began.
      backfill.begin(turn.context().nowMillis());
      return;
    }
    try {
      BuildProgress found = BuildProgress.of(noted);
      progress = found;
      checkpoint = found.position();
      if (found.permille() == WHOLE_PERMILLE) {
        reader.readFrom(found.position());
        finished(found);
      } else {
        backfill.goOn(found);
      }
    } catch (MalformedException _) {
      restart();
    }
  }

  /// A migration that release 0.4.0 started stays sequential, because a worker of release 0.5.0
  /// resumes it that way.
  Backfill.Pages pages() {
    return TableIdentity.recorded(worker.copy.spec()) == null
        ? TablePages.sequential(worker.original, this::page)
        : TablePages.parallel(worker.original, this::page);
  }

  private void page(@Nullable Bytes resume, Consumer<Reply.Page> done) {
    Bytes from = resume == null ? Bytes.EMPTY : resume;
    if (leftOver.keyCount() > ItemConversion.LEFT_OVER_COUNT_MAX) {
      turn.pause(() -> done.accept(new Reply.Page(List.of(), from)));
    } else {
      reader.storedPage(PAGE_COUNT, PAGE_SIZE, from, done);
    }
  }

  /// What the copy has cannot be trusted: another one begins.
  void restart() {
    change(MigrationStep.RESTART, worker.copy.id().value(), turn::end);
  }

  void change(MigrationStep step, long attempt, Runnable then) {
    CatalogChange change = new CatalogChange.AdvanceMigration(worker.original.id(), step, attempt);
    turn.ask(
        turn.context().client(), new Call.Change(change, JobLease.TIMEOUT_NANOS), _ -> then.run());
  }

  @Override
  public void begun(BuildProgress first, Runnable then) {
    progress = first;
    noteNow(then);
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
    HiddenValues hidden = new HiddenValues(turn, reader, worker.original.spec());
    rewindCheckpoint(changes, () -> hidden.addTo(items, () -> adopt(items, then)));
  }

  /// Must complete before the target gets anything from a replica that is behind the checkpoint.
  private void rewindCheckpoint(List<TableChange> changes, Runnable then) {
    ChangePosition rewound = checkpoint;
    for (TableChange change : changes) {
      rewound = Checkpoints.rewind(rewound, change.partition(), change.next());
    }
    // The next page of items comes from the same replica, even if it had no changes.
    for (Map.Entry<PartitionId, Bytes> read : reader.position().partitions().entrySet()) {
      rewound = Checkpoints.rewind(rewound, read.getKey(), read.getValue());
    }
    if (rewound.equals(checkpoint)) {
      then.run();
    } else {
      progress = progress.at(rewound, progress.knownMillis());
      noteNow(then);
    }
  }

  /// @param shown what keys of the table hold now; null for nothing
  private void adopt(Map<Key, @Nullable Item> shown, Runnable then) {
    Map<Key, @Nullable Item> items = new LinkedHashMap<>();
    Map<Key, List<Item.Sibling>> others = new LinkedHashMap<>();
    long millis = turn.context().nowMillis();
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
    leftOver.keep(others, () -> writer.adopt(worker.copy, items, then));
  }

  /// Converts the items again in which a value has expired. Called while the source is locked.
  void applyExpirations(Runnable then) {
    long millis = turn.context().nowMillis();
    Map<Key, @Nullable Item> due = new LinkedHashMap<>(expiring);
    due.values().removeIf(item -> item == null || item.at(millis).equals(item));
    adopt(due, then);
  }

  @Override
  public void note(BuildProgress next, Runnable then) {
    progress = next;
    if (!NOTE_NANOS.isReachedBy(turn.context().nowNanos() - notedNanos)) {
      then.run();
    } else {
      noteNow(then);
    }
  }

  private void noteNow(Runnable then) {
    notedNanos = turn.context().nowNanos();
    checkpoint = progress.position();
    int permille = progress.permille();
    long seconds = Math.max(0, turn.context().nowMillis() - progress.build()) / 1_000;
    long left = permille == 0 ? 0 : seconds * (WHOLE_PERMILLE - permille) / permille;
    var figures =
        new MigrationRequest.Figures(progress.documents(), permille, leftOver.keyCount(), left);
    // The next worker can find the expiring items only by reading the table again.
    BuildProgress resumable =
        expiring.isEmpty()
            ? progress
            : BuildProgress.begin(progress.build(), progress.knownMillis(), checkpoint);
    writer.note(worker.copy, figures, resumable.encode(), _ -> then.run());
  }

  @Override
  public void finished(BuildProgress last) {
    progress = last.with(0, WHOLE_PERMILLE, null, List.of());
    noteNow(() -> findPendingCommit(this::follow));
  }

  private boolean removesRedisExecutor() {
    return RequestRules.onePartition(worker.original.spec()) == null
        && RequestRules.onePartition(worker.copy.spec()) != null;
  }

  /// The read is at least as new as the change feed's position, so later changes correct it.
  private void findPendingCommit(Runnable then) {
    if (!removesRedisExecutor()) {
      then.run();
      return;
    }
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, JobLease.TIMEOUT_NANOS);
    turn.ask(
        worker.only(worker.original),
        new Call.Get(worker.original.name(), RedisItems.PENDING, terms),
        reply -> {
          if (reply instanceof Reply.Read(Item item, _)) {
            hasPendingCommit = item != null;
            then.run();
          } else {
            turn.end();
          }
        });
  }

  /// Returns whether a cutover would leave a Redis commit half applied permanently.
  boolean wouldTearRedisCommit() {
    return hasPendingCommit && removesRedisExecutor();
  }

  /// Keeps the copy as new as the table, until it takes its place.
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
                          && turn.context().nowNanos() >= notBeforeNanos;
                  Runnable behind = () -> note(progress, this::follow);
                  if (mayBeClose) {
                    backlog.check(found, () -> look(this::switchIfReady), behind);
                  } else {
                    behind.run();
                  }
                }));
  }

  private void switchIfReady(Catalog catalog, Table table) {
    if (!maySwitch(table) || TableState.of(table).isUnlocking()) {
      later(RETRY_NANOS);
    } else if (transferred == null) {
      targetIndexes.check(
          catalog.indexTables(worker.copy), () -> attempt(table), () -> later(RETRY_NANOS));
    } else {
      // Waiting for the indexes again would discard every slow preparation.
      attempt(table);
    }
  }

  /// The copy catches up again between the preparation and the attempt.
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
      watchFor(worker.original);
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
  boolean maySwitch(Table table) {
    return (!hasLeftOver() || TableState.of(table).takesLatest())
        && table.partitions().stream().noneMatch(TableCopy::isChangingReplicas);
  }

  /// Returns the keys whose last change in the table's feed may differ from their state in the
  /// copy.
  List<Key> keysToAnnounce() {
    boolean hasFeed = TableCopy.forNew(worker.copy.spec()).changesMillis() > 0;
    return hasFeed && clusterVersion.isAtLeast(ClusterVersion.V0_6)
        ? Stream.concat(leftOver.keys().stream(), expiring.keySet().stream()).distinct().toList()
        : List.of();
  }

  private void watchFor(Table source) {
    boolean isOrdered = source.spec().strategy().ordersWrites();
    watchMillis = Math.max(watchMillis, isOrdered ? LOSS_WATCH_MILLIS : WATCH_MILLIS);
  }

  /// Returns until when the copy records removed writes, for restores of lost values.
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
    notBeforeNanos = turn.context().nowNanos() + pauseNanos;
    note(progress, this::follow);
  }

  /// An attempt to switch has failed: the table has its place still.
  void failed() {
    notBeforeNanos = turn.context().nowNanos() + retryNanos;
    retryNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
    whenInPlace(this::follow);
  }
}
