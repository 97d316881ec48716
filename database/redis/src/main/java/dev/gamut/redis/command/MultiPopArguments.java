package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import java.util.List;

/// The arguments of `LMPOP`, `ZMPOP` and their blocking forms.
///
/// @param isFromEnd whether it takes the last or highest elements
record MultiPopArguments(List<Bytes> keys, boolean isFromEnd, long count) {
  static MultiPopArguments read(RedisArguments in, String startWord, String endWord) {
    List<Bytes> keys = in.next(in.nextAtLeast(1, "numkeys should be greater than 0"));
    boolean isFromEnd = in.take(endWord);
    RedisError.requireSyntax(isFromEnd || in.take(startWord));
    long count = in.take("count") ? in.nextAtLeast(1, "count should be greater than 0") : 1;
    in.end();
    return new MultiPopArguments(keys, isFromEnd, count);
  }

  MultiPopArguments of(List<Bytes> other) {
    return new MultiPopArguments(other, isFromEnd, count);
  }
}
