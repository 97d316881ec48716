package dev.gamut.iosystem.loop;

import dev.gamut.base.ByteWriter;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A loop on a Netty event loop of one thread.
///
/// A turn is one iteration of Netty's loop: it polls, handles every ready channel, runs the tasks
/// of its queue, then those that `executeAfterEventLoopIteration` left. What a turn posts runs in
/// the next turn, and so does what others post once this turn has emptied the mailbox: otherwise
/// Netty would go on with tasks for up to a second and the end of the turn, with everything that
/// gathered for it, would starve.
///
/// Netty learns of our tasks and timers only in bulk. Its queue holds at most one task that empties
/// the mailbox, and its calendar one timer for the earliest of ours: protocols set and cancel
/// thousands of timers, and a heap without promises and listeners costs about half.
///
/// An exception or error that escapes a task ends the loop's work for good: state may be half
/// changed, and nothing that follows from it may leave this node.
public final class NettyLoop implements Loop, AutoCloseable {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final long CLOSE_SECONDS_MAX = 10;

  private final String name;
  private final NettyTransport transport;
  private final Clock clock;
  private final FatalHandler fatalHandler;
  private final SingleThreadIoEventLoop eventLoop;

  /// False if the event loop belongs to a server, which also stops it.
  private final boolean ownsThread;

  private final Mailbox mailbox = new Mailbox();
  private final TimerHeap timers = new TimerHeap();
  private final Set<Channel> channels = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<Runnable> closeListeners = Collections.newSetFromMap(new IdentityHashMap<>());
  private final WriterPool writers = new WriterPool();
  private final ArrayDeque<Runnable> turnEndTasks = new ArrayDeque<>();
  private final TrafficCounters traffic = new TrafficCounters();
  private final Runnable emptyMailbox = this::emptyMailbox;
  private final Runnable runTimers = this::runTimers;
  private final Runnable endTurn = this::endTurn;

  private boolean turnEndAsked;
  private boolean emptiedThisTurn;
  private boolean emptyNextTurn;
  private @Nullable Future<?> armed;
  private long armedNanos;
  private boolean dead;

  public NettyLoop(String name, NettyTransport transport, Clock clock, FatalHandler fatalHandler) {
    this(name, transport, clock, fatalHandler, task -> new FastThreadLocalThread(task, name));
  }

  private NettyLoop(
      String name,
      NettyTransport transport,
      Clock clock,
      FatalHandler fatalHandler,
      ThreadFactory threadFactory) {
    this(
        name,
        new MultiThreadIoEventLoopGroup(1, threadFactory, transport.ioHandlerFactory()).next(),
        true,
        clock,
        fatalHandler);
  }

  private NettyLoop(
      String name,
      EventLoop eventLoop,
      boolean ownsThread,
      Clock clock,
      FatalHandler fatalHandler) {
    this.name = name;
    this.eventLoop = (SingleThreadIoEventLoop) eventLoop;
    this.transport = NettyTransport.of(this.eventLoop);
    this.ownsThread = ownsThread;
    this.clock = clock;
    this.fatalHandler = fatalHandler;
  }

  /// Returns a loop that shares the thread of a server's event loop. A failure ends only the work
  /// of the returned loop. Close it before the event loop is shut down.
  public static NettyLoop sharing(
      EventLoop eventLoop, String name, Clock clock, FatalHandler fatalHandler) {
    return new NettyLoop(name, eventLoop, false, clock, fatalHandler);
  }

  /// A loop whose thread keeps no program from ending: one that belongs to a guest there.
  public static NettyLoop inBackground(String name, Clock clock, FatalHandler fatalHandler) {
    ThreadFactory threads =
        task -> {
          Thread thread = new FastThreadLocalThread(task, name);
          thread.setDaemon(true);
          return thread;
        };
    return new NettyLoop(name, NettyTransport.preferred(), clock, fatalHandler, threads);
  }

  public String name() {
    return name;
  }

  /// Of its clients' sockets, and of those whose owner is not known yet.
  public TrafficCounters traffic() {
    return traffic;
  }

  public NettyTransport transport() {
    return transport;
  }

  public Clock clock() {
    return clock;
  }

  public SingleThreadIoEventLoop eventLoop() {
    return eventLoop;
  }

  /// Tasks posted after [#close] are dropped, as by a machine that has stopped.
  @Override
  public void post(Runnable task) {
    if (!mailbox.post(task)) {
      return;
    }
    if (eventLoop.inEventLoop()) {
      emptyNextTurn = true;
      askForTurnEnd();
    } else {
      execute(emptyMailbox);
    }
  }

  @Override
  public void atTurnEnd(Runnable task) {
    assert isCurrent();
    turnEndTasks.add(task);
    askForTurnEnd();
  }

  @Override
  public Timer schedule(long atNanos, Runnable task) {
    assert isCurrent();
    TimerHeap.Entry entry = timers.add(atNanos, task);
    if (timers.first() == entry) {
      arm(atNanos);
    }
    return () -> timers.remove(entry);
  }

  @Override
  public boolean isCurrent() {
    return eventLoop.inEventLoop();
  }

  @Override
  public long workedNanos() {
    assert isCurrent();
    return THREADS.getCurrentThreadCpuTime();
  }

  /// Runs an event's handler under this loop's care: what escapes it ends the node. Every callback
  /// from Netty goes through here.
  public void run(Runnable task) {
    if (dead) {
      return;
    }
    try {
      task.run();
    } catch (Throwable cause) {
      die(cause);
    }
  }

  /// Ends this loop's work because of what a handler threw.
  public void die(Throwable cause) {
    if (!dead) {
      dead = true;
      fatalHandler.fatal(name, cause);
    }
  }

  public boolean isDead() {
    return dead;
  }

  public WriterPool writers() {
    return writers;
  }

  private void emptyMailbox() {
    if (emptiedThisTurn) {
      emptyNextTurn = true;
      return;
    }
    emptiedThisTurn = true;
    askForTurnEnd();
    Mailbox.Letter letter = mailbox.takeAll();
    while (letter != null) {
      run(letter.task);
      letter = letter.next;
    }
  }

  private void askForTurnEnd() {
    if (!turnEndAsked) {
      turnEndAsked = true;
      try {
        eventLoop.executeAfterEventLoopIteration(endTurn);
      } catch (RejectedExecutionException e) {
        dropBecauseClosed();
      }
    }
  }

  private void endTurn() {
    for (Runnable task = turnEndTasks.poll(); task != null; task = turnEndTasks.poll()) {
      run(task);
    }
    turnEndAsked = false;
    emptiedThisTurn = false;
    if (emptyNextTurn) {
      emptyNextTurn = false;
      execute(emptyMailbox);
    }
  }

  private void arm(long atNanos) {
    if (armed != null) {
      if (armedNanos - atNanos <= 0) {
        return;
      }
      armed.cancel(false);
    }
    armedNanos = atNanos;
    long delayNanos = Math.max(0, atNanos - clock.monotonicNanos());
    try {
      armed = eventLoop.schedule(runTimers, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      dropBecauseClosed();
    }
  }

  private void runTimers() {
    armed = null;
    long now = clock.monotonicNanos();
    // A timer set by a timer waits for the next turn, even if it is due: nothing starves the loop.
    long end = timers.nextSequence();
    TimerHeap.Entry first = timers.first();
    while (first != null && first.atNanos - now <= 0 && first.sequence < end) {
      timers.remove(first);
      run(first.task);
      first = timers.first();
    }
    if (first != null) {
      arm(first.atNanos);
    }
  }

  private void execute(Runnable task) {
    try {
      eventLoop.execute(task);
    } catch (RejectedExecutionException e) {
      dropBecauseClosed();
    }
  }

  /// The world is being taken down: whoever still posts cannot know, and loses nothing by it.
  private void dropBecauseClosed() {}

  /// Remembers a channel that [#close] has to close.
  public void entered(Channel channel) {
    channels.add(channel);
  }

  public void left(Channel channel) {
    channels.remove(channel);
  }

  /// Registers a task that [#close] runs on this loop, even if the loop has failed. It closes a
  /// connection that has no channel. From this loop only.
  public void addCloseListener(Runnable listener) {
    closeListeners.add(listener);
  }

  public void removeCloseListener(Runnable listener) {
    closeListeners.remove(listener);
  }

  /// Closes the channels and ends its own thread; bounded in time. Not from the loop itself.
  @Override
  public void close() {
    if (eventLoop.isShuttingDown()) {
      return;
    }
    // Netty's loop forgets its channels, open as they are, when the order to shut down comes
    // between two of its checks; then the other ends would wait for ever.
    eventLoop.submit(this::closeChannels).awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    if (ownsThread) {
      eventLoop
          .parent()
          .shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
          .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  private void closeChannels() {
    for (Channel channel : List.copyOf(channels)) {
      var unused = channel.close();
    }
    List.copyOf(closeListeners).forEach(Runnable::run);
  }

  /// Writers for what leaves at the end of a turn: a loop's connections share a few instead of
  /// holding one each.
  public static final class WriterPool {
    private static final int KEPT_MAX = 64;
    private static final int KEPT_SIZE_MAX = 512 << 10;
    private static final int FIRST_SIZE = 4 << 10;

    private final ArrayDeque<ByteWriter> writers = new ArrayDeque<>();

    public ByteWriter borrow() {
      ByteWriter writer = writers.poll();
      return writer != null ? writer : new ByteWriter(FIRST_SIZE);
    }

    /// Takes back a writer that was cleared.
    public void giveBack(ByteWriter writer) {
      if (writers.size() < KEPT_MAX && writer.array().length <= KEPT_SIZE_MAX) {
        writers.push(writer);
      }
    }
  }

  /// Tasks from any thread for one loop: a stack without locks, which the loop takes as a whole and
  /// turns around. The loop pays one atomic step a turn, not one a task, and whoever posts learns
  /// whether the loop still has to be told (only the first since it last looked).
  private static final class Mailbox {
    private final AtomicReference<@Nullable Letter> newest = new AtomicReference<>();

    /// A task and the one posted before it.
    static final class Letter {
      final Runnable task;
      @Nullable Letter next;

      Letter(Runnable task) {
        this.task = task;
      }
    }

    /// Whether this is the first since the loop last took all: the poster then wakes the loop.
    boolean post(Runnable task) {
      Letter letter = new Letter(task);
      Letter before;
      do {
        before = newest.get();
        letter.next = before;
      } while (!newest.compareAndSet(before, letter));
      return before == null;
    }

    /// Everything posted so far, the oldest first.
    @Nullable Letter takeAll() {
      Letter rest = newest.getAndSet(null);
      Letter oldestFirst = null;
      while (rest != null) {
        Letter next = rest.next;
        rest.next = oldestFirst;
        oldestFirst = rest;
        rest = next;
      }
      return oldestFirst;
    }
  }
}
