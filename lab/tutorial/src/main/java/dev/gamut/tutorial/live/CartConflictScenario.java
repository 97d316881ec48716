package dev.gamut.tutorial.live;

import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.client.Gamut;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import shop.Shop;

/// A customer who fills one cart on a phone and on a laptop that do not see each other.
final class CartConflictScenario {
  private static final String ON_PHONE = "kettle";
  private static final String ON_LAPTOP = "bread-knife";

  /// On one machine the first write is often in the other site before the second begins.
  private static final int TRIES = 30;

  private static final int LOOKS = 20;
  private static final long PAUSE_MILLIS = 50;

  private final Map<String, Shop> shops;
  private final Map<String, Gamut> clients;
  private int customers = 2040;
  private String customer = "";
  private Map<String, Object> seen = Map.of();

  CartConflictScenario(Map<String, Shop> shops, Map<String, Gamut> clients) {
    this.shops = shops;
    this.clients = clients;
  }

  /// Changes a cart in two sites at the same moment.
  ///
  /// @param sites that serve; one is not enough
  void fill(List<String> sites) throws InterruptedException {
    if (sites.size() < 2) {
      throw CommandException.refused(
          "fewer than two nodes are serving", "Start another node first.");
    }
    for (int i = 0; i < TRIES; i++) {
      customers++;
      String name = "u-" + customers;
      int values = fill(name, sites.get(0), sites.get(1));
      if (values > 1) {
        note(name, values, List.of());
        return;
      }
    }
    throw CommandException.unavailable(
        "the writes of the two devices were not concurrent", "Try again.");
  }

  private int fill(String name, String phone, String laptop) throws InterruptedException {
    try (var devices = Executors.newVirtualThreadPerTaskExecutor()) {
      var one = CompletableFuture.runAsync(() -> shop(phone).addToCart(name, ON_PHONE), devices);
      var other =
          CompletableFuture.runAsync(() -> shop(laptop).addToCart(name, ON_LAPTOP), devices);
      CompletableFuture.allOf(one, other).join();
    }
    for (int i = 0; i < LOOKS; i++) {
      int values = client(phone).table("carts").get(name).siblings().size();
      if (values > 1 || shop(phone).cart(name).lines().size() > 1) {
        return values;
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return 1;
  }

  /// Has the shop write the merged cart in the place of both.
  void merge(String site) {
    String name;
    synchronized (this) {
      name = customer;
    }
    if (name.isEmpty()) {
      throw CommandException.refused(
          "the cart does not exist yet", "Update the cart on two devices first.");
    }
    shop(site).removeFromCart(name, Set.of());
    Map<String, String> lines = new TreeMap<>(shop(site).cart(name).lines());
    note(name, 1, List.copyOf(lines.values()));
  }

  private Shop shop(String site) {
    return java.util.Objects.requireNonNull(shops.get(site), site);
  }

  private Gamut client(String site) {
    return java.util.Objects.requireNonNull(clients.get(site), site);
  }

  private synchronized void note(String name, int values, List<String> merged) {
    customer = name;
    seen =
        JsonFields.of(
            "customer", name,
            "phone", List.of(ON_PHONE),
            "laptop", List.of(ON_LAPTOP),
            "values", values,
            "merged", merged);
  }

  /// Empty before the first time.
  synchronized Map<String, Object> toFields() {
    return seen;
  }
}
