package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.redis.command.LuaScriptCommands;
import java.util.ArrayList;
import java.util.List;

/// One node loads a script before the faults. During them, it loads another or flushes it. If it
/// survives, every node must end with the result, even one that was unreachable or has restarted.
final class RedisScriptWorkload {
  private final RedisCaller origin;
  private final List<String> digests = new ArrayList<>();
  private boolean isFlushed;

  RedisScriptWorkload(RedisCaller origin) {
    this.origin = origin;
  }

  /// Makes the next change on the node's loop.
  void change() {
    origin
        .host
        .loop()
        .post(
            () -> {
              Bytes text = Bytes.utf8("return " + digests.size());
              isFlushed = !digests.isEmpty() && origin.entropy.chance(0.5);
              if (isFlushed) {
                origin.commands.scripts().flush();
              } else {
                digests.add(origin.commands.scripts().load(text).name());
              }
              origin.service.shareScript(isFlushed ? null : text, () -> {});
            });
  }

  void check(RedisCaller node) {
    for (String digest : origin.host.isAlive() ? digests : List.<String>of()) {
      boolean isCached =
          LuaScriptCommands.pinnedTo(node.command("evalsha " + digest + " 0")) != null;
      Invariant.check(
          isCached != isFlushed,
          "SCRIPT %s reaches node %s",
          isFlushed ? "FLUSH" : "LOAD",
          node.host.self());
    }
  }
}
