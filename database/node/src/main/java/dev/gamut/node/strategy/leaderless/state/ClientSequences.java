package dev.gamut.node.strategy.leaderless.state;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.statemachine.StateMachineLoader;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.replication.leaderless.WriteNumbers;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks the write numbers that a partition has applied for each client that numbers its own
/// writes, as far as this node knows. They distinguish a new write from a retry that does not state
/// its age.
///
/// A client's numbers are stored in parts, each in a state record `client/ID/part`. The numbers
/// that another node sends are logged as `4 u8 · numbers`; see [UsedWriteNumbers#write].
///
/// As in ordered tables, a client is retained until its ID has expired. Only coordinators see the
/// expiry, so each node stores the lowest upper bound that it has learned.
///
/// The part is an origin of the window's frontier, or −1 for its floor and ranges. Some client IDs
/// are reserved:
///
///     2^55 − 1                            the expiry times of evicted IDs
///     2^55 − 2                            a handoff node has received all numbers of a replica
///     2^62 + ID                           the numbers that other sites have looked up
///     2^62 + (1 + n mod 127) × 2^55 + ID  the numbers that node n has looked up
///
/// The last two are sent only within a site.
public final class ClientSequences implements WriteNumbers {
  private static final String PREFIX = "client/";
  private static final int RECORD_FORMAT = 4;

  /// The number of clients above which expired ones are evicted.
  private static final Limit CLIENTS_MAX = new Limit("leaderless.clients", 16_384, 1, 4);

  private static final Limit EVICTION_INTERVAL_MILLIS =
      new Limit("leaderless.client-eviction-millis", 60_000, 2_000, 5_000);

  private static final long EXPIRED = MigratedWriteOutcomes.EVICTED_IDS;

  /// A reserved client ID. An entry for it in a page of write numbers tells the receiver that it
  /// now has all write numbers that the sending replica knows. The receiver stores the entry, but
  /// never forwards it.
  private static final long COMPLETE = EXPIRED - 1;

  /// An offset that turns a client ID into the ID of a separate entry. That entry lists the
  /// client's writes for which another site has sent a lookup to this site, and which that site may
  /// therefore have executed.
  private static final long LOOKED_UP = 1L << 62;

  /// The number of ID ranges above `LOOKED_UP` for recording which node has looked up a write. Each
  /// node's ID maps to one range, so nodes can share a range.
  private static final int NODE_RANGES = 127;

  private static final Limit PAGE_COUNT = new Limit("leaderless.client-page-count", 1_024, 1, 3);
  private static final int PAGE_BYTES = 1 << 16;

  private static final Numbers NO_NUMBERS = new Numbers();

  private final Store store;
  private final PartitionDescriptor descriptor;

  private final Map<Long, Numbers> clients = new LinkedHashMap<>();
  private final ChangedSequenceParts parts = new ChangedSequenceParts();
  private final RetriedClients retried = new RetriedClients();
  private LongSupplier rememberedSinceMillis = () -> Long.MAX_VALUE;
  private long evictedMillis;

  /// Whether the clients' write numbers are completely loaded from the store. While they are being
  /// loaded, they must not be compressed into coarser ranges, because they would no longer match
  /// the stored records.
  private boolean isLoaded = true;

  /// The operation ID of the latest request, by client.
  private final Map<Long, OperationId> requests = new HashMap<>();

  /// For each client, the number of a write that the other nodes have confirmed to be new rather
  /// than a retry. The client's later puts then need not be checked with all nodes. That ends when
  /// this replica next copies items from a peer, because those omit the operation IDs of replaced
  /// writes.
  private final Map<Long, Long> checked = new TreeMap<>();

  /// The last write that another node, when asked, reported as possibly applied. This replica
  /// treats it as a write whose outcome it has forgotten, and so not as a new one.
  private WriteName reported = WriteName.NONE;

  private static final class Numbers {
    SequenceWindow all = SequenceWindow.EMPTY;

    /// The numbers of the client's writes whose outcomes no node may remember any longer.
    SequenceWindow forgotten = SequenceWindow.EMPTY;

    /// The numbers of the client's writes that other nodes have reported, and whose outcomes only
    /// those nodes may remember.
    SequenceWindow remote = SequenceWindow.EMPTY;

    long change;

    /// The time until which the client's write numbers must be retained: the expiration of its ID,
    /// or a later time if that is unknown. See [UsedWriteNumbers#millis].
    long millis = Long.MAX_VALUE;
  }

  ClientSequences(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.descriptor = descriptor;
  }

  /// Called when the replica has recovered, to set how far back it remembers the operation IDs and
  /// outcomes of writes. `millis` supplies that time. Earlier writes count as forgotten: only their
  /// write numbers are known.
  public void rememberSince(LongSupplier millis) {
    rememberedSinceMillis = millis;
    forgetRemote();
    // Any write of the previous process may have been a retry.
    clients.entrySet().stream()
        .filter(each -> isShared(each.getKey()))
        .forEach(each -> retried.add(each.getValue().change));
  }

  @Override
  public boolean mayHaveForgotten(WriteName name) {
    Numbers numbers = clients.get(name.client());
    return name.equals(reported)
        || (numbers != null && numbers.forgotten.contains(name.sequence()) && mayBeUsed(name));
  }

  @Override
  public boolean mayBeUsed(WriteName name) {
    Numbers numbers = clients.get(name.client());
    return numbers != null && numbers.all.contains(name.sequence());
  }

  @Override
  public boolean isUsed(WriteName name) {
    Numbers numbers = clients.get(name.client());
    return numbers != null && numbers.all.containsExactly(name.sequence());
  }

  @Override
  public boolean isUntracked(WriteName name) {
    return name.isOfCaller() && mayBeUsed(name) && !isUsed(name);
  }

  /// Returns whether a node of another site may have asked this site for earlier attempts at a
  /// write. That node may then have executed the write itself. Always false unless the application
  /// assigned the write's operation ID.
  public boolean wasLookedUp(WriteName name) {
    return name.isOfCaller()
        && mayBeUsed(new WriteName(LOOKED_UP + name.client(), name.sequence()));
  }

  /// Returns whether `node` may have asked for earlier attempts at a write, as a node does before
  /// it executes a retry. If so, `node` may have executed the write. Such queries are recorded only
  /// for application-assigned operation IDs, and the result can be a false positive.
  public boolean wasLookedUpBy(NodeId node, WriteName name) {
    return mayBeUsed(new WriteName(lookupsOf(node) + name.client(), name.sequence()));
  }

  /// Builds the entries that record that `nodes` have asked about earlier attempts at a write, and
  /// so may execute a retry of it. The entries have the form of write numbers under reserved client
  /// IDs. [#wasLookedUpBy] reads them, and so does [#wasLookedUp] if `isFromOtherSite` is true.
  public static SortedMap<Long, UsedWriteNumbers> lookup(
      WriteName name, List<NodeId> nodes, boolean isFromOtherSite, long nowMillis) {
    UsedWriteNumbers used =
        UsedWriteNumbers.grantedBy(SequenceWindow.of(name.sequence()), nowMillis);
    SortedMap<Long, UsedWriteNumbers> page = new TreeMap<>();
    nodes.forEach(node -> page.put(lookupsOf(node) + name.client(), used));
    if (isFromOtherSite) {
      page.put(LOOKED_UP + name.client(), used);
    }
    return page;
  }

  private static long lookupsOf(NodeId node) {
    return LOOKED_UP + (1 + node.value() % NODE_RANGES) * WriteName.OWN_CLIENT_MIN;
  }

  private static boolean isShared(long client) {
    return client != COMPLETE && client < LOOKED_UP;
  }

  /// Remembers the operation ID of a write that is about to run, if the application assigned it.
  /// The ID tells when the client's ID expires, and below which number all its writes have
  /// finished.
  public void recordRequest(OperationId id) {
    if (WriteName.of(id).isOfCaller()) {
      if (CLIENTS_MAX.isReachedBy(requests.size())) {
        requests.clear();
      }
      requests.put(id.client(), id);
    }
  }

  private long lowestUnfinished(long client) {
    return requests.getOrDefault(client, OperationId.NONE).lowestUnfinished();
  }

  /// Returns the write numbers that a client has used. Those of the writes that it has reported as
  /// finished are summarized into ranges, which may include unused numbers.
  SequenceWindow unfinished(long client) {
    Numbers numbers = clients.get(client);
    return numbers == null
        ? SequenceWindow.EMPTY
        : numbers.all.summarizedTo(Math.min(numbers.all.highest(), lowestUnfinished(client) - 1));
  }

  /// Returns whether the numbers of a client may have been evicted.
  public boolean hasExpired(OperationId id) {
    return mayBeUsed(MigratedWriteOutcomes.evictionOf(id));
  }

  /// Returns whether another node may have applied a write that this one has not received.
  public boolean mayBeRemote(WriteName name) {
    Numbers numbers = clients.get(name.client());
    return numbers != null && numbers.remote.contains(name.sequence()) && mayBeUsed(name);
  }

  /// Returns whether some replica has ever finished sending this node all client write numbers that
  /// it knows.
  public boolean hasNumbersOfReplica() {
    return clients.containsKey(COMPLETE);
  }

  /// Adds an entry to a page of client write numbers which tells the receiving node that it then
  /// has all numbers that this replica knows; see [#hasNumbersOfReplica].
  public static void markComplete(Map<Long, UsedWriteNumbers> page) {
    page.put(COMPLETE, new UsedWriteNumbers(SequenceWindow.of(1), Long.MAX_VALUE));
  }

  /// Treats the writes whose operation IDs only other nodes knew as forgotten, because those nodes
  /// may have left the partition.
  public void forgetRemote() {
    clients.values().forEach(each -> each.forgotten = each.forgotten.union(each.remote));
  }

  /// Returns the numbers of the writes whose outcomes are forgotten, so that the table that
  /// replaces this one in a migration does not apply their retries again.
  public List<CallerWrites> forgotten() {
    return clients.entrySet().stream()
        .filter(each -> isShared(each.getKey()) && each.getValue().forgotten.highest() > 0)
        .map(
            each ->
                new CallerWrites(
                    each.getKey(), each.getValue().forgotten.highest() + 1, new TreeMap<>()))
        .toList();
  }

  /// Records the result of asking the other nodes whether a write that is about to run is a retry.
  public void checked(WriteName name, boolean isRetry) {
    if (isRetry) {
      reported = name;
      return;
    }
    if (CLIENTS_MAX.isReachedBy(checked.size())) {
      checked.clear();
    }
    checked.putIfAbsent(name.client(), name.sequence());
  }

  /// Returns whether a write has a higher number than an earlier write of its client that the other
  /// nodes have confirmed to be new. Such a write need not be checked with all nodes. That check
  /// exists because items copied from peers omit the operation IDs of replaced writes, and such a
  /// write cannot be among those that this replica has copied.
  public boolean followsCheckedWrite(WriteName name) {
    return name.sequence() > checked.getOrDefault(name.client(), Long.MAX_VALUE);
  }

  /// Records that this replica has copied items from a peer, so that each client's next write is
  /// checked with the other nodes again. The copied items omit the operation IDs of replaced
  /// writes, so this replica would not recognize their retries.
  void copiedItems() {
    checked.clear();
  }

  /// Records the write numbers of the values that are in `after` but not in `before`.
  void applied(Item before, Item after) {
    for (int i = 0; i < after.siblings().size(); i++) {
      Item.Sibling sibling = after.siblings().get(i);
      if (sibling.name().isOfCaller() && before.sibling(sibling.dot()) == null) {
        applied(sibling.name(), sibling.version().time().millis());
      }
    }
  }

  /// Records the write number of the write in an applied log record as used, if the application
  /// assigned its operation ID. The stored items would not show that number if the write loses a
  /// conflict on arrival at every replica, and so enters no item.
  void applied(LeaderlessLogRecord record, @Nullable Write coordinated) {
    Write write =
        record instanceof LeaderlessLogRecord.ReplicatedWrite(Write sent) ? sent : coordinated;
    Item.Sibling sibling = write == null ? null : write.sibling();
    if (sibling != null && sibling.name().isOfCaller() && !mayBeUsed(sibling.name())) {
      applied(sibling.name(), sibling.version().time().millis());
    }
  }

  private void applied(WriteName name, long millis) {
    SequenceWindow used = SequenceWindow.of(name.sequence());
    OperationId request = requests.get(name.client());
    long expiry =
        Math.min(
            UsedWriteNumbers.grantedBy(used, millis).millis(),
            request == null ? Long.MAX_VALUE : request.expires().millis());
    Numbers numbers = add(name.client(), used, expiry);
    retried.applied(name, lastChange());
    if (millis <= rememberedSinceMillis.getAsLong()) {
      numbers.forgotten = numbers.forgotten.union(used);
    }
  }

  private Numbers add(long client, SequenceWindow used, long millis) {
    Numbers numbers = clients.computeIfAbsent(client, _ -> new Numbers());
    SequenceWindow before = numbers.all;
    numbers.all = isLoaded ? before.union(used, lowestUnfinished(client)) : before.union(used);
    numbers.forgotten = numbers.forgotten.summarizedTo(numbers.all.floor());
    numbers.remote = numbers.remote.summarizedTo(numbers.all.floor());
    if (client == EXPIRED) {
      numbers.forgotten = numbers.all;
    } else {
      numbers.millis = Math.min(numbers.millis, millis);
    }
    parts.record(client, before, used, numbers.all);
    numbers.change = lastChange();
    return numbers;
  }

  /// Evicts the clients whose IDs expired at least an interval ago, if there are many clients.
  public void evictExpired(long nowMillis) {
    if (!CLIENTS_MAX.isExceededBy(clients.size())
        || Math.abs(nowMillis - evictedMillis) < EVICTION_INTERVAL_MILLIS.get()) {
      return;
    }
    evictedMillis = nowMillis;
    long latestMillis = 0;
    for (var all = clients.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, Numbers> each = all.next();
      if (each.getValue().millis < nowMillis - EVICTION_INTERVAL_MILLIS.get()) {
        latestMillis = Math.max(latestMillis, each.getValue().millis);
        parts.removeAll(each.getKey(), each.getValue().all);
        all.remove();
      }
    }
    if (latestMillis > 0) {
      add(EXPIRED, SequenceWindow.below(latestMillis + 1), Long.MAX_VALUE);
    }
  }

  void list(BiConsumer<Long, SequenceWindow> each) {
    clients.entrySet().stream()
        .filter(entry -> isShared(entry.getKey()))
        .forEach(entry -> each.accept(entry.getKey(), entry.getValue().all));
  }

  /// Returns the sequence number of the latest change to the write numbers in this process.
  public long lastChange() {
    return parts.lastChange();
  }

  /// Fills `page`, up to about `bytesMax`, with the client write numbers that a peer lacks: those
  /// that changed after the change with the sequence number `change`. Returns the sequence number
  /// of the last change that the page covers.
  ///
  /// @param withLookups whether to include the records of which writes other nodes have asked about
  ///   ([#wasLookedUp])
  public long changedAfter(
      long change, boolean withLookups, int bytesMax, Map<Long, UsedWriteNumbers> page) {
    Map<Long, List<SequenceWindow>> selected = new TreeMap<>();
    long last = lastChange();
    int size = 0;
    for (Map.Entry<ChangedSequenceParts.Part, Long> each : parts.after(change)) {
      long client = each.getKey().client();
      if (withLookups ? client != COMPLETE : isShared(client)) {
        SequenceWindow part = requireNonNull(clients.get(client)).all.part(each.getKey().index());
        selected.computeIfAbsent(client, _ -> new ArrayList<>()).add(part);
        size += part.sizeBytes() + Long.BYTES;
        if (size >= bytesMax) {
          last = each.getValue();
          break;
        }
      }
    }
    selected.forEach(
        (client, windows) -> {
          long millis = requireNonNull(clients.get(client)).millis;
          page.put(client, new UsedWriteNumbers(SequenceWindow.unionOf(windows), millis));
        });
    return last;
  }

  /// Records that a write with an application-assigned operation ID is being retried. Once this
  /// replica has applied the write, its peers must learn that before they process its later
  /// messages, so that they do not execute a delayed attempt; see [#lastRetry].
  public void recordRetry(WriteName name, long nowMillis) {
    retried.expect(name, nowMillis);
    Numbers numbers = clients.get(name.client());
    if (numbers != null && mayBeUsed(name)) {
      retried.applied(name, numbers.change);
    }
  }

  /// Returns the sequence number of the last change to the write numbers that may have recorded a
  /// retried write, or [Long#MIN_VALUE] if there is none. Peers must receive that change before
  /// this replica's later messages.
  public long lastRetry() {
    return retried.lastChange();
  }

  /// Returns the log record that adds another node's numbers, or null if none of them is new.
  public @Nullable Bytes recordOf(Map<Long, UsedWriteNumbers> page) {
    SortedMap<Long, UsedWriteNumbers> added = new TreeMap<>(page);
    added.entrySet().removeIf(each -> !isNew(each.getKey(), each.getValue()));
    return added.isEmpty() ? null : encodeRecord(added);
  }

  /// Returns the log record that adds the given numbers, whether or not they are known.
  public static Bytes encodeRecord(Map<Long, UsedWriteNumbers> numbers) {
    ByteWriter out = new ByteWriter().u8(RECORD_FORMAT);
    UsedWriteNumbers.write(numbers, out);
    return out.take();
  }

  /// Returns whether another node's write numbers for a client add anything to this node's. An
  /// evicted client is not accepted again, or the nodes would evict and resend it endlessly.
  private boolean isNew(long client, UsedWriteNumbers used) {
    Numbers known = clients.get(client);
    Numbers expired = clients.get(EXPIRED);
    return known == null
        ? !used.window().equals(SequenceWindow.EMPTY)
            && (expired == null || used.millis() > expired.all.highest())
        : !known.all.containsAll(used.window())
            || (client != EXPIRED && used.millis() < known.millis - EVICTION_INTERVAL_MILLIS.get());
  }

  public static boolean isRecord(Bytes record) {
    return !record.isEmpty() && record.get(0) == RECORD_FORMAT;
  }

  void apply(Bytes record) {
    try {
      addRemote(record.slice(1, record.length()));
    } catch (MalformedException e) {
      throw new IllegalStateException("the write numbers in a log entry cannot be read", e);
    }
  }

  private void addRemote(Bytes windows) throws MalformedException {
    UsedWriteNumbers.read(new ByteReader(windows)).forEach(this::addRemote);
  }

  /// Adds write numbers of a client that another node has reported as used.
  public void addRemote(long client, UsedWriteNumbers used) {
    if (!isNew(client, used)) {
      return;
    }
    Numbers known = clients.get(client);
    if (known != null && known.all.containsAll(used.window())) {
      add(client, used.window(), used.millis());
    } else {
      put(client, used);
    }
  }

  private void put(long client, UsedWriteNumbers used) {
    Numbers numbers = add(client, used.window(), used.millis());
    numbers.remote = numbers.remote.union(used.window());
  }

  void save(Store.Batch batch) {
    for (ChangedSequenceParts.Part part : parts.unsaved) {
      Bytes key = StoreKeys.state(descriptor, PREFIX + part.client() + "/" + part.index());
      Numbers numbers = clients.getOrDefault(part.client(), NO_NUMBERS);
      SequenceWindow window = numbers.all.part(part.index());
      if (window.equals(SequenceWindow.EMPTY)) {
        batch.delete(key);
      } else {
        ByteWriter out = new ByteWriter(32);
        UsedWriteNumbers.write(
            Map.of(part.client(), new UsedWriteNumbers(window, numbers.millis)), out);
        batch.put(key, out.take());
      }
    }
    parts.unsaved.clear();
  }

  void load(Runnable done) {
    clients.clear();
    parts.clear();
    Bytes from = StoreKeys.state(descriptor, PREFIX);
    Store.Range range =
        new Store.Range(from, StoreKeys.behind(from), PAGE_COUNT.getInt(), PAGE_BYTES);
    isLoaded = false;
    StateMachineLoader.page(
        store,
        range,
        this::loadPage,
        () -> {
          isLoaded = true;
          done.run();
        });
  }

  private void loadPage(List<Store.Entry> records) throws MalformedException {
    UsedWriteNumbers.readAll(records).forEach(this::put);
    parts.unsaved.clear();
  }
}
