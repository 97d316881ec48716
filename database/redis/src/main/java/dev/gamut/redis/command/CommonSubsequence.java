package dev.gamut.redis.command;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// `LCS`: the longest common subsequence of two strings, by the usual table of lengths.
final class CommonSubsequence {
  private static final long CELL_COUNT_MAX = 1 << 21;

  private final Bytes one;
  private final Bytes other;

  /// For the first i bytes of one and the first j of the other.
  private final int[][] lengths;

  /// A stretch that both have, and where it begins in each.
  private record Match(int inOne, int inOther, int length) {}

  private CommonSubsequence(Bytes one, Bytes other) {
    RedisError.require(
        (one.length() + 8L) * (other.length() + 8L) <= CELL_COUNT_MAX,
        "the strings are too long for LCS: the product of their lengths is limited to 2 million");
    this.one = one;
    this.other = other;
    lengths = new int[one.length() + 1][other.length() + 1];
    for (int i = 1; i <= one.length(); i++) {
      for (int j = 1; j <= other.length(); j++) {
        lengths[i][j] =
            isSame(i, j)
                ? lengths[i - 1][j - 1] + 1
                : Math.max(lengths[i - 1][j], lengths[i][j - 1]);
      }
    }
  }

  private boolean isSame(int i, int j) {
    return i > 0 && j > 0 && one.get(i - 1) == other.get(j - 1);
  }

  /// The last one first.
  private List<Match> matches() {
    List<Match> matches = new ArrayList<>();
    int i = one.length();
    int j = other.length();
    while (i > 0 && j > 0) {
      int length = 0;
      for (; isSame(i, j); i--, j--) {
        length++;
      }
      if (length > 0) {
        matches.add(new Match(i, j, length));
      } else if (lengths[i - 1][j] > lengths[i][j - 1]) {
        i--;
      } else {
        j--;
      }
    }
    return matches;
  }

  static Resp answer(RedisKeyspace keys, RedisArguments in) {
    Bytes one = Objects.requireNonNullElse(keys.string(in.next()), Bytes.EMPTY);
    Bytes other = Objects.requireNonNullElse(keys.string(in.next()), Bytes.EMPTY);
    Set<String> flags = new HashSet<>();
    long lengthMin = 0;
    while (in.hasNext()) {
      if (in.take("minmatchlen")) {
        lengthMin = in.nextInteger();
      } else {
        flags.add(in.nextWord());
      }
    }
    RedisError.requireSyntax(List.of("len", "idx", "withmatchlen").containsAll(flags));
    RedisError.require(
        !flags.containsAll(List.of("len", "idx")),
        "If you want both the length and indexes, please just use IDX.");
    List<Match> matches = new CommonSubsequence(one, other).matches();
    ByteWriter common = new ByteWriter();
    List<Resp> places = new ArrayList<>();
    matches
        .reversed()
        .forEach(each -> common.raw(one.slice(each.inOne(), each.inOne() + each.length())));
    for (Match each : matches) {
      if (each.length() >= lengthMin) {
        places.add(places(each, flags.contains("withmatchlen")));
      }
    }
    if (flags.contains("idx")) {
      return Resp.map(
          List.of(
              Resp.text("matches"), Resp.array(places), Resp.text("len"), Resp.of(common.size())));
    }
    return flags.contains("len") ? Resp.of(common.size()) : Resp.of(common.take());
  }

  private static Resp places(Match match, boolean withLength) {
    Resp inOne = Resp.array(Resp.of(match.inOne()), Resp.of(match.inOne() + match.length() - 1L));
    Resp inOther =
        Resp.array(Resp.of(match.inOther()), Resp.of(match.inOther() + match.length() - 1L));
    return withLength
        ? Resp.array(inOne, inOther, Resp.of(match.length()))
        : Resp.array(inOne, inOther);
  }
}
