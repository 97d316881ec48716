package dev.gamut.redis.executor;

import dev.gamut.redis.command.BlockingCommands;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;

/// A job that an executor has received. Compared by identity.
public final class RedisExecutorTask {
  public final ExecutorSessionId session;

  /// The number of the session's attachment that sent it; 0 for the executor's own tasks.
  public final long attachment;

  public final long number;
  public final long connection;

  final String principal;
  Job job;

  /// Whether an earlier executor may have committed it.
  public final boolean isResent;

  /// Whether it must not block. Changed only while no group has the task.
  public boolean isCancelled;

  /// Whether it restores the elements of its session's reply with this number.
  boolean isUndo;

  public RedisExecutorTask(
      ExecutorSessionId session,
      long attachment,
      long number,
      long connection,
      String principal,
      Job job,
      boolean isResent) {
    this.session = session;
    this.attachment = attachment;
    this.number = number;
    this.connection = connection;
    this.principal = principal;
    this.job = job;
    this.isResent = isResent;
  }

  /// Replaces the job of a woken task, while no group has it. Returns this task.
  public RedisExecutorTask resume(Job resolved) {
    job = resolved;
    return this;
  }

  /// Returns whether the job may wait for another client.
  public boolean mayBlock() {
    return job instanceof Job.Command command && command.command().mayBlock();
  }

  /// Returns whether such a reply to the job has elements that only its client will hold.
  public boolean pops(Resp reply) {
    return BlockingCommands.Taken.by(job, reply) != BlockingCommands.Taken.NOTHING;
  }
}
