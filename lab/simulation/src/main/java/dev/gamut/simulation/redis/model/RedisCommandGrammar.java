package dev.gamut.simulation.redis.model;

import dev.gamut.base.RandomSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A grammar from which the arguments of a command are drawn.
///
///     (a | b)   one alternative       {a}   one or more times
///     [a | b]   one or none           <a>   a count, and then that many times
///
/// @param token a word, or the opening bracket of the alternatives
record RedisCommandGrammar(String token, List<List<RedisCommandGrammar>> alternatives) {
  private static final Pattern TOKEN = Pattern.compile("[^ ()\\[\\]{}<>|]+|\\S");

  static RedisCommandGrammar parse(String text) {
    return parse("(", TOKEN.matcher(text + ")").results().map(MatchResult::group).iterator());
  }

  private static RedisCommandGrammar parse(String first, Iterator<String> tokens) {
    List<List<RedisCommandGrammar>> alternatives = new ArrayList<>();
    if ("([{<".contains(first)) {
      for (String next = "|"; !")]}>".contains(next); next = tokens.next()) {
        if (next.equals("|")) {
          alternatives.add(new ArrayList<>());
        } else {
          alternatives.getLast().add(parse(next, tokens));
        }
      }
    }
    return new RedisCommandGrammar(first, alternatives);
  }

  void draw(RandomSource random, Consumer<String> words) {
    if (alternatives.isEmpty()) {
      words.accept(token);
      return;
    }
    int count =
        switch (token) {
          case "(" -> 1;
          case "[" -> random.below(2);
          default -> 1 + random.below(token.equals("{") && random.chance(0.2) ? 16 : 3);
        };
    if (token.equals("<")) {
      words.accept(Integer.toString(count));
    }
    for (int i = 0; i < count; i++) {
      alternatives.get(random.below(alternatives.size())).forEach(it -> it.draw(random, words));
    }
  }
}
