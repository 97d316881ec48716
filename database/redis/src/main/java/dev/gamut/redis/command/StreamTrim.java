package dev.gamut.redis.command;

import dev.gamut.redis.data.StreamId;
import dev.gamut.redis.data.StreamValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import org.jspecify.annotations.Nullable;

/// The options that `XADD` and `XTRIM` share.
final class StreamTrim {
  /// How many entries an approximate trim removes at most, unless it has a `LIMIT`.
  private static final long APPROXIMATE_LIMIT = 10_000;

  private long lengthMax = -1;
  private @Nullable StreamId idMin;
  private boolean isApproximate;
  private long limit = -1;

  /// Reads the next option, and returns whether it was one of these.
  boolean take(RedisArguments in) {
    if (in.left() < 2) {
      return false;
    }
    if (in.take("limit")) {
      limit = in.nextInteger();
      RedisError.require(limit >= 0, "The LIMIT argument must be >= 0.");
      return true;
    }
    boolean isByLength = in.take("maxlen");
    if (!isByLength && !in.take("minid")) {
      return false;
    }
    RedisError.require(
        !isRequested(),
        "syntax error, MAXLEN and MINID options at the same time are not compatible");
    isApproximate = in.left() > 1 && !in.take("=") && in.take("~");
    if (isByLength) {
      lengthMax = in.nextInteger();
      RedisError.require(lengthMax >= 0, "The MAXLEN argument must be >= 0.");
    } else {
      idMin = StreamId.parse(in.nextWord(), 0);
    }
    return true;
  }

  boolean isRequested() {
    return lengthMax >= 0 || idMin != null;
  }

  void validate() {
    RedisError.require(
        limit <= 0 || isRequested(),
        "syntax error, LIMIT cannot be used without specifying a trimming strategy");
    RedisError.require(
        limit < 0 || isApproximate,
        "syntax error, LIMIT cannot be used without the special ~ option");
  }

  /// Trims a stream, and returns how many entries were removed. `~` trims exactly, up to its limit.
  long apply(StreamValue stream) {
    long excess =
        idMin != null
            ? stream.countBelow(idMin, false)
            : lengthMax < 0 ? 0 : Math.max(0, stream.size() - lengthMax);
    long count =
        !isApproximate || limit == 0
            ? excess
            : Math.min(excess, limit < 0 ? APPROXIMATE_LIMIT : limit);
    stream.removeRange(0, count);
    return count;
  }
}
