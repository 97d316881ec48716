package dev.gamut.redis.optimistic;

import static dev.gamut.redis.optimistic.RedisTableClient.isDone;
import static dev.gamut.redis.optimistic.RedisTableClient.isFailed;

import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandContext;
import dev.gamut.redis.data.Absence;
import dev.gamut.redis.data.IndexViolations;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyState;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisTableSnapshot;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes jobs with the same keys on a table without an executor, optimistically: reads the keys,
/// runs the commands, and writes what they changed on the condition that what they read is still
/// there. If it is not, they run again. Commands that only replace values read nothing.
public final class OptimisticRedisTransaction {

  private static final Resp BUSY =
      new Resp.Fault(
          "TRYAGAIN not executed: the keys are contended, or their nodes are unreachable");

  private static final Resp TOO_LARGE =
      new Resp.Fault(
          "ERR not executed: on a table without an executor, a transaction is limited to 2 MiB,"
              + " including its watched keys");

  private final RedisTableClient tables;
  private final List<OptimisticRedisJob> jobs;
  private final OptimisticRedisJob first;
  private final Runnable ended;
  private final long begunNanos;

  private final OptimisticRedisReader reader;

  private int attempts;
  private boolean hasCreated;

  /// Whether a partition has rejected a divisible command because of the values that it replaces.
  private boolean isTooLarge;

  /// Of the latest attempt.
  private List<Resp> answers = List.of();

  /// @param ended called once, after all jobs have their answers
  public OptimisticRedisTransaction(
      RedisTableClient tables, List<OptimisticRedisJob> jobs, Runnable ended) {
    this.tables = tables;
    this.jobs = jobs;
    this.first = jobs.getFirst();
    this.ended = ended;
    this.begunNanos = tables.host().nanos();
    this.reader = new OptimisticRedisReader(tables, first, this::leftNanos, this::fail);
  }

  public void begin() {
    reader.reset();
    if (first.reads() || first.names().isEmpty()) {
      reader.read(namesToRead(), this::run);
    } else {
      run(null);
    }
  }

  private long leftNanos() {
    return Math.max(1, begunNanos + tables.timeoutNanos() - tables.host().nanos());
  }

  private void run(@Nullable Map<QualifiedRedisKey, Item.Sibling> read) {
    RedisKeyspace keys = tables.keyspace(first.table(), new RedisReadSet(first.table(), read));
    Runnable next;
    try {
      answers = new ArrayList<>(jobs.size());
      for (OptimisticRedisJob job : jobs) {
        keys.beginJob();
        answers.add(
            watchesDroppedKey(job)
                ? Resp.NIL_ARRAY
                : new RedisCommandContext(
                        keys, tables.commands(), RedisCommandContext.Environment.NONE, null)
                    .run(job.job()));
      }
      next = commit(keys);
    } catch (RedisItemSource.NotRead _) {
      next = () -> reader.read(namesToRead(), this::run);
    } catch (AttemptAborted aborted) {
      next = () -> refuse(aborted.answer());
    } catch (RuntimeException e) {
      tables.host().report(first.table(), "a command failed", e);
      next = () -> refuse(new Resp.Fault("ERR the node failed: " + e));
    }
    next.run();
  }

  /// Includes one key of each other watched database, which shows whether its table exists.
  private List<QualifiedRedisKey> namesToRead() {
    List<QualifiedRedisKey> names = new ArrayList<>(first.names());
    Set<String> others = new HashSet<>();
    names.removeIf(name -> !name.table().equals(first.table()) && !others.add(name.table()));
    return names;
  }

  private boolean watchesDroppedKey(OptimisticRedisJob job) {
    return !reader.missingTables.isEmpty()
        && job.job().foreign().stream()
            .anyMatch(each -> each.existed() && reader.missingTables.contains(each.table()));
  }

  private List<ForeignWatch> watches() {
    List<ForeignWatch> all = first.job().foreign();
    return reader.missingTables.isEmpty()
        ? all
        : all.stream().filter(each -> !reader.missingTables.contains(each.table())).toList();
  }

  /// Returns what makes the attempt count.
  private Runnable commit(RedisKeyspace keys) {
    List<RedisKeyState> slots = new ArrayList<>(keys.slots());
    slots.removeIf(slot -> !slot.isUsed() && !slot.needsWrite());
    List<RedisKeyState> written = new ArrayList<>(slots);
    written.removeIf(slot -> !slot.needsWrite());
    List<ForeignWatch> foreign = watches();
    if (written.isEmpty()) {
      boolean isValid =
          slots.size() <= (foreign.isEmpty() ? 1 : 0)
              || reader.hasSnapshot()
              || first.job() instanceof Job.Watch;
      return isValid ? this::answer : () -> validate(slots);
    }
    // A watched key can be locked only in a table that exists.
    for (String missing : reader.missingTables) {
      if (!missing.equals(first.table())) {
        return () -> tables.create(first.principal(), missing, this::created);
      }
    }
    WriteTerms terms = WriteTerms.within(leftNanos());
    Function<RedisKeyState, Call.ItemWrite> plain =
        slot -> slot.toCall(new Condition.Always(), terms);
    // A table rejects more keys than this in any case.
    if (!foreign.isEmpty() && slots.size() <= keyCountMax()) {
      List<Call.Part> own = slots.stream().map(slot -> part(slot, plain)).toList();
      return () -> commitWatching(own, foreign, () -> answerOnceApplied(own.getFirst()));
    }
    List<Call> calls;
    if (slots.size() == 1) {
      RedisKeyState only = slots.getFirst();
      calls = List.of(only.toCall(only.condition(), terms));
    } else if (first.isDivisible() && !fitsTransaction(slots)) {
      calls = written.stream().<Call>map(plain).toList();
    } else {
      // A divisible command also works on a table without transactions.
      RequestIntent intent =
          first.isDivisible() || first.isMerged()
              ? RequestIntent.DIVISIBLE
              : RequestIntent.EXPLICIT;
      List<Call.Part> parts = slots.stream().map(slot -> part(slot, plain)).toList();
      calls = List.of(new Call.Transact(parts, terms.withIntent(intent)));
    }
    return () -> tables.askAll(first.principal(), calls, this::written);
  }

  /// Returns whether a divisible command can be atomic.
  private boolean fitsTransaction(List<RedisKeyState> slots) {
    long size =
        slots.stream()
            .mapToLong(
                slot ->
                    slot.needsWrite() ? slot.toWrite().size() : ItemWrite.sizeOf(name(slot).key()))
            .sum();
    return tables.hasTransactions(first.table())
        && !isTooLarge
        && size <= Limits.TRANSACTION_SIZE_MAX
        && (slots.size() <= Limits.TRANSACTION_KEY_COUNT_MAX
            || tables.host().catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6));
  }

  private int keyCountMax() {
    return tables.hasTransactions(first.table()) ? Limits.TRANSACTION_KEY_COUNT_MAX : 1;
  }

  /// Validates an attempt without writes. Missing watched keys have no versions, so they are
  /// checked in one commit: with the keys that were read, or else between two reads of those.
  private void validate(List<RedisKeyState> slots) {
    List<ForeignWatch> missing = watches().stream().filter(each -> !each.existed()).toList();
    if (missing.isEmpty()) {
      confirm(slots);
    } else if (slots.size() <= keyCountMax()) {
      commitWatching(conditions(slots), missing, () -> checkVersions(slots));
    } else {
      commitWatching(conditions(slots.subList(0, 1)), missing, () -> confirm(slots));
    }
  }

  private void checkVersions(List<RedisKeyState> slots) {
    check(slots.getFirst(), watches().stream().filter(ForeignWatch::existed).toList());
  }

  /// Checks watched keys of other databases a slice at a time, at the partition of an own key.
  private void check(RedisKeyState home, List<ForeignWatch> watches) {
    if (watches.isEmpty()) {
      answer();
      return;
    }
    List<ForeignWatch> slice = ForeignWatch.within(watches, Limits.TRANSACTION_SIZE_MAX / 2);
    commitWatching(
        List.of(new Call.Part(first.table(), name(home).key(), new Condition.Always(), null)),
        slice,
        () -> check(home, watches.subList(slice.size(), watches.size())));
  }

  private void commitWatching(List<Call.Part> own, List<ForeignWatch> watches, Runnable next) {
    long size = watches.stream().mapToLong(ForeignWatch::size).sum();
    for (Call.Part part : own) {
      size += part.key().size();
      Call.ItemWrite write = part.write();
      size += write == null ? 0 : write.valueBytes();
    }
    if (size > Limits.TRANSACTION_SIZE_MAX) {
      refuse(TOO_LARGE);
      return;
    }
    List<Call.Part> parts =
        Stream.concat(own.stream(), watches.stream().map(ForeignWatch::toPart)).toList();
    RequestIntent intent =
        own.size() == 1 ? RequestIntent.BATCH : RequestIntent.TRANSACTIONAL_BATCH;
    tables.ask(
        first.principal(),
        new Call.Transact(parts, WriteTerms.within(leftNanos()).withIntent(intent)),
        reply -> {
          if (isDone(reply)) {
            next.run();
          } else if (ForeignWatch.hasChanged(reply, own.size())) {
            fail(Resp.NIL_ARRAY);
          } else if (isFailed(reply, Failure.Reason.UNAVAILABLE)) {
            again();
          } else {
            written(List.of(reply));
          }
        });
  }

  /// A watched table decides for a local one, whose snapshots do not wait for the write. A read
  /// does.
  private void answerOnceApplied(Call.Part write) {
    Table table = tables.table(write.table());
    if (table != null && table.spec().strategy() != StrategyKind.LOCAL) {
      answer();
      return;
    }
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, tables.timeoutNanos());
    tables.ask(
        first.principal(),
        new Call.Get(write.table(), write.key(), terms),
        reply -> {
          if (reply instanceof Reply.Read) {
            answer();
          } else {
            fail(new Resp.Fault("UNKNOWN the node of the key did not confirm the write"));
          }
        });
  }

  private QualifiedRedisKey name(RedisKeyState slot) {
    return new QualifiedRedisKey(first.table(), slot.key());
  }

  private Call.Part part(RedisKeyState slot, Function<RedisKeyState, Call.ItemWrite> write) {
    QualifiedRedisKey name = name(slot);
    return new Call.Part(
        name.table(), name.key(), slot.condition(), slot.needsWrite() ? write.apply(slot) : null);
  }

  /// If a second read finds the same versions, all keys had them at one moment between the two. A
  /// missing key has no version, so it must not have been written in between.
  private void confirm(List<RedisKeyState> slots) {
    Map<QualifiedRedisKey, Absence> before = new HashMap<>(reader.absences);
    reader.read(
        slots.stream().map(this::name).toList(),
        again -> {
          boolean isSame = slots.stream().allMatch(slot -> slot.isAsRead(again.get(name(slot))));
          if (isSame && (slots.size() == 1 || reader.haveAbsencesLasted(before))) {
            checkVersions(slots);
          } else if (!tables.hasTransactions(first.table())) {
            confirmWithoutTransactions(slots, isSame);
          } else if (isSame && slots.size() <= keyCountMax()) {
            confirmInLog(slots);
          } else {
            readAgain();
          }
        });
  }

  /// Such a table writes one key at a time, so a divisible command may also read them that way.
  private void confirmWithoutTransactions(List<RedisKeyState> slots, boolean isSame) {
    boolean isTracked = reader.absences.values().stream().allMatch(Absence::isTracked);
    if (first.isDivisible()
        ? isSame || RedisTableSnapshot.isDue(tables.host(), begunNanos)
        : isSame && !isTracked) {
      checkVersions(slots);
    } else {
      again();
    }
  }

  /// Watched keys of other databases are checked against current items, not against a snapshot.
  private void readAgain() {
    if (!first.isMerged()
        && first.job().foreign().isEmpty()
        && hasTime()
        && RedisTableSnapshot.isDue(tables.host(), begunNanos)) {
      reader.openSnapshot(() -> reader.read(namesToRead(), this::run));
    } else {
      again();
    }
  }

  private List<Call.Part> conditions(List<RedisKeyState> slots) {
    return slots.stream()
        .map(slot -> new Call.Part(first.table(), name(slot).key(), slot.condition(), null))
        .toList();
  }

  private void confirmInLog(List<RedisKeyState> slots) {
    List<Call.Part> parts = conditions(slots);
    tables.ask(
        first.principal(),
        new Call.Transact(parts, WriteTerms.within(leftNanos()).withIntent(RequestIntent.INTERNAL)),
        reply -> {
          if (isDone(reply)) {
            checkVersions(slots);
          } else {
            readAgain();
          }
        });
  }

  private void written(List<Reply> replies) {
    Reply failed = replies.stream().filter(reply -> !isDone(reply)).findFirst().orElse(null);
    if (failed == null) {
      answer();
    } else if (isFailed(failed, Failure.Reason.NO_SUCH_TABLE) && !hasCreated) {
      hasCreated = true;
      tables.create(first.principal(), first.table(), this::created);
    } else if (replies.stream().anyMatch(RedisTableClient::isDone)) {
      fail(
          new Resp.Fault(
              "UNKNOWN some keys were written, and the outcome for the others is unknown"));
    } else if (isConflict(failed)) {
      again();
    } else if (IndexViolations.reason(failed) != null) {
      refuse(tables.errorOf(failed));
    } else if (first.isDivisible()
        && first.names().size() > Limits.TRANSACTION_KEY_COUNT_MAX
        && !isTooLarge
        && failed instanceof Reply.Written(Outcome.Aborted _, _)) {
      isTooLarge = true;
      begin();
    } else if (isRefused(failed)) {
      Resp fault = tables.errorOf(failed);
      boolean isForTransaction =
          first.names().size() > 1 && !isFailed(failed, Failure.Reason.FORBIDDEN);
      refuse(
          isForTransaction && fault instanceof Resp.Fault(String text)
              ? new Resp.Fault(text + "; for such batches, " + tables.restriction(first.table()))
              : fault);
    } else {
      fail(tables.errorOf(failed));
    }
  }

  private static boolean isConflict(Reply reply) {
    return reply instanceof Reply.Written(Outcome.Rejected _, _)
        || (reply instanceof Reply.Written(Outcome.Aborted aborted, _)
            && (aborted.isCollision() || aborted.isUnavailable()));
  }

  private static boolean isRefused(Reply reply) {
    return isFailed(reply, Failure.Reason.LIMIT)
        || isFailed(reply, Failure.Reason.BAD_REQUEST)
        || isFailed(reply, Failure.Reason.FORBIDDEN)
        || reply instanceof Reply.Written(Outcome.Impossible _, _);
  }

  private void created(@Nullable Resp fault) {
    if (fault == null) {
      begin();
    } else {
      refuse(fault);
    }
  }

  /// With less time, the outcome of a write could stay unknown.
  private boolean hasTime() {
    return leftNanos() >= tables.timeoutNanos() / 5;
  }

  private void again() {
    if (!hasTime() || (first.isMerged() && first.names().size() > 1)) {
      fail(BUSY);
    } else if (attempts++ == 0) {
      begin();
    } else {
      tables.afterPause(attempts, this::begin);
    }
  }

  /// Nothing was written, and perhaps because of only one of the jobs: each half runs by itself.
  private void refuse(Resp fault) {
    if (jobs.size() == 1) {
      fail(fault);
    } else {
      List<OptimisticRedisJob> later = jobs.subList(jobs.size() / 2, jobs.size());
      new OptimisticRedisTransaction(
              tables,
              jobs.subList(0, jobs.size() / 2),
              () -> new OptimisticRedisTransaction(tables, later, ended).begin())
          .begin();
    }
  }

  private void fail(Resp fault) {
    answers = Collections.nCopies(jobs.size(), fault);
    answer();
  }

  private void answer() {
    reader.reset();
    for (int i = 0; i < jobs.size(); i++) {
      jobs.get(i).done().accept(answers.get(i));
    }
    ended.run();
  }
}
