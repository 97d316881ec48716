package dev.gamut.cli;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.backup.BackupClusterConnection;
import dev.gamut.base.NodeId;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Locks;
import dev.gamut.client.Table;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.RealClientWorld;
import dev.gamut.iosystem.network.NettyDialer;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.rpc.RoundTripEstimate;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A command's connection to a cluster. It confirms catalog changes, and translates unexpected
/// replies to [CommandException]s. Thread-safe; replies complete on the client's event loop.
public final class TcpClient implements AutoCloseable {
  /// A change of a table's name or options takes up to this many steps. Each may use the whole
  /// timeout, and the command fails with the first that exceeds it.
  private static final int NAME_CHANGE_STEPS = 3;

  private static final long TIMEOUT_NANOS_MAX = Duration.ofMinutes(5).toNanos();

  private final Gamut gamut;
  private final ClientWorld world;
  private final String site;
  private final Function<ClientApi, TcpClient> reconnect;
  private volatile boolean isForced;
  private volatile Consumer<List<NodeId>> unreachable = _ -> {};

  private TcpClient(
      ClientConfig config,
      UUID cluster,
      SiteLinkEmulation links,
      @Nullable Credentials credentials,
      ClientApi api) {
    site = config.site();
    reconnect = other -> new TcpClient(config, cluster, links, credentials, other);
    ClientPreloader.await();
    world = open(cluster, links, credentials);
    gamut = Gamut.connect(ClientOptions.of(config, api), world);
  }

  private static ClientWorld open(
      UUID cluster, SiteLinkEmulation links, @Nullable Credentials credentials) {
    try {
      return RealClientWorld.open(cluster, links, credentials);
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          String.valueOf(wrong.getMessage()),
          "--credentials requires a directory created by `gamut cert create` or `gamut user"
              + " create --save`.");
    }
  }

  /// Connects when it is first asked something.
  ///
  /// @param seeds addresses, `host:port`, of some nodes
  /// @param cluster the one that is meant, or `Hello.ANY_CLUSTER`
  public static TcpClient of(List<String> seeds, UUID cluster) {
    return of(ClientConfig.of(seeds), cluster, SiteLinkEmulation.NONE, null);
  }

  /// @param links what the ways from the client's site are made to be like
  /// @param credentials null for connections that are not encrypted
  public static TcpClient of(
      ClientConfig config,
      UUID cluster,
      SiteLinkEmulation links,
      @Nullable Credentials credentials) {
    return new TcpClient(config, cluster, links, credentials, ClientApi.COMMAND_LINE);
  }

  /// Opens another client like this one, whose requests nodes do not count as application traffic.
  public TcpClient openForProbes() {
    return reconnect.apply(ClientApi.PROBE);
  }

  /// Returns the site that was specified for this client, or an empty string.
  public String site() {
    return site;
  }

  /// Measures up to `count` consecutive round trips to a node, over a new connection.
  ///
  /// @return the nanoseconds of each that completed within the timeout; it never fails
  public CompletableFuture<List<Long>> ping(
      Catalog catalog, Member node, int count, long timeoutNanos) {
    return new NodePing(catalog.version(), count, timeoutNanos).start(world, node.address());
  }

  /// Returns the time that is added to a default timeout for the distance between the nodes.
  public long distanceNanos() {
    return withRoundTrips(0, RoundTripEstimate.PER_DEFAULT_TIMEOUT);
  }

  /// Extends a timeout by a number of round trips between the most distant nodes.
  public long withRoundTrips(long nanos, int count) {
    if (world.dialer() instanceof NettyDialer dialer) {
      dialer.awaitFirstAttempt();
    }
    return nanos + count * world.dialer().clusterRoundTripNanos();
  }

  /// The locks of the cluster, which are more than calls and replies.
  public Locks locks() {
    return gamut;
  }

  /// A table, in the terms of the Java client. Its methods throw a [GamutException].
  public Table table(String name, long timeoutNanos) {
    return gamut.table(name).within(Duration.ofNanos(timeoutNanos));
  }

  public CompletableFuture<Reply> submit(Call call) {
    return gamut.send(call);
  }

  /// Lets tables lose their names although unreachable nodes could continue to serve them.
  public void forceNameChanges(boolean force) {
    isForced = force;
  }

  /// Sets the receiver of the nodes that each catalog change has not reached.
  public void onUnreachable(Consumer<List<NodeId>> listener) {
    unreachable = listener;
  }

  private Reply administer(CatalogChange change, long timeoutNanos) {
    long nanos =
        change.removesName() || change instanceof CatalogChange.AlterTable
            ? Math.min(NAME_CHANGE_STEPS * timeoutNanos, TIMEOUT_NANOS_MAX)
            : timeoutNanos;
    Reply reply = gamut.call(new AdminCall(change, isForced, nanos, timeoutNanos));
    if (!(reply instanceof Reply.Confirmed confirmed)) {
      return reply;
    }
    if (!confirmed.isInForce() && change instanceof CatalogChange.AlterTable) {
      throw CommandException.unknown(
          "writes still need the previous W, because reads on the unreachable nodes "
              + confirmed.unreachable()
              + " could miss writes with fewer copies",
          "The lower W applies when they reconnect. If they are stopped, repeat with --force.");
    }
    if (!confirmed.isInForce()) {
      throw CommandException.unknown(
          "the catalog was changed, but the nodes "
              + confirmed.unreachable()
              + " became unreachable and may still serve the previous table",
          "The change completes when they reconnect: see `gamut status`.");
    }
    unreachable.accept(confirmed.unreachable());
    return confirmed.withoutNodes();
  }

  /// Waits for the reply; not from the loop.
  public Reply ask(Call call) throws InterruptedException {
    try {
      return call instanceof Call.OfCatalog of && !(call instanceof Call.GrantClient)
          ? administer(of.change(), call.timeoutNanos())
          : gamut.call(call);
    } catch (GamutException.InterruptedCallException e) {
      var _ = Thread.interrupted();
      throw (InterruptedException) new InterruptedException(e.getMessage()).initCause(e);
    }
  }

  /// Waits for a reply of this kind: any other is the failure that it tells of.
  public <R extends Reply> R ask(Call call, Class<R> expected) throws InterruptedException {
    Reply reply = ask(call);
    if (!expected.isInstance(reply)) {
      throw Replies.unexpected(reply);
    }
    return expected.cast(reply);
  }

  /// Makes a change of the catalog, and returns the catalog's version with it.
  @CanIgnoreReturnValue
  public long change(Call change) throws InterruptedException {
    return ask(change, Reply.Changed.class).catalogVersion();
  }

  public Catalog catalog(long timeoutNanos) throws InterruptedException {
    return ask(new Call.GetCatalog(timeoutNanos), Reply.CatalogIs.class).catalog();
  }

  /// What each node says of itself.
  public List<Reply.MemberStatus> members(long timeoutNanos) throws InterruptedException {
    return ask(new Call.GetStatus(timeoutNanos), Reply.Statuses.class).members();
  }

  /// Returns this connection for libraries, which do not know [CommandException]. Closing the
  /// result closes this client.
  ClusterClient asClusterClient(
      LongSupplier timeoutNanos, BackupClusterConnection.Opener allSites) {
    return new BackupClusterConnection(gamut, this::ask, timeoutNanos, allSites);
  }

  @Override
  public void close() {
    gamut.close();
  }
}
