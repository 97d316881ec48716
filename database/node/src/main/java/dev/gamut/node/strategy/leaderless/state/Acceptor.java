package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.replication.paxos.AcceptorState;
import dev.gamut.replication.paxos.AcceptorState.AcceptorResult;
import dev.gamut.replication.paxos.BallotFloor;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.storage.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The Paxos acceptor of a replica. Its per-key states and its *floor*, a promise for all keys at
/// once, are in the store. They change when the logged requests are applied, in log order.
///
/// One additional record has the floor and the number of states: `format u8 = 1 · floor · count
/// varint`.
public final class Acceptor {
  private static final int FORMAT = 1;
  private static final Limit PAGE_COUNT = new Limit("paxos.load-page-count", 4_096, 1, 4);
  private static final int PAGE_BYTES = 256 << 10;

  private final Store store;
  private final PartitionDescriptor descriptor;
  private final Bytes floorKey;

  /// The states whose batch is not in the store yet; [AcceptorState#NOTHING] for a dropped one.
  /// Never iterated.
  private final Map<Bytes, AcceptorState> unwritten = new HashMap<>();

  /// The acceptor's responses to applied Paxos requests, by log index, until the replica takes and
  /// sends them.
  private final Map<Long, PaxosMessage> answers = new HashMap<>();

  private BallotFloor floor = BallotFloor.NONE;
  private BallotFloor writtenFloor = BallotFloor.NONE;
  private long count;
  private boolean changed;

  Acceptor(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.descriptor = descriptor;
    this.floorKey = StoreKeys.floor(descriptor);
  }

  /// Returns the stored floor: the ballot that this acceptor has promised for all keys at once. The
  /// effects of all requests that precede it in the log are in the store too.
  public BallotFloor floor() {
    return writtenFloor;
  }

  /// Returns the number of keys for which the acceptor stores a promised or accepted ballot.
  public long count() {
    return count;
  }

  void save(Store.Batch batch) {
    if (changed) {
      ByteWriter out = new ByteWriter(28).u8(FORMAT);
      floor.write(out);
      batch.put(floorKey, out.varint(count).take());
      changed = false;
    }
  }

  void written() {
    unwritten.clear();
    writtenFloor = floor;
  }

  void load(Runnable done) {
    floor = BallotFloor.NONE;
    writtenFloor = floor;
    count = 0;
    store.get(
        floorKey,
        found -> {
          if (found == null) {
            // No floor record exists before the first garbage collection, so count the states.
            count(StoreKeys.acceptor(descriptor, Bytes.EMPTY), done);
            return;
          }
          read(found);
          writtenFloor = floor;
          done.run();
        });
  }

  private void read(Bytes found) {
    try {
      ByteReader in = new ByteReader(found);
      floor = floor(in);
      count = in.varint();
      in.finish();
    } catch (MalformedException e) {
      throw new IllegalStateException("an acceptor's floor in the store cannot be read", e);
    }
  }

  private static BallotFloor floor(ByteReader in) throws MalformedException {
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("floor format " + format + " is not known here");
    }
    return BallotFloor.read(in);
  }

  /// Decodes the stored record of the acceptor's promise for all keys, and returns the Paxos round
  /// below which per-key states may have been garbage-collected.
  public static long collectedBelow(Bytes record) throws MalformedException {
    return floor(new ByteReader(record)).settledBelow();
  }

  private void count(Bytes from, Runnable done) {
    store.scan(
        new Store.Range(from, StoreKeys.acceptorsTo(descriptor), PAGE_COUNT.getInt(), PAGE_BYTES),
        page -> {
          count += page.entries().size();
          if (page.next() == null) {
            done.run();
          } else {
            count(page.next(), done);
          }
        });
  }

  @Nullable
  public PaxosMessage take(long index) {
    return answers.remove(index);
  }

  /// Adds the changes of a log record to the batch, and retains the response for [#take].
  void apply(long index, PaxosMessage record, Store.Batch batch, Runnable done) {
    switch (record) {
      case PaxosMessage.OfKey request ->
          state(
              request.key(),
              before -> {
                applyRequest(index, request, before, batch);
                done.run();
              });
      case PaxosMessage.Raise(BallotFloor to) -> {
        raise(to);
        done.run();
      }
      case PaxosMessage.Drop drop -> drop(drop, batch, done);
      case PaxosMessage.Answer _, PaxosMessage.OfFloor _ ->
          throw Invariant.unreachable("not for a log: " + record);
    }
  }

  /// Returns the store keys that [#apply] reads.
  List<Bytes> keysToRead(PaxosMessage record) {
    List<Bytes> keys =
        switch (record) {
          case PaxosMessage.OfKey request -> List.of(request.key());
          case PaxosMessage.Drop drop -> drop.keys();
          case PaxosMessage.Raise _, PaxosMessage.Answer _, PaxosMessage.OfFloor _ -> List.of();
        };
    return keys.stream().map(key -> StoreKeys.acceptor(descriptor, key)).toList();
  }

  private void state(Bytes key, Consumer<AcceptorState> then) {
    AcceptorState pending = unwritten.get(key);
    if (pending != null) {
      then.accept(pending);
      return;
    }
    store.get(
        StoreKeys.acceptor(descriptor, key),
        found -> then.accept(found == null ? AcceptorState.NOTHING : decode(found)));
  }

  public static AcceptorState decode(Bytes found) {
    try {
      return AcceptorState.decode(found);
    } catch (MalformedException e) {
      throw new IllegalStateException("an acceptor's state in the store cannot be read", e);
    }
  }

  private void applyRequest(
      long index, PaxosMessage.OfKey request, AcceptorState before, Store.Batch batch) {
    AcceptorResult result = AcceptorResult.of(request, before, floor);
    PaxosMessage answer = result.answer();
    if (answer != null) {
      answers.put(index, answer);
    }
    put(request.key(), before, result.state(), batch);
  }

  private void put(Bytes key, AcceptorState before, AcceptorState after, Store.Batch batch) {
    if (after.equals(before)) {
      return;
    }
    unwritten.put(key, after);
    if (after.equals(AcceptorState.NOTHING)) {
      batch.delete(StoreKeys.acceptor(descriptor, key));
      count--;
      changed = true;
      return;
    }
    batch.put(StoreKeys.acceptor(descriptor, key), after.encode());
    if (before.equals(AcceptorState.NOTHING)) {
      count++;
      changed = true;
    }
  }

  private void raise(BallotFloor to) {
    BallotFloor raised = floor.raisedTo(to);
    changed |= !raised.equals(floor);
    floor = raised;
  }

  private void drop(PaxosMessage.Drop drop, Store.Batch batch, Runnable done) {
    raise(new BallotFloor(0, drop.settledBelow()));
    List<Bytes> keys = drop.keys();
    int[] remaining = {keys.size()};
    for (Bytes key : keys) {
      state(
          key,
          before -> {
            if (floor.mayDrop(before, drop.settledBelow())) {
              put(key, before, AcceptorState.NOTHING, batch);
            }
            remaining[0]--;
            if (remaining[0] == 0) {
              done.run();
            }
          });
    }
    if (keys.isEmpty()) {
      done.run();
    }
  }

  /// Adds the key's encoded item to the promise that answers log entry `index`, so that the
  /// proposer learns the current value.
  void attachItem(long index, Bytes view) {
    if (answers.get(index) instanceof PaxosMessage.Promise promise) {
      answers.put(index, promise.showing(view));
    }
  }
}
