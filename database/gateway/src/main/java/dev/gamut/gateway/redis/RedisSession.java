package dev.gamut.gateway.redis;

import static dev.gamut.gateway.AuditLog.AUDIT_LOG;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.Text;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.model.Right;
import dev.gamut.model.User;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.redis.protocol.Resp;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds the authenticated user and the settings of a Redis connection.
final class RedisSession {
  /// A node that was away may hear of a new user a moment later; and who guesses has to wait.
  private static final long SECOND_LOOK_MILLIS = 300;

  private static final int REASON_LENGTH_MAX = 300;

  private static final Resp WRONG =
      new Resp.Fault(
          "WRONGPASS invalid username-password pair: the password is the token of a Gamut user");

  private static final Resp RECOVERING =
      new Resp.Fault("TRYAGAIN this node is recovering and cannot verify the token yet");

  private final RedisNode node;
  private final Channel channel;
  private final long openedNanos = System.nanoTime();
  final long id;

  /// Of the token that was shown; null for none. Its user is looked up for each command, so that a
  /// token that is replaced ends at once.
  private volatile @Nullable Bytes digest;

  int database;
  long activeNanos = openedNanos;
  boolean isResp3;
  boolean isSubscribed;

  /// Set by `CLIENT REPLY`.
  boolean isReplyOff;

  boolean skipsNextReply;

  @Nullable Bytes name;

  RedisSession(RedisNode node, Channel channel, long id) {
    this.node = node;
    this.channel = channel;
    this.id = id;
  }

  /// Runs a task on the connection's event loop: at once if that is the current one.
  void onOwnLoop(Runnable task) {
    if (channel.eventLoop().inEventLoop()) {
      task.run();
    } else if (!channel.eventLoop().isShuttingDown()) {
      channel.eventLoop().execute(task);
    }
  }

  /// Returns a line of `CLIENT LIST`. Another thread may see outdated values.
  String describe() {
    InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
    Bytes said = name;
    return Text.format(
        "id=%d addr=%s name=%s age=%d idle=%d flags=%s db=%d resp=%d\n",
        id,
        from == null ? "" : from.getHostString() + ":" + from.getPort(),
        said == null ? "" : said.toUtf8(),
        secondsSince(openedNanos),
        secondsSince(activeNanos),
        isSubscribed ? "P" : "N",
        database,
        isResp3 ? 3 : 2);
  }

  private static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }

  List<String> databases() {
    return node.config().databases();
  }

  String table() {
    return databases().get(database);
  }

  private @Nullable User user() {
    return digest == null ? null : node.access().user(digest);
  }

  boolean hasShownToken() {
    return digest != null;
  }

  boolean isSignedIn() {
    return digest == null ? node.access().isOpen() : user() != null;
  }

  /// In whose name the nodes are asked.
  String principal() {
    User user = user();
    if (user != null) {
      return user.name();
    }
    return isSignedIn() ? GatewayClient.Principal.NODE : RequestAuthorizer.UNAUTHENTICATED;
  }

  boolean mayAdminister(String table) {
    return may(Right.ADMINISTER, table);
  }

  boolean mayRead(String table) {
    return may(Right.READ, table);
  }

  private boolean may(Right right, String table) {
    User user = user();
    return user == null ? isSignedIn() : user.may(right, table);
  }

  void reset() {
    digest = null;
    database = 0;
    isReplyOff = false;
    isResp3 = false;
    name = null;
  }

  /// A node that is not encrypted knows nobody, and takes any password.
  ///
  /// @param user `default` for whoever has the token
  /// @param done hears the error; null for none
  void signIn(String user, Bytes token, Consumer<@Nullable Resp> done) {
    if (!node.isEncrypted()) {
      done.accept(null);
    } else if (channel.pipeline().get(SslHandler.class) == null) {
      refused("the token was sent unencrypted");
      done.accept(
          new Resp.Fault(
              "WRONGPASS the token was sent unencrypted: connect with TLS, and issue a new"
                  + " token for this user"));
    } else {
      Bytes shown = User.digest(new String(token.toByteArray(), StandardCharsets.UTF_8));
      if (take(user, shown)) {
        done.accept(null);
      } else {
        Executor later =
            CompletableFuture.delayedExecutor(
                SECOND_LOOK_MILLIS, TimeUnit.MILLISECONDS, channel.eventLoop());
        later.execute(() -> done.accept(lookAgain(user, shown)));
      }
    }
  }

  private @Nullable Resp lookAgain(String user, Bytes shown) {
    boolean isRecovering = node.mayLackUsers();
    if (take(user, shown)) {
      return null;
    }
    if (isRecovering) {
      return RECOVERING;
    }
    refused("invalid token");
    return WRONG;
  }

  private boolean take(String said, Bytes shown) {
    User user = node.access().user(shown);
    if (user == null || !(said.equals("default") || said.equals(user.name()))) {
      return false;
    }
    digest = shown;
    AUDIT_LOG.info(
        LogLine.of(
            "signed-in", "user", user.name(), "from", channel.remoteAddress(), "over", "redis"));
    return true;
  }

  /// Records the commands that were denied, including those of a transaction.
  void audit(String command, Resp reply) {
    if (command.equals("exec") && reply instanceof Resp.Aggregate(_, List<Resp> parts)) {
      parts.forEach(each -> audit("multi", each));
    } else if (reply instanceof Resp.Fault(String text)
        && text.startsWith("NOPERM")
        && node.isEncrypted()
        && node.shared.isNewRefusal(principal() + ' ' + command + ' ' + table())) {
      AUDIT_LOG.info(
          LogLine.of(
              "forbidden",
              "user",
              principal(),
              "from",
              channel.remoteAddress(),
              "over",
              "redis",
              "operation",
              command,
              "reason",
              text.substring(0, Math.min(text.length(), REASON_LENGTH_MAX))));
    }
  }

  private void refused(String reason) {
    InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
    if (from != null && node.shared.isNewRefusal(from.getHostString() + reason)) {
      AUDIT_LOG.info(
          LogLine.of("sign-in-refused", "from", from, "over", "redis", "reason", reason));
    }
  }
}
