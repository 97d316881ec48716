package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.executor.ExecutorSessionId;
import dev.gamut.redis.executor.RedisExecutionEngine;
import dev.gamut.redis.executor.RedisExecutorTask;
import dev.gamut.redis.executor.RedisTaskOutput;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The ordered executor of one database, as it runs on the event loop of its partition's leader. It
/// queues the jobs of all gateways, hands them to the [RedisExecutionEngine] one group at a time,
/// and sends the replies. Jobs that arrive during a commit form the next group.
final class Executor {
  private static final Limit GROUP_COUNT_MAX = new Limit("redis.group-count", 4_096, 1, 4);
  private static final long MAINTENANCE_NANOS = 200_000_000;

  /// While there are jobs, background work waits this long between its steps.
  private static final long BACKLOG_NANOS = 20_000_000;

  private static final Resp SKIPPED =
      new Resp.Fault("TRYAGAIN not executed, because an earlier command of the pipeline failed");
  private static final Resp SKIPPED_IN_DOUBT =
      new Resp.Fault("UNKNOWN the command may have been executed before a failover");

  final Table table;

  private final RedisHost host;
  private final Peers peers;
  private final RedisExecutorRegistry owner;
  private final RedisExecutionEngine engine;
  private final Map<NodeId, Attachment> attachments = new TreeMap<>();
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private List<RedisExecutionEngine.Control> controls = new ArrayList<>();
  private boolean isStarted;
  private boolean isRunning = true;
  private boolean isScheduled;
  private boolean hasBacklog;
  private long maintainedNanos;
  private int groupCount = GROUP_COUNT_MAX.getInt();

  /// Why it stops after the current group; null while it continues.
  private @Nullable String stopReason;

  private @Nullable NodeId successor;

  private record Queued(Attachment from, RedisExecutorTask task) {}

  Executor(
      RedisHost host,
      Peers peers,
      RedisExecutorRegistry owner,
      Table table,
      RedisExecutionEngine engine) {
    this.host = host;
    this.peers = peers;
    this.owner = owner;
    this.table = table;
    this.engine = engine;
    this.maintainedNanos = host.nanos();
  }

  /// Takes the database over. If no gateway has asked for it, the executor then stops.
  void start() {
    boolean isRecovery = attachments.isEmpty();
    MemoryReserve.Claim claim = owner.reserve.newClaim();
    host.steps()
        .start(
            () -> engine.start(claim::await),
            result -> {
              claim.release();
              isStarted = result.resignation() == null;
              if (isStarted) {
                announce(peers::broadcast);
                announce(message -> owner.monitor.started(host.self(), message));
                attachments
                    .values()
                    .forEach(each -> send(each, new RedisPeerMessage.Opened(each.number)));
              }
              if (isRecovery && attachments.isEmpty()) {
                stopReason = "the executor has finished a large commit";
              }
              finish(result, List.of());
            });
  }

  /// Sends the announcement for an [ExecutorMonitor], once all nodes make them.
  void announce(Consumer<RedisPeerMessage.Started> to) {
    if (isStarted && host.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      to.accept(new RedisPeerMessage.Started(table.name(), engine.takeover()));
    }
  }

  void attach(NodeId node, RedisPeerMessage.Open open) {
    detach(node);
    Attachment attachment =
        new Attachment(new ExecutorSessionId(node, open.incarnation()), open.attachment());
    attachments.put(node, attachment);
    controls.add(
        new RedisExecutionEngine.Control.Attach(
            attachment.session, new HashSet<>(open.outstanding())));
    if (isStarted && stopReason == null) {
      send(attachment, new RedisPeerMessage.Opened(attachment.number));
    }
  }

  void detach(NodeId node) {
    Attachment attachment = attachments.remove(node);
    if (attachment != null) {
      queue.removeIf(each -> each.from().equals(attachment));
      controls.add(new RedisExecutionEngine.Control.Detach(attachment.session));
    }
  }

  /// Returns whether the message belongs to this executor.
  boolean receive(NodeId node, RedisPeerMessage.ToExecutor message) {
    Attachment from = attachments.get(node);
    if (from == null || from.number != message.attachment()) {
      return false;
    }
    switch (message) {
      case RedisPeerMessage.Run run -> enqueue(from, run);
      case RedisPeerMessage.Cancel(_, long number) -> {
        RedisExecutorTask task = from.blocking.get(number);
        if (task != null) {
          from.cancelled.add(number);
          controls.add(new RedisExecutionEngine.Control.Cancel(task));
        }
      }
      case RedisPeerMessage.Done(_, List<Long> numbers) -> {
        controls.add(new RedisExecutionEngine.Control.Acknowledge(from.session, numbers));
        from.acknowledge(numbers)
            .reversed()
            .forEach(task -> queue.addFirst(new Queued(from, task)));
      }
      case RedisPeerMessage.Close _, RedisPeerMessage.Open _ -> detach(node);
    }
    runSoon();
    return true;
  }

  private void enqueue(Attachment from, RedisPeerMessage.Run run) {
    RedisExecutorTask task =
        new RedisExecutorTask(
            from.session,
            from.number,
            run.number(),
            run.connection(),
            run.principal(),
            run.job(),
            run.isResent());
    if (from.hasFailed(task)) {
      skip(from, task);
      return;
    }
    if (task.mayBlock()) {
      from.blocking.put(task.number, task);
      if (run.isCancelled()) {
        from.cancelled.add(task.number);
      }
    }
    if (Defect.REORDER_REDIS_PIPELINE.isPlanted()) {
      queue.addFirst(new Queued(from, task));
    } else {
      queue.add(new Queued(from, task));
    }
  }

  private void skip(Attachment from, RedisExecutorTask task) {
    reply(from, task, task.isResent ? SKIPPED_IN_DOUBT : SKIPPED, true);
  }

  /// Stops after the current group.
  void stop(String reason, @Nullable NodeId leader) {
    stopReason = reason;
    successor = leader;
    runSoon();
  }

  void runSoon() {
    if (!isScheduled && !isRunning) {
      isScheduled = true;
      host.loop()
          .atTurnEnd(
              () -> {
                isScheduled = false;
                run();
              });
    }
  }

  private void run() {
    Table current = host.catalog().table(table.name());
    if (stopReason != null || current == null || !current.id().equals(table.id())) {
      end(
          Objects.requireNonNullElse(stopReason, "the table was dropped or replaced"),
          false,
          List.of());
      return;
    }
    long waited = host.nanos() - maintainedNanos;
    boolean maintains =
        waited >= MAINTENANCE_NANOS || (hasBacklog && (queue.isEmpty() || waited >= BACKLOG_NANOS));
    List<Queued> taken = maintains ? List.of() : take();
    if (!maintains
        && taken.isEmpty()
        && controls.stream()
            .noneMatch(each -> each instanceof RedisExecutionEngine.Control.Cancel)) {
      return;
    }
    MemoryReserve.Claim claim = owner.reserve.newClaim();
    RedisExecutionEngine.Group group =
        new RedisExecutionEngine.Group(
            host.catalog().withGlobalIndexes(current),
            controls,
            taken.stream().map(Queued::task).toList(),
            maintains,
            owner.cacheBytes(),
            claim::await);
    controls = new ArrayList<>();
    isRunning = true;
    host.steps()
        .start(
            () -> engine.execute(group),
            result -> {
              claim.release();
              maintainedNanos = maintains ? host.nanos() : maintainedNanos;
              finish(result, taken);
            });
  }

  private List<Queued> take() {
    List<Queued> taken = new ArrayList<>();
    while (taken.size() < groupCount && !queue.isEmpty()) {
      Queued next = queue.remove();
      if (!next.from().defer(next.task())) {
        next.task().isCancelled =
            !next.from().cancelled.isEmpty() && next.from().cancelled.contains(next.task().number);
        taken.add(next);
      }
    }
    return taken;
  }

  private void finish(RedisExecutionEngine.Result result, List<Queued> taken) {
    isRunning = false;
    hasBacklog = result.hasBacklog();
    List<Queued> unstarted = result.isInDoubt() ? List.copyOf(queue) : List.of();
    taken.subList(result.count(), taken.size()).reversed().stream()
        .filter(each -> isAttached(each.from()))
        .forEach(queue::addFirst);
    // A trial run fetches items for all tasks, which is wasted on those that do not fit the group.
    groupCount =
        Math.clamp(
            2L * (result.count() < taken.size() ? result.count() : groupCount),
            1,
            GROUP_COUNT_MAX.getInt());
    result.published().forEach(owner.broker::publish);
    boolean hasFailures = false;
    List<Queued> woken = new ArrayList<>();
    for (RedisTaskOutput output : result.outputs()) {
      Attachment to = attachments.get(output.task().session.node());
      if (to != null && to.owns(output.task())) {
        send(to, output, woken);
        hasFailures |= output instanceof RedisTaskOutput.Replied replied && replied.isFailure();
      }
    }
    // They have waited longer than any queued task, which must not take their elements.
    woken.reversed().forEach(queue::addFirst);
    if (result.resignation() != null) {
      end(result.resignation(), result.isInDoubt(), unstarted);
      return;
    }
    if (hasFailures) {
      skipFailed();
    }
    runSoon();
  }

  private void skipFailed() {
    List<Queued> skipped =
        queue.stream().filter(each -> each.from().hasFailed(each.task())).toList();
    queue.removeIf(each -> each.from().hasFailed(each.task()));
    skipped.forEach(each -> skip(each.from(), each.task()));
  }

  private boolean isAttached(Attachment attachment) {
    return attachment.equals(attachments.get(attachment.session.node()));
  }

  private void send(Attachment to, RedisTaskOutput output, List<Queued> woken) {
    switch (output) {
      case RedisTaskOutput.Replied(RedisExecutorTask task, Resp reply, boolean isFailure) ->
          reply(to, task, reply, isFailure);
      case RedisTaskOutput.Blocked(RedisExecutorTask task, WouldBlock.Wait details) ->
          send(
              to,
              new RedisPeerMessage.Blocked(
                  to.number, task.number, details.timeoutMillis(), details.words()));
      case RedisTaskOutput.Woken(RedisExecutorTask task, Job job) ->
          woken.add(new Queued(to, task.resume(job)));
    }
  }

  private void reply(Attachment to, RedisExecutorTask task, Resp reply, boolean isFailure) {
    to.replied(task, reply, isFailure);
    send(to, new RedisPeerMessage.Replied(to.number, task.number, reply, isFailure));
  }

  private void send(Attachment to, RedisPeerMessage message) {
    peers.send(to.session.node(), message);
  }

  private void end(String reason, boolean isInDoubt, List<Queued> unstarted) {
    isRunning = true;
    if (isStarted) {
      RedisPeerMessage.Handover handover =
          new RedisPeerMessage.Handover(table.name(), isInDoubt, engine.handover());
      owner.handedOver(host.self(), handover);
      peers.broadcast(handover);
    }
    for (Attachment to : attachments.values()) {
      List<Long> numbers =
          unstarted.stream()
              .filter(it -> it.from().equals(to))
              .map(it -> it.task().number)
              .toList();
      send(to, new RedisPeerMessage.Moved(to.number, successor, reason, isInDoubt, numbers));
    }
    owner.ended(this);
  }
}
