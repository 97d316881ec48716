package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisDictionary;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.data.ScoredMember;
import dev.gamut.redis.data.SortedSetValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;

/// Unions, intersections and differences of sorted sets. A plain set takes part with scores of 1.
final class SortedSetAlgebra {
  private enum Kind {
    UNION,
    INTER,
    DIFF
  }

  private final Kind kind;
  private final RedisKeyspace keys;
  private final List<RedisValue> sources = new ArrayList<>();
  private final double[] weights;
  private DoubleBinaryOperator aggregate = Double::sum;
  private boolean withScores;

  private SortedSetAlgebra(Kind kind, RedisKeyspace keys, RedisArguments in) {
    this.kind = kind;
    this.keys = keys;
    long count = in.nextInteger();
    RedisError.require(
        count > 0, "at least 1 input key is needed for '" + in.command() + "' command");
    in.next(count)
        .forEach(
            name ->
                sources.add(
                    keys.get(name) instanceof RedisValue.Members set ? set : keys.sortedSet(name)));
    weights = new double[sources.size()];
    Arrays.fill(weights, 1);
  }

  static void addTo(RedisCommandTable table) {
    for (Kind kind : Kind.values()) {
      String name = "z" + Text.label(kind);
      table.read(name, -3, Keys.COUNTED, (keys, in) -> read(kind, keys, in));
      table.write(name + "store", -4, Keys.ONE_AND_COUNTED, (keys, in) -> store(kind, keys, in));
    }
    table.read("zintercard", -3, Keys.COUNTED, SortedSetAlgebra::countCommon);
  }

  private List<ScoredMember> all(RedisValue source) {
    keys.charge(100 * source.size());
    return source instanceof RedisValue.Members(RedisDictionary members)
        ? members.fields().stream().map(member -> new ScoredMember(member, 1)).toList()
        : ((SortedSetValue) source).all();
  }

  /// Returns those of the wanted members that a source has.
  private static List<ScoredMember> lookUp(RedisValue source, List<Bytes> wanted) {
    if (source instanceof RedisValue.Members(RedisDictionary members)) {
      members.prefetch(wanted);
      return wanted.stream()
          .filter(members::contains)
          .map(member -> new ScoredMember(member, 1))
          .toList();
    }
    SortedSetValue set = (SortedSetValue) source;
    set.prefetch(wanted);
    List<ScoredMember> found = new ArrayList<>();
    for (Bytes member : wanted) {
      Double score = set.score(member);
      if (score != null) {
        found.add(new ScoredMember(member, score));
      }
    }
    return found;
  }

  private static Resp read(Kind kind, RedisKeyspace keys, RedisArguments in) {
    SortedSetAlgebra algebra = new SortedSetAlgebra(kind, keys, in);
    algebra.readOptions(in, false);
    return ScoredMember.answer(algebra.result().all(), algebra.withScores);
  }

  private static Resp store(Kind kind, RedisKeyspace keys, RedisArguments in) {
    Bytes destination = in.next();
    SortedSetAlgebra algebra = new SortedSetAlgebra(kind, keys, in);
    algebra.readOptions(in, true);
    SortedSetValue result = algebra.result();
    keys.replace(destination, result);
    return Resp.of(result.size());
  }

  private static Resp countCommon(RedisKeyspace keys, RedisArguments in) {
    SortedSetAlgebra algebra = new SortedSetAlgebra(Kind.INTER, keys, in);
    return Resp.of(Math.min(SetCommands.limit(in), algebra.result().size()));
  }

  private void readOptions(RedisArguments in, boolean stores) {
    while (in.hasNext()) {
      if (kind != Kind.DIFF && in.take("weights")) {
        List<Bytes> said = in.next(weights.length);
        Arrays.setAll(weights, i -> RedisNumbers.real(said.get(i), "weight value is not a float"));
      } else if (kind != Kind.DIFF && in.take("aggregate")) {
        aggregate =
            switch (in.nextWord()) {
              case "sum" -> Double::sum;
              case "min" -> Math::min;
              case "max" -> Math::max;
              default -> throw RedisError.syntax();
            };
      } else {
        RedisError.requireSyntax(!stores && in.take("withscores"));
        withScores = true;
      }
    }
  }

  private SortedSetValue result() {
    // An intersection reads only its smallest source completely.
    RedisValue base =
        kind == Kind.INTER
            ? Collections.min(sources, Comparator.comparingLong(RedisValue::size))
            : sources.getFirst();
    List<Bytes> candidates =
        kind == Kind.UNION ? List.of() : all(base).stream().map(ScoredMember::member).toList();
    Map<Bytes, Double> result = new LinkedHashMap<>();
    for (int i = 0; i < sources.size(); i++) {
      keys.checkTime();
      List<ScoredMember> found =
          kind == Kind.UNION || (i == 0 && kind == Kind.DIFF)
              ? all(sources.get(i))
              : lookUp(sources.get(i), candidates);
      if (kind == Kind.INTER) {
        candidates = found.stream().map(ScoredMember::member).toList();
      }
      for (ScoredMember each : found) {
        if (kind == Kind.DIFF && i > 0) {
          result.remove(each.member());
        } else {
          result.merge(
              each.member(),
              number(weights[i] * each.score()),
              (one, other) -> number(aggregate.applyAsDouble(one, other)));
        }
      }
    }
    if (kind == Kind.INTER) {
      result.keySet().retainAll(new HashSet<>(candidates));
    }
    return SortedSetValue.of(
        result.entrySet().stream()
            .map(each -> new ScoredMember(each.getKey(), each.getValue()))
            .toList());
  }

  /// Infinity times 0, and infinity minus itself, count as 0.
  private static double number(double score) {
    return Double.isNaN(score) ? 0 : score;
  }
}
