package dev.gamut.redis.executor;

import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.protocol.Resp;

/// What an executor tells a gateway about a task, once its group is committed.
public sealed interface Output {
  Task task();

  /// @param isFailure whether the job did not run, or may not have, so that later jobs of its
  ///   connection must not run either
  record Replied(Task task, Resp reply, boolean isFailure) implements Output {}

  /// The task waits for another client.
  record Blocked(Task task, WouldBlock.Wait details) implements Output {}

  /// The task no longer waits, and must be queued again to run this job.
  record Woken(Task task, Job job) implements Output {}
}
