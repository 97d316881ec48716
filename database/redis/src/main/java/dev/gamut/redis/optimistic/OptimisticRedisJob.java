package dev.gamut.redis.optimistic;

import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/// A job for a table without an executor, with the keys that it works on.
///
/// @param names each once
/// @param isMerged whether a [OptimisticRedisPipeline] has combined commands, which can also run
///   separately
/// @param done receives the reply once
public record OptimisticRedisJob(
    String principal,
    String table,
    Set<QualifiedRedisKey> names,
    Job job,
    boolean isMerged,
    Consumer<Resp> done) {

  public static OptimisticRedisJob of(
      String principal, String table, Job job, Consumer<Resp> done) {
    Set<QualifiedRedisKey> names = new LinkedHashSet<>();
    job.keys().forEach(key -> names.add(new QualifiedRedisKey(table, key)));
    job.foreign().forEach(watch -> names.add(QualifiedRedisKey.of(watch)));
    return new OptimisticRedisJob(principal, table, names, job, false, done);
  }

  /// Returns whether its keys are read before it runs; otherwise only if it asks for them.
  public boolean reads() {
    return job instanceof Job.Command only
        ? !only.command().replaces()
        : job instanceof Job.Watch || !job.foreign().isEmpty();
  }

  /// See [RedisCommand#isDivisible].
  public boolean isDivisible() {
    return job instanceof Job.Command only && only.command().isDivisible();
  }

  /// Returns a copy that another thread can run, and that passes its result to `loop`.
  public OptimisticRedisJob completingOn(Consumer<Runnable> loop) {
    return new OptimisticRedisJob(
        principal, table, names, job, isMerged, result -> loop.accept(() -> done.accept(result)));
  }
}
