package dev.gamut.client;

import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.TableBoundCall;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Detects reads and writes that a transaction function makes on its client without the
/// transaction. It logs a warning once for each call site, or rejects the call. Thread-safe.
///
/// A call outside a transaction costs one lookup in a set, and allocates nothing.
final class TransactionBypassCheck {
  /// Bounds the memory for generated code.
  private static final int CALL_SITES_MAX = 1_000;

  private final BlockingApiScheduler scheduler;
  private final boolean isStrict;

  /// The threads that are running the application's code in a transaction function.
  private final Set<Thread> inside = ConcurrentHashMap.newKeySet();

  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  TransactionBypassCheck(BlockingApiScheduler scheduler, boolean isStrict) {
    this.scheduler = scheduler;
    this.isStrict = isStrict;
  }

  /// Runs a transaction function, and checks the calls that it makes on this thread.
  <T extends @Nullable Object> T watch(Supplier<T> function) {
    boolean isOutermost = inside.add(Thread.currentThread());
    try {
      return function.get();
    } finally {
      if (isOutermost) {
        inside.remove(Thread.currentThread());
      }
    }
  }

  /// Runs code whose calls are not checked, such as a transaction's own reads and listeners.
  <T extends @Nullable Object> T exempt(Supplier<T> work) {
    if (!isInside()) {
      return work.get();
    }
    inside.remove(Thread.currentThread());
    try {
      return work.get();
    } finally {
      inside.add(Thread.currentThread());
    }
  }

  private boolean isInside() {
    return inside.contains(Thread.currentThread());
  }

  /// Checks a call that is about to be submitted. Calls that use no items, such as those for locks
  /// and the catalog, always pass.
  void check(Call call) {
    if (isInside() && TableBoundCall.unbound(call) instanceof Call.OfItems items) {
      checkTable(items.table());
    }
  }

  /// Checks a table method that submits its calls on other threads.
  void checkTable(String table) {
    if (isInside()) {
      report("a call to table " + table);
    }
  }

  /// Checks the start of a transaction, which would commit independently of an enclosing one.
  void checkTransaction() {
    if (isInside()) {
      report("a nested transaction");
    }
  }

  private void report(String what) {
    String site = CallLoops.firstApplicationFrame();
    if (isStrict) {
      throw new IllegalStateException("not sent: " + message(what, site));
    }
    if (reported.size() < CALL_SITES_MAX && reported.add(site)) {
      String warning =
          message(what, site) + ". ClientOptions.withStrictTransactions(true) rejects such calls";
      // A log handler may write to a table.
      boolean unused =
          exempt(
              () -> {
                scheduler.logger().log(System.Logger.Level.WARNING, warning);
                return true;
              });
    }
  }

  private static String message(String what, String site) {
    return Text.format(
        "%s at %s bypasses the enclosing transaction: the commit does not validate its reads, and"
            + " its writes are not rolled back; use tx.in(table), or move it out of the"
            + " transaction function",
        what, site);
  }
}
