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

/// The site of a client: the one that it names, or else the one whose nodes answer soonest. Which
/// nodes it was told to begin with says nothing: their site may be far away, or cut off.
///
/// It is found before anything is sent, because a read in another site than the write before it may
/// not see that. Later it changes only when another site has answered in less than half the time
/// again and again: a client that starts while its own site is down is not to stay elsewhere.
final class SiteChoice {
  private static final long PROBE_NANOS_MAX = 1_000_000_000L;
  private static final Limit PAUSE_NANOS =
      new Limit("client.site-probe-nanos", 30_000_000_000L, 2_000_000_000, 10_000_000_000L);

  /// How often in a row another site must be found nearer.
  private static final int ROUNDS = 3;

  /// Sites whose answers differ by less are equally near.
  private static final long EQUAL_NANOS = 1_000_000;

  private final OperationDispatcher dispatcher;
  private final String named;
  private String site = "";
  private boolean isProbing;
  private long againAtNanos = Long.MIN_VALUE;
  private String rival = "";
  private int rounds;

  SiteChoice(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.named = dispatcher.config().site();
  }

  /// Empty where there are no sites, and while it is not known.
  String site(Catalog catalog) {
    String wanted = named(catalog);
    return isIn(catalog, wanted) ? wanted : isIn(catalog, site) ? site : "";
  }

  /// Where a node is named instead, its site as the catalog has it: its configuration may differ.
  private String named(Catalog catalog) {
    return catalog.members().stream()
        .filter(member -> member.address().equals(named))
        .findFirst()
        .map(Member::site)
        .orElse(named);
  }

  /// Whether there are several, of which this client's is not known.
  boolean isToBeFound(Catalog catalog) {
    return site(catalog).isEmpty() && sites(catalog).size() > 1;
  }

  /// Whether it is time to look if another one is nearer by now.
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

  /// Asks the nodes of each site, if it depends on them.
  ///
  /// @param done called once the site is known, or none answers
  void find(Catalog catalog, Runnable done) {
    againAtNanos = dispatcher.now() + PAUSE_NANOS.get();
    SortedMap<String, List<RequestChannel>> sites = sites(catalog);
    if (isIn(catalog, named(catalog)) || sites.size() < 2) {
      return;
    }
    isProbing = true;
    Round round = new Round(catalog.version(), sites.size(), !isIn(catalog, site), done);
    sites.forEach((name, nodes) -> round.ask(name, nodes, 0, false));
  }

  /// A round of questions, one to each site, first for a connection and then for its time.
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
      dispatcher.askNode(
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
        // Whoever is first to answer twice is the nearest, and others may never answer.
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
      rounds = nearer.equals(rival) ? rounds + 1 : 1;
      rival = nearer;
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
