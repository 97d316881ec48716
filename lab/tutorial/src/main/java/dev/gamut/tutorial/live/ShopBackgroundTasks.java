package dev.gamut.tutorial.live;

import dev.gamut.base.Invariant;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import shop.Shop;

/// What the shop does beside its customers: a mailer in each site, and one who checks the rules all
/// the time, in a site that the others are in reach of.
final class ShopBackgroundTasks implements AutoCloseable {
  private static final long PAUSE_MILLIS = 1_500;

  /// Each snapshot briefly delays commits, which would show in the latency charts.
  private static final long CHECK_PAUSE_MILLIS = 3_000;

  private static final long PAUSE_MILLIS_MAX = 8_000;

  /// The check reads all orders. The pause after it is so many times as long.
  private static final int WORK_OF = 5;

  private final Map<String, Gamut> clients;
  private final Map<String, Shop> shops;
  private final ShopCustomers customers;
  private final ShopRules rules;
  private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();

  /// Where the shop stood when the lab began.
  private long ordersBefore;

  private long likesBefore;

  /// @param clients with time to read all orders
  ShopBackgroundTasks(
      Map<String, Gamut> clients,
      Map<String, Shop> shops,
      ShopCustomers customers,
      ShopRules rules) {
    this.clients = clients;
    this.shops = shops;
    this.customers = customers;
    this.rules = rules;
  }

  /// @param site where to check the rules
  /// @param isCalm whether all nodes serve and reach each other
  void begin(Supplier<String> site, Supplier<Boolean> isCalm) {
    Gamut first = clients.values().iterator().next();
    ordersBefore = first.table("orders").scan(KeyRange.all()).stream().count();
    likesBefore =
        Shop.PRICES.keySet().stream()
            .mapToLong(article -> first.table("likes").counter(article).get())
            .sum();
    shops.values().forEach(shop -> workers.execute(() -> mail(shop)));
    workers.execute(() -> check(site, isCalm));
  }

  private static void mail(Shop shop) {
    try {
      while (true) {
        try {
          shop.mailer();
        } catch (GamutException.ClosedException _) {
          return;
        } catch (GamutException _) {
          // Its node is away: another mailer goes on meanwhile.
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException _) {
      // The lab ends.
    }
  }

  private void check(Supplier<String> site, Supplier<Boolean> isCalm) {
    try {
      while (true) {
        long begun = System.nanoTime();
        boolean isChecked = false;
        try {
          isChecked = checkOnce(site.get(), isCalm);
        } catch (GamutException.ClosedException _) {
          return;
        } catch (GamutException _) {
          // Handled like an incomplete snapshot.
        }
        // Under overload all nodes are still reachable, and the next check may succeed.
        if (!isChecked && !isCalm.get()) {
          rules.unreadable();
        }
        long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        TimeUnit.MILLISECONDS.sleep(
            Math.clamp(WORK_OF * took, CHECK_PAUSE_MILLIS, PAUSE_MILLIS_MAX));
      }
    } catch (InterruptedException _) {
      // The lab ends.
    }
  }

  /// Returns false if no complete snapshot was available.
  private boolean checkOnce(String site, Supplier<Boolean> isCalm) {
    Shop shop = Invariant.requireGiven(shops.get(site), "site");
    boolean wasCalm = isCalm.get();
    long orders = ordersBefore + customers.orders();
    long likes = likesBefore + customers.likes();
    Optional<Shop.Books> books =
        ShopSnapshot.read(Invariant.requireGiven(clients.get(site), "site"));
    if (books.isPresent()) {
      var found = shop.check(books.get(), orders, likes);
      rules.judge(found, wasCalm && isCalm.get(), System.currentTimeMillis());
    }
    return books.isPresent();
  }

  @Override
  public void close() {
    workers.shutdownNow();
  }
}
