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

  /// Parses the context token that a read returned, and returns the condition under which a write
  /// replaces exactly the values of that read.
  public static Condition seen(String token) {
    return ApiException.reading(() -> new Condition.Seen(Context.parse(token)));
  }

  /// Adds a lock's fencing token to a condition. `holder` is the lock's name and the token, as in
  /// `backup:17`.
  public static Condition fenced(String holder, Condition condition) {
    return ApiException.reading("fenced-by: ", () -> Condition.Fenced.parse(holder, condition));
  }

  public static Version version(String token) {
    return ApiException.reading(() -> Version.parse(token));
  }

  /// Formats a client ID for callers as `id-expires`, both in hexadecimal. It includes the
  /// expiration time, so that any node can use it without a lookup.
  public static String client(long client, HybridTime expires) {
    return Long.toHexString(client) + "-" + Long.toHexString(expires.value());
  }

  /// Builds the operation ID of a write from the client ID and sequence number that its caller
  /// supplied.
  ///
  /// @param lowestUnfinished the caller's lowest sequence number that still awaits a response; 0 if
  ///   it is not specified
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
