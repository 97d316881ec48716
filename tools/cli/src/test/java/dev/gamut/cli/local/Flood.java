package dev.gamut.cli.local;

import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Writes to one table, so many at a time that its nodes are never done with them.
final class Flood {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Value VALUE = Value.text("x".repeat(500));

  private final TcpClient client;
  private final String table;
  private final int atOnce;
  private final Semaphore room;
  private final AtomicBoolean ended = new AtomicBoolean();
  private final AtomicLong completed = new AtomicLong();
  private final Thread thread = Thread.ofPlatform().unstarted(this::write);

  Flood(TcpClient client, String table, int atOnce) {
    this.client = client;
    this.table = table;
    this.atOnce = atOnce;
    this.room = new Semaphore(atOnce);
    thread.start();
  }

  private void write() {
    for (int i = 0; !ended.get(); i++) {
      room.acquireUninterruptibly();
      Call put =
          new Call.Put(
              table, Key.of("event " + i % 10_000), VALUE, new Condition.Always(), TIMEOUT_NANOS);
      var _ = client.submit(put).whenComplete((_, _) -> complete());
    }
  }

  private void complete() {
    completed.incrementAndGet();
    room.release();
  }

  long completed() {
    return completed.get();
  }

  /// Every write has ended when this returns.
  void end() throws InterruptedException {
    ended.set(true);
    thread.join();
    room.acquire(atOnce);
  }
}
