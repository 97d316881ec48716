package dev.gamut.redis.optimistic;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Runs the jobs of one connection on tables without an executor, one after the other. Commands
/// that have waited run as one transaction where the table allows it, and separately if that is
/// rejected or contended. Confined to the connection's event loop.
public final class OptimisticRedisPipeline {
  private static final Limit MERGED_KEYS_MAX = new Limit("redis.merged-key-count", 128, 1, 4);
  private static final Resp SKIPPED =
      new Resp.Fault("TRYAGAIN not executed: an earlier command of the pipeline has failed");

  private final RedisTableClient tables;
  private final Consumer<OptimisticRedisJob> runner;
  private final ArrayDeque<OptimisticRedisJob> waiting = new ArrayDeque<>();
  private boolean isRunning;

  /// How many of the next jobs have failed together, and must run separately.
  private int separateCount;

  /// @param runner starts a job
  public OptimisticRedisPipeline(RedisTableClient tables, Consumer<OptimisticRedisJob> runner) {
    this.tables = tables;
    this.runner = runner;
  }

  /// Returns whether a reply stops its pipeline, because the job may still run or be retried.
  public static boolean isFailure(Resp reply) {
    return hasCode(reply, "TRYAGAIN") || hasCode(reply, "UNKNOWN");
  }

  private static boolean hasCode(Resp reply, String code) {
    return reply instanceof Resp.Fault(String text) && text.startsWith(code);
  }

  /// Runs a job after the earlier ones, unless one of them fails.
  public void add(OptimisticRedisJob job) {
    waiting.add(job);
    runNext();
  }

  private void runNext() {
    if (isRunning || waiting.isEmpty()) {
      return;
    }
    isRunning = true;
    OptimisticRedisJob first = waiting.remove();
    List<OptimisticRedisJob> group = new ArrayList<>(List.of(first));
    Set<QualifiedRedisKey> names = new LinkedHashSet<>(first.names());
    while (separateCount == 0 && !waiting.isEmpty() && canJoin(first, names, waiting.getFirst())) {
      names.addAll(waiting.getFirst().names());
      group.add(waiting.remove());
    }
    separateCount = Math.max(0, separateCount - 1);
    List<Job.Command> commands =
        group.stream().flatMap(it -> it.job().commands().stream()).toList();
    boolean isMerged = group.size() > 1;
    Job job =
        isMerged
            ? new Job.Transaction(
                List.of(),
                Defect.REORDER_REDIS_PIPELINE.isPlanted() ? commands.reversed() : commands)
            : first.job();
    runner.accept(
        new OptimisticRedisJob(
            first.principal(), first.table(), names, job, isMerged, reply -> ended(group, reply)));
  }

  private boolean canJoin(
      OptimisticRedisJob first, Set<QualifiedRedisKey> names, OptimisticRedisJob next) {
    return isPlainCommand(first)
        && isPlainCommand(next)
        && next.table().equals(first.table())
        && next.principal().equals(first.principal())
        && (tables.hasTransactions(first.table())
            ? !MERGED_KEYS_MAX.isExceededBy(names.size() + next.names().size())
            : names.size() == 1 && next.names().equals(names));
  }

  private static boolean isPlainCommand(OptimisticRedisJob job) {
    return job.job() instanceof Job.Command only
        && !only.command().isScript()
        && !only.command().needsExecutor();
  }

  private void ended(List<OptimisticRedisJob> group, Resp reply) {
    if (group.size() > 1 && reply instanceof Resp.Aggregate(_, List<Resp> replies)) {
      for (int i = 0; i < group.size(); i++) {
        group.get(i).done().accept(replies.get(i));
      }
    } else if (group.size() > 1 && !hasCode(reply, "UNKNOWN")) {
      group.reversed().forEach(waiting::addFirst);
      separateCount = group.size();
    } else {
      group.forEach(job -> job.done().accept(reply));
      while (isFailure(reply) && !waiting.isEmpty()) {
        separateCount = 0;
        waiting.remove().done().accept(SKIPPED);
      }
    }
    isRunning = false;
    runNext();
  }
}
