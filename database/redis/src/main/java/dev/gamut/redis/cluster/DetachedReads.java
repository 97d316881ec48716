package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisPrivilegeErrors;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.executor.RedisDirectRead;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Answers the reads that [DelayedReads] must not share with an executor, while there is none:
/// `WATCH`, a read-only `EXEC` after it, `XREAD BLOCK`, and scripts that turn out not to write.
/// Each takes a [RedisDirectRead] of its own, and a blocked one polls.
final class DetachedReads extends RedisFallbackReads {
  private static final Limit RUNNING_COUNT_MAX = new Limit("redis.detached-read-count", 8, 1, 1);
  private static final long GRACE_NANOS = 1_000_000_000L;
  private static final long WATCH_NANOS = 4_000_000_000L;

  private final Set<SubmittedRedisJob> running = new HashSet<>();

  DetachedReads(
      RedisService service,
      String table,
      Forwarder forwarder,
      Collection<SubmittedRedisJob> tickets) {
    super(service, table, forwarder, tickets);
  }

  /// Starts the jobs that are due.
  void start() {
    Table current = forwarder.route.executor() == null ? readableTable() : null;
    if (current == null) {
      return;
    }
    long now = host.nanos();
    long dueNanos = now - executorWaitNanos();
    for (SubmittedRedisJob ticket : candidates()) {
      if (!forwarder.route.isDetachedSince(dueNanos) && ticket.submittedNanos - dueNanos >= 0) {
        continue;
      }
      if (ticket.graceNanos == ticket.submittedNanos) {
        // A stalled executor may have used up its time.
        ticket.graceNanos = now + host.withRoundTrips(GRACE_NANOS, 8);
      }
      if (now - ticket.nextReadNanos >= 0
          && !RUNNING_COUNT_MAX.isReachedBy(running.size())
          && running.add(ticket)) {
        run(ticket, current);
      }
    }
  }

  /// Returns the possible reads that lead their pipelines, unless a later write may have run.
  private List<SubmittedRedisJob> candidates() {
    Map<Long, SubmittedRedisJob> firsts = new LinkedHashMap<>();
    Set<Long> writing = new HashSet<>();
    long heldBytes = 0;
    for (SubmittedRedisJob ticket : tickets) {
      Resp held = ticket.held == null || ticket.mayPop() ? null : ticket.held;
      heldBytes += held == null ? 0 : held.weight();
      if (held != null || ticket.awaitsReply()) {
        firsts.putIfAbsent(ticket.connection, ticket);
        if (ticket.isInDoubt && !ticket.mayOnlyRead()) {
          writing.add(ticket.connection);
        }
      }
    }
    if (Attachment.TOTAL_BYTES_MAX.isExceededBy(heldBytes)) {
      return List.of();
    }
    long now = host.nanos();
    return firsts.values().stream()
        .filter(each -> forwarder.isUnsent(each) && !writing.contains(each.connection))
        .filter(each -> each.mayOnlyRead() && !each.isRepeatableRead())
        .filter(each -> host.may(each.principal, Right.READ, table))
        .sorted(Comparator.comparingLong(each -> each.nextReadNanos - now))
        .toList();
  }

  private void run(SubmittedRedisJob ticket, Table current) {
    Job job = ticket.job;
    RedisError writeDenial =
        host.may(ticket.principal, Right.WRITE, table)
            ? null
            : RedisPrivilegeErrors.denial(ticket.principal, Right.WRITE, table);
    RedisDirectRead read = new RedisDirectRead(host, service.commands, service.tuning, current);
    MemoryReserve.Claim claim = service.memoryReserve().newClaim();
    host.steps()
        .start(
            () -> read.runOne(job, writeDenial, claim::await),
            result -> {
              claim.release();
              running.remove(ticket);
              ticket.nextReadNanos = host.nanos() + RETRY_NANOS;
              // An executor may have resolved the positions of a blocking read in the meantime.
              if (job.equals(ticket.job) && forwarder.isUnsent(ticket)) {
                complete(ticket, result);
              }
              start();
            });
  }

  private void complete(SubmittedRedisJob ticket, RedisDirectRead.Result result) {
    switch (result) {
      case RedisDirectRead.Result.Replied(Resp reply) when needsTracking(ticket.job, reply) -> {
        long lastNanos = ticket.submittedNanos + host.withRoundTrips(WATCH_NANOS, 16);
        long delayNanos = Math.max(0, lastNanos - host.nanos());
        ticket.nextReadNanos += delayNanos;
        host.loop().schedule(host.nanos() + delayNanos, () -> answer(ticket, reply));
      }
      case RedisDirectRead.Result.Replied(Resp reply) -> answer(ticket, reply);
      case RedisDirectRead.Result.Blocked _ when ticket.isCancelled ->
          answer(ticket, Resp.NIL_ARRAY);
      case RedisDirectRead.Result.Blocked(WouldBlock.Wait wait) -> {
        ticket.waitingNanos = host.nanos();
        forwarder.await(ticket, wait.words(), wait.timeoutMillis());
      }
      case RedisDirectRead.Result.NeedsExecutor _ -> ticket.hasEffects = true;
      case RedisDirectRead.Result.Failed _ -> {}
    }
  }

  /// Returns whether a `WATCH` should wait for an executor as long as it can. Only an executor
  /// tracks missing keys and streams, without which `EXEC` can fail.
  private static boolean needsTracking(Job job, Resp reply) {
    return job instanceof Job.Watch
        && reply instanceof Resp.Bulk(Bytes states)
        && Job.Watch.result(states).stream()
            .anyMatch(
                each -> each.version().equals(Version.NONE) || !each.streamDigest().isEmpty());
  }

  private void answer(SubmittedRedisJob ticket, Resp reply) {
    if (candidates().contains(ticket)) {
      forwarder.answerRead(ticket, reply);
      forwarder.resubmit(Set.of(ticket.connection));
    }
  }
}
