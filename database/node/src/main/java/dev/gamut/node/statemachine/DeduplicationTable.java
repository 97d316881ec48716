package dev.gamut.node.statemachine;

import static dev.gamut.node.statemachine.ClientOutcomes.isExpired;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.ClientOutcomes.Chunk;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Stores the outcomes of writes that may still be retried, so that each write is applied exactly
/// once. This is replicated state: only applied entries change it, it is stored in their batch, and
/// every snapshot contains it.
///
/// A client numbers its writes, and sends its lowest unfinished number with each. Outcomes below
/// that number are dropped, and a write below it is never applied. All state of a client is dropped
/// when its id expires.
///
/// Expiry compares two times from the same clock, the catalog's log: when an id expires, and when
/// the latest id that has written here was granted. A partition therefore continues to accept
/// writes even if a leader's wrong clock has moved its own log time ahead.
///
/// One record stores the state of a client and its newest 64 outcomes, and is rewritten with each
/// batch of applied entries. A client that leaves no writes unfinished has no other record, so its
/// writes cause no deletes. Older outcomes, which follow a number that remains unfinished, are
/// stored in chunks of 64 numbers. Records depend only on the applied entries, not on how they were
/// batched, so all replicas store the same bytes.
///
/// Each outcome has a fingerprint of its request ([RequestFingerprints]), so that a different write
/// with a reused id is not mistaken for a retry. The items that writes have returned
/// ([ReturnedValues]) are dropped together with their outcomes.
public final class DeduplicationTable {
  /// The maximum number of outcomes that a partition retains for one client.
  public static final int PER_CLIENT_MAX = 65_536;

  /// The number of outcomes, out of a client's maximum and at most a quarter of it, that are
  /// reserved for writes which report earlier writes as finished. Such writes free capacity, so
  /// they must not be rejected for lack of it. See [#rejection].
  private static final int RESERVED_MAX = 64;

  static final int FORMAT = 2;

  /// The approximate size in bytes of one outcome in a page that is sent to a migration's target
  /// table.
  private static final int WRITTEN_SIZE = 40;

  /// The special chunk number in the store key of the record that holds a client's state and newest
  /// outcomes. Its older outcomes are in chunks with ordinary numbers.
  private static final long NEWEST = -1;

  /// An ID that no client has. The table stores [#grantedMillis] in the expiry field of this ID's
  /// record.
  private static final long NO_CLIENT = 0;

  private final Bytes prefix;
  private final int perClientMax;
  private final ReturnedValues returned;
  private final TreeMap<Long, ClientOutcomes> clients = new TreeMap<>();

  /// Caches the last client that was looked up, because the next write often has the same one.
  private @Nullable ClientOutcomes lastUsed;

  /// The log time of the last applied entry.
  private long logMillis;

  /// The latest time at which the catalog granted any client ID that has written to this partition.
  /// Client IDs expire by this time, rather than by the partition's clock.
  private long grantedMillis;

  /// The head of the linked list of clients whose record of newest outcomes must be saved or
  /// deleted. The list usually has one element.
  private @Nullable ClientOutcomes changed;

  private Set<Chunk> changedOlder = Set.of();

  /// Summarizes the log entries that precede a new write and are not yet applied, so that the
  /// write's outcome can be predicted before it is applied.
  ///
  /// @param grantedMillis the latest grant time of the client ids in those entries
  /// @param lowestUnfinished the highest value that the later entry's client has sent in them as
  ///   its lowest unfinished write number
  /// @param count the number of that client's writes among them
  public record Ahead(long grantedMillis, long lowestUnfinished, int count) {
    static final Ahead NOTHING = new Ahead(0, 0, 0);
  }

  /// @param prefix the key prefix of the records, see [StoreKeys#protocol]
  public DeduplicationTable(Bytes prefix) {
    this(prefix, PER_CLIENT_MAX);
  }

  /// @param perClientMax the maximum number of outcomes for one client, which must always be the
  ///   same on all replicas
  DeduplicationTable(Bytes prefix, int perClientMax) {
    this.prefix = prefix;
    this.perClientMax = perClientMax;
    this.returned = new ReturnedValues(prefix);
  }

  ReturnedValues returned() {
    return returned;
  }

  /// Returns whether the stored outcome of a client's write is that it was applied.
  boolean isApplied(long client, long number) {
    ClientOutcomes known = clientOrNull(client);
    Outcome outcome = known == null ? null : known.find(number);
    return outcome != null && outcome.written() != null;
  }

  /// Returns the outcome to report instead of applying a write at a given log time, or null if the
  /// write must be applied.
  public @Nullable Outcome find(OperationId id, HybridTime now) {
    return find(id, now, Ahead.NOTHING);
  }

  /// Returns the outcome to report instead of applying a command, or null to apply it. A
  /// transaction ignores a stored outcome that has no fingerprint. Its own outcome would have one,
  /// so the stored outcome belongs to a different write, which an earlier release applied under the
  /// same ID.
  @Nullable Outcome find(Command command, HybridTime now) {
    Outcome known = find(command.id(), now);
    boolean belongsToOtherWrite =
        command.isRevisedTransaction()
            && known != null
            && !(known instanceof Outcome.Unknown)
            && RequestFingerprints.areStored(command.id().client())
            && fingerprint(command.id()) == RequestFingerprints.NONE;
    return belongsToOtherWrite ? null : known;
  }

  /// Predicts the outcome of a write that follows entries which are not yet applied.
  @Nullable Outcome find(OperationId id, HybridTime now, Ahead ahead) {
    if (id.client() == 0 || Defect.IGNORE_OUTCOMES.isPlanted()) {
      return null;
    }
    if (isExpired(id.expires(), now, Math.max(grantedMillis, ahead.grantedMillis()))) {
      DefensiveBranch.EXPIRED_CLIENT_REJECTED.taken();
      return new Outcome.Unknown(Outcome.Cause.EXPIRED);
    }
    ClientOutcomes client = clientOrNull(id.client());
    long lowest =
        Math.max(ahead.lowestUnfinished(), client == null ? 0 : client.lowestUnfinished());
    if (id.sequence() < lowest && !Defect.APPLY_FINISHED_WRITE.isPlanted()) {
      DefensiveBranch.FINISHED_WRITE_REJECTED.taken();
      return new Outcome.Unknown(Outcome.Cause.FORGOTTEN);
    }
    Outcome known = client == null ? null : client.find(id.sequence());
    int count = ahead.count() + (client == null ? 0 : client.count());
    if (known == null && count >= perClientMax) {
      return new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED);
    }
    return known;
  }

  /// Returns the outcome to report instead of appending a write to the log, or null to append it.
  ///
  /// Once a client has the maximum number of outcomes, each of its writes fails when it is applied,
  /// even one that would free outcomes by reporting earlier writes as finished. That rule must
  /// stay, because all releases must apply a log identically. When a client is close to the
  /// maximum, the leader therefore accepts only writes that free outcomes.
  ///
  /// @param unappliedMax an upper bound of `unapplied`
  /// @param unapplied counts the client's unapplied writes in the log; rarely called
  @Nullable Outcome rejection(OperationId id, int unappliedMax, IntSupplier unapplied) {
    ClientOutcomes client = clientOrNull(id.client());
    int free = perClientMax - (client == null ? 0 : client.count());
    int reserved = Math.min(RESERVED_MAX, perClientMax / 4);
    if (id.client() == NO_CLIENT || free - unappliedMax > reserved || stored(id) != null) {
      return null;
    }
    boolean releasesOutcomes = client != null && client.isAnyBelow(id.lowestUnfinished());
    return free - unapplied.getAsInt() > (releasesOutcomes ? 0 : reserved)
        ? null
        : new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED);
  }

  /// Returns the outcome stored under an id, or null.
  @Nullable Outcome stored(OperationId id) {
    ClientOutcomes client = clientOrNull(id.client());
    return client == null ? null : client.find(id.sequence());
  }

  /// Returns the request fingerprint of the outcome stored under an id, or
  /// [RequestFingerprints#NONE].
  int fingerprint(OperationId id) {
    return RequestFingerprints.areStored(id.client()) && stored(id) != null
        ? fingerprint(id.client(), id.sequence())
        : RequestFingerprints.NONE;
  }

  private int fingerprint(long client, long number) {
    ClientOutcomes fingerprints = clients.get(RequestFingerprints.client(client));
    return fingerprints == null
        ? RequestFingerprints.NONE
        : RequestFingerprints.find(fingerprints.find(RequestFingerprints.number(number)), number);
  }

  private @Nullable ClientOutcomes clientOrNull(long id) {
    if (lastUsed == null || lastUsed.id != id) {
      lastUsed = clients.get(id);
    }
    return lastUsed;
  }

  private ClientOutcomes client(long id) {
    ClientOutcomes client = clientOrNull(id);
    if (client == null) {
      client = new ClientOutcomes(id);
      clients.put(id, client);
      lastUsed = client;
    }
    return client;
  }

  /// Stores the outcome of a write, and the fingerprint of its request.
  void remember(OperationId id, Outcome outcome, int fingerprint) {
    remember(id, outcome);
    if (RequestFingerprints.areStored(id.client())) {
      long number = RequestFingerprints.number(id.sequence());
      OperationId kept =
          new OperationId(
              RequestFingerprints.client(id.client()),
              number,
              RequestFingerprints.number(id.lowestUnfinished()),
              id.expires());
      ClientOutcomes fingerprints = clients.computeIfAbsent(kept.client(), ClientOutcomes::new);
      Outcome group = fingerprints.find(number);
      remember(fingerprints, kept, RequestFingerprints.with(group, id.sequence(), fingerprint));
    }
  }

  /// Stores the outcome of a write.
  public void remember(OperationId id, Outcome outcome) {
    if (id.client() != 0) {
      remember(client(id.client()), id, outcome);
      advanceGrantTime(OperationId.trustedMillis(id, clients.size()));
    }
  }

  private void remember(ClientOutcomes client, OperationId id, Outcome outcome) {
    changed(client);
    client.put(id.sequence(), outcome, number -> changedOlder(client, number));
    client.expiresAt(id.expires());
    forgetBelow(client, id.lowestUnfinished());
  }

  void forget(OperationId id) {
    ClientOutcomes client = clientOrNull(id.client());
    if (client != null) {
      changed(client);
      client.remove(id.sequence(), number -> changedOlder(client, number));
    }
  }

  /// Advances the time by which client IDs expire, to the time at which a writing client's ID was
  /// granted. It never exceeds the log time, because an ID that a caller has made up could
  /// otherwise expire all other clients.
  private void advanceGrantTime(long millis) {
    long capped = Math.min(millis, logMillis);
    if (capped > grantedMillis) {
      grantedMillis = capped;
      ClientOutcomes noClient = client(NO_CLIENT);
      noClient.expiresAt(HybridTime.ofMillis(capped));
      changed(noClient);
    }
  }

  private void changed(ClientOutcomes client) {
    if (!client.isChanged) {
      client.isChanged = true;
      client.changedBefore = changed;
      changed = client;
    }
  }

  private void changedOlder(ClientOutcomes client, long number) {
    if (changedOlder.isEmpty()) {
      changedOlder = new TreeSet<>();
    }
    changedOlder.add(new Chunk(client.id, number / ClientOutcomes.CHUNK));
  }

  /// Encodes a page of outcomes, for [#adopt] in another partition.
  ///
  /// @param first the start of the page; [WriteName#NONE] for the first page
  /// @param wanted selects the outcomes to write
  /// @return the start of the next page; [WriteName#NONE] after the last page
  WriteName writeFrom(WriteName first, int sizeMax, Predicate<Outcome> wanted, ByteWriter out) {
    return writeFrom(first, sizeMax, wanted, out, new ArrayList<>());
  }

  /// Encodes a page of outcomes, and leaves space in it for the items that their writes returned.
  ///
  /// @param returning receives the writes in the page that have returned an item
  WriteName writeFrom(
      WriteName first,
      int sizeMax,
      Predicate<Outcome> wanted,
      ByteWriter out,
      List<ReturnedValues.Name> returning) {
    int available = sizeMax;
    // Skips the negative ids, which store fingerprints. Those are written with their outcomes.
    for (ClientOutcomes client : clients.tailMap(Math.max(1, first.client()), true).values()) {
      long from = client.id == first.client() ? first.sequence() : 0;
      int countMax = Math.max(1, (available - out.size()) / WRITTEN_SIZE);
      LongPredicate isWanted = number -> client.count(number, number + 1, wanted) > 0;
      long end = returned.endOfPage(client.id, from, isWanted, available - out.size());
      if (end != Long.MAX_VALUE) {
        countMax = Math.min(countMax, client.count(from, end, wanted));
      }
      long next =
          client.write(
              out.varint(client.id),
              from,
              countMax,
              wanted,
              number -> fingerprint(client.id, number));
      available -=
          returned.select(client.id, from, next == 0 ? Long.MAX_VALUE : next, isWanted, returning);
      if (next != 0 || out.size() >= available) {
        out.varint(0);
        return next == 0 ? new WriteName(client.id + 1, 0) : new WriteName(client.id, next);
      }
    }
    out.varint(0);
    return WriteName.NONE;
  }

  /// Imports the outcomes of one client's writes from a leaderless table that a migration replaces
  /// with this one.
  void adopt(
      CallerWrites caller,
      Function<CallerWrites.Write, MigratedWriteOutcome> outcome,
      HybridTime expires) {
    ClientOutcomes known = new ClientOutcomes(caller.client());
    ClientOutcomes fingerprints = new ClientOutcomes(RequestFingerprints.client(caller.client()));
    caller
        .writes()
        .forEach((number, write) -> adopt(known, fingerprints, number, outcome.apply(write)));
    forgetBelow(merge(known, expires), caller.lowestKnown());
    merge(fingerprints, expires);
  }

  /// Imports a page of outcomes from another partition.
  ///
  /// Several partitions together may have more outcomes of a client than one can retain. The oldest
  /// are then dropped until half of the capacity is free. A retry of such a write has an unknown
  /// outcome, and new writes succeed.
  void adopt(ByteReader in, MigratedWriteOutcomes.Rule rule) throws MalformedException {
    for (long id = in.varint(); id != 0; id = in.varint()) {
      HybridTime expires = new HybridTime(in.i64());
      long lowest = in.varint();
      int count = in.count(2);
      ClientOutcomes client = clientOrNull(id);
      ClientOutcomes adopted = new ClientOutcomes(id);
      ClientOutcomes fingerprints = new ClientOutcomes(RequestFingerprints.client(id));
      long number = 0;
      for (int i = 0; i < count; i++) {
        number += in.varint();
        int fingerprint = in.i32();
        MigratedWriteOutcome sent = new MigratedWriteOutcome(Outcome.read(in), fingerprint);
        Outcome known = client == null ? null : client.find(number);
        MigratedWriteOutcome next =
            rule.combine(
                known == null ? null : new MigratedWriteOutcome(known, fingerprint(id, number)),
                sent);
        if (next != null && (client == null || number >= client.lowestUnfinished())) {
          adopt(adopted, fingerprints, number, next);
        }
      }
      if (adopted.count() > 0 || lowest > (client == null ? 0 : client.lowestUnfinished())) {
        advanceGrantTime(OperationId.catalogMillis(id, expires));
        long kept = Math.max(lowest, merge(adopted, expires).lowestOfNewest(perClientMax / 2));
        forgetBelow(client(id), kept);
        if (RequestFingerprints.areStored(id)) {
          forgetBelow(merge(fingerprints, expires), RequestFingerprints.number(kept));
        }
      }
    }
  }

  /// Returns the outcome of a write that a migration has imported from a replaced table, or null if
  /// nothing is known about the write.
  public @Nullable Outcome adopted(WriteName name) {
    ClientOutcomes client = name.isOfCaller() ? clientOrNull(name.client()) : null;
    if (client == null) {
      return null;
    }
    return name.sequence() < client.lowestUnfinished()
        ? new Outcome.Unknown(Outcome.Cause.FORGOTTEN)
        : client.find(name.sequence());
  }

  /// Adds the outcome of a write, and its fingerprint, to those that are being imported from a
  /// table that a migration replaces.
  private void adopt(
      ClientOutcomes adoptedOutcomes,
      ClientOutcomes fingerprints,
      long number,
      MigratedWriteOutcome next) {
    adoptedOutcomes.put(number, next.outcome(), _ -> {});
    long group = RequestFingerprints.number(number);
    Outcome adopted = fingerprints.find(group);
    ClientOutcomes known = clients.get(fingerprints.id);
    Outcome before = adopted == null && known != null ? known.find(group) : adopted;
    fingerprints.put(group, RequestFingerprints.with(before, number, next.fingerprint()), _ -> {});
  }

  private ClientOutcomes merge(ClientOutcomes adopted, HybridTime expires) {
    ClientOutcomes client = client(adopted.id);
    changed(client);
    client.merge(adopted, number -> changedOlder(client, number));
    client.expiresAt(expires);
    return client;
  }

  private void forgetBelow(ClientOutcomes client, long lowest) {
    client.forgetBelow(lowest, number -> changedOlder(client, number));
    returned.forgetBelow(client.id, lowest);
  }

  /// Sets the log time to that of the entry that is about to be applied. The first entry of each
  /// minute also removes the expired clients, so every replica removes them at the same log
  /// position.
  public void advanceTime(HybridTime now) {
    long period = ClientOutcomes.EXPIRY_MILLIS.get();
    boolean isNextPeriod = now.millis() / period != logMillis / period;
    logMillis = now.millis();
    if (isNextPeriod) {
      expire(now);
    }
  }

  /// Sets the log time to that of the last applied entry, after the state has been loaded from the
  /// store.
  public void restoreTime(HybridTime last) {
    logMillis = last.millis();
  }

  /// Removes the clients whose ids have expired at a given log time.
  public void expire(HybridTime now) {
    Iterator<ClientOutcomes> all = clients.values().iterator();
    while (all.hasNext()) {
      ClientOutcomes client = all.next();
      if (client.id != NO_CLIENT && isExpired(client.expires(), now, grantedMillis)) {
        changed(client);
        client.eachOlder(number -> changedOlder(client, number));
        returned.forgetBelow(client.id, Long.MAX_VALUE);
        all.remove();
        lastUsed = null;
      }
    }
  }

  long logMillis() {
    return logMillis;
  }

  long grantedMillis() {
    return grantedMillis;
  }

  public void listSequences(BiConsumer<Long, SequenceWindow> each) {
    callers().forEach(caller -> each.accept(caller.id, caller.window()));
  }

  Iterable<ClientOutcomes> callers() {
    return clients.subMap(1L, WriteName.OWN_CLIENT_MIN).values();
  }

  public int clientCount() {
    return clients.tailMap(NO_CLIENT, false).size();
  }

  /// Adds the records that have changed since the last call to a batch.
  public void save(Store.Batch batch) {
    while (changed != null) {
      ClientOutcomes last = changed;
      changed = last.changedBefore;
      last.changedBefore = null;
      last.isChanged = false;
      ClientOutcomes client = clientOrNull(last.id);
      save(batch, new Chunk(last.id, NEWEST), client == null ? null : client.encodeNewest());
    }
    for (Chunk chunk : changedOlder) {
      ClientOutcomes client = clientOrNull(chunk.client());
      long first = chunk.number() * ClientOutcomes.CHUNK;
      save(batch, chunk, client == null ? null : client.encodeOlder(first));
    }
    changedOlder = Set.of();
    returned.save(batch);
  }

  private void save(Store.Batch batch, Chunk chunk, @Nullable Bytes record) {
    Bytes key = StoreKeys.outcomes(prefix, chunk.client(), chunk.number());
    if (record == null) {
      batch.delete(key);
    } else {
      batch.put(key, record);
    }
  }

  /// Returns the store key range that holds the outcomes of all clients.
  public Store.Range range() {
    Bytes clientsEnd = new ByteWriter(24).raw(prefix).u8(0xff).take();
    return new Store.Range(prefix, clientsEnd, Integer.MAX_VALUE, 1 << 20);
  }

  /// Discards the state in memory, before [#load].
  public void clear() {
    clients.clear();
    returned.clear();
    grantedMillis = 0;
    lastUsed = null;
    changed = null;
    changedOlder = Set.of();
  }

  /// Loads a page of records from the store.
  public void load(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      ByteReader in = new ByteReader(record.value());
      int format = in.u8();
      if (format != FORMAT) {
        throw new MalformedException("outcomes format " + format + " is not known here");
      }
      ClientOutcomes client = client(StoreKeys.outcomesClient(record.key()));
      long chunk = StoreKeys.outcomesChunk(record.key());
      if (chunk == NEWEST) {
        client.decodeNewest(in);
      } else {
        client.decodeOlder(chunk * ClientOutcomes.CHUNK, in);
      }
      in.finish();
    }
    ClientOutcomes noClient = clients.get(NO_CLIENT);
    grantedMillis = noClient == null ? 0 : noClient.expires().millis();
  }
}
