package dev.gamut.tutorial.live;

import dev.gamut.client.GamutException;
import dev.gamut.client.WriteResult;
import dev.gamut.tutorial.live.UnreplicatedShopWrites.SiteWrites;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import shop.Shop;

/// People in each site who look at an article, like it and buy it, think in between, and note what
/// the shop confirms. What becomes of their requests is counted by table.
final class ShopCustomers implements AutoCloseable {
  private static final int IN_SITE = 20;
  private static final long THINK_MILLIS = 800;
  private static final int MONEY = 1_000;
  private static final int DELIVERY = 1_000;

  /// What one purchase reads and writes, all or nothing.
  private static final List<String> PURCHASE = List.of("orders", "stock", "payments");

  private final Map<String, Shop> shops;
  private final LabTables tables;
  private final UnreplicatedShopWrites unshared;

  /// Those that customers were told of. One whose line stays in the cart comes again.
  private final Set<UUID> orders = ConcurrentHashMap.newKeySet();

  private final LongAdder likes = new LongAdder();
  private final Map<String, ConfirmedOrder> latest = new TreeMap<>();
  private final ExecutorService people = Executors.newVirtualThreadPerTaskExecutor();

  /// An order that a customer was told of.
  record ConfirmedOrder(String id, long atMillis) {}

  /// @param shops one in each site, by its name
  ShopCustomers(Map<String, Shop> shops, LabTables tables, UnreplicatedShopWrites unshared) {
    this.shops = shops;
    this.tables = tables;
    this.unshared = unshared;
  }

  int count() {
    return IN_SITE * shops.size();
  }

  void come() {
    shops.forEach(
        (site, shop) -> {
          for (int i = 1; i <= IN_SITE; i++) {
            Customer customer = new Customer(site, shop, site + "-" + i);
            people.execute(customer::live);
          }
        });
  }

  /// How many orders customers were told of.
  long orders() {
    return orders.size();
  }

  /// Somebody in this site was told that a like counts.
  void liked(String site) {
    likes.increment();
    unshared.in(site).ifPresent(SiteWrites::like);
  }

  /// How many likes were confirmed.
  long likes() {
    return likes.sum();
  }

  /// The last order that was confirmed anywhere.
  Optional<ConfirmedOrder> lastOrder() {
    synchronized (latest) {
      return latest.values().stream().max(Comparator.comparingLong(ConfirmedOrder::atMillis));
    }
  }

  @Override
  public void close() {
    people.shutdownNow();
  }

  private final class Customer {
    private final String site;
    private final Shop shop;
    private final String name;

    Customer(String site, Shop shop, String name) {
      this.site = site;
      this.shop = shop;
      this.name = name;
    }

    /// Until the lab ends.
    void live() {
      List<String> articles = List.copyOf(Shop.PRICES.keySet());
      try {
        while (true) {
          visit(articles.get(ThreadLocalRandom.current().nextInt(articles.size())));
        }
      } catch (InterruptedException | GamutException.ClosedException _) {
        // The lab ends.
      }
    }

    private void visit(String article) throws InterruptedException {
      String token = ask(List.of("sessions"), true, () -> shop.login(name));
      if (token != null) {
        ask(List.of("sessions"), false, () -> shop.customer(token));
      }
      ask(List.of("visits"), true, () -> answered(shop.visit(article)));
      if (ask(List.of("likes"), true, () -> shop.like(article)) != null) {
        liked(site);
      }
      Boolean isFilled =
          ask(
              List.of("carts"),
              true,
              () -> {
                shop.addToCart(name, article);
                return true;
              });
      if (isFilled != null) {
        unshared.in(site).ifPresent(writes -> writes.cart(name));
      }
      buy();
    }

    private static WriteResult answered(CompletableFuture<WriteResult> visit) {
      try {
        return visit.join();
      } catch (CompletionException failure) {
        throw failure.getCause() instanceof GamutException refused ? refused : failure;
      }
    }

    private void buy() throws InterruptedException {
      Map<String, Shop.Order> bought = ask(PURCHASE, true, this::buyOrPay);
      if (bought != null && !bought.isEmpty()) {
        bought.keySet().forEach(id -> orders.add(UUID.fromString(id)));
        synchronized (latest) {
          String id = bought.keySet().iterator().next();
          latest.put(site, new ConfirmedOrder(id, System.currentTimeMillis()));
        }
      }
    }

    /// Without money or goods nothing is bought, which is an answer; the next time there is enough.
    private Map<String, Shop.Order> buyOrPay() {
      try {
        return shop.buy(name);
      } catch (GamutException.TransactionRefusedException refused) {
        String missing = refused.key().orElseThrow().partitionKey().toUtf8();
        if (missing.equals(name)) {
          shop.deposit(name, MONEY);
        } else {
          shop.deliver(missing, DELIVERY);
        }
        return Map.of();
      }
    }

    /// Makes a call after a while; null when it was not answered.
    private <T> @Nullable T ask(List<String> about, boolean isWrite, Supplier<T> call)
        throws InterruptedException {
      TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(2 * THINK_MILLIS));
      try {
        return tables.count(site, about, isWrite, call);
      } catch (GamutException.ClosedException closed) {
        throw closed;
      } catch (GamutException _) {
        return null;
      }
    }
  }
}
