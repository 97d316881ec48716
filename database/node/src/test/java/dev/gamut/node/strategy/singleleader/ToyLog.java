package dev.gamut.node.strategy.singleleader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.SingleLeaderStateMachine;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.storage.Store;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The log of a leader that commits when the test says so.
final class ToyLog implements Replica {
  private final PartitionDescriptor descriptor;
  private final SingleLeaderStateMachine machine;
  private final Store store;
  private final StepLoop loop;
  private final List<PendingWrite> arrived = new ArrayList<>();
  private final List<Appended> unapplied = new ArrayList<>();
  private long term;
  private boolean isLeading;
  private long index;
  private long lastNoteIndex;
  private HybridTime time = HybridTime.ZERO;
  long timeMillis = 1_000;

  private record Appended(LogEntry entry, @Nullable PendingWrite write) {}

  ToyLog(
      PartitionDescriptor descriptor,
      SingleLeaderStateMachine machine,
      Store store,
      StepLoop loop) {
    this.descriptor = descriptor;
    this.machine = machine;
    this.store = store;
    this.loop = loop;
  }

  SingleLeaderReplica.LogView view() {
    return new SingleLeaderReplica.LogView() {
      @Override
      public long leadingTerm() {
        return isLeading ? term : 0;
      }

      @Override
      public List<FollowerStatus> followers() {
        return List.of();
      }

      @Override
      public long lastNoteIndex() {
        return lastNoteIndex;
      }

      @Override
      public void announceRead() {}
    };
  }

  private LogEntry append(Bytes payload, @Nullable PendingWrite write) {
    time = time.next(timeMillis);
    LogEntry entry = new LogEntry(++index, term, time, payload);
    unapplied.add(new Appended(entry, write));
    return entry;
  }

  /// This replica leads, again perhaps, with all that is in its log.
  void lead() {
    term++;
    isLeading = true;
    append(Bytes.EMPTY, null);
  }

  void stepDown() {
    isLeading = false;
  }

  /// Another leader replaces the entries that are not applied with the first entry of its term.
  void follow() {
    index -= unapplied.size();
    unapplied.clear();
    lead();
    stepDown();
  }

  /// A former leader tells what it had.
  void note(Request lost) {
    Command command = new Command(1, lost.envelope().operation(), lost.operation());
    LogEntry had = new LogEntry(index + 100, 0, time, command.encode());
    lastNoteIndex = append(had.asLost(), null).index();
  }

  @Override
  public void handle(NodeCall call) {
    arrived.add((PendingWrite) call);
  }

  @Override
  public void endTurn() {
    for (PendingWrite write : arrived) {
      Request request = write.request();
      Command command = new Command(1, request.envelope().operation(), request.operation());
      LogEntry entry = append(command.encode(), write);
      write.appended(entry.index(), entry.term(), entry.time());
    }
    arrived.clear();
  }

  /// Everything is committed and applied, and what was answered before comes to that.
  void apply() {
    for (Appended appended : unapplied) {
      Store.Batch batch = new Store.Batch();
      List<Result> results = new ArrayList<>();
      machine.apply(appended.entry(), batch, results::add);
      loop.settle();
      machine.save(batch);
      assertTrue(store.write(batch) != Store.STALLED);
      machine.written();
      PendingWrite write = appended.write();
      if (write != null) {
        if (write.isAnswered()) {
          assertEquals(written(appended.entry()), results.getFirst(), "what its caller was told");
        }
        write.answer(results.getFirst(), null);
      }
    }
    unapplied.clear();
  }

  private Result written(LogEntry entry) {
    Dot dot = new Dot(descriptor.origin(), entry.index());
    return new Result.Written(new Outcome.Applied(new Version(entry.time(), dot)));
  }

  @Override
  public PartitionDescriptor descriptor() {
    return descriptor;
  }

  @Override
  public void receive(NodeId from, ByteReader message) {
    throw new AssertionError("nobody sends");
  }

  @Override
  public void runMaintenance() {}

  @Override
  public NodeStatus.ReplicaStatus status() {
    throw new AssertionError("nobody asks");
  }

  @Override
  public LevelOffer offer(Level.Kind level) {
    throw new AssertionError("nobody asks");
  }

  @Override
  public void close() {}
}
