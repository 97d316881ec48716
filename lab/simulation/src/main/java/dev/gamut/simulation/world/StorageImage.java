package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Everything that a machine stored at one moment: the files of its disk by name, and the stores of
/// its loops. To be put into a machine once.
public record StorageImage(Map<String, byte[]> files, Map<Integer, MemoryStore> stores) {
  public static final StorageImage EMPTY = new StorageImage(Map.of(), Map.of());

  /// What a machine with a running process stores now; null when there is none, or its disk cannot
  /// be read.
  public static @Nullable StorageImage of(SimulatedMachine machine) {
    SimulatedProcess process = machine.process();
    if (process == null) {
      return null;
    }
    Map<Integer, MemoryStore> stores = new TreeMap<>();
    for (int loop = 0; loop < process.loops().size(); loop++) {
      MemoryStore store = machine.store(loop);
      if (store != null) {
        stores.put(loop, copy(store, process.loop(loop)));
      }
    }
    try {
      return new StorageImage(machine.disk().read(), stores);
    } catch (IOException unreadableNow) {
      return null;
    }
  }

  /// As a store that has ended, for the next process to open.
  static MemoryStore copy(MemoryStore store, SimulatedLoop loop) {
    Store.Range all = new Store.Range(Bytes.EMPTY, null, Integer.MAX_VALUE, Integer.MAX_VALUE);
    Store.Batch batch = new Store.Batch();
    store.look(all).entries().forEach(entry -> batch.put(entry.key(), entry.value()));
    MemoryStore copy = SimulatedStore.newMemory(loop);
    copy.write(batch);
    copy.crashKeeping(copy.unflushedCount());
    return copy;
  }
}
