package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.OK;

import java.util.List;
import java.util.Objects;

/// Models the commands for keys of any type, for expiration, and those without keys.
final class RedisKeyModel {
  private RedisKeyModel() {}

  static void addTo(CommandModels all) {
    all.write(
        "del/unlink KEY [KEY]",
        c -> {
          long count = c.from(1).stream().distinct().filter(c::exists).count();
          c.from(1).forEach(c::delete);
          return count;
        });
    all.read("exists/touch {KEY}", c -> c.from(1).stream().filter(c::exists).count());
    all.read("type KEY", c -> new RedisReplyMatcher.Status(c.typeOf(c.word(1))));
    all.read(
        "object (encoding | refcount) KEY",
        c -> !c.exists(c.word(2)) ? NIL : c.has("refcount") ? 1 : encoding(c, c.word(2)));
    all.read(
        "memory usage KEY",
        c -> c.exists(c.word(2)) ? RedisReplyMatcher.between(c.word(2).length(), 1 << 20) : NIL);
    all.write(
        "rename/renamenx KEY SIBLING; copy/copy KEY SIBLING [replace]", RedisKeyModel::transfer);
    for (String form :
        List.of(
            "expire KEY (SECONDS | SECONDS | 0)",
            "pexpire KEY MILLIS",
            "expireat KEY ATSECONDS",
            "pexpireat KEY (ATMILLIS | ATMILLIS | 1)")) {
      all.write(form + " [nx | xx | gt | lt | xx lt]", RedisKeyModel::expireIf);
    }
    all.write("persist KEY", RedisKeyModel::persist);
    all.read("ttl/pttl/expiretime/pexpiretime KEY", RedisKeyModel::remaining);
    all.read(
        "ping [VALUE]; echo VALUE",
        c -> c.size() > 1 ? c.word(1) : new RedisReplyMatcher.Status("PONG"));
    all.read(
        "time",
        c ->
            List.of(
                new RedisReplyMatcher.Rule(
                    "now",
                    it ->
                        RedisReplyMatcher.matches(
                            RedisReplyMatcher.aboutMillis(c.db().nowMillis),
                            Long.parseLong(it + "000"))),
                new RedisReplyMatcher.Rule(
                    "microseconds", it -> it.toString().matches("\\d{1,6}"))));
  }

  /// The database also contains the keys of other clients.
  static void addListingTo(CommandModels all) {
    all.read("keys OWN", c -> RedisReplyMatcher.unordered(c.matching(c.db().values.keySet()), 1));
    all.read(
        "scan 0 match OWN [count (30 | 1000)] [type (string | zset)]",
        c ->
            RedisReplyMatcher.page(
                c.matching(c.db().values.keySet()).stream()
                    .filter(key -> !c.has("type") || c.has(c.typeOf(key)))
                    .toList(),
                1));
    all.read("dbsize", c -> RedisReplyMatcher.between(c.db().values.size(), 10_000));
    all.read(
        "randomkey",
        c -> {
          boolean mayBeEmpty = c.db().values.isEmpty();
          return new RedisReplyMatcher.Rule(
              "a key",
              it -> it instanceof String key ? !key.startsWith("@") : mayBeEmpty && it.equals(NIL));
        });
    all.write("publish/spublish unheard VALUE", _ -> 0);
  }

  private static String encoding(ModelCommandInvocation c, String key) {
    return switch (c.typeOf(key)) {
      case "string" -> StringModel.isInteger(c.text(key)) ? "int" : "raw";
      case "zset" -> "skiplist";
      case "list" -> "quicklist";
      case "stream" -> "stream";
      default -> "hashtable";
    };
  }

  private static Object transfer(ModelCommandInvocation c) {
    ModelValue value = c.find(c.word(1));
    boolean isSame = c.word(1).equals(c.word(2));
    boolean isRename = c.name().equals("rename");
    c.require(c.nameHas("copy") ? !isSame : value != null);
    if (value == null || isSame || (c.exists(c.word(2)) && !isRename && !c.has("replace"))) {
      return isRename ? OK : 0;
    }
    c.delete(c.word(2));
    c.db().values.put(c.word(2), value.copy());
    if (!c.nameHas("copy")) {
      c.delete(c.word(1));
    }
    return isRename ? OK : 1;
  }

  private static long deadline(ModelCommandInvocation c, String form, long time) {
    return time * (form.startsWith("p") ? 1 : 1_000) + (form.endsWith("at") ? 0 : c.db().nowMillis);
  }

  /// Sets the expiration time of the command's key, which exists.
  ///
  /// @param form the command or option that determines the unit and origin of the time
  static void expire(ModelCommandInvocation c, String form, long time) {
    ModelValue value = Objects.requireNonNull(c.find(c.word(1)));
    value.deadlineMillis = deadline(c, form, time);
    value.isDeadlineExact = form.endsWith("at");
    if (value.deadlineMillis <= c.db().nowMillis) {
      c.db().values.remove(c.word(1));
    }
  }

  private static Object expireIf(ModelCommandInvocation c) {
    ModelValue value = c.find(c.word(1));
    if (value == null || c.has(value.deadlineMillis == 0 ? "xx" : "nx")) {
      return 0;
    }
    long old = value.deadlineMillis == 0 ? Long.MAX_VALUE : value.deadlineMillis;
    if (c.has(deadline(c, c.name(), c.number(2)) > old ? "lt" : "gt")) {
      return 0;
    }
    expire(c, c.name(), c.number(2));
    return 1;
  }

  static Object persist(ModelCommandInvocation c) {
    ModelValue value = c.find(c.word(1));
    if (value == null || value.deadlineMillis == 0) {
      return 0;
    }
    value.deadlineMillis = 0;
    return 1;
  }

  private static Object remaining(ModelCommandInvocation c) {
    ModelValue value = c.find(c.word(1));
    if (value == null || value.deadlineMillis == 0) {
      return value == null ? -2 : -1;
    }
    long unit = c.name().startsWith("p") ? 1 : 1_000;
    long millis = value.deadlineMillis - (c.nameHas("ttl") ? c.db().nowMillis : 0) + unit / 2;
    long slack = value.isDeadlineExact && !c.nameHas("ttl") ? 0 : RedisReplyMatcher.SLACK_MILLIS;
    return RedisReplyMatcher.between((millis - slack) / unit, (millis + slack) / unit);
  }
}
