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
import dev.gamut.redis.Tuning;
import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.command.Publication;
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
///     Forwarder   sends the jobs of this node's connections to the executor of their database
///     Executor    runs them in order on the partition's leader, and commits them in groups
///     Broker      delivers pub/sub messages
///     Peers       connects the services of all nodes
///
/// Every node runs one, because any node can lead a partition. Methods must be called on the loop
/// unless stated otherwise. See `docs/internals/decisions/0053-redis-commands.md`.
public final class RedisService {
  /// The Sentinel name of database 0, beside the name of its table.
  public static final String DEFAULT_MASTER = "mymaster";

  final RedisHost host;
  final CommandTable commands;
  final Peers peers;
  final GatewayIdentity identity;
  final Tuning tuning;
  final PeerScripts scripts;

  private final int port;
  private final List<String> databases;
  private final Broker broker;
  private final Executors executors;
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
      RedisHost host, CommandTable commands, Tuning tuning, int port, List<String> databases) {
    this.host = host;
    this.commands = commands;
    this.port = port;
    this.tuning = tuning;
    this.databases = List.copyOf(databases);
    this.identity = new GatewayIdentity(host.entropy());
    this.peers = new Peers(host, commands, new PeerListener());
    this.scripts = new PeerScripts(peers);
    this.broker = new Broker(host, peers);
    this.executors = new Executors(host, peers, commands, broker, tuning);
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
  public void submit(Ticket ticket) {
    forwarder(ticket.table).submit(ticket);
  }

  /// Makes a blocking command reply as if it had timed out, unless it has been served.
  public void cancel(Ticket ticket) {
    forwarder(ticket.table).cancel(ticket);
  }

  /// Ends the hold on a reply.
  ///
  /// @param wasDelivered whether the client has received the reply
  public void release(Ticket ticket, boolean wasDelivered) {
    forwarder(ticket.table).release(ticket, wasDelivered);
  }

  MemoryReserve memoryReserve() {
    return executors.reserve;
  }

  public Broker broker() {
    return broker;
  }

  /// May be called from any thread.
  public Subscriptions subscriptions() {
    return broker.subscriptions;
  }

  /// Adds a script to the caches of the other nodes, or empties them if it is null.
  public void shareScript(@Nullable Bytes text, Runnable done) {
    peers.broadcast(text == null ? new Message.FlushScripts() : new Message.LoadScript(text));
    if (text == null) {
      scripts.releaseAll();
    }
    peers.syncAll(done);
  }

  void announceDelivery(long number) {
    Message.Delivered pop = new Message.Delivered(identity.incarnation, number);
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
            name, new Publication("", Bytes.utf8("+switch-master"), Bytes.utf8(event), false));
      }
    }
    return master;
  }

  void executorChanged(String table) {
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
      peers.send(peer, new Message.Hello(port));
      executors.established(peer);
      broker.established(peer, downNanos);
      ScriptCache.Snapshot cached = commands.scripts().cache().snapshot();
      for (ScriptCache.Entry each : cached.entries()) {
        peers.send(peer, new Message.CachedScript(each.script().text(), each.loadedMicros()));
      }
      peers.send(peer, new Message.LastScriptFlush(cached.flushedMicros()));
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
    public void received(NodeId peer, Message message) {
      switch (message) {
        case Message.Run run -> executors.receive(peer, scripts.pin(peer, run));
        case Message.ToExecutor request -> executors.receive(peer, request);
        case Message.ToGateway response -> {
          for (Forwarder each : forwarders.values()) {
            if (each.route.attachment() == response.attachment()) {
              each.receive(response);
              break;
            }
          }
        }
        case Message.Hello(int itsPort) -> ports.put(peer, itsPort);
        case Message.Subscribed change -> broker.subscriptions.change(peer, change);
        case Message.Publish(Publication publication) -> broker.deliver(publication);
        case Message.LoadScript(Bytes text) -> ifCompiles(() -> commands.scripts().load(text));
        case Message.CachedScript(Bytes text, long micros) ->
            ifCompiles(
                () -> commands.scripts().cache().merge(commands.scripts().compile(text), micros));
        case Message.LastScriptFlush(long micros) -> commands.scripts().cache().mergeFlush(micros);
        case Message.Handover handover -> executors.handedOver(peer, handover);
        case Message.Started started -> executors.monitor.started(peer, started);
        case Message.FlushScripts() -> {
          commands.scripts().flush();
          scripts.releaseAll();
        }
        case Message.PinScript(Bytes text) ->
            ifCompiles(() -> scripts.pinned(peer, commands.scripts().load(text)));
        case Message.ReleaseScripts() -> scripts.released(peer);
        case Message.Delivered pop -> executors.delivered(pop);
        case Message.Sync() -> peers.send(peer, new Message.Synced(broker.quietNanos()));
        case Message.Synced _ -> {}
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
