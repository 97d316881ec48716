package dev.gamut.tutorial.live;

import dev.gamut.base.Text;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// What customers were told is done, and only the node of their site has, because the others are
/// out of its reach. For use by any number of threads at once.
final class UnreplicatedShopWrites {
  private final Map<String, SiteWrites> sites = new TreeMap<>();

  /// The confirmed writes of one site since it has been alone.
  static final class SiteWrites {
    private long likes;
    private final Set<String> carts = new HashSet<>();

    synchronized void like() {
      likes++;
    }

    synchronized void cart(String customer) {
      carts.add(customer);
    }

    synchronized long likes() {
      return likes;
    }

    private synchronized boolean isEmpty() {
      return likes == 0 && carts.isEmpty();
    }

    private synchronized String text() {
      return Text.count(likes, "like") + " and " + Text.count(carts.size(), "cart");
    }
  }

  /// Those of a site that is alone; empty for any other.
  synchronized Optional<SiteWrites> in(String site) {
    return Optional.ofNullable(sites.get(site));
  }

  /// @param alone the sites from which no other is reached now
  /// @param isShared whether all that was confirmed is known to have arrived by now
  synchronized void update(Collection<String> alone, boolean isShared) {
    if (isShared) {
      sites.keySet().retainAll(alone);
    }
    alone.forEach(site -> sites.computeIfAbsent(site, _ -> new SiteWrites()));
  }

  /// What would be lost with the data of a node; empty for nothing.
  synchronized Optional<String> warning(String site) {
    return in(site)
        .filter(writes -> !writes.isEmpty())
        .map(
            writes ->
                Text.format(
                    "Wiping %s now would lose unreplicated writes: %s", site, writes.text()));
  }

  /// The likes that wait for a way to the other sites, by site.
  synchronized Map<String, Long> likes() {
    Map<String, Long> waiting = new TreeMap<>();
    sites.forEach(
        (site, writes) -> {
          if (writes.likes() > 0) {
            waiting.put(site, writes.likes());
          }
        });
    return waiting;
  }

  /// Its data is gone.
  synchronized void wiped(String site) {
    if (sites.containsKey(site)) {
      sites.put(site, new SiteWrites());
    }
  }
}
