package dev.gamut.client;

import dev.gamut.client.CallLoop.Batch;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.TableBoundCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Detects loops of single-item calls that a batch could replace (the N+1 problem). Thread-safe.
///
/// Each thread counts its consecutive calls in a slot that its thread ID selects. A thread that
/// finds another thread's count there starts a new one, so a missed loop is detected later and a
/// terminated thread leaks nothing. The call site is captured after 15 calls and again after 30,
/// and both must match. Each call costs two clock reads and some arithmetic, 0.2 µs in total.
final class CallLoops {
  static final int CALLS = 30;
  static final int CALL_SITES_MAX = 100;
  private static final int SLOTS = 256;

  /// The longest gap between two calls of one thread that still counts as a loop of calls.
  static final long PAUSE_NANOS = 5_000_000;

  /// Limits the rate of stack walks, each of which takes several microseconds.
  static final long BETWEEN_LOOKS_NANOS = 50_000_000;

  /// The time that each item adds to a batch, compared with the fastest single call. Measured with
  /// three nodes on one machine.
  private static final int ITEM_NANOS = 20_000;

  private final Supplier<String> caller;
  private final Consumer<CallLoop> listener;
  private final AtomicReferenceArray<@Nullable Run> runs = new AtomicReferenceArray<>(SLOTS);
  private final ConcurrentHashMap<String, CallLoop> found = new ConcurrentHashMap<>();
  private final AtomicLong nextLookNanos;

  /// @param caller returns the call site of the current thread
  /// @param listener is notified once for each call site, on the calling thread
  CallLoops(Supplier<String> caller, Consumer<CallLoop> listener, long nowNanos) {
    this.caller = caller;
    this.listener = listener;
    nextLookNanos = new AtomicLong(nowNanos);
  }

  /// Returns a detector that logs each loop, for applications.
  static CallLoops logged() {
    return new CallLoops(CallLoops::callSite, CallLoops::log, System.nanoTime());
  }

  private static void log(CallLoop loop) {
    System.getLogger("dev.gamut.client")
        .log(
            System.Logger.Level.INFO,
            () -> loop + ". ClientOptions.withLoopNotices(false) turns this notice off.");
  }

  /// The consecutive calls of one thread. Only that thread modifies it.
  private static final class Run {
    private final long thread;
    private @Nullable Batch batch;
    private String table = "";
    private int count;
    private long begunNanos;
    private long endedNanos;
    private long waitedNanos;
    private long fastestNanos;
    private @Nullable String callSite;

    Run(long thread) {
      this.thread = thread;
    }

    private void begin(@Nullable Batch batch, String table, long fromNanos) {
      this.batch = batch;
      this.table = table;
      count = 0;
      begunNanos = fromNanos;
      waitedNanos = 0;
      fastestNanos = Long.MAX_VALUE;
      callSite = null;
    }

    private boolean continues(@Nullable Batch next, String nextTable, long fromNanos) {
      return count < CALLS
          && next == batch
          && fromNanos - endedNanos < PAUSE_NANOS
          && nextTable.equals(table);
    }

    private void add(long fromNanos, long toNanos) {
      count++;
      waitedNanos += toNanos - fromNanos;
      fastestNanos = Math.min(fastestNanos, toNanos - fromNanos);
      endedNanos = toNanos;
    }
  }

  /// Records a blocking call that the current thread has completed.
  void ended(Call call, long fromNanos, long toNanos) {
    switch (TableBoundCall.unbound(call)) {
      case Call.Get get -> ended(Batch.GET_ALL, get.table(), fromNanos, toNanos);
      case Call.Put put -> ended(Batch.PUT_ALL, put.table(), fromNanos, toNanos);
      default -> ended(null, "", fromNanos, toNanos);
    }
  }

  private void ended(@Nullable Batch batch, String table, long fromNanos, long toNanos) {
    Run run = run();
    if (!run.continues(batch, table, fromNanos)) {
      run.begin(batch, table, fromNanos);
    }
    run.add(fromNanos, toNanos);
    if (batch == null) {
      return;
    }
    if (run.count == CALLS / 2 && mayLook(toNanos)) {
      run.callSite = caller.get();
    } else if (run.count == CALLS && run.callSite != null && run.callSite.equals(caller.get())) {
      note(run, run.callSite, batch);
    }
  }

  private Run run() {
    long thread = Thread.currentThread().threadId();
    int slot = (int) thread & SLOTS - 1;
    Run run = runs.getAcquire(slot);
    if (run == null || run.thread != thread) {
      run = new Run(thread);
      runs.setRelease(slot, run);
    }
    return run;
  }

  private boolean mayLook(long nowNanos) {
    long next = nextLookNanos.get();
    return nowNanos - next >= 0
        && found.size() < CALL_SITES_MAX
        && nextLookNanos.compareAndSet(next, nowNanos + BETWEEN_LOOKS_NANOS);
  }

  private void note(Run run, String place, Batch batch) {
    long tookNanos = run.endedNanos - run.begunNanos;
    if (run.waitedNanos < tookNanos / 2) {
      return;
    }
    Duration batchTakes = Duration.ofNanos(run.fastestNanos + CALLS * ITEM_NANOS);
    CallLoop loop =
        new CallLoop(place, run.table, batch, CALLS, Duration.ofNanos(tookNanos), batchTakes);
    if (found.putIfAbsent(place, loop) == null) {
      listener.accept(loop);
    }
  }

  List<CallLoop> found() {
    return List.copyOf(found.values());
  }

  /// Describes the application method that calls the client, and its caller unless that belongs to
  /// a framework.
  private static String callSite() {
    List<StackWalker.StackFrame> frames =
        StackWalker.getInstance()
            .walk(all -> all.limit(64).filter(CallLoops::isApplicationFrame).limit(2).toList());
    if (frames.isEmpty()) {
      return "an unknown location";
    }
    StackWalker.StackFrame first = frames.getFirst();
    StackWalker.StackFrame caller = frames.getLast();
    return frames.size() < 2 || !owner(first).equals(owner(caller))
        ? line(first)
        : line(first) + " (called at " + line(caller) + ")";
  }

  /// Describes the application method that calls the client, as a stack trace does.
  static String firstApplicationFrame() {
    return StackWalker.getInstance()
        .walk(all -> all.filter(CallLoops::isApplicationFrame).findFirst())
        .map(frame -> frame.getClassName() + "." + frame.getMethodName() + "(" + line(frame) + ")")
        .orElse("an unknown location");
  }

  /// Returns the first two components of a frame's package, such as `com.example`.
  private static String owner(StackWalker.StackFrame frame) {
    String type = frame.getClassName();
    int end = type.indexOf('.', type.indexOf('.') + 1);
    return end < 0 ? "" : type.substring(0, end);
  }

  private static boolean isApplicationFrame(StackWalker.StackFrame frame) {
    String type = frame.getClassName();
    boolean isOfClient =
        type.startsWith("dev.gamut.client.") && type.indexOf('.', "dev.gamut.client.".length()) < 0;
    return !isOfClient && !type.startsWith("java.") && !type.startsWith("jdk.");
  }

  private static String line(StackWalker.StackFrame frame) {
    String file = frame.getFileName();
    return (file == null ? frame.getClassName() : file) + ":" + frame.getLineNumber();
  }
}
