package dev.gamut.iosystem.network;

import dev.gamut.base.Invariant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Simulated network conditions from one site to the others, where all of them are on one machine:
/// how long messages take, and which sites are cut off. The process that dials a connection delays
/// and loses what goes over it, in both directions. From any thread.
public final class SiteLinkEmulation {
  /// The network as it is.
  public static final SiteLinkEmulation NONE = new SiteLinkEmulation("", Map.of());

  private final Map<String, SiteLink> byAddress = new HashMap<>();
  private final Map<String, SiteLink> bySite = new HashMap<>();

  /// The condition of a link.
  ///
  /// @param roundTripNanos what a message and its answer take on the way together
  /// @param isCut whether nothing arrives
  public record Condition(long roundTripNanos, boolean isCut) {
    /// As the machine's own network is.
    public static final Condition USUAL = new Condition(0, false);

    public Condition {
      Invariant.require(roundTripNanos >= 0, "a round trip of %d ns", roundTripNanos);
    }
  }

  /// @param site whose processes dial
  /// @param siteByAddress the site of each node, by the `host:port` at which it is dialled
  public SiteLinkEmulation(String site, Map<String, String> siteByAddress) {
    siteByAddress.forEach(
        (address, other) -> {
          if (!other.equals(site)) {
            byAddress.put(address, bySite.computeIfAbsent(other, unused -> new SiteLink()));
          }
        });
  }

  /// Makes the links to other sites be like this, open connections included.
  ///
  /// @param conditions by site; one that is not named is as usual
  public void become(Map<String, Condition> conditions) {
    bySite.forEach((site, link) -> link.condition = conditions.getOrDefault(site, Condition.USUAL));
  }

  /// The sites from which nothing arrives here.
  public Set<String> cutSites() {
    Set<String> cut = new TreeSet<>();
    bySite.forEach(
        (site, link) -> {
          if (link.condition.isCut()) {
            cut.add(site);
          }
        });
    return cut;
  }

  /// Returns false if a relay could bypass the simulated latency to a node. It may bypass a cut, as
  /// in a real network, because the relay's own links apply.
  boolean allowsRelay(String address) {
    SiteLink link = to(address);
    return byAddress.isEmpty() || (link != null && link.condition.isCut());
  }

  /// Null for a node whose connections are left alone.
  @Nullable SiteLink to(String address) {
    return byAddress.get(address);
  }

  /// The way to one other site, for all connections there.
  static final class SiteLink {
    private volatile Condition condition = Condition.USUAL;

    Condition condition() {
      return condition;
    }
  }
}
