package dev.gamut.base;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Lets product code declare its rare paths, so that simulations take them often. The name and the
/// method are FoundationDB's. Outside [TestMode], the JIT compiler reduces a point to a constant.
///
///     private static final Limit PAGE_BYTES = new Limit("scan.page-bytes", 1 << 20, 1, 500);
///     private static final RarePath CACHE_MISS = new RarePath("catalog.cache-miss");
///
///     if (PAGE_BYTES.isReachedBy(page.size())) { … }
///     if (cached == null || CACHE_MISS.isTaken()) { … }
///
/// A point must be a static final field, which is how a campaign finds those that never fire. See
/// `lab/simulation/README.md`.
public final class Buggify {
  private static final InheritableThreadLocal<@Nullable Controller> CONTROLLER =
      new InheritableThreadLocal<>();

  private Buggify() {}

  /// A place at which a simulation can make the code behave in an unusual but correct way.
  public sealed interface Point {
    /// Returns the unique name, in the form `subsystem.what`.
    String name();
  }

  /// Decides what the points do in one simulated run.
  public interface Controller {
    /// Returns the value of a limit, which is constant during the run.
    long valueOf(Limit limit);

    /// Decides whether to take a path this time.
    boolean takes(RarePath path);

    /// Records that a point has changed the behavior of the code.
    void fired(Point point);
  }

  /// Sets the controller of this thread and of the threads that it creates, or removes it.
  public static void setController(@Nullable Controller controller) {
    TestMode.require("activating buggify points");
    CONTROLLER.set(controller);
  }

  private static @Nullable Controller controller() {
    return TestMode.ENABLED ? CONTROLLER.get() : null;
  }

  private static void recordIf(boolean hasFired, Point point) {
    Controller controller = hasFired ? controller() : null;
    if (controller != null) {
      controller.fired(point);
    }
  }

  /// A size, count or time limit. In a run that activates it, all nodes and clients use the same
  /// value between `min` and `max`. It fires when a method's result differs from that in
  /// production, so the comparisons show that the limit was reached, whereas [#get] does not.
  public record Limit(String name, long production, long min, long max) implements Point {
    public Limit {
      Invariant.require(0 <= min && min <= max, "invalid range of %s", name);
    }

    /// Creates a time limit in nanoseconds.
    public Limit(String name, Duration production, Duration min, Duration max) {
      this(name, production.toNanos(), min.toNanos(), max.toNanos());
    }

    /// Returns whether `amount` is at least the limit.
    public boolean isReachedBy(long amount) {
      boolean isReached = amount >= value();
      recordIf(isReached != (amount >= production), this);
      return isReached;
    }

    /// Returns whether `amount` is greater than the limit.
    public boolean isExceededBy(long amount) {
      boolean isExceeded = amount > value();
      recordIf(isExceeded != (amount > production), this);
      return isExceeded;
    }

    /// Returns the smaller of `amount` and the limit.
    public long cap(long amount) {
      long capped = Math.min(amount, value());
      recordIf(capped != Math.min(amount, production), this);
      return capped;
    }

    /// Returns the smaller of `amount` and the limit.
    public int cap(int amount) {
      return (int) cap((long) amount);
    }

    /// Returns the limit. Do not store the result in a static field, which all runs share.
    public long get() {
      return cap(Long.MAX_VALUE);
    }

    /// Returns [#get] as an `int`.
    public int getInt() {
      return Math.toIntExact(get());
    }

    private long value() {
      Controller controller = controller();
      return controller == null ? production : controller.valueOf(this);
    }
  }

  /// A path that is always correct but seldom needed, such as a retry, a resumption, a cache miss
  /// or the early end of a batch. A run that activates it takes it at random while it injects
  /// faults. It must not affect the result of applying a log entry.
  public record RarePath(String name) implements Point {
    /// Returns whether to take the path now. Call it last in a condition.
    public boolean isTaken() {
      Controller controller = controller();
      boolean isTaken = controller != null && controller.takes(this);
      recordIf(isTaken, this);
      return isTaken;
    }
  }
}
