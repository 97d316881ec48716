package dev.gamut.node.strategy.lock;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StateMachineLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies the log of the table that stores the distributed locks. All claims (requests that hold
/// or wait for a lock) are in memory, and each has a record in the store.
///
/// A retry is recognized by its claim ID, so no outcomes are stored for deduplication.
public final class LockStateMachine implements StateMachine {
  private static final int PAGE_COUNT = 1_000;
  private static final int PAGE_SIZE = 1 << 20;

  private final Store store;
  private final PartitionDescriptor descriptor;
  private final Bytes records;

  /// The changed claims that have not been added to a store batch yet, by
  /// [LockClaimState#createdIndex]. The value is null for a removed claim.
  private final Map<Long, @Nullable LockClaimState> unsaved = new LinkedHashMap<>();

  /// Claims that changed since the store was last written.
  private final List<LockClaimState> changedClaims = new ArrayList<>();

  private final LockTable locks;

  private Consumer<List<LockClaimState>> listener = _ -> {};

  public LockStateMachine(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.descriptor = descriptor;
    this.records = StoreKeys.state(descriptor, "claim/");
    this.locks =
        new LockTable(
            new LockTable.Changes() {
              @Override
              public void changed(LockClaimState claim) {
                unsaved.put(claim.createdIndex, claim);
                changedClaims.add(claim);
              }

              @Override
              public void removed(LockClaimState claim) {
                unsaved.put(claim.createdIndex, null);
                changedClaims.add(claim);
              }
            },
            LocksTable.tokensFrom(descriptor.origin()));
  }

  LockTable locks() {
    return locks;
  }

  /// Sets the listener for changed and removed claims. It is called after the store is written.
  void onChange(Consumer<List<LockClaimState>> next) {
    listener = next;
  }

  @Override
  public void apply(LogEntry entry, Store.Batch batch, Done done) {
    if (entry.payload().isEmpty()) {
      done.result(new Result.Missing());
      return;
    }
    Command command = Command.of(entry);
    if (!(command.operation() instanceof Operation.OfLocks(LockRequest.Change change))) {
      throw Invariant.unreachable("not a change of the locks: " + command);
    }
    done.result(
        command.epoch() == descriptor.epoch()
            ? locks.apply(change, entry.index(), entry.time().millis())
            : Result.Refused.of(Result.Reason.STALE_EPOCH, "the partition changed concurrently"));
  }

  @Override
  public void save(Store.Batch batch) {
    unsaved.forEach(
        (createdIndex, claim) -> {
          if (claim == null) {
            batch.delete(key(createdIndex));
          } else {
            batch.put(key(createdIndex), claim.encode());
          }
        });
    unsaved.clear();
  }

  /// Returns a claim's store key. Keys sort in creation order.
  private Bytes key(long createdIndex) {
    return StoreKeys.state(descriptor, Text.format("claim/%016x", createdIndex));
  }

  @Override
  public void written() {
    if (!changedClaims.isEmpty()) {
      List<LockClaimState> changed = List.copyOf(changedClaims);
      changedClaims.clear();
      listener.accept(changed);
    }
  }

  @Override
  public void load(Runnable done) {
    locks.clear();
    unsaved.clear();
    changedClaims.clear();
    StateMachineLoader.page(
        store,
        new Store.Range(records, StoreKeys.behind(records), PAGE_COUNT, PAGE_SIZE),
        found -> {
          for (Store.Entry record : found) {
            locks.restore(LockClaimState.decode(record.value()));
          }
        },
        done);
  }

  @Override
  public Map<String, Bytes> inMemoryState() {
    ByteWriter claims = new ByteWriter();
    locks.claims().forEach(claim -> claims.bytes(claim.encode()));
    return Map.of("claims", claims.take());
  }

  @Override
  public List<Store.Range> snapshotRanges() {
    Bytes all = StoreKeys.protocol(descriptor);
    return List.of(
        new Store.Range(all, StoreKeys.behind(all), Integer.MAX_VALUE, Integer.MAX_VALUE));
  }
}
