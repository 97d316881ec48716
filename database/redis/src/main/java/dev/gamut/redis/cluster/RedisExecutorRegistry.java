package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NodeId;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.executor.ExecutorSessionId;
import dev.gamut.redis.executor.RedisExecutionEngine;
import dev.gamut.redis.executor.SharedExecutorState;
import dev.gamut.redis.executor.WatchHandover;
import dev.gamut.wire.RequestRules;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The executors of a node. One starts when a gateway asks for a database whose partition this node
/// leads, and stops when the node no longer does.
final class RedisExecutorRegistry implements SharedExecutorState {
  private static final RarePath HANDOVER = new RarePath("redis.handover");
  private static final Limit DELIVERED_COUNT_MAX = new Limit("redis.delivered-count", 16_384, 1, 4);
  private static final long RECOVERY_INTERVAL_NANOS = 1_000_000_000;

  final PubSubBroker broker;
  final MemoryReserve reserve;
  final ExecutorMonitor monitor;

  private final RedisHost host;
  private final Peers peers;
  private final RedisCommandTable commands;
  private final RedisSizeLimits tuning;
  private final Map<String, Executor> running = new TreeMap<>();

  /// The requests that wait for the answer of the local replica, by gateway.
  private final Map<NodeId, Set<Long>> opening = new TreeMap<>();

  /// The pops that gateways have recently delivered. An executor that takes over has not seen their
  /// acknowledgments, and would otherwise restore their elements. Guarded by itself.
  private final SequencedSet<RedisPeerMessage.Delivered> delivered = new LinkedHashSet<>();

  /// By table. Guarded by itself.
  private final Map<String, WatchHandover> handovers = new TreeMap<>();

  private long searchedNanos;

  RedisExecutorRegistry(
      RedisHost host,
      Peers peers,
      RedisCommandTable commands,
      PubSubBroker broker,
      RedisSizeLimits tuning) {
    this.host = host;
    this.peers = peers;
    this.commands = commands;
    this.broker = broker;
    this.tuning = tuning;
    this.monitor = new ExecutorMonitor(host, peers, broker);
    this.searchedNanos = host.nanos();
    this.reserve = new MemoryReserve(host.steps());
  }

  void receive(NodeId node, RedisPeerMessage.ToExecutor message) {
    if (message instanceof RedisPeerMessage.Open open) {
      open(node, open);
      return;
    }
    for (Executor executor : running.values()) {
      if (executor.receive(node, message)) {
        return;
      }
    }
    Set<Long> pending = opening.get(node);
    if (message instanceof RedisPeerMessage.Close && pending != null) {
      pending.remove(message.attachment());
    }
  }

  private void open(NodeId node, RedisPeerMessage.Open open) {
    Table table = host.catalog().table(open.table());
    if (table == null || !supportsExecutor(table)) {
      peers.send(
          node,
          new RedisPeerMessage.Moved(
              open.attachment(), null, "the table has changed", false, List.of()));
      return;
    }
    Set<Long> pending = opening.computeIfAbsent(node, _ -> new HashSet<>());
    pending.add(open.attachment());
    host.findLeader(
        table.partitions().getFirst().id(),
        leader -> {
          if (!pending.remove(open.attachment())) {
            return;
          }
          if (!host.self().equals(leader)) {
            peers.send(
                node,
                new RedisPeerMessage.Moved(
                    open.attachment(), leader, "the partition has no leader", false, List.of()));
            return;
          }
          Executor executor = running.get(table.name());
          if (executor == null) {
            executor = create(table);
            executor.attach(node, open);
            executor.start();
          } else {
            executor.attach(node, open);
          }
        });
  }

  void established(NodeId node) {
    running.values().forEach(each -> each.announce(message -> peers.send(node, message)));
  }

  void broken(NodeId node) {
    monitor.broken(node);
    // The next link gets a new set, because a restarted gateway reuses attachment numbers.
    Set<Long> pending = opening.remove(node);
    if (pending != null) {
      pending.clear();
    }
    running.values().forEach(executor -> executor.detach(node));
  }

  private static boolean supportsExecutor(Table table) {
    return table.isCut() && RequestRules.onePartition(table.spec()) == null;
  }

  private Executor create(Table table) {
    Executor executor =
        new Executor(host, peers, this, table, new RedisExecutionEngine(host, this, tuning, table));
    running.put(table.name(), executor);
    return executor;
  }

  /// Finishes the commits that a failover or restore has interrupted, even without a Redis client.
  private void recoverCommits() {
    for (Table table : host.catalog().userTables()) {
      if (supportsExecutor(table) && !running.containsKey(table.name())) {
        host.ifCommitIsPending(
            table,
            () -> {
              if (!running.containsKey(table.name())) {
                create(table).start();
              }
            });
      }
    }
  }

  void tick() {
    monitor.tick();
    if (host.nanos() - searchedNanos >= RECOVERY_INTERVAL_NANOS && !host.isRecovering()) {
      searchedNanos = host.nanos();
      recoverCommits();
    }
    for (Executor executor : List.copyOf(running.values())) {
      host.findLeader(
          executor.table.partitions().getFirst().id(),
          leader -> {
            if (host.self().equals(leader) && !HANDOVER.isTaken()) {
              executor.runSoon();
            } else {
              executor.stop("the partition has no leader", leader);
            }
          });
    }
  }

  void ended(Executor executor) {
    running.remove(executor.table.name(), executor);
  }

  long cacheBytes() {
    return tuning.cacheBytes() / Math.max(1, running.size());
  }

  void handedOver(NodeId node, RedisPeerMessage.Handover message) {
    monitor.stopped(node, message);
    synchronized (handovers) {
      handovers.put(message.table(), message.watches());
    }
  }

  @Override
  public @Nullable WatchHandover lastHandover(String table) {
    synchronized (handovers) {
      return handovers.get(table);
    }
  }

  void delivered(RedisPeerMessage.Delivered pop) {
    synchronized (delivered) {
      delivered.add(pop);
      if (DELIVERED_COUNT_MAX.isExceededBy(delivered.size())) {
        delivered.removeFirst();
      }
    }
  }

  @Override
  public boolean wasDelivered(ExecutorSessionId session, long number) {
    synchronized (delivered) {
      return delivered.contains(new RedisPeerMessage.Delivered(session.incarnation(), number));
    }
  }

  @Override
  public RedisCommandTable commands() {
    return commands;
  }

  @Override
  public long receivers(PubSubMessage message) {
    return broker.subscriptions.receivers(message);
  }
}
