package dev.gamut.client.core.operation;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Determines the client's site: the configured one, or else the one whose nodes respond fastest.
/// The seed addresses are ignored, because their site may be distant or partitioned.
///
/// The site is determined before any operation is sent, because a read may miss an earlier write
/// that went to another site. It changes later only if another site repeatedly responds in less
/// than half the time, so that a client that started while its own site was down returns to it.
final class ClientSiteSelector {
  private static final long PROBE_NANOS_MAX = 1_000_000_000L;
  private static final Limit PAUSE_NANOS =
      new Limit("client.site-probe-nanos", 30_000_000_000L, 2_000_000_000, 10_000_000_000L);

  /// The number of consecutive rounds of probes in which another site must be nearer before the
  /// client switches to it.
  private static final int ROUNDS = 3;

  /// Sites whose latencies differ by less than this count as equally near.
  private static final long EQUAL_NANOS = 1_000_000;

  private final OperationDispatcher dispatcher;
  private final String configuredSite;
  private String site = "";
  private boolean isProbing;
  private long againAtNanos = Long.MIN_VALUE;
  private String candidate = "";
  private int rounds;

  ClientSiteSelector(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.configuredSite = dispatcher.config().site();
  }

  /// Returns the client's site, or an empty string if it is unknown or the cluster has no sites.
  String site(Catalog catalog) {
    String wanted = configuredSite(catalog);
    return isIn(catalog, wanted) ? wanted : isIn(catalog, site) ? site : "";
  }

  /// Returns the configured site. A node address is resolved through the catalog, because the
  /// node's own configuration may differ.
  private String configuredSite(Catalog catalog) {
    return catalog.members().stream()
        .filter(member -> member.address().equals(configuredSite))
        .findFirst()
        .map(Member::site)
        .orElse(configuredSite);
  }

  /// Returns whether the cluster has several sites and the client's site is unknown.
  boolean needsProbing(Catalog catalog) {
    return site(catalog).isEmpty() && sites(catalog).size() > 1;
  }

  /// Returns whether it is time to check for a nearer site.
  boolean isDue(long nowNanos) {
    return nowNanos >= againAtNanos && !isProbing;
  }

  boolean isProbing() {
    return isProbing;
  }

  private static boolean isIn(Catalog catalog, String site) {
    return !site.isEmpty()
        && catalog.members().stream().anyMatch(member -> member.site().equals(site));
  }

  private SortedMap<String, List<RequestChannel>> sites(Catalog catalog) {
    SortedMap<String, List<RequestChannel>> sites = new TreeMap<>();
    for (Member member : catalog.members()) {
      if (!member.site().isEmpty()) {
        sites
            .computeIfAbsent(member.site(), unused -> new ArrayList<>())
            .add(dispatcher.channels().at(member.address()));
      }
    }
    return sites;
  }

  /// Probes each site. Does nothing if the site is configured or the cluster has fewer than two.
  ///
  /// @param done called when the probes have determined the site, or all have failed
  void find(Catalog catalog, Runnable done) {
    againAtNanos = dispatcher.now() + PAUSE_NANOS.get();
    SortedMap<String, List<RequestChannel>> sites = sites(catalog);
    if (isIn(catalog, configuredSite(catalog)) || sites.size() < 2) {
      return;
    }
    isProbing = true;
    Round round = new Round(catalog.version(), sites.size(), !isIn(catalog, site), done);
    sites.forEach((name, nodes) -> round.ask(name, nodes, 0, false));
  }

  /// One round of probes. Each site receives two: the first opens a connection, and the second
  /// measures the latency.
  private final class Round {
    private final Map<String, Long> nanos = new TreeMap<>();
    private final long version;
    private final boolean isFirst;
    private final Runnable done;
    private int open;
    private boolean isOver;

    Round(long version, int open, boolean isFirst, Runnable done) {
      this.version = version;
      this.open = open;
      this.isFirst = isFirst;
      this.done = done;
    }

    void ask(String name, List<RequestChannel> nodes, int index, boolean isConnected) {
      long begin = dispatcher.now();
      dispatcher.sendToNode(
          nodes.get(index),
          new Operation.GetCatalog(version),
          begin + dispatcher.channels().withRoundTrips(PROBE_NANOS_MAX, 3),
          reply -> {
            boolean hasFailed = reply instanceof Reply.Failed;
            if (hasFailed && index + 1 < nodes.size()) {
              ask(name, nodes, index + 1, false);
            } else if (!hasFailed && !isConnected) {
              ask(name, nodes, index, true);
            } else {
              answered(name, hasFailed ? Long.MAX_VALUE : dispatcher.now() - begin);
            }
          });
    }

    private void answered(String name, long time) {
      open--;
      if (time != Long.MAX_VALUE) {
        nanos.put(name, time);
      }
      if (isOver) {
        return;
      }
      if (isFirst && (!nanos.isEmpty() || open == 0)) {
        // The first site to respond twice is the nearest, and the others may never respond.
        site = nanos.isEmpty() ? "" : name;
        end();
      } else if (!isFirst && open == 0) {
        compare();
        end();
      }
    }

    private void compare() {
      long own = nanos.getOrDefault(site, PROBE_NANOS_MAX);
      Optional<Map.Entry<String, Long>> nearest =
          nanos.entrySet().stream().min(Map.Entry.comparingByValue());
      boolean isNearer = nearest.isPresent() && 2 * nearest.get().getValue() + EQUAL_NANOS < own;
      String nearer = isNearer ? nearest.orElseThrow().getKey() : "";
      rounds = nearer.equals(candidate) ? rounds + 1 : 1;
      candidate = nearer;
      if (isNearer && rounds >= ROUNDS) {
        site = nearer;
      }
    }

    private void end() {
      isOver = true;
      isProbing = false;
      done.run();
    }
  }
}
