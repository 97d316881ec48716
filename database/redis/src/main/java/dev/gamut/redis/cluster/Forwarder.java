package dev.gamut.redis.cluster;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.model.Limits;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.BlockingCommands;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/// Sends the jobs of this node's connections for one database to its executor, in order, and sends
/// those without a reply again after a failover. An executor recognizes them by their numbers.
final class Forwarder implements RedisExecutorRoute.Listener {
  private static final Limit WINDOW_BYTES =
      new Limit("redis.forwarder-window-bytes", 8 << 20, 1, 2_000);

  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  private static final long DOUBT_NANOS = 10_000_000_000L;

  /// Well below the time for which an executor keeps the replies of an absent gateway.
  private static final long DOUBT_NANOS_MAX = 20_000_000_000L;

  /// Acknowledgments travel with the next jobs, or after this time.
  private static final Limit ACKNOWLEDGE_NANOS =
      new Limit("redis.acknowledge-nanos", 20_000_000, 0, 100_000_000);

  final RedisExecutorRoute route;

  private final RedisService service;
  private final RedisHost host;
  private final String table;
  private final MissingTable missing;
  private final DelayedReads reads;
  private final DetachedReads detached;

  /// All unfinished jobs by number, in order.
  private final Map<Long, SubmittedRedisJob> tickets = new LinkedHashMap<>();

  private final SequencedSet<SubmittedRedisJob> unsent = new LinkedHashSet<>();
  private long sentBytes;

  /// The blocked commands that wait for the table to be created.
  private final SequencedSet<SubmittedRedisJob> parked = new LinkedHashSet<>();

  /// The connections with a failed job that is not released yet, and how many those are.
  private final Map<Long, Integer> failed = new HashMap<>();

  private final Set<SubmittedRedisJob> failures = new HashSet<>();

  private List<Long> done = new ArrayList<>();
  private boolean isAcknowledgmentScheduled;

  Forwarder(RedisService service, String table) {
    this.service = service;
    this.host = service.host;
    this.table = table;
    this.route = new RedisExecutorRoute(host, service.peers, service.identity, table, this);
    this.missing = new MissingTable(service, table, this);
    this.reads = new DelayedReads(service, table, this, tickets.values());
    this.detached = new DetachedReads(service, table, this, tickets.values());
  }

  void submit(SubmittedRedisJob ticket) {
    ticket.number = service.identity.nextNumber();
    ticket.submittedNanos = host.nanos();
    ticket.waitingNanos = ticket.submittedNanos;
    ticket.nextReadNanos = ticket.submittedNanos;
    ticket.graceNanos = ticket.submittedNanos;
    tickets.put(ticket.number, ticket);
    unsent.add(ticket);
    if (hasFailed(ticket)) {
      fail(ticket, "an earlier command of the pipeline failed");
    } else {
      proceed();
      if (route.executor() == null && ticket.isRepeatableRead()) {
        reads.start();
      }
    }
  }

  private boolean hasFailed(SubmittedRedisJob ticket) {
    return !failed.isEmpty() && failed.containsKey(ticket.connection);
  }

  List<SubmittedRedisJob> unsent() {
    return List.copyOf(unsent);
  }

  boolean isUnsent(SubmittedRedisJob ticket) {
    return unsent.contains(ticket);
  }

  void restartTimeouts() {
    unsent.stream()
        .filter(each -> !each.isInDoubt)
        .forEach(each -> each.waitingNanos = host.nanos());
  }

  /// Sends what may be sent, or else works toward an executor.
  void proceed() {
    if (!parked.isEmpty() && host.catalog().table(table) != null) {
      parked.forEach(each -> each.waitingNanos = host.nanos());
      parked.reversed().forEach(unsent::addFirst);
      parked.clear();
    }
    if (route.executor() != null) {
      while (!unsent.isEmpty() && !WINDOW_BYTES.isReachedBy(sentBytes)) {
        send(unsent.removeFirst());
      }
    } else if (service.restriction(table) != null) {
      route.idle();
      reroute();
    } else if (host.catalog().table(table) == null) {
      route.idle();
      if (!unsent.isEmpty()) {
        missing.resolve();
      }
    } else if (!host.isRecovering()) {
      route.look();
    } else {
      route.idle();
    }
  }

  /// A read can run again, unless it could then see a later write of its own pipeline.
  private void reroute() {
    Set<Long> writers = new HashSet<>();
    unsent.stream()
        .filter(each -> each.isInDoubt && each.mayWrite())
        .forEach(each -> writers.add(each.connection));
    for (SubmittedRedisJob ticket : unsent()) {
      if (ticket.isInDoubt && writers.contains(ticket.connection)) {
        fail(ticket, "the table was converted");
      } else if (unsent.remove(ticket)) {
        finish(ticket);
        ticket.listener.rerouted();
      }
    }
  }

  private void send(SubmittedRedisJob ticket) {
    acknowledge();
    NodeId executor = requireNonNull(route.executor());
    if (!executor.equals(host.self())) {
      service.scripts.send(executor, ticket.job);
    }
    ticket.isSent = true;
    sentBytes += ticket.weight;
    route.send(
        new RedisPeerMessage.Run(
            route.attachment(),
            ticket.number,
            ticket.connection,
            ticket.principal,
            ticket.isInDoubt,
            ticket.isCancelled,
            ticket.job,
            ticket.weight));
  }

  void tick() {
    if (route.executor() == null) {
      detached.start();
      expire();
    } else {
      route.look();
    }
    proceed();
    reads.start();
  }

  private void expire() {
    long now = host.nanos();
    for (SubmittedRedisJob ticket : unsent()) {
      long limit =
          ticket.isInDoubt
              ? Math.min(host.withRoundTrips(DOUBT_NANOS, 20), DOUBT_NANOS_MAX)
              : host.withRoundTrips(TIMEOUT_NANOS, 20);
      if (now - ticket.waitingNanos > limit
          && now - ticket.graceNanos > 0
          && (ticket.isInDoubt || !missing.isBusy())) {
        fail(ticket, route.trouble);
      }
    }
  }

  /// Gives up a job that no executor has, and the later jobs of its connection.
  void fail(SubmittedRedisJob ticket, String reason) {
    if (ticket.isAbandoned || !unsent.contains(ticket)) {
      return;
    }
    Resp error =
        new Resp.Fault(
            (ticket.isInDoubt && ticket.mayWrite()
                    ? "UNKNOWN the command may have been executed: "
                    : "TRYAGAIN not executed: ")
                + reason);
    if (ticket.isInDoubt && ticket.mayPop()) {
      // It is still resent, to restore an element that it may have taken.
      ticket.isAbandoned = true;
      ticket.isCancelled = true;
      ticket.stopTimer();
      ticket.listener.replied(error, SubmittedRedisJob.Hold.FAILURE);
    } else {
      unsent.remove(ticket);
      hold(ticket, error, SubmittedRedisJob.Hold.FAILURE);
    }
  }

  /// Gives up a job whose table was dropped, so that no element is left to restore.
  void drop(SubmittedRedisJob ticket) {
    fail(ticket, "the table was dropped");
    if (unsent.remove(ticket)) {
      finish(ticket);
    }
  }

  /// Answers a job that needs no executor.
  void answer(SubmittedRedisJob ticket, Resp reply) {
    unsent.remove(ticket);
    boolean isFailure = reply instanceof Resp.Fault(String text) && text.startsWith("TRYAGAIN");
    hold(ticket, reply, isFailure ? SubmittedRedisJob.Hold.FAILURE : SubmittedRedisJob.Hold.NONE);
  }

  /// Answers a read in place of the executor.
  void answerRead(SubmittedRedisJob ticket, Resp reply) {
    withdraw(ticket);
    hold(ticket, reply, holdOf(ticket, reply));
  }

  /// Sends the remaining jobs of some connections under new numbers, because the executor may have
  /// run them before the reads that [#answerRead] has answered. Only reads may have been sent.
  void resubmit(Set<Long> connections) {
    for (SubmittedRedisJob ticket : List.copyOf(tickets.values())) {
      if (connections.contains(ticket.connection) && ticket.awaitsReply()) {
        withdraw(ticket);
        retire(ticket.number);
        ticket.number = service.identity.nextNumber();
        ticket.isInDoubt = false;
        tickets.put(ticket.number, ticket);
        unsent.add(ticket);
      }
    }
    proceed();
  }

  private void withdraw(SubmittedRedisJob ticket) {
    unsent.remove(ticket);
    sentBytes -= ticket.isSent ? ticket.weight : 0;
    ticket.isSent = false;
  }

  private void hold(SubmittedRedisJob ticket, Resp reply, SubmittedRedisJob.Hold hold) {
    ticket.stopTimer();
    if (hold == SubmittedRedisJob.Hold.NONE) {
      finish(ticket);
    } else {
      ticket.held = reply;
    }
    boolean isFirstFailure =
        hold == SubmittedRedisJob.Hold.FAILURE
            && failures.add(ticket)
            && failed.merge(ticket.connection, 1, Integer::sum) == 1;
    if (isFirstFailure) {
      unsent().stream()
          .filter(this::hasFailed)
          .forEach(each -> fail(each, "an earlier command of the pipeline failed"));
    }
    if (ticket.isAbandoned) {
      release(ticket, false);
    } else {
      ticket.listener.replied(reply, hold);
    }
  }

  void receive(RedisPeerMessage.ToGateway message) {
    switch (message) {
      case RedisPeerMessage.Opened _ -> route.opened();
      case RedisPeerMessage.Moved moved -> moved(moved);
      case RedisPeerMessage.Replied replied -> {
        SubmittedRedisJob ticket = tickets.get(replied.number());
        if (ticket != null && ticket.isSent) {
          replied(ticket, replied);
        } else if (ticket == null) {
          // The executor counts the reply to a withdrawn read until it is acknowledged.
          retire(replied.number());
        }
      }
      case RedisPeerMessage.Blocked blocked -> {
        SubmittedRedisJob ticket = tickets.get(blocked.number());
        if (ticket != null && ticket.isSent) {
          blocked(ticket, blocked);
        }
      }
    }
    if (!unsent.isEmpty()) {
      proceed();
    }
  }

  /// Keeps unstarted scripts free of doubt, for [DetachedReads]. That shortens their timeout, which
  /// would also fail the earlier jobs of their pipeline, so there must be none in doubt.
  private void moved(RedisPeerMessage.Moved moved) {
    Set<Long> unstarted = new HashSet<>(moved.unstarted());
    Set<Long> inDoubt = new HashSet<>();
    for (SubmittedRedisJob ticket :
        unstarted.isEmpty() ? List.<SubmittedRedisJob>of() : tickets.values()) {
      if (unstarted.contains(ticket.number)
          && !ticket.isInDoubt
          && ticket.job.commands().stream().anyMatch(each -> each.command().isScript())
          && !inDoubt.contains(ticket.connection)) {
        ticket.isSent = false;
        ticket.waitingNanos = host.nanos();
      } else if (ticket.isSent) {
        inDoubt.add(ticket.connection);
      }
    }
    route.moved(moved);
  }

  private void replied(SubmittedRedisJob ticket, RedisPeerMessage.Replied message) {
    Resp reply = message.reply();
    sentBytes -= ticket.isBlocked ? 0 : ticket.weight;
    ticket.isSent = false;

    hold(
        ticket,
        reply,
        message.isFailure() ? SubmittedRedisJob.Hold.FAILURE : holdOf(ticket, reply));
  }

  private static SubmittedRedisJob.Hold holdOf(SubmittedRedisJob ticket, Resp reply) {
    if (BlockingCommands.Taken.by(ticket.job, reply) != BlockingCommands.Taken.NOTHING) {
      return SubmittedRedisJob.Hold.DELIVERY;
    }
    return Attachment.COUNTED_BYTES_MIN.isReachedBy(reply.weight())
        ? SubmittedRedisJob.Hold.FLOW
        : SubmittedRedisJob.Hold.NONE;
  }

  private void blocked(SubmittedRedisJob ticket, RedisPeerMessage.Blocked message) {
    sentBytes -= ticket.isBlocked ? 0 : ticket.weight;
    ticket.isBlocked = true;
    ticket.isInDoubt = false;
    await(ticket, message.words(), message.timeoutMillis());
  }

  /// Makes a command wait that blocks while the table does not exist.
  void park(SubmittedRedisJob ticket, WouldBlock.Wait wait) {
    if (ticket.isCancelled) {
      answer(ticket, Resp.NIL_ARRAY);
    } else {
      unsent.remove(ticket);
      parked.add(ticket);
      await(ticket, wait.words(), wait.timeoutMillis());
    }
  }

  /// Records that a command is blocked, and starts its timeout.
  void await(SubmittedRedisJob ticket, List<Bytes> words, long timeoutMillis) {
    ticket.job = service.commands.job(words);
    if (ticket.timer == null && timeoutMillis > 0 && timeoutMillis < Limits.TTL_MILLIS_MAX) {
      ticket.timer =
          host.loop()
              .schedule(ticket.submittedNanos + timeoutMillis * 1_000_000, () -> cancel(ticket));
    }
    ticket.listener.blocked();
  }

  void cancel(SubmittedRedisJob ticket) {
    if (parked.remove(ticket)) {
      answer(ticket, Resp.NIL_ARRAY);
    }
    if (ticket.isSent && !ticket.isCancelled) {
      route.send(new RedisPeerMessage.Cancel(route.attachment(), ticket.number));
    }
    ticket.isCancelled = true;
  }

  void release(SubmittedRedisJob ticket, boolean wasDelivered) {
    Resp reply = ticket.held;
    if (reply == null) {
      return;
    }
    ticket.held = null;
    if (failures.remove(ticket)) {
      failed.merge(ticket.connection, -1, (old, less) -> old + less == 0 ? null : old + less);
    }
    BlockingCommands.Taken taken = BlockingCommands.Taken.by(ticket.job, reply);
    if (taken == BlockingCommands.Taken.NOTHING || wasDelivered) {
      if (taken != BlockingCommands.Taken.NOTHING) {
        service.announceDelivery(ticket.number);
      }
      finish(ticket);
      acknowledge();
    } else {
      ticket.isRequeued = true;
      Job push = taken.undo(reply, service.commands);
      new BlockingPopRequeue(host, this, ticket, push, reply.weight(), () -> finish(ticket))
          .submit();
    }
  }

  private void finish(SubmittedRedisJob ticket) {
    ticket.stopTimer();
    ticket.isFinished = true;
    retire(ticket.number);
  }

  private void retire(long number) {
    tickets.remove(number);
    if (route.attachment() != 0) {
      done.add(number);
      if (!isAcknowledgmentScheduled) {
        isAcknowledgmentScheduled = true;
        host.loop()
            .schedule(
                host.nanos() + ACKNOWLEDGE_NANOS.get(),
                () -> {
                  isAcknowledgmentScheduled = false;
                  acknowledge();
                });
      }
    }
  }

  private void acknowledge() {
    if (!done.isEmpty() && route.executor() != null) {
      route.send(new RedisPeerMessage.Done(route.attachment(), done));
      done = new ArrayList<>();
    }
  }

  @Override
  public List<Long> outstanding() {
    done.clear();
    return List.copyOf(tickets.keySet());
  }

  @Override
  public void missedMessages() {
    service.broker().interrupt();
  }

  @Override
  public void opened() {
    expire();
    acknowledge();
    service.executorChanged(table);
  }

  @Override
  public void closed(boolean isInDoubt, long sinceNanos) {
    unsent.clear();
    parked.clear();
    for (SubmittedRedisJob ticket : tickets.values()) {
      if (ticket.isSent && !ticket.isInDoubt) {
        ticket.waitingNanos = isInDoubt || ticket.isBlocked ? sinceNanos : ticket.waitingNanos;
      }
      ticket.isInDoubt |= ticket.isSent && isInDoubt;
      ticket.isSent = false;
      ticket.isBlocked = false;
      if (ticket.held == null && !ticket.isRequeued) {
        unsent.add(ticket);
      }
    }
    sentBytes = 0;
    unsent().stream().filter(this::hasFailed).forEach(each -> fail(each, route.trouble));
  }
}
