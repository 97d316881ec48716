package dev.gamut.gateway;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.OperationId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats the tokens and identifiers that HTTP and gRPC have in common.
public final class ApiFormats {
  private static final Pattern CLIENT = Pattern.compile("([0-9a-f]{1,16})-([0-9a-f]{1,16})");

  private ApiFormats() {}

  /// The condition of a write that replaces what a read gave with this token.
  public static Condition seen(String token) {
    return ApiException.reading(() -> new Condition.Seen(Context.parse(token)));
  }

  /// The same condition for the holder of a lock, who is named with his token: `backup:17`.
  public static Condition fenced(String holder, Condition condition) {
    return ApiException.reading("fenced-by: ", () -> Condition.Fenced.parse(holder, condition));
  }

  public static Version version(String token) {
    return ApiException.reading(() -> Version.parse(token));
  }

  /// A client id as callers write it: `id-expires`, both in hexadecimal, so that every node can use
  /// it without asking for it.
  public static String client(long client, HybridTime expires) {
    return Long.toHexString(client) + "-" + Long.toHexString(expires.value());
  }

  /// How a caller names its write.
  ///
  /// @param lowestUnfinished 0 when nothing is said
  public static OperationId operationId(String client, long sequence, long lowestUnfinished) {
    Matcher parts = CLIENT.matcher(client);
    if (!parts.matches()) {
      throw ApiException.invalid(
          "'" + client + "' is not a valid client id: use the id that the cluster granted");
    }
    long id = Long.parseUnsignedLong(parts.group(1), 16);
    long lowest = Math.max(1, lowestUnfinished);
    if (id <= 0 || sequence < 1 || lowest > sequence) {
      throw ApiException.invalid(
          Text.format(
                  "invalid write %d of client '%s' with lowest unfinished write %d: writes"
                      + " are numbered from 1,",
                  sequence, client, lowestUnfinished)
              + " and the lowest unfinished write cannot be later than this one");
    }
    HybridTime expires = new HybridTime(Long.parseUnsignedLong(parts.group(2), 16));
    return new OperationId(id, sequence, lowest, expires);
  }
}
