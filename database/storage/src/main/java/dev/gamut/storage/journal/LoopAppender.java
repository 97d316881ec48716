package dev.gamut.storage.journal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.storage.journal.segment.JournalBatchBuffer;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.storage.journal.segment.JournalFormat;
import dev.gamut.storage.journal.segment.JournalRecordKind;
import java.util.ArrayDeque;

/// The [JournalAppender] of one loop. It encodes records into the current batch, and stores the
/// callbacks to run once a batch is durable. Acknowledgements are cumulative, so they may arrive
/// out of order.
final class LoopAppender implements JournalAppender {
  private static final RarePath BATCH_SPLIT = new RarePath("journal.batch-split");
  private static final Limit CAPACITY = new Limit("journal.buffer-initial-bytes", 1 << 14, 1, 500);
  private static final int KEPT_CAPACITY_MAX = 256 << 10;
  private static final Limit KEPT_BUFFERS_MAX = new Limit("journal.spare-buffers", 16, 1, 2);

  private final Journal journal;
  private final Loop loop;
  private final JournalListener listener;
  private final JournalConfig config;
  private final ArrayDeque<JournalBatchBuffer> spare = new ArrayDeque<>();
  private final ArrayDeque<JournalCommand.Append> inFlight = new ArrayDeque<>();
  private final ArrayDeque<Callback> callbacks = new ArrayDeque<>();
  private JournalBatchBuffer batch;
  private long lastNumber;
  private long acknowledged;
  private long inFlightBytes;
  private JournalDiskSpace room = JournalDiskSpace.OPEN;
  private String fault = "";

  private record Callback(long number, Runnable task) {}

  LoopAppender(Journal journal, Loop loop, JournalListener listener, JournalConfig config) {
    this.journal = journal;
    this.loop = loop;
    this.listener = listener;
    this.config = config;
    batch = buffer();
  }

  Loop loop() {
    return loop;
  }

  @Override
  public void entry(PartitionId group, long index, Bytes record) {
    Invariant.check(index > 0, "entry index not positive: %d", index);
    add(JournalRecordKind.ENTRY, group, index, record);
  }

  @Override
  public void state(PartitionId group, Bytes state) {
    add(JournalRecordKind.STATE, group, 0, state);
  }

  @Override
  public void start(PartitionId group, long firstIndex) {
    Invariant.check(firstIndex > 0, "first index not positive: %d", firstIndex);
    add(JournalRecordKind.START, group, firstIndex, Bytes.EMPTY);
  }

  @Override
  public void remove(PartitionId group) {
    add(JournalRecordKind.REMOVE, group, 0, Bytes.EMPTY);
  }

  @Override
  public void commit(Runnable onPersisted) {
    if (Defect.PERSISTED_OUT_OF_ORDER.isPlanted()) {
      loop.post(onPersisted);
    } else if (batch.isEmpty() && lastNumber == acknowledged) {
      loop.post(onPersisted);
    } else {
      seal();
      callbacks.add(new Callback(lastNumber, onPersisted));
    }
    seal();
    journal.wake();
  }

  @Override
  public JournalDiskSpace room() {
    return room;
  }

  @Override
  public boolean canSpare(long bytes) {
    return pendingBytes() + bytes <= journal.spareBytesPerLoop();
  }

  @Override
  public String fault() {
    return fault;
  }

  @Override
  public boolean isKeepingUp() {
    return pendingBytes() <= backlogBytesMax();
  }

  @Override
  public long backlogBytesMax() {
    return config.backlogBytesMax();
  }

  @Override
  public int entryBytesMax() {
    return config.batchBytesMax() - JournalFormat.recordSize(0);
  }

  @Override
  public long pendingBytes() {
    return inFlightBytes + batch.length();
  }

  /// Runs the callbacks of all batches up to this one, which are durable. Called on the loop.
  void acknowledge(long upTo) {
    acknowledged = Math.max(acknowledged, upTo);
    for (var append = inFlight.peek();
        append != null && append.number() <= acknowledged;
        append = inFlight.peek()) {
      inFlight.remove();
      inFlightBytes -= append.batch().length();
      recycle(append.batch());
    }
    for (var callback = callbacks.peek();
        callback != null && callback.number <= acknowledged;
        callback = callbacks.peek()) {
      callbacks.remove().task.run();
    }
  }

  /// Passes an event to the listener. Called on the loop.
  void deliver(JournalEvent notice) {
    switch (notice) {
      case JournalEvent.RoomChanged(JournalDiskSpace now, String cause) -> {
        room = now;
        fault = cause;
        listener.diskSpaceChanged(now);
      }
      case JournalEvent.Failed(Exception cause) -> listener.failed(cause);
      case JournalEvent.Damaged(PartitionId group, String what) -> listener.damaged(group, what);
      case JournalEvent.Pinned(var pins) -> listener.pinned(pins);
    }
  }

  private void add(JournalRecordKind kind, PartitionId group, long index, Bytes payload) {
    int size = JournalFormat.recordSize(payload.length());
    Invariant.check(
        size <= config.batchBytesMax(),
        "a record of %d bytes in batches of %d",
        size,
        config.batchBytesMax());
    if (batch.length() + size > config.batchBytesMax() || BATCH_SPLIT.isTaken()) {
      seal();
    }
    batch.add(kind, group.value(), index, payload);
  }

  private void seal() {
    if (batch.isEmpty()) {
      return;
    }
    JournalCommand.Append append = new JournalCommand.Append(this, ++lastNumber, batch);
    inFlight.add(append);
    inFlightBytes += batch.length();
    journal.offer(append);
    batch = buffer();
  }

  private JournalBatchBuffer buffer() {
    JournalBatchBuffer used = spare.poll();
    return used != null ? used : new JournalBatchBuffer(config.blockBytes(), CAPACITY.getInt());
  }

  private void recycle(JournalBatchBuffer used) {
    if (!KEPT_BUFFERS_MAX.isReachedBy(spare.size()) && used.array().length <= KEPT_CAPACITY_MAX) {
      used.clear();
      spare.push(used);
    }
  }
}
