package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.SnapshotPlan.Partition;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Level;
import dev.gamut.model.Table;
import dev.gamut.model.internal.RequestPauseLimit;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SnapshotStep;
import dev.gamut.world.Steps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opens views of the partitions of some tables that together are a consistent snapshot (a cut).
///
/// An attempt has five steps:
///
///     probe     find the partitions that have a leader, and measure how long a step takes
///     hold      the coordinators (homes) delay their commit decisions, and the viewed partitions
///               their writes
///     open      each viewed partition opens a view, and reports the homes of its transactions
///     release   each home confirms that it has held without interruption
///     verify    a view is in doubt if it reports a home that was not held
///
/// A home that is unreachable, dropped, replaced or new is not held. That is harmless unless a
/// viewed partition has prepared one of its transactions, so it needs no special case. Attempts are
/// repeated while another one may do better; the last one is returned with its gaps.
///
/// The probe excludes partitions without a leader, so that transactions are not delayed while the
/// client waits for them.
///
/// **No transaction is split.** A transaction of a held coordinator was either decided before the
/// hold and is in all views, or is decided after it and is in none. A transaction of another
/// coordinator that no view reports was either finished in every viewed participant before the
/// holds, or prepared in each of them after its view. A mix is impossible, because all participants
/// prepare before any finishes, and all holds precede all views.
///
/// **No earlier write is missing.** Each write in a view arrived before the last hold. The writes
/// that precede it were therefore acknowledged before any view opened, and are in the snapshot too.
///
/// A hold expires at least two seconds after it starts, later after a slow probe, and at the latest
/// after the [dev.gamut.model.internal.RequestPauseLimit]. It requires read access only to the
/// viewed partitions: it reveals nothing about the coordinator's table, and delays only writes that
/// involve them.
///
/// See `docs/internals/decisions/0050-consistent-snapshots.md`.
final class SnapshotRun {
  /// The timeout of one step of an attempt, before network latency is added. A partition pauses its
  /// writes for longer than the timeout of the request to pause, so one that does not respond
  /// leaves the others time for the remaining steps.
  private static final long STEP_NANOS = 1_200_000_000;

  private static final long PROBE_NANOS_MAX = 10_000_000_000L;
  private static final long STATUS_NANOS_MAX = 5_000_000_000L;

  /// The first pause between attempts, which lets delayed transactions finish. The pause doubles up
  /// to the maximum.
  private static final long PAUSE_NANOS_MIN = 300_000_000;

  private static final long PAUSE_NANOS_MAX = 2_400_000_000L;

  private static final String CHANGED =
      "the table was created, dropped or replaced while the snapshot was taken";
  private static final RarePath SLOW_LEADER = new RarePath("client.snapshot-slow-leader");
  private static final RarePath RETRY = new RarePath("client.snapshot-retry");

  private final OperationDispatcher dispatcher;
  private final Loop loop;
  private final Steps steps;
  private final BackupCall.OpenViews call;
  private final long deadlineNanos;
  private final BiConsumer<Call, Consumer<Reply>> client;

  /// Whether an attempt also waits for the leaders of partitions outside the requested tables.
  /// Those matter only if they coordinate a transaction whose outcome a view leaves in doubt.
  private boolean awaitsHomes;

  private SnapshotRun(
      OperationDispatcher dispatcher,
      Loop loop,
      BackupCall.OpenViews call,
      long deadlineNanos,
      BiConsumer<Call, Consumer<Reply>> client) {
    this.dispatcher = dispatcher;
    this.loop = loop;
    this.steps = dispatcher.steps().sequence();
    this.call = call;
    this.deadlineNanos = deadlineNanos;
    this.client = client;
  }

  static void start(
      OperationDispatcher dispatcher,
      Loop loop,
      ClientCore.CallContext context,
      BackupCall.OpenViews call,
      BiConsumer<Call, Consumer<Reply>> client) {
    SnapshotRun run = new SnapshotRun(dispatcher, loop, call, context.deadlineNanos(), client);
    dispatcher.steps().start(run::open, context.done());
  }

  private Reply open() {
    long pause = PAUSE_NANOS_MIN;
    long longest = 0;
    for (long cut = call.cut(); ; cut++) {
      long start = now();
      // The last attempt returns its snapshot even if some partitions have no consistent view, so
      // it must start early enough to finish.
      boolean isLast = start + 2 * longest + pause + 4 * STEP_NANOS > deadlineNanos;
      Reply reply = attempt(cut, isLast);
      if (reply != null) {
        return reply;
      }
      longest = Math.max(longest, now() - start);
      sleep(pause);
      pause = Math.min(2 * pause, PAUSE_NANOS_MAX);
    }
  }

  /// Makes one attempt to take the snapshot. Returns the reply to the call, or null if another
  /// attempt may obtain consistent views of more partitions.
  private @Nullable Reply attempt(long cut, boolean isLast) {
    Reply newest = ask(new Call.GetCatalog(timeLeft()));
    if (!(newest instanceof Reply.CatalogIs(Catalog catalog))) {
      return newest;
    }
    SnapshotPlan plan = new SnapshotPlan(catalog, call.tables());
    if (plan.viewed.isEmpty()) {
      return new Reply.Views(catalog, List.of(), List.of());
    }
    Reply reply = new Attempt(plan, cut).run(isLast);
    boolean isForbidden =
        reply instanceof Reply.Failed(Failure failure)
            && failure.reason() == Failure.Reason.FORBIDDEN;
    return isForbidden && hasLostName(plan) ? null : reply;
  }

  /// Returns whether a requested table was dropped, renamed or replaced since the plan was made.
  /// Privileges apply to names, so that can explain why the user was denied access.
  private boolean hasLostName(SnapshotPlan plan) {
    return ask(new Call.GetCatalog(timeLeft())) instanceof Reply.CatalogIs(Catalog catalog)
        && plan.viewed.stream()
            .map(Partition::table)
            .anyMatch(
                table -> {
                  Table now = catalog.table(table.id());
                  return now == null || !now.name().equals(table.name());
                });
  }

  private Reply ask(Call question) {
    return steps.await(answer -> client.accept(question, answer));
  }

  private long now() {
    return steps.await(answer -> answer.accept(dispatcher.now()));
  }

  private long withRoundTrips(long nanos, int count) {
    return steps.await(answer -> answer.accept(dispatcher.channels().withRoundTrips(nanos, count)));
  }

  private long timeLeft() {
    return Math.max(1, deadlineNanos - now());
  }

  private void sleep(long nanos) {
    Boolean unused =
        steps.await(
            done -> {
              Loop.Timer unused2 = loop.schedule(dispatcher.now() + nanos, () -> done.accept(true));
            });
  }

  private final class Attempt {
    private final SnapshotPlan plan;
    private final long cut;

    /// The time that the slowest leader took to respond to the probe.
    private long probeNanos;

    /// The first failure of each partition.
    private final Map<PartitionId, String> failures = new TreeMap<>();

    /// The failed partitions that have too few available replicas, so that a retry will not help.
    private final Set<PartitionId> down = new TreeSet<>();

    private final Set<PartitionId> held = new TreeSet<>();
    private final List<Reply.PartitionView> views = new ArrayList<>();
    private final Map<PartitionId, List<PartitionId>> homesOf = new TreeMap<>();
    private final List<Reply.Gap> gaps = new ArrayList<>();

    /// A failure that ends the call.
    private Reply.@Nullable Failed rejection;

    private boolean mayImprove;
    private boolean isInDoubt;

    Attempt(SnapshotPlan plan, long cut) {
      this.plan = plan;
      this.cut = cut;
    }

    @Nullable Reply run(boolean isLast) {
      awaitsHomes |= isLast;
      if (!areNeededLed() || SLOW_LEADER.isTaken()) {
        Reply statuses = noteStatuses(new BackupCall.ProbeMembers(timeLeft() / 4 + 1));
        if (needed().stream().anyMatch(each -> plan.outage(each.descriptor()) != null)) {
          // A partition with too few available replicas is not retried, so give slow nodes more
          // time to respond before concluding that.
          statuses =
              noteStatuses(new Call.GetStatus(Math.min(STATUS_NANOS_MAX, timeLeft() / 4 + 1)));
        }
        if (!(statuses instanceof Reply.Statuses)) {
          return statuses;
        }
        probe(reachable(plan.all()));
      }
      if (probeNanos > STEP_NANOS / 2) {
        // Measure again. The first probe may have waited for a connection or an election, and its
        // duration determines how long writes are paused.
        probe(reachable(plan.all()));
      }
      List<Partition> viewed = reachable(plan.viewed);
      if (rejection != null || (mayImprove && !isLast)) {
        return rejection;
      }
      openHeld(viewed);
      Catalog after =
          ask(new Call.GetCatalog(Math.max(timeLeft(), stepNanos())))
                  instanceof Reply.CatalogIs(Catalog newest)
              ? newest
              : null;
      verify(after == null ? null : new SnapshotPlan(after, call.tables()));
      awaitsHomes |= isInDoubt;
      if (rejection == null && (isLast || !(mayImprove || RETRY.isTaken()))) {
        return new Reply.Views(plan.catalog, views, gaps);
      }
      Boolean unused =
          steps.await(
              done -> {
                views.forEach(view -> ViewCalls.close(dispatcher, view));
                done.accept(true);
              });
      return rejection;
    }

    private List<Partition> needed() {
      return awaitsHomes ? plan.all() : plan.viewed;
    }

    private Reply noteStatuses(Call request) {
      Reply reply = ask(request);
      if (reply instanceof Reply.Statuses(List<Reply.MemberStatus> members)) {
        plan.note(members);
      }
      return reply;
    }

    /// Returns whether the leaders of all required partitions respond promptly to a probe. Any
    /// other partition that does not respond is recorded as failed, and is left out of the attempt.
    private boolean areNeededLed() {
      long nanos = withRoundTrips(STEP_NANOS, 3);
      List<Partition> all = plan.all();
      List<Reply> replies = sendProbes(all, nanos);
      Set<PartitionId> needed = new TreeSet<>(ids(needed()));
      boolean areLed = true;
      for (int i = 0; i < all.size(); i++) {
        if (needed.contains(all.get(i).id())) {
          areLed &= replies.get(i) instanceof Reply.Read;
        } else {
          check(all.get(i), replies.get(i));
        }
      }
      return areLed;
    }

    /// Sends each partition a request that has no effect, and that only a leader with a majority
    /// responds to.
    private List<Reply> sendProbes(List<Partition> all, long timeoutNanos) {
      Set<PartitionId> viewed = new TreeSet<>(ids(plan.viewed));
      PartitionId any = plan.viewed.getFirst().id();
      long start = now();
      return steps.awaitAll(
          all,
          (each, answer) ->
              submit(
                  each,
                  new Operation.SnapshotOperation(
                      0,
                      SnapshotStep.RELEASE,
                      List.of(viewed.contains(each.id()) ? each.id() : any)),
                  start + (plan.outage(each.descriptor()) == null ? timeoutNanos : STEP_NANOS),
                  reply -> {
                    probeNanos =
                        reply instanceof Reply.Read ? dispatcher.now() - start : probeNanos;
                    answer.accept(reply);
                  }));
    }

    /// Records the partitions that have no leader.
    private void probe(List<Partition> all) {
      Set<PartitionId> viewed = new TreeSet<>(ids(plan.viewed));
      List<Reply> replies =
          sendProbes(all, Math.max(stepNanos(), Math.min(PROBE_NANOS_MAX, timeLeft() / 2)));
      for (int i = 0; i < all.size(); i++) {
        Partition partition = all.get(i);
        if (replies.get(i) instanceof Reply.Read) {
          continue;
        }
        check(partition, replies.get(i));
        String outage = plan.outage(partition.descriptor());
        if (outage != null) {
          failures.put(partition.id(), outage);
          down.add(partition.id());
        }
        mayImprove |= outage == null && viewed.contains(partition.id());
      }
    }

    /// Returns the timeout of one step. It allows for two rounds of replication, because a request
    /// to pause writes also waits for decided transactions to finish.
    private long stepNanos() {
      return STEP_NANOS + 2 * probeNanos;
    }

    /// Sends one step's request to each partition, and waits for the replies. This can outlast the
    /// call's deadline, because aborting would waste the pause of writes. That pause lasts for 5/3
    /// of the request's timeout, and must fit the [RequestPauseLimit] however slow the probe was.
    private List<Reply> send(List<Partition> partitions, Function<Partition, Operation> step) {
      long pauseNanos = withRoundTrips(RequestPauseLimit.NANOS, RequestPauseLimit.ROUND_TRIPS);
      long deadline = now() + Math.min(stepNanos(), pauseNanos / 5 * 3);
      return steps.awaitAll(
          partitions, (each, answer) -> submit(each, step.apply(each), deadline, answer));
    }

    private void openHeld(List<Partition> viewed) {
      List<PartitionId> scope = ids(viewed.stream().filter(Partition::canHold).toList());
      List<Partition> homes =
          scope.isEmpty()
              ? List.of()
              : reachable(plan.all().stream().filter(Partition::canHold).toList());
      check(
          homes,
          send(homes, unused -> new Operation.SnapshotOperation(cut, SnapshotStep.HOLD, scope)));
      Runnable release =
          () ->
              check(
                  homes,
                  send(
                      homes,
                      unused ->
                          new Operation.SnapshotOperation(
                              cut, SnapshotStep.RELEASE, scope.subList(0, 1))));
      boolean isLate = Defect.OPEN_VIEWS_LATE.isPlanted();
      if (isLate) {
        release.run();
      }
      SnapshotStep open = call.isBackup() ? SnapshotStep.OPEN_FOR_BACKUP : SnapshotStep.OPEN;
      List<Reply> opened =
          send(
              viewed,
              each -> {
                boolean isHeld = each.canHold() && !failures.containsKey(each.id());
                return new Operation.SnapshotOperation(
                    isHeld && !isLate ? cut : 0, open, List.of(each.id()));
              });
      if (!isLate) {
        release.run();
      }
      check(viewed, opened);
      for (int i = 0; i < viewed.size(); i++) {
        if (opened.get(i) instanceof Reply.Part(Result.ViewResult view)) {
          views.add(new Reply.PartitionView(viewed.get(i).table(), viewed.get(i).id(), view));
          Result.ViewDetails details = view.details();
          homesOf.put(viewed.get(i).id(), details == null ? List.of() : details.homes());
        }
      }
      held.addAll(ids(reachable(homes)));
    }

    /// Records a gap for each partition whose view is missing or inconsistent with the others.
    ///
    /// @param after the plan by the catalog after the release; null if that could not be read
    private void verify(@Nullable SnapshotPlan after) {
      if (after == null) {
        plan.viewed.forEach(each -> gap(each, "the catalog is unavailable", false));
        return;
      }
      Set<PartitionId> planned = new TreeSet<>(ids(plan.viewed));
      Set<PartitionId> remaining = new TreeSet<>(ids(after.viewed));
      // A table that was created or split meanwhile may have the other half of a transaction.
      after.viewed.stream()
          .filter(each -> !planned.contains(each.id()))
          .forEach(each -> gap(each, CHANGED, false));
      for (Partition partition : plan.viewed) {
        String failure = failures.get(partition.id());
        if (!remaining.contains(partition.id())
            || isRenamed(partition, after)
            || isRevealed(partition, after)) {
          gap(partition, CHANGED, false);
        } else if (failure != null) {
          gap(partition, failure, down.contains(partition.id()));
        } else if (partition.isTransactional() && !Defect.TRUST_UNHELD_HOMES.isPlanted()) {
          verifyHomes(partition, homesOf.getOrDefault(partition.id(), List.of()));
        }
      }
    }

    /// Returns whether a partition's table was renamed during the attempt. Its view may then have
    /// writes that followed the rename, and must not show them under the old name.
    private boolean isRenamed(Partition partition, SnapshotPlan after) {
      Table now = after.catalog.table(partition.table().id());
      return now != null && !now.name().equals(partition.table().name());
    }

    /// Returns whether the plan used placeholders for a table's split points, which were hidden
    /// from the user, and the user has since been granted access to the real ones.
    private boolean isRevealed(Partition partition, SnapshotPlan after) {
      Table now = after.catalog.table(partition.table().name());
      return partition.table().hidesKeys() && now != null && !now.hidesKeys();
    }

    private void verifyHomes(Partition partition, Collection<PartitionId> homes) {
      PartitionId home =
          homes.stream().filter(each -> !held.contains(each)).findFirst().orElse(null);
      if (home == null) {
        return;
      }
      String reason =
          Text.format(
              "a transaction is in doubt, because its coordinator %s %s",
              home,
              failures.containsKey(home)
                  ? "is unavailable: " + failures.get(home)
                  : "belongs to a table that was recently created, dropped or replaced");
      gap(partition, reason, awaitsHomes && down.contains(home));
      isInDoubt = true;
    }

    private void gap(Partition partition, String reason, boolean isLasting) {
      gaps.add(new Reply.Gap(partition.table(), partition.id(), reason));
      mayImprove |= !isLasting;
    }

    private List<Partition> reachable(List<Partition> partitions) {
      return partitions.stream().filter(each -> !failures.containsKey(each.id())).toList();
    }

    private void check(List<Partition> partitions, List<Reply> replies) {
      for (int i = 0; i < partitions.size(); i++) {
        check(partitions.get(i), replies.get(i));
      }
    }

    /// Records the failure of a step, if it has failed.
    private void check(Partition partition, Reply reply) {
      switch (reply) {
        case Reply.Read unused -> {}
        case Reply.Part(Result.Done unused) -> {}
        case Reply.Failed failed -> {
          Failure failure = failed.failure();
          failures.putIfAbsent(partition.id(), failure.message());
          if (failure.reason() == Failure.Reason.CLOSED
              || (rejection == null && failure.reason() == Failure.Reason.FORBIDDEN)) {
            rejection = failed;
          }
        }
        case Reply.Part(Result.Refused refused) ->
            failures.putIfAbsent(partition.id(), refused.message());
        default -> failures.putIfAbsent(partition.id(), "unexpected response " + reply);
      }
    }
  }

  private static List<PartitionId> ids(List<Partition> partitions) {
    return partitions.stream().map(Partition::id).toList();
  }

  private void submit(Partition partition, Operation step, long deadline, Consumer<Reply> answer) {
    CatalogView view = dispatcher.catalog().view();
    TableView table = view == null ? null : view.table(partition.table().name());
    if (table == null || !table.table().id().equals(partition.table().id())) {
      answer.accept(OperationDispatcher.TABLE_DROPPED);
    } else {
      ReadTerms terms = new ReadTerms(Level.linearizable(), false, call.timeoutNanos());
      dispatcher.submit(table.spec(partition.descriptor().from(), step, terms, deadline), answer);
    }
  }
}
