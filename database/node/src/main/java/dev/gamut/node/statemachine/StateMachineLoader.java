package dev.gamut.node.statemachine;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import java.util.List;
import java.util.function.Consumer;

/// Loads a state machine's records from the store, page by page.
public final class StateMachineLoader {
  private static final Limit PAGE_COUNT =
      new Limit("state.load-page-count", Integer.MAX_VALUE, 1, 8);

  private StateMachineLoader() {}

  public static void load(
      Store store, DeduplicationTable outcomes, PartitionDescriptor descriptor, Runnable done) {
    page(
        store,
        outcomes.range(),
        outcomes::load,
        () ->
            position(
                store,
                descriptor,
                last -> {
                  outcomes.restoreTime(last.time());
                  done.run();
                }));
  }

  /// Receives a page of records.
  public interface Records {
    void load(List<Store.Entry> records) throws MalformedException;
  }

  /// Reads all records of a range.
  public static void page(Store store, Store.Range range, Records into, Runnable done) {
    store.scan(
        new Store.Range(
            range.from(), range.to(), PAGE_COUNT.cap(range.countMax()), range.bytesMax()),
        page -> {
          try {
            into.load(page.entries());
          } catch (MalformedException e) {
            throw new IllegalStateException("records in the store cannot be read", e);
          }
          Bytes next = page.next();
          if (next == null) {
            done.run();
          } else {
            page(
                store,
                new Store.Range(next, range.to(), range.countMax(), range.bytesMax()),
                into,
                done);
          }
        });
  }

  /// Reads the applied position, which is [AppliedPosition#START] if nothing was applied.
  public static void position(
      Store store, PartitionDescriptor descriptor, Consumer<AppliedPosition> done) {
    store.get(
        StoreKeys.position(descriptor.id()),
        found -> {
          try {
            done.accept(found == null ? AppliedPosition.START : AppliedPosition.decode(found));
          } catch (MalformedException e) {
            throw new IllegalStateException("an applied position cannot be read", e);
          }
        });
  }
}
