package dev.gamut.simulation.redis.model;

import dev.gamut.base.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Draws commands for the keys of one [ModelDatabase]. It stays with one data type for a while, so
/// that commands meet the state that others have built.
public final class RedisCommandGenerator {
  private static final List<String> TYPES =
      List.of("STRING", "HASH", "SET", "ZSET", "LIST", "STREAM");
  private static final String LONG = "a-long-member-that-is-abbreviated-in-the-tree-pages-";
  private static final List<String> TEXTS =
      List.of(
          "a", "b", "ab", "", "07", "\377\0", "base64:YQ==", "\"\\\n", LONG, LONG + 1, LONG + 2);

  private final RandomSource random;
  private final ModelDatabase db;
  private final String prefix;
  private final boolean hasExecutor;
  private final boolean hasOnlyIntegers;
  private final int integerCount;
  private final List<CommandModels.Form> forms;
  private final List<String> keys;
  private String family;
  private String lastKey;
  private long lastTtl;

  /// @param prefix of all keys
  public RedisCommandGenerator(
      RandomSource random, ModelDatabase db, String prefix, boolean hasExecutor) {
    this.random = random;
    this.db = db;
    this.prefix = prefix;
    this.hasExecutor = hasExecutor;
    this.hasOnlyIntegers = random.chance(0.3);
    this.integerCount = pick(List.of(4, 14, 30));
    this.forms =
        CommandModels.ALL.forms.stream().filter(it -> hasExecutor || !it.needsExecutor()).toList();
    this.keys =
        Stream.concat(
                Stream.of(prefix + "LEX"),
                TYPES.stream().flatMap(type -> Stream.of(prefix + type + 0, prefix + type + 1)))
            .toList();
    this.lastKey = prefix + "STRING0";
    this.family = pick(forms).family();
  }

  /// Returns all keys that the commands can write.
  public List<String> keys() {
    return keys;
  }

  /// Returns commands that read everything about a key, whatever its type.
  public List<List<String>> dump(String key) {
    return Stream.of(
            "pexpiretime %",
            "get %",
            "hgetall %",
            "smembers %",
            "zrange % 0 -1 withscores",
            "lrange % 0 -1",
            "xinfo stream % full count 0")
        .limit(hasExecutor ? 7 : 5)
        .map(line -> List.of(line.replace("%", key).split(" ", -1)))
        .toList();
  }

  /// Returns the next command.
  public List<String> next(boolean mayWrite) {
    family = random.chance(0.02) ? pick(forms).family() : family;
    String wanted = random.chance(0.1) ? "script" : random.chance(0.1) ? "key" : family;
    return draw(it -> it.family().equals(wanted) && (mayWrite || !it.writes()), mayWrite);
  }

  /// Returns a command with one of some names.
  public List<String> nextOf(List<String> names) {
    return draw(it -> names.contains(it.name()), true);
  }

  /// Returns the first command of a scan.
  public List<String> nextScan() {
    return draw(it -> it.name().endsWith("scan"), false);
  }

  private List<String> draw(Predicate<CommandModels.Form> filter, boolean mayWrite) {
    CommandModels.Form form =
        Stream.generate(() -> pick(forms)).filter(filter).findFirst().orElseThrow();
    List<String> words = new ArrayList<>(List.of(form.name()));
    form.syntax()
        .draw(
            random,
            token -> {
              if (token.equals("CALLS")) {
                addCalls(words, mayWrite);
              } else {
                words.add(expand(token));
              }
            });
    return words;
  }

  /// Adds the keys and arguments of a script, see [ScriptModel].
  private void addCalls(List<String> words, boolean mayWrite) {
    String wanted = family.equals("script") ? "key" : family;
    List<String> calls = new ArrayList<>();
    for (int left = random.below(4); left >= 0; left--) {
      List<String> call =
          draw(it -> it.family().equals(wanted) && (mayWrite || !it.writes()), mayWrite);
      calls.add(Integer.toString(call.size()));
      calls.addAll(call);
    }
    List<String> declared =
        hasExecutor && random.chance(0.3)
            ? List.of()
            : keys().stream().filter(calls::contains).toList();
    words.add(Integer.toString(declared.size()));
    words.addAll(declared);
    words.addAll(calls);
  }

  /// Returns the script that an `EVALSHA` needs, or null for any other command.
  public static @Nullable String scriptOf(List<String> words) {
    return words.getFirst().startsWith("evalsha") ? ScriptModel.BY_DIGEST.get(words.get(1)) : null;
  }

  private String expand(String token) {
    return switch (token) {
      case "STRING", "HASH", "SET", "ZSET", "LIST", "STREAM" ->
          key(random.chance(0.02) ? pick(TYPES) : token);
      case "KEY" -> random.chance(0.5) ? lastKey : key(pick(TYPES));
      case "SIBLING" -> key(lastKey.substring(prefix.length(), lastKey.length() - 1));
      case "LEX" -> prefix + token;
      case "OWN" -> prefix + pick(List.of("*", "S*", "*[^0]", "????0"));
      case "LOOKUP" -> prefix + pick(List.of("STRING*", "HASH*->1", "HASH*"));
      case "GLOB" -> pick(List.of("*", "a*", "?", "*[1-3]", "[^a]*"));
      case "MEMBER" -> member();
      case "VALUE" -> random.chance(0.05) ? "xyz".repeat(random.below(500)) : member();
      case "INDEX" ->
          Long.toString(random.chance(0.7) ? random.between(-3, 3) : random.between(-20, 20));
      case "AMOUNT" -> random.chance(0.1) ? Long.toString(Long.MAX_VALUE) : expand("INDEX");
      case "COUNT" -> Integer.toString(random.below(5));
      case "POSITIVE" -> Integer.toString(1 + random.below(4));
      case "OFFSET" -> Integer.toString(random.below(34));
      case "WIDTH" -> pick(List.of("u1", "i1", "u3", "i4", "u8", "i13", "u63", "i64"));
      case "DECIMAL" -> RedisReplyMatcher.format(random.between(-4, 6) / 2.0);
      case "SCORE" -> random.chance(0.06) ? pick(List.of("inf", "-inf")) : expand("DECIMAL");
      case "BOUND" -> pick(List.of("", "(")) + expand("SCORE");
      case "LEXBOUND" -> pick(List.of("[", "(")) + member();
      case "SECONDS" -> Long.toString(ttlMillis() / 1_000);
      case "MILLIS" -> Long.toString(ttlMillis());
      case "ATSECONDS" -> Long.toString((db.nowMillis + ttlMillis()) / 1_000);
      case "ATMILLIS" -> Long.toString(db.nowMillis + ttlMillis());
      case "GROUP" -> random.chance(0.85) ? "g0" : "g1";
      case "CONSUMER" -> "c" + random.below(2);
      case "NEW" -> ">";
      case "ID" -> streamId();
      case "IDBOUND" -> pick(List.of("", "(")) + streamId();
      case "NEXTMILLIS" ->
          Long.toString(stream().last / ModelStream.SEQUENCES + random.between(1, 3));
      case "NEXTID" -> (stream().last / ModelStream.SEQUENCES + random.below(2)) + "-*";
      case "SCRIPT" -> pick(List.copyOf(ScriptModel.BY_DIGEST.values()));
      case "DIGEST" -> pick(List.copyOf(ScriptModel.BY_DIGEST.keySet()));
      default -> token;
    };
  }

  private String key(String type) {
    lastKey = prefix + type + (random.chance(0.7) ? 0 : 1);
    return lastKey;
  }

  private String member() {
    return hasOnlyIntegers || random.chance(0.5)
        ? Integer.toString(random.below(integerCount) - 2)
        : pick(TEXTS);
  }

  /// TTLs differ by more than [RedisReplyMatcher#SLACK_MILLIS], so that their order is certain.
  private long ttlMillis() {
    lastTtl = (lastTtl + 61_803) % 100_003;
    return (lastTtl + 1) * 1_000_000 + random.below(1_000);
  }

  private ModelStream stream() {
    ModelValue value = db.values.get(lastKey);
    return value == null ? new ModelStream() : value.stream;
  }

  private String streamId() {
    List<Long> ids = new ArrayList<>(stream().entries.keySet());
    stream().groups.values().forEach(group -> ids.addAll(group.pending.keySet()));
    ids.add(stream().last + 1);
    long id = pick(ids);
    return random.chance(0.1)
        ? Long.toString(Math.max(1, id / ModelStream.SEQUENCES))
        : ModelStream.formatId(id);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.below(all.size()));
  }
}
