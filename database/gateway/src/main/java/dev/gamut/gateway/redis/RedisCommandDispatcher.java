package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommand;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.command.UnsupportedCommands;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Passes each command of one connection to its implementation.
final class RedisCommandDispatcher {
  private static final Map<String, Integer> TRANSACTION_ARITIES =
      Map.of("multi", 1, "exec", 1, "discard", 1, "watch", -2, "reset", 1, "quit", -1);
  private static final Set<String> FOR_ANYBODY = Set.of("auth", "hello", "quit", "reset");
  private static final Set<String> EXCLUSIVE =
      Set.of("watch", "auth", "hello", "info", "script", "select", "reset");
  private static final Set<String> DEFERRABLE =
      Set.of("info", "role", "config", "command", "pubsub");
  private static final Resp QUEUED = new Resp.Status("QUEUED");

  final RedisJobRouter router;
  final PubSubCommands pubSub;

  private final RedisNode node;
  private final RedisSession session;
  private final RedisConnection connection;
  private final ServerCommands server;
  private RedisMultiTransaction multi = new RedisMultiTransaction();

  RedisCommandDispatcher(RedisNode node, RedisSession session, RedisConnection connection) {
    this.node = node;
    this.session = session;
    this.connection = connection;
    this.server = new ServerCommands(node, session);
    this.router = new RedisJobRouter(node, session);
    this.pubSub = new PubSubCommands(node.shared, session, connection);
  }

  /// Returns whether a command starts only after all earlier ones have ended, and later ones wait.
  boolean runsAlone(String name) {
    return multi.isOpen()
        ? name.equals("reset")
            || (name.equals("exec")
                && (multi.takesSeveralSteps(session.table()) || !multi.deferred.isEmpty()))
        : EXCLUSIVE.contains(name)
            || TableCommands.ARITIES.containsKey(name)
            || PubSubCommands.ARITIES.containsKey(name);
  }

  /// Returns whether a command may wait for another client. No later one starts until it has ended.
  boolean mayBlock(String name) {
    RedisCommand command = node.shared.commands.named(name);
    return !multi.isOpen() && command != null && command.mayBlock();
  }

  /// Returns the bytes of the open transaction and of the subscriptions.
  long held() {
    return multi.size() + pubSub.size();
  }

  /// @param done receives the reply once, now or later
  void run(String name, RespReader.Received received, Consumer<Resp> done) {
    try {
      admit(name, received);
      RedisCommand command = node.shared.commands.named(name);
      if (command != null && (multi.isOpen() || !TableCommands.ARITIES.containsKey(name))) {
        RedisCommand.requireArity(name, command.arity(), received.words());
        runCommand(new Job.Command(command, received.words()), received, done);
      } else {
        runOther(name, received, done);
      }
    } catch (RedisError rejected) {
      multi.spoil();
      done.accept(rejected.answer());
    }
  }

  private void admit(String name, RespReader.Received received) {
    String refusal = received.refusal();
    if (refusal != null) {
      throw RedisError.of(refusal);
    }
    if (!session.isSignedIn() && !FOR_ANYBODY.contains(name)) {
      throw new RedisError(
          session.hasShownToken()
              ? "NOAUTH the token of this connection was replaced, or its user deleted"
              : "NOAUTH Authentication required.");
    }
    if (isSubscribedInResp2()
        && !name.endsWith("subscribe")
        && !List.of("ping", "quit", "reset").contains(name)) {
      throw RedisError.of(
          "Can't execute '"
              + Text.visible(name)
              + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in"
              + " this context");
    }
  }

  private boolean isSubscribedInResp2() {
    return pubSub.isSubscribed() && !session.isResp3;
  }

  private void runCommand(Job.Command given, RespReader.Received received, Consumer<Resp> done) {
    Job.Command job = node.shared.commands.scripts().prepare(given);
    multi.failedWatches.recordUse(session.table(), job);
    if (multi.isOpen()) {
      multi.queue(job, received);
      if (job.command().name().equals("script")
          && !RedisArguments.word(job.words().get(1)).equals("exists")) {
        // The transaction itself changes only the cache of its executor.
        multi.defer(replied -> manageScripts(job.words(), replied));
      }
      done.accept(QUEUED);
      return;
    }
    switch (job.command().name()) {
      case "ping" -> done.accept(ping(new RedisArguments(job.words())));
      case "echo" -> done.accept(Resp.of(job.words().get(1)));
      case "time" -> done.accept(RedisCommandTable.time(System.currentTimeMillis()));
      case "script" -> manageScripts(job.words(), done);
      case "unwatch" -> {
        multi = new RedisMultiTransaction();
        done.accept(Resp.OK);
      }
      default -> router.submit(session.table(), job, received.size(), done);
    }
  }

  private Resp ping(RedisArguments in) {
    Resp reply = RedisCommandTable.ping(in);
    return isSubscribedInResp2()
        ? Resp.array(Resp.text("pong"), reply instanceof Resp.Bulk ? reply : Resp.text(""))
        : reply;
  }

  private void manageScripts(List<Bytes> words, Consumer<Resp> done) {
    Resp reply = node.shared.commands.scripts().manage(new RedisArguments(words));
    String subcommand = RedisArguments.word(words.get(1));
    if (subcommand.equals("exists")) {
      done.accept(reply);
    } else {
      Bytes text = subcommand.equals("load") ? words.get(2) : null;
      node.shared.onService(
          () ->
              node.shared.service.shareScript(
                  text, () -> session.onOwnLoop(() -> done.accept(reply))));
    }
  }

  private static @Nullable Integer arity(String name) {
    return name.equals("sentinel")
        ? Integer.valueOf(-2)
        : Stream.of(
                TRANSACTION_ARITIES,
                TableCommands.ARITIES,
                ServerCommands.ARITIES,
                PubSubCommands.ARITIES)
            .filter(each -> each.containsKey(name))
            .findFirst()
            .map(each -> each.get(name))
            .orElse(null);
  }

  private void runOther(String name, RespReader.Received received, Consumer<Resp> done) {
    RedisArguments in = new RedisArguments(received.words());
    Integer arity = arity(name);
    if (arity == null) {
      throw UnsupportedCommands.refusal(name, in.words());
    }
    RedisCommand.requireArity(name, arity, in.words());
    if (TRANSACTION_ARITIES.containsKey(name)) {
      runOfTransaction(name, received, done);
    } else if (!multi.isOpen()) {
      runOnNode(name, in, done);
    } else if (DEFERRABLE.contains(name)) {
      multi.queue(node.shared.commands.job(List.of(Bytes.utf8("ping"))), received);
      multi.defer(replied -> runOnNode(name, in, replied));
      done.accept(QUEUED);
    } else {
      throw RedisError.of(
          "'" + name + "' is not allowed in a transaction in Gamut: send it before MULTI");
    }
  }

  private void runOnNode(String name, RedisArguments in, Consumer<Resp> done) {
    if (TableCommands.ARITIES.containsKey(name)) {
      new TableCommands(node.tables, session, done).run(in);
    } else if (PubSubCommands.ARITIES.containsKey(name)) {
      pubSub.run(in, done);
    } else if (name.equals("sentinel")) {
      SentinelCommands.run(node, session, in, done);
    } else {
      server.run(in, done);
    }
  }

  private void runOfTransaction(String name, RespReader.Received received, Consumer<Resp> done) {
    RedisMultiTransaction current = multi;
    switch (name) {
      case "watch" -> {
        if (current.isOpen()) {
          done.accept(new Resp.Fault("ERR WATCH inside MULTI is not allowed"));
        } else {
          current.watch(router, session.table(), received, connection::ignoresReply, done);
        }
      }
      case "multi" -> {
        boolean wasOpen = current.isOpen();
        current.open();
        done.accept(wasOpen ? new Resp.Fault("ERR MULTI calls can not be nested") : Resp.OK);
      }
      case "exec" -> {
        RedisError.require(current.isOpen(), "EXEC without MULTI");
        multi = new RedisMultiTransaction();
        current.exec(
            router,
            session.table(),
            reply -> current.deferred.complete(reply, node.tables.loop(), done));
      }
      case "reset" -> {
        multi = new RedisMultiTransaction();
        session.reset();
        pubSub.clear(() -> done.accept(new Resp.Status("RESET")));
      }
      default -> {
        RedisError.require(current.isOpen() || name.equals("quit"), "DISCARD without MULTI");
        multi = new RedisMultiTransaction();
        done.accept(Resp.OK);
      }
    }
  }

  /// Returns the bytes that a command retains until its reply: for `EXEC`, the whole transaction.
  long sizeOf(String name, RespReader.Received received) {
    return received.size() + (name.equals("exec") ? multi.size() : 0);
  }
}
