package dev.gamut.admin;

import dev.gamut.admin.ConsumerLag.State;
import dev.gamut.admin.SavedConsumerPositions.Cursor;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.Limits;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableLineage;
import dev.gamut.model.lock.LockPage;
import dev.gamut.model.lock.LockView;
import dev.gamut.wire.Operation.ReadChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Measures consumer lag from outside the consumers, so that it also works for those that hang,
/// have crashed or use an earlier release.
///
/// It reads the saved positions, the consumers' locks, and the first change behind each position.
/// The age of that change is the lag, under every strategy. Log indexes would not do: not every
/// entry is a change, and the replicas of a leaderless table share no log.
public final class ConsumerLagReader {
  private static final String LOCK_PREFIX = "consumer/";
  private static final int READS_IN_FLIGHT_MAX = 32;

  private final Function<Call, CompletableFuture<Reply>> client;
  private final long deadlineNanos;
  private final long nowMillis;
  private final Semaphore reads = new Semaphore(READS_IN_FLIGHT_MAX);

  /// What follows a cursor.
  ///
  /// @param changeMillis the time of the next change; [#NONE] if there is none
  /// @param isGone whether changes before that one are no longer retained
  /// @param isKnown false if the partition did not respond
  private record Next(long changeMillis, boolean isGone, boolean isKnown) {
    static final long NONE = Long.MAX_VALUE;
    static final Next UNKNOWN = new Next(NONE, false, false);
  }

  private record Probe(Cursor cursor, CompletableFuture<Next> next) {}

  private record Probed(SavedConsumerPositions saved, boolean isExpired, List<Probe> probes) {}

  private ConsumerLagReader(
      Function<Call, CompletableFuture<Reply>> client, long timeoutNanos, long nowMillis) {
    this.client = client;
    this.deadlineNanos = System.nanoTime() + timeoutNanos;
    this.nowMillis = nowMillis;
  }

  /// Returns whether the cluster can have consumers at all.
  public static boolean mayHaveConsumers(Catalog catalog) {
    return catalog.table(FollowedTables.CONSUMERS) != null
        && catalog.tables().values().stream().anyMatch(table -> table.spec().changesMillis() > 0);
  }

  /// Measures the lag of all consumers. Blocks for up to the timeout.
  ///
  /// @param catalog null if it is not known
  /// @param nowMillis the time against which the age of changes is measured
  public static ChangeConsumerReport read(
      Function<Call, CompletableFuture<Reply>> client,
      @Nullable Catalog catalog,
      long timeoutNanos,
      long nowMillis) {
    if (catalog == null) {
      return ChangeConsumerReport.unknown("the catalog is not available");
    }
    return mayHaveConsumers(catalog)
        ? new ConsumerLagReader(client, timeoutNanos, nowMillis).read(catalog)
        : ChangeConsumerReport.NONE;
  }

  private long leftNanos() {
    return Math.max(1, deadlineNanos - System.nanoTime());
  }

  private ChangeConsumerReport read(Catalog catalog) {
    List<Reply.Row> rows = new ArrayList<>();
    Bytes resume = null;
    do {
      PageRequest page = new PageRequest(Limits.PAGE_COUNT_MAX, Limits.PAGE_SIZE_MAX, resume);
      ReadTerms terms = ReadTerms.within(leftNanos());
      Reply reply =
          client
              .apply(new Call.Scan(FollowedTables.CONSUMERS, new ScanRange.All(), page, terms))
              .join();
      if (!(reply instanceof Reply.Page found)) {
        String cause = reply instanceof Reply.Failed(Failure why) ? why.message() : "" + reply;
        return ChangeConsumerReport.unknown("table consumers could not be read: " + cause);
      }
      rows.addAll(found.rows());
      // An application may have a large table of its own under this name.
      boolean isForeign =
          !found.rows().isEmpty() && SavedConsumerPositions.of(found.rows()).isEmpty();
      resume = isForeign ? null : found.resume();
    } while (resume != null);
    CompletableFuture<@Nullable NavigableMap<String, Long>> locks =
        readLocks(LOCK_PREFIX, new TreeMap<>());
    List<Probed> all = new ArrayList<>();
    for (SavedConsumerPositions saved : SavedConsumerPositions.of(rows)) {
      Table table = catalog.table(saved.table);
      if (table != null && table.spec().changesMillis() > 0) {
        probe(saved, TableLineage.of(catalog, table), all);
      }
    }
    return new ChangeConsumerReport(
        all.stream().map(each -> summarize(each, locks.join())).toList(), "");
  }

  /// Completes with the time since which each consumer lock is held, or null on failure.
  private CompletableFuture<@Nullable NavigableMap<String, Long>> readLocks(
      String from, NavigableMap<String, Long> held) {
    return client
        .apply(new LockCall.ListLocks(from, Limits.LOCK_PAGE_COUNT_MAX, leftNanos()))
        .thenCompose(
            reply -> {
              if (!(reply instanceof Reply.Locks(LockPage page))) {
                return CompletableFuture.completedFuture(null);
              }
              for (LockView lock : page.locks()) {
                lock.holders().forEach(holder -> held.put(lock.name(), holder.sinceMillis()));
              }
              return page.isWhole() || !page.locks().getLast().name().startsWith(LOCK_PREFIX)
                  ? CompletableFuture.completedFuture(held)
                  : readLocks(page.locks().getLast().name() + '\0', held);
            });
  }

  private void probe(SavedConsumerPositions saved, TableLineage lineage, List<Probed> all) {
    Table current = saved.current(lineage);
    List<Probe> probes = new ArrayList<>();
    for (Cursor cursor : saved.cursors(lineage, current)) {
      reads.acquireUninterruptibly();
      CompletableFuture<Next> next = readNext(cursor, cursor.after(), false, true);
      probes.add(new Probe(cursor, next.whenComplete((_, _) -> reads.release())));
    }
    all.add(new Probed(saved, saved.isExpired(lineage), probes));
  }

  /// A read from the start, or behind a position that has expired, returns only the oldest retained
  /// position. A second read then gets the change.
  private CompletableFuture<Next> readNext(
      Cursor cursor, Bytes after, boolean isGone, boolean isFirstRead) {
    Table table = cursor.table();
    Call read =
        new Call.ReadChanges(
            table.name(),
            table.partitions().get(cursor.partition()).id(),
            after,
            1,
            0,
            leftNanos());
    return client
        .apply(read)
        .thenCompose(
            reply -> {
              if (!(reply instanceof Reply.PartitionChanges page) || !page.doubt().isEmpty()) {
                return CompletableFuture.completedFuture(Next.UNKNOWN);
              }
              boolean isFromStart = after.equals(ReadChanges.FROM_START);
              return isFirstRead && (isFromStart || page.isGone())
                  ? readNext(cursor, page.next(), !isFromStart, false)
                  : CompletableFuture.completedFuture(first(page, isGone));
            });
  }

  private static Next first(Reply.PartitionChanges page, boolean isGone) {
    if (page.records().isEmpty()) {
      return new Next(Next.NONE, isGone, !page.isGone());
    }
    try {
      long millis = ChangeRecord.decode(page.records().getFirst().record()).time().millis();
      return new Next(millis, isGone, true);
    } catch (MalformedException _) {
      return Next.UNKNOWN;
    }
  }

  private ConsumerLag summarize(Probed probed, @Nullable NavigableMap<String, Long> locks) {
    String prefix = LOCK_PREFIX + probed.saved().consumer + "/" + probed.saved().table + "/";
    boolean isExpired = probed.isExpired();
    boolean isKnown = locks != null;
    long lagMillis = 0;
    NavigableMap<TableId, Integer> behindByGeneration = new TreeMap<>();
    List<Integer> stuck = new ArrayList<>();
    for (Probe probe : probed.probes()) {
      Next next = probe.next().join();
      isExpired |= next.isGone();
      isKnown &= next.isKnown();
      if (next.changeMillis() != Next.NONE) {
        behindByGeneration.merge(probe.cursor().table().id(), 1, Integer::sum);
        // Timestamps are up to a second ahead of the clock, and a lag of 0 would mean none.
        lagMillis = Math.max(lagMillis, Math.max(1, nowMillis - next.changeMillis()));
        Cursor cursor = probe.cursor();
        Long heldSince = locks == null ? null : locks.get(prefix + cursor.partition());
        if (heldSince != null && isStuck(cursor, next, heldSince)) {
          stuck.add(cursor.partition());
        }
      }
    }
    // Generations hold the same keys, so a sum would count a range of keys once for each.
    int behind = behindByGeneration.isEmpty() ? 0 : behindByGeneration.firstEntry().getValue();
    String firstLock = locks == null ? null : locks.ceilingKey(prefix);
    boolean isRunning = firstLock != null && firstLock.startsWith(prefix);
    State state = state(!stuck.isEmpty(), isExpired, isKnown, isRunning);
    return new ConsumerLag(
        probed.saved().consumer, probed.saved().table, state, lagMillis, behind, stuck);
  }

  /// A consumer that has just started, or that works through a backlog, is not stuck.
  private boolean isStuck(Cursor cursor, Next next, long heldSinceMillis) {
    long since = Math.max(next.changeMillis(), Math.max(cursor.savedMillis(), heldSinceMillis));
    return cursor.isCurrent() && nowMillis - since >= ConsumerLag.STUCK_MILLIS;
  }

  private static State state(
      boolean isStuck, boolean isExpired, boolean isKnown, boolean isRunning) {
    if (isStuck) {
      return State.STUCK;
    }
    if (isExpired) {
      return State.EXPIRED;
    }
    if (!isKnown) {
      return State.UNKNOWN;
    }
    return isRunning ? State.RUNNING : State.STOPPED;
  }
}
