package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.StateLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// The highest write number that a replica has applied for each client that numbers its own writes.
/// After a restart or a transfer, it tells a new write from a retry that does not state its age.
///
/// Each client has a state record `client/ID`: `client varint · highest number varint`.
public final class ClientSequences {
  private static final String PREFIX = "client/";
  private static final int CLIENTS_MAX = 16_384;
  private static final int PAGE_COUNT = 1_024;
  private static final int PAGE_BYTES = 1 << 16;

  private final Store store;
  private final PartitionDescriptor descriptor;

  /// The most recently active clients are last.
  private final LinkedHashMap<Long, Numbers> clients = new LinkedHashMap<>();

  private final Set<Long> changed = new TreeSet<>();
  private LongSupplier rememberedSinceMillis = () -> Long.MAX_VALUE;

  /// For each client, a write number that no other node knew when it was checked.
  private final Map<Long, Long> checked = new TreeMap<>();

  /// The write that another node last reported as a possible retry.
  private WriteName reported = WriteName.NONE;

  /// @param forgotten the highest number of a write whose operation ID may not be in memory
  private record Numbers(long highest, long forgotten) {
    static final Numbers NONE = new Numbers(0, 0);
  }

  ClientSequences(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.descriptor = descriptor;
  }

  /// Ends recovery. From now on, the replica remembers the IDs of writes with later timestamps.
  public void rememberSince(LongSupplier millis) {
    rememberedSinceMillis = millis;
  }

  /// Returns whether the replica may have applied a write without remembering it.
  public boolean mayHaveForgotten(WriteName name) {
    return name.equals(reported)
        || name.sequence() <= clients.getOrDefault(name.client(), Numbers.NONE).forgotten();
  }

  /// Records what the other nodes know of a write that is about to run.
  public void checked(WriteName name, boolean isRetry) {
    if (isRetry) {
      reported = name;
      return;
    }
    if (checked.size() >= CLIENTS_MAX) {
      checked.clear();
    }
    checked.putIfAbsent(name.client(), name.sequence());
  }

  /// Returns whether a write is newer than all that this replica has received without their IDs.
  public boolean followsCheckedWrite(WriteName name) {
    return name.sequence() > checked.getOrDefault(name.client(), Long.MAX_VALUE);
  }

  /// Records that writes arrived as part of items, which omit the IDs of replaced ones.
  void copiedItems() {
    checked.clear();
  }

  /// Records the writes that an item has gained.
  void applied(Item before, Item after) {
    for (int i = 0; i < after.siblings().size(); i++) {
      Item.Sibling sibling = after.siblings().get(i);
      if (sibling.name().isOfCaller() && before.sibling(sibling.dot()) == null) {
        applied(sibling.name(), sibling.version().time().millis());
      }
    }
  }

  private void applied(WriteName name, long millis) {
    Numbers known = clients.getOrDefault(name.client(), Numbers.NONE);
    long forgotten = millis <= rememberedSinceMillis.getAsLong() ? name.sequence() : 0;
    clients.putLast(
        name.client(),
        new Numbers(
            Math.max(known.highest(), name.sequence()), Math.max(known.forgotten(), forgotten)));
    changed.add(name.client());
    if (clients.size() > CLIENTS_MAX) {
      changed.add(clients.pollFirstEntry().getKey());
    }
  }

  void save(Store.Batch batch) {
    for (long client : changed) {
      Bytes key = StoreKeys.state(descriptor, PREFIX + client);
      Numbers numbers = clients.get(client);
      if (numbers == null) {
        batch.delete(key);
      } else {
        batch.put(key, new ByteWriter(16).varint(client).varint(numbers.highest()).take());
      }
    }
    changed.clear();
  }

  void load(Runnable done) {
    clients.clear();
    Bytes from = StoreKeys.state(descriptor, PREFIX);
    Store.Range range = new Store.Range(from, StoreKeys.behind(from), PAGE_COUNT, PAGE_BYTES);
    StateLoader.page(store, range, this::loadPage, done);
  }

  private void loadPage(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      ByteReader in = new ByteReader(record.value());
      long client = in.varint();
      long highest = in.varint();
      clients.put(client, new Numbers(highest, highest));
    }
  }
}
