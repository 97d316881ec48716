package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.executor.RedisDirectRead;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Answers the reads that wait too long for their executor, by a [RedisDirectRead]. An executor
/// takes time to fail over, and stalls while the table accepts no writes, as a `sync` table does
/// without one of its replicas. The executor keeps the reads too, and the first reply counts.
final class DelayedReads extends RedisFallbackReads {
  private static final Limit BATCH_COUNT_MAX = new Limit("redis.delayed-read-count", 32, 1, 3);

  private boolean isBusy;

  DelayedReads(
      RedisService service,
      String table,
      Forwarder forwarder,
      Collection<SubmittedRedisJob> tickets) {
    super(service, table, forwarder, tickets);
  }

  /// Starts a batch of the reads that are due, unless one is running.
  void start() {
    Table current = isBusy || tickets.isEmpty() ? null : readableTable();
    if (current == null) {
      return;
    }
    long dueNanos = host.nanos() - executorWaitNanos();
    boolean isDue =
        forwarder.route.isDetachedSince(dueNanos)
            || tickets.stream()
                .takeWhile(each -> each.submittedNanos - dueNanos < 0)
                .anyMatch(each -> each.awaitsReply() && each.isRepeatableRead());
    List<SubmittedRedisJob> batch = isDue ? nextBatch() : List.of();
    if (batch.isEmpty()) {
      return;
    }
    isBusy = true;
    List<Job> jobs = batch.stream().map(each -> each.job).toList();
    RedisDirectRead read = new RedisDirectRead(host, service.commands, service.tuning, current);
    MemoryReserve.Claim claim = service.memoryReserve().newClaim();
    host.steps()
        .start(
            () -> read.run(jobs, claim::await),
            replies -> {
              claim.release();
              if (replies.isEmpty()) {
                batch.getFirst().nextReadNanos = host.nanos() + RETRY_NANOS;
              }
              answer(batch, replies);
              isBusy = false;
              start();
            });
  }

  /// Returns reads that follow only other reads of their pipeline, subject to flow control.
  private List<SubmittedRedisJob> nextBatch() {
    Set<Long> excluded = writingConnections();
    List<SubmittedRedisJob> batch = new ArrayList<>();
    long heldBytes = 0;
    for (SubmittedRedisJob ticket : tickets) {
      Resp held = ticket.held;
      if (held != null && !ticket.mayPop()) {
        heldBytes += held.weight();
        excluded.add(ticket.connection);
      } else if (ticket.awaitsReply()
          && !BATCH_COUNT_MAX.isReachedBy(batch.size())
          && !excluded.contains(ticket.connection)) {
        if (ticket.isRepeatableRead()
            && host.nanos() - ticket.nextReadNanos >= 0
            && host.may(ticket.principal, Right.READ, table)) {
          batch.add(ticket);
        } else {
          excluded.add(ticket.connection);
        }
      }
    }
    return Attachment.TOTAL_BYTES_MAX.isExceededBy(heldBytes) ? List.of() : batch;
  }

  /// Returns the connections whose reads could see a later write of their own pipeline.
  private Set<Long> writingConnections() {
    Set<Long> connections = new HashSet<>();
    for (SubmittedRedisJob ticket : tickets) {
      if (ticket.awaitsReply()
          && (ticket.isSent || ticket.isInDoubt)
          && !ticket.isRepeatableRead()) {
        connections.add(ticket.connection);
      }
    }
    return connections;
  }

  /// Skips a pipeline that the executor has begun to answer, because its replies can be newer.
  private void answer(List<SubmittedRedisJob> batch, List<Resp> replies) {
    Set<Long> excluded = writingConnections();
    Set<Long> answered = new HashSet<>();
    for (int i = 0; i < replies.size(); i++) {
      SubmittedRedisJob ticket = batch.get(i);
      if (!ticket.awaitsReply() || excluded.contains(ticket.connection)) {
        excluded.add(ticket.connection);
      } else {
        answered.add(ticket.connection);
        forwarder.answerRead(ticket, replies.get(i));
      }
    }
    forwarder.resubmit(answered);
  }
}
