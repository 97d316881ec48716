package dev.gamut.redis.cluster;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.command.ScriptCache;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.RequestRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of a node's Redis interface that works across the cluster. It runs on one event loop,
/// in a server and in the simulator alike.
///
///     Forwarder      sends the jobs of this node's connections to the executor of their database
///     Executor       runs them in order on the partition's leader, and commits them in groups
///     PubSubBroker   delivers pub/sub messages
///     Peers          connects the services of all nodes
///
/// Every node runs one, because any node can lead a partition. Methods must be called on the loop
/// unless stated otherwise. See `docs/internals/decisions/0053-redis-commands.md`.
public final class RedisService {
  /// The Sentinel name of database 0, beside the name of its table.
  public static final String DEFAULT_MASTER = "mymaster";

  final RedisHost host;
  final RedisCommandTable commands;
  final Peers peers;
  final RedisGatewayIdentity identity;
  final RedisSizeLimits tuning;
  final PeerScriptTransfer scripts;

  private final int port;
  private final List<String> databases;
  private final PubSubBroker broker;
  private final RedisExecutorRegistry executors;
  private final MemoryReserve reserve;
  private final Map<String, Forwarder> forwarders = new LinkedHashMap<>();
  private final Map<NodeId, Integer> ports = new TreeMap<>();

  /// The node that was last named as the master of each database.
  private final Map<String, Address> masters = new HashMap<>();

  private boolean isClosed;

  /// The Redis port of a node.
  public record Address(NodeId node, String host, int port) {}

  /// @param port this node's Redis port; 0 if it has none
  /// @param databases the tables that its clients can select
  public RedisService(
      RedisHost host,
      RedisCommandTable commands,
      RedisSizeLimits tuning,
      int port,
      List<String> databases) {
    this.host = host;
    this.commands = commands;
    this.port = port;
    this.tuning = tuning;
    this.databases = List.copyOf(databases);
    this.identity = new RedisGatewayIdentity(host.entropy());
    this.peers = new Peers(host, commands, new PeerListener());
    this.scripts = new PeerScriptTransfer(peers);
    this.broker = new PubSubBroker(host, peers);
    this.reserve = new MemoryReserve(host.steps());
    this.executors = new RedisExecutorRegistry(host, peers, commands, broker, tuning);
    databases.forEach(table -> forwarders.put(table, new Forwarder(this, table)));
    ports.put(host.self(), port);
  }

  /// Returns the error for the reply to the creation of a table, or null if the table exists now.
  public static @Nullable Resp creationError(String table, Reply reply) {
    Failure.Reason reason =
        reply instanceof Reply.Failed(Failure failure) ? failure.reason() : null;
    if (reply instanceof Reply.Changed || reason == Failure.Reason.TABLE_EXISTS) {
      return null;
    }
    return new Resp.Fault(
        reason == Failure.Reason.FORBIDDEN
            ? Text.format(
                "NOPERM table %s does not exist yet: gamut table create %1$s --partitions 1", table)
            : "TRYAGAIN table " + table + " cannot be created now");
  }

  /// Starts the periodic work.
  public void start() {
    if (!isClosed) {
      commands.scripts().cache().advanceTo(host.wallMillis() * 1_000);
      peers.tick(port != 0);
      executors.tick();
      forwarders.values().forEach(Forwarder::tick);
      host.loop().schedule(host.nanos() + Peers.TICK_NANOS, this::start);
    }
  }

  /// Stops the periodic work.
  public void close() {
    isClosed = true;
  }

  /// Returns why a database has no ordered executor, with the remedy, or null; from any thread.
  public @Nullable String restriction(String table) {
    Table found = host.catalog().table(table);
    RequestRules.Rejection rejection =
        found == null ? null : RequestRules.onePartition(found.spec());
    return rejection == null ? null : rejection.response().message();
  }

  private Forwarder forwarder(String table) {
    return requireNonNull(forwarders.get(table));
  }

  /// Executes a job after the earlier ones of its connection and database. A connection must not
  /// submit a job behind one that may block until that has its reply.
  public void submit(SubmittedRedisJob ticket) {
    forwarder(ticket.table).submit(ticket);
  }

  /// Makes a blocking command reply as if it had timed out, unless it has been served.
  public void cancel(SubmittedRedisJob ticket) {
    forwarder(ticket.table).cancel(ticket);
  }

  /// Ends the hold on a reply.
  ///
  /// @param wasDelivered whether the client has received the reply
  public void release(SubmittedRedisJob ticket, boolean wasDelivered) {
    forwarder(ticket.table).release(ticket, wasDelivered);
  }

  /// Returns the reserve for jobs that run without an executor. It is separate from that of the
  /// executors, which hold theirs while they wait for a table to accept writes.
  MemoryReserve memoryReserve() {
    return reserve;
  }

  public PubSubBroker broker() {
    return broker;
  }

  /// May be called from any thread.
  public PubSubSubscriptions subscriptions() {
    return broker.subscriptions;
  }

  /// Adds a script to the caches of the other nodes, or empties them if it is null.
  public void shareScript(@Nullable Bytes text, Runnable done) {
    peers.broadcast(
        text == null ? new RedisPeerMessage.FlushScripts() : new RedisPeerMessage.LoadScript(text));
    if (text == null) {
      scripts.releaseAll();
    }
    peers.syncAll(done);
  }

  void announceDelivery(long number) {
    RedisPeerMessage.Delivered pop = new RedisPeerMessage.Delivered(identity.incarnation, number);
    executors.delivered(pop);
    peers.broadcast(pop);
  }

  /// Returns the Redis ports of this node and of those that it is connected to.
  public List<Address> addresses() {
    List<Address> addresses = new ArrayList<>();
    ports.forEach(
        (node, itsPort) -> {
          Member member = host.catalog().member(node);
          if (itsPort != 0 && member != null) {
            String name = member.address().substring(0, member.address().lastIndexOf(':'));
            addresses.add(new Address(node, name.replaceAll("[\\[\\]]", ""), itsPort));
          }
        });
    return addresses;
  }

  /// Returns the address that Sentinel clients should use for a database: the executor's, which
  /// saves a hop, or else this node's. Null while this node is not a member.
  public @Nullable Address master(String table) {
    NodeId executor = forwarder(table).route.executor();
    Address master =
        addresses().stream()
            .filter(each -> each.node().equals(executor) || each.node().equals(host.self()))
            .max(Comparator.comparing(each -> each.node().equals(executor)))
            .orElse(null);
    Address former = master == null ? null : masters.put(table, master);
    if (master != null && former != null && !former.equals(master)) {
      for (String name :
          table.equals(databases.getFirst()) ? List.of(DEFAULT_MASTER, table) : List.of(table)) {
        String event =
            Text.format(
                "%s %s %d %s %d", name, former.host(), former.port(), master.host(), master.port());
        broker.announce(
            name, new PubSubMessage("", Bytes.utf8("+switch-master"), Bytes.utf8(event), false));
      }
    }
    return master;
  }

  void executorChanged(String table) {
    executors.monitor.attached(table);
    var _ = master(table);
  }

  /// Takes a frame from another node's service.
  public void receive(NodeId from, Bytes frame) {
    peers.receive(from, frame);
  }

  /// Takes the hint that another node's process has ended.
  public void ended(NodeId peer) {
    peers.ended(peer);
  }

  private final class PeerListener implements Peers.Listener {
    @Override
    public void established(NodeId peer, long downNanos) {
      peers.send(peer, new RedisPeerMessage.Hello(port));
      executors.established(peer);
      broker.established(peer, downNanos);
      ScriptCache.Snapshot cached = commands.scripts().cache().snapshot();
      for (ScriptCache.Entry each : cached.entries()) {
        peers.send(
            peer, new RedisPeerMessage.CachedScript(each.script().text(), each.loadedMicros()));
      }
      peers.send(peer, new RedisPeerMessage.LastScriptFlush(cached.flushedMicros()));
    }

    @Override
    public void broken(NodeId peer, long heardNanos) {
      ports.remove(peer);
      scripts.broken(peer);
      executors.broken(peer);
      broker.broken(peer);
      forwarders.values().forEach(each -> each.route.broken(peer, heardNanos));
    }

    @Override
    public void received(NodeId peer, RedisPeerMessage message) {
      switch (message) {
        case RedisPeerMessage.Run run -> executors.receive(peer, scripts.pin(peer, run));
        case RedisPeerMessage.ToExecutor request -> executors.receive(peer, request);
        case RedisPeerMessage.ToGateway response -> {
          for (Forwarder each : forwarders.values()) {
            if (each.route.attachment() == response.attachment()) {
              each.receive(response);
              break;
            }
          }
        }
        case RedisPeerMessage.Hello(int itsPort) -> ports.put(peer, itsPort);
        case RedisPeerMessage.Subscribed change -> broker.subscriptions.change(peer, change);
        case RedisPeerMessage.Publish(PubSubMessage publication) -> broker.deliver(publication);
        case RedisPeerMessage.LoadScript(Bytes text) ->
            ifCompiles(() -> commands.scripts().load(text));
        case RedisPeerMessage.CachedScript(Bytes text, long micros) ->
            ifCompiles(
                () -> commands.scripts().cache().merge(commands.scripts().compile(text), micros));
        case RedisPeerMessage.LastScriptFlush(long micros) ->
            commands.scripts().cache().mergeFlush(micros);
        case RedisPeerMessage.Handover handover -> executors.handedOver(peer, handover);
        case RedisPeerMessage.Started started -> executors.monitor.started(peer, started);
        case RedisPeerMessage.FlushScripts() -> {
          commands.scripts().flush();
          scripts.releaseAll();
        }
        case RedisPeerMessage.PinScript(Bytes text) ->
            ifCompiles(() -> scripts.pinned(peer, commands.scripts().load(text)));
        case RedisPeerMessage.ReleaseScripts() -> scripts.released(peer);
        case RedisPeerMessage.Delivered pop -> executors.delivered(pop);
        case RedisPeerMessage.Sync() ->
            peers.send(peer, new RedisPeerMessage.Synced(broker.quietNanos()));
        case RedisPeerMessage.Synced _ -> {}
      }
    }

    private static void ifCompiles(Runnable load) {
      try {
        load.run();
      } catch (RedisError _) {
        // Only a later release can compile it, and EVALSHA replies with NOSCRIPT.
      }
    }
  }
}
