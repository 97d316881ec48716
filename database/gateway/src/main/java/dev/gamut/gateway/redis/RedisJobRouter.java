package dev.gamut.gateway.redis;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Right;
import dev.gamut.redis.RedisPrivilegeErrors;
import dev.gamut.redis.cluster.SubmittedRedisJob;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommand;
import dev.gamut.redis.optimistic.OptimisticRedisJob;
import dev.gamut.redis.optimistic.OptimisticRedisPipeline;
import dev.gamut.redis.optimistic.WatchedMissingKeys;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the jobs of one connection to the executor of their database or, if it has none, to this
/// node's key queues. Confined to the connection's event loop.
final class RedisJobRouter {
  private static final HeldReply FAILURE = new HeldReply(SubmittedRedisJob.Hold.FAILURE, _ -> {});

  private final RedisNode node;
  private final RedisSession session;
  private final OptimisticRedisPipeline pipeline;

  /// The jobs without a reply on each path.
  private int forwardedCount;

  private int queuedCount;

  /// The job that may block, until it has its reply.
  private @Nullable Forwarded blocking;

  /// Set while a reply is passed on that must be released.
  private @Nullable HeldReply held;

  /// A reply that the service keeps until the connection has written it, or cannot.
  ///
  /// @param release takes whether the reply was written
  record HeldReply(SubmittedRedisJob.Hold hold, Consumer<Boolean> release) {}

  RedisJobRouter(RedisNode node, RedisSession session) {
    this.node = node;
    this.session = session;
    this.pipeline =
        new OptimisticRedisPipeline(node.tables, job -> node.shared.queues.add(job, node.tables));
  }

  /// Returns whether the next job must wait, because earlier ones are on the other path.
  boolean mustWait() {
    return forwardedCount + queuedCount > 0
        && (node.shared.service.restriction(session.table()) == null ? queuedCount : forwardedCount)
            > 0;
  }

  /// Returns whether every node can run a job that watches keys of other databases.
  boolean supportsForeignWatches() {
    return node.tables.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// See [WatchedMissingKeys#add].
  void track(
      WatchedMissingKeys missing,
      String table,
      List<Job.Watched> keys,
      Consumer<@Nullable Resp> done) {
    missing.add(node.tables, session.principal(), table, keys, done);
  }

  /// See [WatchedMissingKeys#check].
  void check(WatchedMissingKeys missing, Consumer<@Nullable Resp> done) {
    missing.check(node.tables, session.principal(), done);
  }

  int queuedCount() {
    return queuedCount;
  }

  /// Returns whether a job may be waiting for another client.
  boolean mayBeBlocked() {
    return blocking != null;
  }

  /// Returns the hold on the reply that is being passed on, which the caller must release.
  @Nullable HeldReply takeHeld() {
    HeldReply taken = held;
    held = null;
    return taken;
  }

  /// Ends the wait of a blocking command. It may be called more than once.
  void cancel() {
    Forwarded job = blocking;
    if (job != null) {
      node.shared.onService(() -> node.shared.service.cancel(job.ticket));
    }
  }

  void submit(String table, Job job, long size, Consumer<Resp> done) {
    node.countOrigin(table, job);
    if (node.shared.service.restriction(table) != null) {
      enqueue(table, job, done);
      return;
    }
    Forwarded forwarded = new Forwarded(table, job, size, done);
    forwardedCount++;
    if (job instanceof Job.Command only && only.command().mayBlock()) {
      blocking = forwarded;
    }
    node.shared.onService(() -> node.shared.service.submit(forwarded.ticket));
  }

  private void enqueue(String table, Job job, Consumer<Resp> done) {
    try {
      job.keys().forEach(RedisCommand::requireValid);
      node.tables.requireOrdered(table);
      // Other commands are checked when they access a key, which a script need not do.
      if (!session.mayRead(table)
          && job.commands().stream().anyMatch(each -> each.command().isScript())) {
        throw RedisPrivilegeErrors.denial(session.principal(), Right.READ, table);
      }
    } catch (RedisError rejected) {
      done.accept(rejected.answer());
      return;
    }
    queuedCount++;
    pipeline.add(
        OptimisticRedisJob.of(
            session.principal(),
            table,
            job,
            reply -> {
              queuedCount--;
              held = OptimisticRedisPipeline.isFailure(reply) ? FAILURE : null;
              done.accept(reply);
              held = null;
            }));
  }

  private final class Forwarded implements SubmittedRedisJob.Listener {
    private final String table;
    private final Job job;
    private final Consumer<Resp> done;
    private final SubmittedRedisJob ticket;

    /// Confined to the service's loop.
    private boolean isBlocked;

    Forwarded(String table, Job job, long size, Consumer<Resp> done) {
      this.table = table;
      this.job = job;
      this.done = done;
      this.ticket = new SubmittedRedisJob(table, session.id, session.principal(), job, size, this);
    }

    @Override
    public void blocked() {
      node.shared.counters.blocked.addAndGet(isBlocked ? 0 : 1);
      isBlocked = true;
    }

    @Override
    public void replied(Resp reply, SubmittedRedisJob.Hold hold) {
      end(
          () -> {
            held =
                hold == SubmittedRedisJob.Hold.NONE
                    ? null
                    : new HeldReply(
                        hold,
                        wasWritten ->
                            node.shared.onService(
                                () -> node.shared.service.release(ticket, wasWritten)));
            done.accept(reply);
            HeldReply unclaimed = takeHeld();
            if (unclaimed != null) {
              unclaimed.release().accept(true);
            }
          });
    }

    @Override
    public void rerouted() {
      end(() -> enqueue(table, job, done));
    }

    private void end(Runnable next) {
      if (isBlocked) {
        node.shared.counters.blocked.decrementAndGet();
      }
      session.onOwnLoop(
          () -> {
            forwardedCount--;
            blocking = equals(blocking) ? null : blocking;
            next.run();
          });
    }
  }
}
