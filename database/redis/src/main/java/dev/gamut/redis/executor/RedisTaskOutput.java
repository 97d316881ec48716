package dev.gamut.redis.executor;

import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.protocol.Resp;

/// What an executor tells a gateway about a task, once its group is committed.
public sealed interface RedisTaskOutput {
  RedisExecutorTask task();

  /// @param isFailure whether the job did not run, or may not have, so that later jobs of its
  ///   connection must not run either
  record Replied(RedisExecutorTask task, Resp reply, boolean isFailure)
      implements RedisTaskOutput {}

  /// The task waits for another client.
  record Blocked(RedisExecutorTask task, WouldBlock.Wait details) implements RedisTaskOutput {}

  /// The task no longer waits, and must be queued again to run this job.
  record Woken(RedisExecutorTask task, Job job) implements RedisTaskOutput {}
}
