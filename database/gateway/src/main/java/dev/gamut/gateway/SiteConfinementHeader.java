package dev.gamut.gateway;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SiteScope;
import dev.gamut.model.Catalog;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the header with which a caller confines a write to one site. Thread-safe.
///
/// The header contains a *site token*, which identifies the replicas that may execute the write. A
/// response carries this node's token if the request could have used one but had none, or was
/// rejected because of its token.
public final class SiteConfinementHeader {
  public static final String HEADER = "gamut-site-token";

  private final Supplier<Catalog> catalog;
  private final NodeId self;
  private volatile @Nullable Cached cached;

  private record Cached(long version, SiteScope scope) {}

  SiteConfinementHeader(Supplier<Catalog> catalog, NodeId self) {
    this.catalog = catalog;
    this.self = self;
  }

  private SiteScope scope() {
    Catalog current = catalog.get();
    Cached known = cached;
    if (known == null || known.version() != current.version()) {
      known = new Cached(current.version(), SiteScope.of(current, self));
      cached = known;
    }
    return known.scope();
  }

  /// Returns the call restricted to one site, if it is a write with an operation ID, an attempt age
  /// and a site token. Otherwise returns it unchanged, and offers a token in the response if the
  /// caller could use one.
  Call confine(GatewayRequest request, Call call) {
    Call.Named dated =
        call instanceof Call.Named named && !named.age().equals(AttemptAge.UNKNOWN) ? named : null;
    if (dated == null && !(call instanceof Call.GrantClient)) {
      return call;
    }
    SiteScope scope = scope();
    String token = request.headers().get(HEADER);
    if (dated != null && token != null) {
      return new ConfinedCall(dated, scope.forToken(token));
    }
    if (!scope.isEmpty()) {
      request.setSiteToken(scope.token());
    }
    return call;
  }

  /// Returns whether a write was rejected because of its site token, and if so, reports that in the
  /// response's headers.
  boolean reportRejection(GatewayRequest request, Reply reply) {
    boolean isRejected = ConfinedCall.REJECTED.equals(reply);
    if (isRejected) {
      request.setSiteToken(scope().token());
    }
    return isRejected;
  }
}
