package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.OK;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Models scripts that run the commands in their arguments, each preceded by its number of words.
final class ScriptModel {
  private static final String SCRIPT =
      """
      local replies, at = {}, 1
      while at <= #ARGV do
        local words = {unpack(ARGV, at + 1, at + tonumber(ARGV[at]))}
        for i, w in ipairs(words) do words[i] = IDENTITY end
        table.insert(replies, redis.pcall(unpack(words)))
        at = at + #words + 1
      end
      return replies
      """;

  /// Each script passes the words through other library functions, which must preserve them.
  static final Map<String, String> BY_DIGEST =
      Stream.of(
              "w",
              "cjson.decode(cjson.encode({k = {i, w}})).k[2]",
              "cmsgpack.unpack(cmsgpack.pack({k = {-i, w}})).k[2]",
              "struct.unpack('>I2c0', struct.pack('>I2c0', #w, w))",
              "string.match(string.format('%03d:', i) .. w, '^%d+:(.*)$')",
              "string.gsub(w, '%d', function(d) return bit.bxor(d + 8, 0) - math.abs(-8) end)",
              "table.concat({string.sub(w, 1, 1), string.rep(w, 0), string.sub(w, 2)})",
              "select(2, pcall(string.reverse, string.reverse(string.rep(w, 1))))")
          .map(identity -> SCRIPT.replace("IDENTITY", identity).replaceAll("\\s+", " "))
          .collect(Collectors.toMap(ScriptModel::digest, it -> it, (one, _) -> one, TreeMap::new));

  private ScriptModel() {}

  static void addTo(CommandModels all) {
    // These write only if their calls do.
    all.read(
        "eval/eval/eval_ro SCRIPT CALLS; evalsha/evalsha/evalsha_ro DIGEST CALLS",
        ScriptModel::run);
    all.read(
        "script (load SCRIPT | exists 0)", c -> c.has("load") ? digest(c.word(2)) : List.of(0));
    all.read("unwatch", _ -> OK);
  }

  private static Object run(ModelCommandInvocation c) {
    List<Object> replies = new ArrayList<>();
    for (int at = 3 + c.counted(2).size(); at < c.size(); at += 1 + c.counted(at).size()) {
      String name = c.word(at + 1);
      Object actual =
          c.actual() instanceof List<?> all && all.size() > replies.size()
              ? all.get(replies.size())
              : null;
      boolean isDenied =
          c.nameHas("_ro") && CommandModels.ALL.writes(name) && !name.endsWith("publish");
      replies.add(
          isDenied ? new RedisReplyMatcher.ErrorCode("ERR") : c.db().run(c.counted(at), actual));
    }
    return replies;
  }

  private static String digest(String script) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-1").digest(script.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
