package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.Limits;
import dev.gamut.model.Table;
import dev.gamut.redis.command.RedisCommand;
import dev.gamut.redis.command.UnsupportedCommands;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisGlobPattern;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands about the connection and the server, most of which clients send by themselves when
/// they connect.
final class ServerCommands {
  static final Map<String, Integer> ARITIES =
      Map.of(
          "auth",
          -2,
          "hello",
          -1,
          "select",
          2,
          "client",
          -2,
          "info",
          -1,
          "config",
          -2,
          "command",
          -1,
          "function",
          -2,
          "role",
          1,
          "wait",
          3);

  /// The release of Redis whose answers these are. Clients choose commands by it.
  static final String VERSION = "7.0.15";

  /// Settings of how Redis lays values out in memory: any value is true of Gamut.
  private static final Pattern OF_ENCODING =
      Pattern.compile(
          "\\w+-max-(listpack|ziplist|intset)-\\w+|list-compress-depth|stream-node-max-\\w+");

  private static final Map<String, String> SETTINGS =
      Map.of(
          "appendonly",
          "yes",
          "appendfsync",
          "always",
          "save",
          "",
          "maxmemory",
          "0",
          "maxmemory-policy",
          "noeviction",
          "notify-keyspace-events",
          "",
          "timeout",
          "0",
          "cluster-enabled",
          "no");

  private final RedisNode node;
  private final RedisSession session;

  ServerCommands(RedisNode node, RedisSession session) {
    this.node = node;
    this.session = session;
  }

  /// @throws RedisError instead of answering
  void run(RedisArguments in, Consumer<Resp> done) {
    switch (in.command()) {
      case "auth" -> signIn(in, done);
      case "hello" -> hello(in, done);
      case "select" -> done.accept(select(in));
      case "client" -> done.accept(client(in));
      case "info" -> new InfoCommand(node, session, in, done).run();
      case "config" -> done.accept(config(in));
      case "command" -> done.accept(command(in));
      case "function" -> done.accept(function(in));
      case "role" -> done.accept(Resp.array(Resp.text("master"), Resp.of(0), Resp.array()));
      default -> done.accept(otherReplicas(in));
    }
  }

  private void signIn(RedisArguments in, Consumer<Resp> done) {
    String user = in.left() > 1 ? in.next().toUtf8() : "default";
    Bytes token = in.next();
    in.end();
    session.signIn(user, token, fault -> done.accept(fault == null ? Resp.OK : fault));
  }

  private void hello(RedisArguments in, Consumer<Resp> done) {
    long protocol =
        in.hasNext()
            ? in.nextInteger("Protocol version is not an integer or out of range")
            : session.isResp3 ? 3 : 2;
    if (protocol != 2 && protocol != 3) {
      throw new RedisError("NOPROTO unsupported protocol version");
    }
    Bytes name = in.take("setname") ? name(in.next()) : null;
    boolean signsIn = in.take("auth");
    String user = signsIn ? in.next().toUtf8() : "";
    Bytes token = signsIn ? in.next() : Bytes.EMPTY;
    Bytes said = in.take("setname") ? name(in.next()) : name;
    in.end();
    if (signsIn) {
      session.signIn(
          user, token, fault -> done.accept(fault == null ? greet(protocol, said) : fault));
    } else if (session.isSignedIn()) {
      done.accept(greet(protocol, said));
    } else {
      throw new RedisError(
          "NOAUTH HELLO must be called with the client already authenticated,"
              + " or with AUTH user token");
    }
  }

  private Resp greet(long protocol, @Nullable Bytes name) {
    session.isResp3 = protocol == 3;
    session.name = name == null ? session.name : name;
    List<Resp> parts = new ArrayList<>();
    BiConsumer<String, Resp> put = (field, value) -> parts.addAll(List.of(Resp.text(field), value));
    put.accept("server", Resp.text("redis"));
    put.accept("version", Resp.text(VERSION));
    put.accept("proto", Resp.of(protocol));
    put.accept("id", Resp.of(session.id));
    put.accept("mode", Resp.text("standalone"));
    put.accept("role", Resp.text("master"));
    put.accept("modules", Resp.array());
    return Resp.map(parts);
  }

  private static Bytes name(Bytes said) {
    RedisError.require(
        said.length() <= Limits.KEY_SIZE_MAX
            && IntStream.range(0, said.length()).allMatch(i -> said.get(i) > ' '),
        "Client names cannot contain spaces, newlines or special characters.");
    return said;
  }

  private Resp select(RedisArguments in) {
    long number = in.nextInteger();
    int count = session.databases().size();
    RedisError.require(
        number >= 0 && number < count,
        "DB index is out of range: this node has "
            + Text.count(count, "database")
            + ", see redis.databases in its node.json");
    session.database = (int) number;
    return Resp.OK;
  }

  private Resp client(RedisArguments in) {
    String subcommand = in.nextWord();
    return switch (subcommand) {
      case "id" -> Resp.of(session.id);
      case "getname" -> Resp.of(session.name);
      case "setname" -> {
        Bytes said = name(in.next());
        session.name = said.isEmpty() ? null : said;
        yield Resp.OK;
      }
      case "reply" -> {
        String mode = in.nextWord();
        in.end();
        RedisError.require(List.of("on", "off", "skip").contains(mode), "syntax error");
        session.isReplyOff = mode.equals("off") || (mode.equals("skip") && session.isReplyOff);
        session.skipsNextReply = mode.equals("skip");
        yield mode.equals("on") ? Resp.OK : RespWriter.NOTHING;
      }
      case "setinfo", "no-evict", "no-touch" -> Resp.OK;
      case "info" -> Resp.text(session.describe());
      case "list" -> listClients(in);
      default -> throw UnsupportedCommands.subcommand("client", subcommand);
    };
  }

  private Resp listClients(RedisArguments in) {
    Predicate<RedisSession> filter = _ -> true;
    if (in.take("type")) {
      String type = in.nextWord();
      RedisError.require(
          List.of("normal", "pubsub", "master", "replica", "slave").contains(type),
          "Unknown client type '" + Text.visible(type) + "'");
      filter = each -> type.equals(each.isSubscribed ? "pubsub" : "normal");
    } else if (in.take("id")) {
      Set<Long> ids = new HashSet<>();
      do {
        ids.add(in.nextInteger("Invalid client ID"));
      } while (in.hasNext());
      filter = each -> ids.contains(each.id);
    }
    in.end();
    return Resp.text(
        node.shared.connections().stream()
            .map(RedisConnection::session)
            .filter(each -> each.principal().equals(session.principal()))
            .filter(filter)
            .sorted(Comparator.comparingLong(each -> each.id))
            .map(RedisSession::describe)
            .collect(Collectors.joining()));
  }

  private Resp config(RedisArguments in) {
    String subcommand = in.nextWord();
    if (subcommand.equals("get")) {
      return settings(
          in.rest().stream()
              .map(each -> new RedisGlobPattern(Bytes.utf8(each.toUtf8().toLowerCase(Locale.ROOT))))
              .toList());
    }
    if (subcommand.equals("resetstat")) {
      return Resp.OK;
    }
    if (!subcommand.equals("set")) {
      throw UnsupportedCommands.subcommand("config", subcommand);
    }
    do {
      String name = in.nextWord();
      RedisError.require(
          in.nextWord().equals(SETTINGS.get(name)) || OF_ENCODING.matcher(name).matches(),
          name.equals("notify-keyspace-events")
              ? "keyspace notifications are not supported: use the table's change feed"
                  + " (docs/how-to/develop/change-feeds.md)"
              : "this setting is not supported: configure tables with `gamut table alter`");
    } while (in.hasNext());
    return Resp.OK;
  }

  private Resp settings(List<RedisGlobPattern> patterns) {
    Map<String, String> all = new TreeMap<>(SETTINGS);
    all.put("databases", Integer.toString(session.databases().size()));
    all.keySet()
        .removeIf(name -> patterns.stream().noneMatch(each -> each.matches(Bytes.utf8(name))));
    return Resp.map(
        all.entrySet().stream()
            .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
            .map(Resp::text)
            .toList());
  }

  private Resp command(RedisArguments in) {
    Collection<RedisCommand> all = node.shared.commands.all();
    String subcommand = in.hasNext() ? in.nextWord() : "info";
    return switch (subcommand) {
      case "count" -> Resp.of(all.size());
      case "list" -> {
        in.end();
        yield Resp.array(all.stream().map(each -> Resp.text(each.name())).toList());
      }
      case "info" -> {
        Stream<Resp> named =
            in.rest().stream()
                .map(name -> describe(node.shared.commands.named(RedisArguments.word(name))));
        List<Resp> found = named.toList();
        yield Resp.array(
            found.isEmpty() ? all.stream().map(ServerCommands::describe).toList() : found);
      }
      default -> throw UnsupportedCommands.subcommand("command", subcommand);
    };
  }

  private static Resp describe(@Nullable RedisCommand command) {
    if (command == null) {
      return Resp.NIL;
    }
    RedisCommand.Keys keys = command.keys();
    List<Resp> flags =
        new ArrayList<>(List.of(new Resp.Status(command.writes() ? "write" : "readonly")));
    if (keys.countAt() > 0) {
      flags.add(new Resp.Status("movablekeys"));
    }
    List<Resp> parts =
        new ArrayList<>(
            List.of(Resp.text(command.name()), Resp.of(command.arity()), Resp.array(flags)));
    IntStream.of(keys.first(), keys.last(), keys.step()).mapToObj(Resp::of).forEach(parts::add);
    // Categories, tips, descriptions of keys and subcommands.
    parts.addAll(Collections.nCopies(4, Resp.array()));
    return Resp.array(parts);
  }

  private static Resp function(RedisArguments in) {
    String subcommand = in.nextWord();
    RedisError.require(
        subcommand.equals("flush") || subcommand.equals("list"),
        "functions are not supported: send the script with EVAL");
    return subcommand.equals("flush") ? Resp.OK : Resp.array();
  }

  /// `WAIT`: how many replicas beside the leader have each write that was answered, at least.
  private Resp otherReplicas(RedisArguments in) {
    var _ = in.nextInteger();
    RedisError.require(in.nextInteger() >= 0, "timeout is negative");
    Table table = node.tables.table(session.table());
    boolean isOnMajority =
        node.tables.hasTransactions(session.table())
            || node.shared.service.restriction(session.table()) == null;
    return Resp.of(table != null && isOnMajority ? table.spec().replicaCount() / 2 : 0);
  }
}
