package dev.gamut.gateway.http;

import static dev.gamut.gateway.AuditLog.AUDIT_LOG;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.LogLine;
import dev.gamut.base.LogRateLimiter;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.CredentialRevocationCheck;
import dev.gamut.gateway.GatewayClient.Principal;
import dev.gamut.model.Refusal;
import dev.gamut.model.User;
import dev.gamut.node.request.RequestAuthorizer;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Authenticates HTTP and gRPC requests, by a user's token in the `Authorization` header or by the
/// administrator's certificate. The node that executes a request authorizes it. Health checks and
/// the console's files need no authentication.
final class SignIn implements DecoratingHttpServiceFunction {
  private static final AttributeKey<String> TOLD = AttributeKey.valueOf(SignIn.class, "TOLD");
  private static final String BEARER = "bearer ";
  private static final String GRPC_HEALTH = "/grpc.health.v1.Health/";

  /// The delay before an unknown credential is checked a second time. A node that was unreachable
  /// may learn of a new user in that time, and the delay also slows down guessing.
  private static final long SECOND_LOOK_MILLIS = 300;

  private static final String NO_TOKEN =
      "this cluster requires authentication: send the header 'Authorization: Bearer TOKEN'";
  private static final String IN_THE_OPEN =
      "the token was sent unencrypted: use https:// only, and issue a new token for this user";

  private static final ApiError RECOVERING =
      ApiError.of(
          Refusal.UNAVAILABLE,
          "this node is recovering and cannot verify the token yet: retry, or use another node");

  private final Supplier<RequestAuthorizer> access;
  private final BooleanSupplier mayLackUsers;
  private final LostNodeFilter lost;
  private final HttpTls tls;
  private final ReentrantLock telling = new ReentrantLock();
  private final LogRateLimiter refusals = new LogRateLimiter();

  /// An authenticated caller.
  ///
  /// @param revocation returns why the credential is no longer valid; null for a caller without one
  private record Identity(String principal, @Nullable Supplier<@Nullable String> revocation) {}

  SignIn(
      Supplier<RequestAuthorizer> access,
      BooleanSupplier mayLackUsers,
      LostNodeFilter lost,
      HttpTls tls) {
    this.lost = lost;
    this.mayLackUsers = mayLackUsers;
    this.access = access;
    this.tls = tls;
  }

  /// Authenticates a request whose body has arrived, for [FastPath].
  ///
  /// @return the principal, or null if the request cannot be accepted now
  @Nullable String principal(
      RequestHeaders headers, Channel channel, @Nullable SSLSession session) {
    Identity identity = tls.accepts(session) ? identify(token(headers), session) : null;
    if (identity == null) {
      return null;
    }
    audit(identity.principal(), channel);
    return identity.principal();
  }

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    if (isForAll(context.path()) || ConsoleFiles.isFor(context)) {
      Principal.set(context, RequestAuthorizer.UNAUTHENTICATED);
      return service.serve(context, request);
    }
    String token = token(request.headers());
    SSLSession session = context.sslSession();
    Identity identity = identify(token, session);
    if (identity != null) {
      return serve(identity, service, context, request);
    }
    if (token == null) {
      String objection = tls.objection(session);
      return refuse(context, request, objection == null ? NO_TOKEN : objection);
    }
    if (session == null) {
      return refuse(context, request, IN_THE_OPEN);
    }
    Executor later =
        CompletableFuture.delayedExecutor(
            SECOND_LOOK_MILLIS, TimeUnit.MILLISECONDS, context.eventLoop());
    return HttpResponse.of(
        CompletableFuture.supplyAsync(() -> lookAgain(token, service, context, request), later));
  }

  /// Returns the caller that a token or client certificate identifies, or null if the caller is not
  /// accepted.
  private @Nullable Identity identify(@Nullable String token, @Nullable SSLSession session) {
    if (token != null) {
      User user = session == null ? null : access.get().user(User.digest(token));
      return user == null
          ? null
          : new Identity(user.name(), () -> hasSameToken(user) ? null : User.INVALID_TOKEN);
    }
    if (tls.isAdministrator(session)) {
      return new Identity(RequestAuthorizer.ADMINISTRATOR, () -> tls.objection(session));
    }
    return access.get().isOpen() ? new Identity(Principal.NODE, null) : null;
  }

  private boolean hasSameToken(User authenticated) {
    User current = access.get().user(authenticated.digest());
    return current != null && current.name().equals(authenticated.name());
  }

  private HttpResponse serve(
      Identity identity, HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    Supplier<@Nullable String> revocation = identity.revocation();
    if (revocation != null) {
      CredentialRevocationCheck.attach(context, () -> revocationError(revocation.get()));
    }
    Principal.set(context, identity.principal());
    Channel channel = context.log().partial().channel();
    if (channel != null) {
      audit(identity.principal(), channel);
    }
    return service.serve(context, request);
  }

  /// Returns the error for a revoked credential, or null if it is still valid. A node that the
  /// cluster has declared lost always returns an error, because it would never learn of a
  /// revocation.
  private @Nullable ApiError revocationError(@Nullable String reason) {
    if (reason != null) {
      return ApiError.of(Refusal.UNAUTHENTICATED, reason);
    }
    return lost.isLost() ? LostNodeFilter.ERROR : null;
  }

  /// Writes a sign-in to the audit log, once for each connection and again whenever its user
  /// changes.
  private static void audit(String principal, Channel channel) {
    if (!principal.equals(Principal.NODE)
        && !principal.equals(channel.attr(TOLD).getAndSet(principal))) {
      String who =
          principal.equals(RequestAuthorizer.ADMINISTRATOR)
              ? "(administrator's certificate)"
              : principal;
      AUDIT_LOG.info(LogLine.of("signed-in", "user", who, "from", channel.remoteAddress()));
    }
  }

  private HttpResponse lookAgain(
      String token, HttpService service, ServiceRequestContext context, HttpRequest request) {
    boolean isRecovering = mayLackUsers.getAsBoolean();
    Identity identity = identify(token, context.sslSession());
    if (identity == null) {
      return isRecovering
          ? JsonResponses.refusal(request, RECOVERING)
          : refuse(context, request, User.INVALID_TOKEN);
    }
    try {
      return serve(identity, service, context, request);
    } catch (Exception e) {
      return HttpResponse.ofFailure(e);
    }
  }

  /// Returns whether a path is a health check, which needs no authentication.
  ///
  /// @param path the decoded path by which the request was routed, without its query. The raw
  ///   request target could appear to address another service
  static boolean isForAll(String path) {
    return HealthProbes.isProbe(path) || path.startsWith(GRPC_HEALTH);
  }

  private static @Nullable String token(RequestHeaders headers) {
    String header = headers.get(HttpHeaderNames.AUTHORIZATION);
    return header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? header.substring(BEARER.length()).strip()
        : null;
  }

  private HttpResponse refuse(ServiceRequestContext context, HttpRequest request, String reason) {
    String host = context.remoteAddress().getAddress().getHostAddress();
    if (isNews(host + reason)) {
      AUDIT_LOG.info(
          LogLine.of(
              "sign-in-refused",
              "from",
              context.remoteAddress(),
              "path",
              context.path(),
              "reason",
              reason));
    }
    HttpResponse refusal =
        JsonResponses.refusal(request, ApiError.of(Refusal.UNAUTHENTICATED, reason));
    if (token(request.headers()) != null) {
      return refusal;
    }
    return refusal.mapHeaders(
        headers ->
            headers.withMutations(
                it -> it.set(HttpHeaderNames.WWW_AUTHENTICATE, StandardHeaders.CHALLENGE)));
  }

  private boolean isNews(String refusal) {
    telling.lock();
    try {
      return refusals.isNews(refusal, System.nanoTime());
    } finally {
      telling.unlock();
    }
  }
}
