package dev.gamut.server.discovery;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.iosystem.RealClientWorld;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.frame.Hello;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One attempt to get an identity from a running cluster: the id that the cluster has for this
/// node's address, or else a new one. Repeating an interrupted attempt gives the same id.
final class ClusterJoinAttempt implements AutoCloseable {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MemberAddress self;
  private final NodeOptions options;
  private final @Nullable TlsEndpoint tls;
  private final AddressClaims claims;
  private final Gamut client;

  /// The attempt has failed, and a later one may succeed.
  static final class NotYetException extends Exception {
    private static final long serialVersionUID = 1;

    private final @Nullable String help;

    NotYetException(String reason) {
      this(reason, null);
    }

    NotYetException(String reason, @Nullable String help) {
      super(reason);
      this.help = help;
    }

    Optional<String> help() {
      return Optional.ofNullable(help);
    }
  }

  ClusterJoinAttempt(
      MemberAddress self,
      NodeOptions options,
      List<String> seeds,
      @Nullable TlsEndpoint tls,
      AddressClaims claims) {
    this.self = self;
    this.options = options;
    this.tls = tls;
    this.claims = claims;
    client =
        Gamut.connect(
            ClientOptions.of(ClientConfig.of(seeds), ClientApi.NODE),
            RealClientWorld.openWith(Hello.ANY_CLUSTER, SiteLinkEmulation.NONE, tls));
  }

  /// @throws ConfigException if the node's settings do not fit the cluster
  DiscoveryResult attempt() throws NotYetException, ConfigException {
    Catalog catalog;
    try {
      catalog = newestCatalog();
    } catch (NotYetException noQuorum) {
      return recoverWithoutQuorum(noQuorum);
    }
    Member known = memberAtOwnAddress(catalog);
    if (known != null && !claims.contains(catalog.cluster(), known.id())) {
      throw new NotYetException(
          Text.format(
              "%s is the address of %s, but no member has connected to this node there yet",
              known.address(), known.id()),
          "give each node its own --host or --port; if this node replaces "
              + known.id()
              + ", stop the old process, and make sure that the other nodes reach this one at"
              + " that address");
    }
    if (known != null && (known.takesReplicas() || hasReplicas(catalog, known.id()))) {
      return recover(catalog, known);
    }
    requireNoMove(catalog);
    requireFit(catalog);
    if (known != null) {
      change(new CatalogChange.RemoveMember(known.id()));
      catalog = newestCatalog();
    }
    claims.requested(catalog.cluster(), catalog.nextNode());
    change(
        CatalogChange.AddMember.to(catalog, self.frameAddress(), self.httpAddress(), self.site()));
    catalog = newestCatalog();
    Member added = memberAtOwnAddress(catalog);
    if (added == null) {
      throw new NotYetException("the cluster has not added this node yet");
    }
    return DiscoveryResult.ofMember(DiscoveryResult.Kind.JOINED, catalog, added.id());
  }

  /// The catalog may need this node for its quorum. A member's copy can be stale, so it counts only
  /// if a member also dials this node under the same id.
  private DiscoveryResult recoverWithoutQuorum(NotYetException noQuorum) throws NotYetException {
    if (!claims.isEmpty()) {
      Catalog catalog = ask(new Call.GetCatalog(TIMEOUT_NANOS), Reply.CatalogIs.class).catalog();
      Member known = memberAtOwnAddress(catalog);
      if (known != null && claims.contains(catalog.cluster(), known.id())) {
        return recover(catalog, known);
      }
    }
    throw noQuorum;
  }

  private static DiscoveryResult recover(Catalog catalog, Member known) throws NotYetException {
    if (known.state() == Member.State.LOST) {
      throw new NotYetException(
          Text.format(
              "%s had this address and was declared lost; this node joins when the replicas of"
                  + " %1$s are rebuilt. To rebuild them on this node: gamut node drain %1$s"
                  + " --cancel",
              known.id()));
    }
    return DiscoveryResult.ofMember(DiscoveryResult.Kind.RECOVERED, catalog, known.id());
  }

  /// A node that has moved without its data would join as a new one, and leave a dead member
  /// behind. An option that has merely stayed in the settings matches no member.
  private void requireNoMove(Catalog catalog) throws ConfigException {
    for (Member member : catalog.members()) {
      if (options.hasMovedFrom(member.address(), self.framePort())) {
        throw new ConfigException(
            Text.format(
                "--moved-from specifies the address of %s, but the data directory is empty: move"
                    + " that node's directory here. If it is lost, start without --moved-from to"
                    + " join as a new node, and then run `gamut node replace %1$s`",
                member.id()));
      }
    }
  }

  /// Runs before the cluster assigns replicas to a node that could not start.
  private void requireFit(Catalog catalog) throws ConfigException {
    List<String> sites =
        catalog.members().stream()
            .map(Member::site)
            .filter(site -> !site.isEmpty())
            .distinct()
            .toList();
    if (self.site().isEmpty() && !sites.isEmpty()) {
      throw new ConfigException(
          "the cluster has sites (" + String.join(", ", sites) + "): specify --site");
    }
    if (tls != null && !tls.holder().covers(catalog.nextNode())) {
      throw new ConfigException(
          Text.format(
              "the certificate identifies %s, but this node would join as %s: use a certificate"
                  + " for all nodes, or issue one with gamut cert renew --nodes %2$s=%s",
              tls.holder(), catalog.nextNode(), self.host()));
    }
  }

  private @Nullable Member memberAtOwnAddress(Catalog catalog) {
    return catalog.members().stream()
        .filter(member -> member.address().equalsIgnoreCase(self.frameAddress()))
        .findFirst()
        .orElse(null);
  }

  private static boolean hasReplicas(Catalog catalog, NodeId node) {
    return catalog.partitions().values().stream()
        .anyMatch(partition -> partition.participants().contains(node));
  }

  /// Unlike `GetCatalog`, this call is a linearizable read.
  private Catalog newestCatalog() throws NotYetException {
    return ask(new Call.GetUsers(TIMEOUT_NANOS), Reply.CatalogIs.class).catalog();
  }

  private void change(CatalogChange change) throws NotYetException {
    var _ = ask(new Call.Change(change, TIMEOUT_NANOS), Reply.Changed.class);
  }

  private <R extends Reply> R ask(Call call, Class<R> expected) throws NotYetException {
    Reply reply = client.send(call).join();
    if (!expected.isInstance(reply)) {
      ApiError error = ApiError.of(reply);
      throw new NotYetException(error == null ? reply.toString() : error.reason());
    }
    return expected.cast(reply);
  }

  @Override
  public void close() {
    client.close();
  }
}
