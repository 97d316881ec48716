package dev.gamut.tutorial.live;

import dev.gamut.client.GamutException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shop.Shop;

/// Many more customers than the nodes can serve, who do not think, and ask again when they are
/// refused: with the client's retry budget, and after a pause. Ends by itself, because it takes the
/// processors of the machine.
final class RequestStorm implements AutoCloseable {
  private static final int CALLERS_IN_SITE = 1_000;
  private static final long PAUSE_NANOS = 20_000_000;
  static final long MILLIS_MAX = 60_000;

  private final Map<String, Shop> shops;
  private final LabTables tables;
  private final Consumer<String> liked;
  private @Nullable AtomicBoolean isOver;
  private long endMillis;

  /// @param shops not those of the customers, who would wait behind the storm in their own client
  /// @param liked hears of each confirmed like, with its site
  RequestStorm(Map<String, Shop> shops, LabTables tables, Consumer<String> liked) {
    this.shops = shops;
    this.tables = tables;
    this.liked = liked;
  }

  synchronized void begin(long nowMillis) {
    if (isOver != null) {
      return;
    }
    endMillis = nowMillis + MILLIS_MAX;
    long end = endMillis;
    AtomicBoolean ended = new AtomicBoolean();
    isOver = ended;
    shops.forEach(
        (site, shop) -> {
          for (int i = 0; i < CALLERS_IN_SITE; i++) {
            String name = site + "-storm-" + i;
            Thread.ofVirtual()
                .start(
                    () ->
                        call(
                            site,
                            shop,
                            name,
                            () -> ended.get() || System.currentTimeMillis() >= end));
          }
        });
  }

  private void call(String site, Shop shop, String name, BooleanSupplier isOver) {
    String article = Shop.PRICES.keySet().iterator().next();
    while (!isOver.getAsBoolean()) {
      try {
        tables.count(site, List.of("likes"), true, () -> shop.like(article));
        liked.accept(site);
        tables.count(site, List.of("carts"), false, () -> shop.cart(name));
      } catch (GamutException.ClosedException _) {
        return;
      } catch (GamutException _) {
        // Counted as refused. It asks again.
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  synchronized boolean isOn(long nowMillis) {
    if (isOver != null && nowMillis >= endMillis) {
      close();
    }
    return isOver != null;
  }

  @Override
  public synchronized void close() {
    if (isOver != null) {
      isOver.set(true);
      isOver = null;
    }
  }
}
