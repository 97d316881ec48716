package dev.gamut.redis.command;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.ListValue;
import dev.gamut.redis.data.RedisDictionary;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.data.ScoredMember;
import dev.gamut.redis.data.SortedSetValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One execution of `SORT` or `SORT_RO`.
final class SortCommand {
  private final RedisKeyspace keys;
  private final List<Bytes> getPatterns = new ArrayList<>();
  private @Nullable Bytes byPattern;
  private @Nullable Bytes destination;
  private boolean isDescending;
  private boolean isAlphabetic;
  private long offset;
  private long count = -1;

  /// An element with what it is sorted by.
  private record Weighted(Bytes element, @Nullable Bytes text, double number) {}

  private SortCommand(RedisKeyspace keys) {
    this.keys = keys;
  }

  static void addTo(RedisCommandTable table) {
    table.write("sort", -2, Keys.ONE, (keys, in) -> new SortCommand(keys).run(in, true));
    table.read("sort_ro", -2, Keys.ONE, (keys, in) -> new SortCommand(keys).run(in, false));
  }

  private void readOptions(RedisArguments in, boolean mayStore) {
    while (in.hasNext()) {
      String option = in.nextWord();
      switch (option) {
        case "asc", "desc" -> isDescending = option.equals("desc");
        case "alpha" -> isAlphabetic = true;
        case "by" -> byPattern = in.next();
        case "get" -> getPatterns.add(in.next());
        case "limit" -> {
          RedisError.requireSyntax(in.left() >= 2);
          offset = Math.max(0, in.nextInteger());
          count = in.nextInteger();
        }
        default -> {
          RedisError.requireSyntax(mayStore && option.equals("store"));
          destination = in.next();
          RedisCommand.requireValid(destination);
        }
      }
    }
  }

  private Resp run(RedisArguments in, boolean mayStore) {
    Bytes key = in.next();
    readOptions(in, mayStore);
    RedisValue value = keys.get(key);
    List<Bytes> elements =
        switch (value) {
          case null -> List.of();
          case ListValue list -> list.range(0, list.size());
          case RedisValue.Members(RedisDictionary members) ->
              members.fields().stream().sorted().toList();
          case SortedSetValue set -> set.all().stream().map(ScoredMember::member).toList();
          default -> throw RedisError.wrongType();
        };
    if (byPattern == null || star(byPattern) >= 0) {
      elements = sorted(elements);
    }
    RankRange ranks =
        new RankRange(0, elements.size()).limit(offset, count < 0 ? elements.size() : count, false);
    List<@Nullable Bytes> result = new ArrayList<>();
    for (Bytes element :
        (isDescending ? elements.reversed() : elements)
            .subList((int) ranks.from(), (int) ranks.to())) {
      keys.charge(100L * Math.max(1, getPatterns.size()));
      getPatterns.forEach(pattern -> result.add(lookUp(pattern, element)));
      if (getPatterns.isEmpty()) {
        result.add(element);
      }
    }
    if (destination == null) {
      return Resp.array(result.stream().map(each -> Resp.of(each)).toList());
    }
    keys.delete(destination);
    keys.replace(
        destination,
        ListValue.of(
            result.stream().map(each -> Objects.requireNonNullElse(each, Bytes.EMPTY)).toList()));
    return Resp.of(result.size());
  }

  private List<Bytes> sorted(List<Bytes> elements) {
    List<Weighted> weighted = new ArrayList<>();
    for (Bytes element : elements) {
      Bytes text = byPattern == null ? element : lookUp(byPattern, element);
      boolean isNumber = !isAlphabetic && text != null && !text.isEmpty();
      weighted.add(
          new Weighted(
              element,
              isAlphabetic ? text : null,
              isNumber
                  ? RedisNumbers.real(
                      requireNonNull(text), "One or more scores can't be converted into double")
                  : 0));
    }
    weighted.sort(
        Comparator.comparingDouble(Weighted::number)
            .thenComparing(each -> Objects.requireNonNullElse(each.text(), Bytes.EMPTY))
            .thenComparing(Weighted::element));
    return weighted.stream().map(Weighted::element).toList();
  }

  private static String latin1(Bytes bytes) {
    return new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
  }

  private static int star(Bytes pattern) {
    return latin1(pattern).indexOf('*');
  }

  /// Returns the string or hash field that a pattern such as `weight_*` or `user_*->name` selects.
  private @Nullable Bytes lookUp(Bytes pattern, Bytes element) {
    int star = star(pattern);
    if (star < 0) {
      return latin1(pattern).equals("#") ? element : null;
    }
    int arrow = latin1(pattern).indexOf("->", star);
    boolean isField = arrow >= 0 && arrow + 2 < pattern.length();
    Bytes key =
        Bytes.concat(
            Bytes.concat(pattern.slice(0, star), element),
            pattern.slice(star + 1, isField ? arrow : pattern.length()));
    return switch (key.isEmpty() || key.length() > Limits.KEY_SIZE_MAX ? null : keys.get(key)) {
      case RedisValue.Hash(RedisDictionary fields) when isField ->
          fields.get(pattern.slice(arrow + 2, pattern.length()));
      case RedisValue.Scalar(Value stored) when !isField -> stored.bytes();
      case null, default -> null;
    };
  }
}
