package dev.gamut.gateway.redis;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.command.UnsupportedCommands;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Answers as a Redis Sentinel, so that a client with several addresses survives the loss of its
/// node. Every node is a sentinel. The master of a database is the node that executes it, and an
/// outdated answer is harmless because every node serves all keys.
final class SentinelCommands {
  private final RedisService service;
  private final List<String> databases;
  private final NodeId self;

  private SentinelCommands(RedisNode node) {
    this.service = node.shared.service;
    this.databases = node.config().databases();
    this.self = node.shared.host.self();
  }

  static void run(RedisNode node, RedisSession session, RedisArguments in, Consumer<Resp> done) {
    node.shared.onService(
        () -> {
          Resp reply = new SentinelCommands(node).answer(in);
          session.onOwnLoop(() -> done.accept(reply));
        });
  }

  private Resp answer(RedisArguments in) {
    try {
      String subcommand = in.nextWord();
      return switch (subcommand) {
        case "get-master-addr-by-name" -> {
          RedisService.Address master = master(in.next().toUtf8());
          yield Resp.array(Resp.text(master.host()), Resp.text(Integer.toString(master.port())));
        }
        case "master" -> describeMaster(in.next().toUtf8());
        case "masters" ->
            Resp.array(
                Stream.concat(Stream.of(RedisService.DEFAULT_MASTER), databases.stream())
                    .map(this::describeMaster)
                    .toList());
        case "sentinels" ->
            Resp.array(
                others().stream()
                    .map(each -> describe(runId(each.node()), each, "sentinel", Map.of()))
                    .toList());
        case "replicas", "slaves" -> Resp.array();
        case "myid" -> Resp.text(runId(self));
        default -> throw UnsupportedCommands.subcommand("sentinel", subcommand);
      };
    } catch (RedisError rejected) {
      return rejected.answer();
    }
  }

  /// A name that is not a table stands for database 0.
  private RedisService.Address master(String name) {
    RedisService.Address master =
        service.master(databases.contains(name) ? name : databases.getFirst());
    if (master == null) {
      throw new RedisError("TRYAGAIN this node is not a member of the cluster yet");
    }
    return master;
  }

  private List<RedisService.Address> others() {
    return service.addresses().stream().filter(each -> !each.node().equals(self)).toList();
  }

  private static String runId(NodeId node) {
    return Text.format("%040d", node.value());
  }

  private Resp describeMaster(String name) {
    return describe(
        name,
        master(name),
        "master",
        Map.of("num-slaves", 0, "num-other-sentinels", others().size(), "quorum", 1));
  }

  private static Resp describe(
      String name, RedisService.Address address, String role, Map<String, Integer> numbers) {
    List<String> fields =
        new ArrayList<>(
            List.of(
                "name",
                name,
                "ip",
                address.host(),
                "port",
                Integer.toString(address.port()),
                "runid",
                runId(address.node()),
                "flags",
                role));
    new TreeMap<>(numbers)
        .forEach((field, number) -> fields.addAll(List.of(field, number.toString())));
    return Resp.map(fields.stream().map(Resp::text).toList());
  }
}
