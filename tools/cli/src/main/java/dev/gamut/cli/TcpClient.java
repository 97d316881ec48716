package dev.gamut.cli;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Locks;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.real.RealClientWorld;
import dev.gamut.real.network.SiteLinks;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Credentials;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The connection of a command to a cluster, in calls and replies. From any thread; replies
/// complete on the client's loop.
public final class TcpClient implements AutoCloseable {
  private final Gamut gamut;

  private TcpClient(
      ClientConfig config, UUID cluster, SiteLinks links, @Nullable Credentials credentials) {
    ClientPreloader.await();
    gamut =
        Gamut.connect(
            ClientOptions.of(config, ClientApi.COMMAND_LINE), open(cluster, links, credentials));
  }

  private static ClientWorld open(
      UUID cluster, SiteLinks links, @Nullable Credentials credentials) {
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
    return of(ClientConfig.of(seeds), cluster, SiteLinks.NONE, null);
  }

  /// @param links what the ways from the client's site are made to be like
  /// @param credentials null for connections that are not encrypted
  public static TcpClient of(
      ClientConfig config, UUID cluster, SiteLinks links, @Nullable Credentials credentials) {
    return new TcpClient(config, cluster, links, credentials);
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

  /// Waits for the reply; not from the loop.
  public Reply ask(Call call) throws InterruptedException {
    try {
      return gamut.call(call);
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

  @Override
  public void close() {
    gamut.close();
  }
}
