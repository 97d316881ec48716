package dev.gamut.wire;

import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.TableId;
import dev.gamut.model.lock.LockRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The site that a request comes from, by which nodes count the traffic of each table.
///
/// A client states its site in bits 56 to 62 of [Envelope#use], which forwarding preserves: the
/// position of the site's name in [#sites], from 1. Nodes of release 0.5.0 take these bits for part
/// of the client's release, which they only compare with 0. Nothing but advice depends on the
/// origin, so a request may be misattributed while a site is added or removed.
///
/// A node's status reports its recent counts as `origin_TABLE_reads_SITE` and
/// `origin_TABLE_writes_SITE`. The site is empty for clients that state none.
public final class RequestOrigin {
  /// The origin of a client that does not state its site, as none does up to release 0.5.0.
  public static final int UNKNOWN = 0;

  /// The origin of a request that is not counted as an application's.
  public static final int NOT_COUNTED = 127;

  /// The status figure by which a node declares that it counts requests by origin.
  public static final String COUNTED_FIGURE = "counts_request_origins";

  /// The start of the names of the figures with counts, which are summed over event loops.
  public static final String FIGURE_START = "origin_";

  private static final int SHIFT = 56;

  /// The bits of [Envelope#use] that contain the origin.
  static final long MASK = (long) NOT_COUNTED << SHIFT;

  private RequestOrigin() {}

  /// The recent requests from one site that needed a table's leaders.
  ///
  /// @param reads linearizable reads
  /// @param writes writes, transactions and lock acquisitions
  public record Counts(long reads, long writes) {
    public long total() {
      return reads + writes;
    }

    public Counts plus(Counts other) {
      return new Counts(reads + other.reads, writes + other.writes);
    }
  }

  /// Returns the sites that an origin can identify, in order; empty unless there are several.
  public static List<String> sites(Catalog catalog) {
    List<String> sites =
        Member.sites(catalog.members()).keySet().stream()
            .filter(site -> !site.isEmpty())
            .limit(NOT_COUNTED - 1)
            .toList();
    return sites.size() < 2 ? List.of() : sites;
  }

  /// Returns the origin of the requests from a site.
  public static int of(Catalog catalog, String site) {
    return sites(catalog).indexOf(site) + 1;
  }

  /// Returns the origin that a request states.
  public static int of(Envelope envelope) {
    return (int) ((envelope.use() & MASK) >>> SHIFT);
  }

  /// Returns the bits that a client adds to the [Envelope#use] of an operation.
  public static long bits(int origin, ClientApi api, Operation operation) {
    if (origin == UNKNOWN || !isCounted(operation)) {
      return 0;
    }
    return (long) (isCounted(api) ? origin : NOT_COUNTED) << SHIFT;
  }

  /// Returns whether applications send an operation, and wait for its latency.
  public static boolean isCounted(Operation operation) {
    return operation instanceof Operation.Get
        || operation instanceof Operation.Write
        || operation instanceof Operation.Scan
        || operation instanceof Operation.Query
        || operation instanceof Operation.OfTransaction(TransactionRequest.Submitted unused)
        || operation instanceof Operation.OfLocks(LockRequest.Acquire unused);
  }

  /// Returns whether the requests of an interface are counted. Those of Redis come from the node
  /// that executes the commands, so the gateway that receives a command counts it instead.
  public static boolean isCounted(ClientApi api) {
    return switch (api) {
      case JAVA, COMMAND_LINE, GATEWAY -> true;
      case REDIS, NODE, PROBE -> false;
    };
  }

  /// Adds the counts of a table and site to the figures of a node's status.
  public static void put(TableId table, String site, Counts counts, Map<String, Long> figures) {
    if (counts.reads() > 0) {
      figures.merge(readsStart(table) + site, counts.reads(), Long::sum);
    }
    if (counts.writes() > 0) {
      figures.merge(writesStart(table) + site, counts.writes(), Long::sum);
    }
  }

  /// Returns whether a node counts requests by origin, which none does up to release 0.5.0.
  public static boolean isCountedBy(NodeStatus node) {
    return node.figures().containsKey(COUNTED_FIGURE);
  }

  /// Returns the recent requests to a table that these nodes report, by site.
  public static SortedMap<String, Counts> recorded(TableId table, Collection<NodeStatus> nodes) {
    String reads = readsStart(table);
    String writes = writesStart(table);
    SortedMap<String, Counts> sites = new TreeMap<>();
    for (NodeStatus node : nodes) {
      node.figures()
          .forEach(
              (name, count) -> {
                if (name.startsWith(reads)) {
                  sites.merge(name.substring(reads.length()), new Counts(count, 0), Counts::plus);
                } else if (name.startsWith(writes)) {
                  sites.merge(name.substring(writes.length()), new Counts(0, count), Counts::plus);
                }
              });
    }
    return sites;
  }

  private static String readsStart(TableId table) {
    return FIGURE_START + table + "_reads_";
  }

  private static String writesStart(TableId table) {
    return FIGURE_START + table + "_writes_";
  }
}
