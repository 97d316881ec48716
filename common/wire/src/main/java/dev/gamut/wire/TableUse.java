package dev.gamut.wire;

import dev.gamut.base.Release;
import dev.gamut.model.Level;
import dev.gamut.model.TableId;
import dev.gamut.wire.RequestShape.Guard;
import dev.gamut.wire.RequestShape.Kind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client's description of the call that a request belongs to. Nodes record when they last served
/// each one, and the check before a conversion tests them against the new table with
/// [RequestRules#check]. Access control never relies on it.
///
/// It travels in the envelope as 64 bits, from the lowest:
///
///     bits  0-3    kind        RequestShape.Kind, never 0
///           4-5    guard       RequestShape.Guard
///           6-9    level       Level.Kind
///          10-17   fallbacks   one bit for each Level.Kind
///          18-20   quorum
///          21      undated
///          22-25   intent      Intent
///          26-29   interface   ClientApi
///          30      not part of the use, see LongTtlCompatibility
///          31      reserved, 0
///          32-55   release     Release.number
///          56-62   not part of the use, see RequestOrigin
///          63      reserved, 0
///
/// The node status reports the latest 256 uses of each table and event loop as
/// `use_TABLE_CODE_seconds_ago`, with the code in hexadecimal.
///
/// @param shape as the caller stated it, which may differ from the requests that implement it
/// @param release of the client; [#UNKNOWN_RELEASE] if it does not describe its calls
public record TableUse(ClientApi api, Release release, RequestIntent intent, RequestShape shape) {
  /// Stands for releases up to 0.4.0, which cannot be told apart on the wire.
  public static final Release UNKNOWN_RELEASE = new Release(0);

  /// The status figure by which a node declares that it records uses in this form.
  public static final String RECORDED_FIGURE = "records_table_uses";

  private static final String FIGURE_END = "_seconds_ago";
  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final List<Guard> GUARDS = List.of(Guard.values());
  private static final List<Level.Kind> LEVELS = List.of(Level.Kind.values());
  private static final List<RequestIntent> INTENTS = List.of(RequestIntent.values());
  private static final List<ClientApi> APIS = List.of(ClientApi.values());

  /// Returns the [#code] of a request's use; 0 if it is no application's use of a table.
  public static long codeOf(Request request) {
    long described =
        request.envelope().use() & ~(LongTtlCompatibility.READABLE | RequestOrigin.MASK);
    return described != 0
        ? described
        : new TableUse(
                ClientApi.JAVA, UNKNOWN_RELEASE, RequestIntent.EXPLICIT, RequestShape.of(request))
            .code();
  }

  /// Returns the wire form; 0 if it is no application's use of a table.
  public long code() {
    if (shape.kind() == Kind.OTHER) {
      return 0;
    }
    int low =
        shape.kind().ordinal()
            | shape.guard().ordinal() << 4
            | shape.level().ordinal() << 6
            | shape.fallbacks() << 10
            | shape.quorum() << 18
            | (shape.isUndated() ? 1 << 21 : 0)
            | intent.ordinal() << 22
            | api.ordinal() << 26;
    return release.number() << 32 | low;
  }

  /// Decodes a [#code]; returns null for one that only a later release understands.
  public static @Nullable TableUse decode(long code) {
    int kind = bits(code, 0, 4);
    int level = bits(code, 6, 4);
    int intent = bits(code, 22, 4);
    int api = bits(code, 26, 4);
    if (kind >= KINDS.size()
        || level >= LEVELS.size()
        || intent >= INTENTS.size()
        || api >= APIS.size()) {
      return null;
    }
    RequestShape shape =
        new RequestShape(
            KINDS.get(kind),
            GUARDS.get(bits(code, 4, 2)),
            LEVELS.get(level),
            bits(code, 10, 8),
            bits(code, 18, 3),
            bits(code, 21, 1) != 0);
    return new TableUse(APIS.get(api), new Release(bits(code, 32, 24)), INTENTS.get(intent), shape);
  }

  /// Returns whether a code describes a call that [RequestOrigin] counts, without decoding it.
  public static boolean isOfApplication(long code) {
    int api = bits(code, 26, 4);
    // An application's get also has the internal intent if it uses the table's default level.
    return api < APIS.size()
        && RequestOrigin.isCounted(APIS.get(api))
        && (bits(code, 22, 4) != RequestIntent.INTERNAL.ordinal()
            || bits(code, 0, 4) == Kind.GET.ordinal());
  }

  private static int bits(long code, int from, int count) {
    return (int) (code >>> from) & ((1 << count) - 1);
  }

  /// Returns the name of the status figure that holds the seconds since a node last served a use.
  public static String figure(TableId table, long code) {
    return figureStart(table) + Long.toHexString(code) + FIGURE_END;
  }

  private static String figureStart(TableId table) {
    return "use_" + table + "_";
  }

  /// A use, and the time since any node last served it.
  public record Recorded(TableUse use, long secondsAgo) {}

  /// Returns the uses of a table that these nodes report.
  public static List<Recorded> recorded(TableId table, List<NodeStatus> nodes) {
    String start = figureStart(table);
    Map<Long, Long> seconds = new TreeMap<>();
    for (NodeStatus node : nodes) {
      node.figures()
          .forEach(
              (name, ago) -> {
                if (name.startsWith(start) && name.endsWith(FIGURE_END)) {
                  int end = name.length() - FIGURE_END.length();
                  seconds.merge(
                      Long.parseUnsignedLong(name, start.length(), end, 16), ago, Math::min);
                }
              });
    }
    return seconds.entrySet().stream()
        .<Recorded>mapMulti(
            (each, found) -> {
              TableUse use = decode(each.getKey());
              if (use != null) {
                found.accept(new Recorded(use, each.getValue()));
              }
            })
        .toList();
  }
}
