package dev.gamut.storage;

import static dev.gamut.base.Invariant.check;
import static dev.gamut.base.Invariant.require;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.storage.SnapshotReader.KeyRange;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.Store.Entry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replaces a partition's data with a snapshot, so that a crash leaves the partition entirely old,
/// entirely new, or marked as installing:
///
/// 1. [#begin] writes the marker and removes the applied position. Once that is durable, it deletes
///    the old data.
/// 2. [#chunk] writes each chunk as one batch.
/// 3. [#finish] writes the caller's records, including the applied position, and removes the marker
///    in one batch. It waits until that is durable.
///
/// After a crash, a store retains a prefix of its batches, so the marker exists whenever the data
/// is incomplete. A marked partition serves no requests, counts toward no quorum, and is installed
/// again from the first chunk.
///
/// Runs on the store's loop. Steps are queued, so the caller need not wait for one chunk before it
/// passes the next. Stalled writes are retried automatically.
public final class SnapshotInstaller {
  private static final Bytes NOTHING_TO_SAY = Bytes.wrap(new byte[] {1});

  private enum Received {
    NOTHING,
    CHUNKS,
    ALL,
    FINISH,
  }

  /// A step that goes on by calling what it is given.
  @FunctionalInterface
  public interface Step {
    void run(Runnable next);
  }

  /// Derives records from a snapshot's entries at the receiver, and nobody sends them.
  public interface Derived {
    /// Nothing.
    Derived NONE =
        new Derived() {
          @Override
          public void delete(Batch batch) {}

          @Override
          public void add(Entry entry, Batch batch) {}

          @Override
          public void finish(Batch batch) {}
        };

    /// The entries that it was made of go.
    void delete(Batch batch);

    /// An entry of the snapshot is written in this batch.
    void add(Entry entry, Batch batch);

    /// All have been.
    void finish(Batch batch);
  }

  private final Store store;
  private final Derived derived;
  private final Bytes mark;
  private final Bytes position;
  private final List<KeyRange> ranges;
  private final ArrayDeque<Step> waiting = new ArrayDeque<>();
  private Received received = Received.NOTHING;
  private boolean working;
  private boolean cancelled;
  private int nextNumber;
  private @Nullable Bytes lastKey;

  /// @param mark the key that says *installing*; outside of the ranges, and the installer's alone
  /// @param position the key of the applied position, which goes before the old data does Derives
  ///   nothing.
  public SnapshotInstaller(Store store, Bytes mark, Bytes position, List<Store.Range> ranges) {
    this(store, mark, position, ranges, Derived.NONE);
  }

  /// @param ranges that the snapshot was read from: each with an end, and none overlapping another
  public SnapshotInstaller(
      Store store, Bytes mark, Bytes position, List<Store.Range> ranges, Derived derived) {
    this.derived = derived;
    this.store = store;
    this.mark = mark;
    this.position = position;
    this.ranges = KeyRange.inOrder(ranges);
    require(!isOurs(mark), "the mark %s lies in the snapshot", mark);
  }

  /// Checks whether an installation was started and not finished.
  public static void isInstalling(Store store, Bytes mark, Consumer<Boolean> answer) {
    store.get(mark, found -> answer.accept(found != null));
  }

  /// Deletes the old data once the marker is durable.
  public void begin(Runnable done) {
    begin(NOTHING_TO_SAY, Runnable::run, done);
  }

  /// Deletes the old data once the marker is durable and `givingUp` has completed. That step can
  /// delete the rest of the old state.
  ///
  /// @param said the marker's value, which recovery can read after a crash
  public void begin(Bytes said, Step givingUp, Runnable done) {
    receive(Received.NOTHING, Received.CHUNKS);
    Batch marked = new Batch().put(mark, said).delete(position);
    enqueue(next -> write(marked, next));
    enqueue(next -> flush(Defect.DELETE_BEFORE_DURABLE_MARK, next));
    enqueue(givingUp);
    enqueue(next -> write(deletion(), next));
    enqueueLast(done);
  }

  private Batch deletion() {
    Batch deletion = new Batch();
    ranges.forEach(range -> deletion.deleteRange(range.from(), range.to()));
    derived.delete(deletion);
    return deletion;
  }

  /// Installs the next chunk. Nothing of a rejected chunk is written, and the installation must
  /// restart.
  ///
  /// @throws MalformedException if the chunk is corrupt or out of sequence, or has keys outside the
  ///   ranges
  public void chunk(Bytes data, Runnable done) throws MalformedException {
    check(received == Received.CHUNKS, "a chunk at %s", received);
    SnapshotChunk chunk = SnapshotChunk.decode(data);
    verify(chunk);
    nextNumber++;
    Batch batch = new Batch();
    for (Entry entry : chunk.entries()) {
      batch.put(entry.key(), entry.value());
      derived.add(entry, batch);
      lastKey = entry.key();
    }
    receive(Received.CHUNKS, chunk.last() ? Received.ALL : Received.CHUNKS);
    enqueue(next -> write(batch, next));
    enqueueLast(done);
  }

  private void verify(SnapshotChunk chunk) throws MalformedException {
    if (chunk.number() != nextNumber) {
      throw new MalformedException(
          Text.format("snapshot chunk %d, expected %d", chunk.number(), nextNumber));
    }
    for (Entry entry : chunk.entries()) {
      if (!isOurs(entry.key())) {
        throw new MalformedException("a snapshot chunk holds a foreign key: " + entry.key());
      }
    }
    Bytes last = lastKey;
    if (last != null
        && !chunk.entries().isEmpty()
        && chunk.entries().getFirst().key().compareTo(last) <= 0) {
      throw new MalformedException("keys do not rise from one snapshot chunk to the next");
    }
  }

  private boolean isOurs(Bytes key) {
    for (KeyRange range : ranges) {
      if (range.contains(key)) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a step is waiting for the store or the journal.
  public boolean isBusy() {
    return working;
  }

  /// Returns whether the last chunk has been accepted, so that [#finish] may be called.
  public boolean isWhole() {
    return received == Received.ALL;
  }

  /// Commits the new state together with `records`, and responds once it is durable. Requires
  /// [#isWhole].
  public void finish(Batch records, Runnable done) {
    receive(Received.ALL, Received.FINISH);
    derived.finish(records);
    if (Defect.UNMARK_APART_FROM_POSITION.isPlanted()) {
      enqueue(next -> write(new Batch().delete(mark), next));
      enqueue(next -> write(records, next));
    } else {
      enqueue(next -> write(records.delete(mark), next));
    }
    enqueue(next -> flush(Defect.TELL_INSTALLED_BEFORE_DURABLE, next));
    enqueueLast(done);
  }

  /// Aborts the installation without further writes or responses. An existing marker remains.
  public void cancel() {
    cancelled = true;
    waiting.clear();
  }

  private void receive(Received expected, Received next) {
    check(received == expected, "%s expected, at %s", expected, received);
    check(!cancelled, "the installation was given up");
    received = next;
  }

  private void enqueueLast(Runnable done) {
    enqueue(
        next -> {
          done.run();
          next.run();
        });
  }

  private void enqueue(Step step) {
    waiting.add(step);
    if (!working) {
      proceed();
    }
  }

  private void proceed() {
    Step step = cancelled ? null : waiting.poll();
    working = step != null;
    if (step != null) {
      step.run(this::proceed);
    }
  }

  private void write(Batch batch, Runnable next) {
    if (cancelled) {
      return;
    }
    if (store.write(batch) == Store.STALLED) {
      store.onWritable(() -> write(batch, next));
    } else {
      next.run();
    }
  }

  private void flush(Defect skipped, Runnable next) {
    if (skipped.isPlanted()) {
      next.run();
    } else {
      store.flush(next);
    }
  }
}
