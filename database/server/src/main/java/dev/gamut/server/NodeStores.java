package dev.gamut.server;

import dev.gamut.io.Disk;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Opens a node's stores. On a full disk, they get the space of the journal's free segments.
final class NodeStores {
  private final Journal journal;
  private final Set<Integer> fullLoops = new HashSet<>();

  private NodeStores(Journal journal) {
    this.journal = journal;
  }

  /// Opens one store.
  @FunctionalInterface
  interface Opener<T> {
    T open() throws IOException;
  }

  /// @param journal has no appender yet
  /// @param onFailure receives, for each opened store, the task that closes it if the start fails
  static List<Store> open(
      ServerNodeSetup setup, RealNodeIo world, Journal journal, Consumer<Runnable> onFailure)
      throws IOException {
    NodeStores conditions = new NodeStores(journal);
    List<Store> stores = new ArrayList<>();
    for (int i = 0; i < setup.config().loops(); i++) {
      int loop = i;
      Store store = openMakingRoom(journal, () -> setup.storage().openStore(world, loop));
      stores.add(store);
      onFailure.accept(() -> world.loops().get(loop).post(store::close));
      world.loops().get(loop).post(() -> store.onCondition(now -> conditions.changed(loop, now)));
    }
    return stores;
  }

  static <T> T openMakingRoom(Journal journal, Opener<T> opener) throws IOException {
    while (true) {
      try {
        return opener.open();
      } catch (Disk.DiskFullException e) {
        if (!journal.deleteSpareNow()) {
          throw e;
        }
      }
    }
  }

  private synchronized void changed(int loop, Store.Condition now) {
    if (now instanceof Store.Condition.Full) {
      fullLoops.add(loop);
    } else {
      fullLoops.remove(loop);
    }
    journal.keepSpare(fullLoops.isEmpty());
  }
}
