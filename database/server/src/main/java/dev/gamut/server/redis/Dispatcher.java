package dev.gamut.server.redis;

import dev.gamut.base.Bytes;
import dev.gamut.server.redis.command.Arguments;
import dev.gamut.server.redis.command.KeyName;
import dev.gamut.server.redis.command.NotOffered;
import dev.gamut.server.redis.command.RedisCommand;
import dev.gamut.server.redis.command.RedisError;
import dev.gamut.server.redis.command.Resp;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Hands each command of one connection to whoever carries it out.
final class Dispatcher {
  private static final Map<String, Integer> ARITIES =
      Map.of(
          "multi", 1, "exec", 1, "discard", 1, "watch", -2, "unwatch", 1, "reset", 1, "quit", -1);

  private static final Set<String> FOR_ANYBODY = Set.of("auth", "hello", "quit", "reset");
  private static final Resp QUEUED = new Resp.Status("QUEUED");

  private final RedisNode node;
  private final RedisSession session;
  private final ServerCommands server;
  private MultiBlock multi = new MultiBlock();

  Dispatcher(RedisNode node, RedisSession session) {
    this.node = node;
    this.session = session;
    this.server = new ServerCommands(node, session);
  }

  /// Whether a command begins once all before it have ended, and later ones wait for it.
  static boolean runsAlone(String name) {
    return TableCommands.ARITIES.containsKey(name)
        || name.equals("watch")
        || name.equals("auth")
        || name.equals("hello")
        || name.equals("info")
        || name.equals("script");
  }

  /// Bytes of commands that wait for `EXEC`.
  long held() {
    return multi.size();
  }

  /// @param done hears the answer once, now or later
  void run(String name, RespReader.Received received, Consumer<Resp> done) {
    try {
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
      RedisCommand command = node.shared.commands.named(name);
      if (command != null) {
        RedisCommand.requireArity(name, command.arity(), received.words());
        runOnKeys(command, received, done);
      } else {
        runOther(name, received, done);
      }
    } catch (RedisError refused) {
      multi.spoil();
      done.accept(refused.answer());
    }
  }

  private void runOnKeys(RedisCommand command, RespReader.Received received, Consumer<Resp> done) {
    List<Bytes> words = received.words();
    node.shared.commands.prepare(command, words);
    if (multi.isOpen()) {
      multi.queue(command, received);
      done.accept(QUEUED);
      return;
    }
    Set<KeyName> names = new LinkedHashSet<>();
    command.keys().of(words).forEach(key -> names.add(new KeyName(session.table(), key)));
    add(
        new KeyJob(
            session.principal(),
            session.table(),
            names,
            command.isDivisible() ? KeyJob.Kind.DIVISIBLE : KeyJob.Kind.ATOMIC,
            !command.replaces(),
            keys -> command.answer(keys, words),
            done));
  }

  private void add(KeyJob job) {
    RedisError.require(
        job.names().stream().noneMatch(name -> name.bytes().isEmpty()),
        "a key cannot be empty in Gamut");
    if (!job.names().isEmpty()) {
      node.tables.requireOrdered(job.table());
    }
    node.shared.queues.add(job, node.tables);
  }

  private void runOther(String name, RespReader.Received received, Consumer<Resp> done) {
    List<Bytes> words = received.words();
    Integer arity =
        ARITIES.getOrDefault(
            name, TableCommands.ARITIES.getOrDefault(name, ServerCommands.ARITIES.get(name)));
    if (arity == null) {
      throw NotOffered.refusal(name, words);
    }
    RedisCommand.requireArity(name, arity, words);
    if (ARITIES.containsKey(name)) {
      runOfTransaction(name, received, done);
    } else if (multi.isOpen()) {
      throw RedisError.of(
          "'" + name + "' is not allowed in a transaction in Gamut: send it before MULTI");
    } else if (TableCommands.ARITIES.containsKey(name)) {
      new TableCommands(node.tables, session, done).run(new Arguments(words));
    } else {
      server.run(new Arguments(words), done);
    }
  }

  private void runOfTransaction(String name, RespReader.Received received, Consumer<Resp> done) {
    MultiBlock now = multi;
    switch (name) {
      case "watch" -> {
        if (now.isOpen()) {
          done.accept(new Resp.Fault("ERR WATCH inside MULTI is not allowed"));
        } else {
          add(now.watch(session, new Arguments(received.words()).rest(), done));
        }
      }
      case "exec" -> {
        RedisError.require(now.isOpen(), "EXEC without MULTI");
        multi = new MultiBlock();
        add(now.exec(session, done));
      }
      default -> done.accept(change(name, received));
    }
  }

  private Resp change(String name, RespReader.Received received) {
    if (name.equals("multi")) {
      boolean wasOpen = multi.isOpen();
      multi.open();
      return wasOpen ? new Resp.Fault("ERR MULTI calls can not be nested") : Resp.OK;
    }
    if (name.equals("unwatch") && multi.isOpen()) {
      multi.queue(null, received);
      return QUEUED;
    }
    RedisError.require(multi.isOpen() || !name.equals("discard"), "DISCARD without MULTI");
    multi = new MultiBlock();
    if (name.equals("reset")) {
      session.reset();
      return new Resp.Status("RESET");
    }
    return Resp.OK;
  }
}
