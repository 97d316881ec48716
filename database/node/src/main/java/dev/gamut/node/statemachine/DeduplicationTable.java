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
import dev.gamut.model.SequenceWindow;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.ClientOutcomes.Chunk;
import dev.gamut.storage.Store;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The outcomes of writes that may still be asked for again: what makes a retry take effect once.
/// It is replicated state, changed by applied entries only, kept in the store with them, and part
/// of every snapshot.
///
/// A client numbers its writes and says with each which is its lowest unfinished one; outcomes
/// below that are dropped, and a write below it is never applied any more. A client whose id has
/// expired is forgotten whole.
///
/// What is compared to find that out comes from one clock, the catalog's log: when an id expires,
/// and when the latest of those that wrote here was granted. So a partition whose own log has got
/// ahead of that time, because a leader's clock was wrong, goes on to take writes.
///
/// In the store, the newest 64 outcomes of a client lie in one record with what is known of the
/// client itself. It is rewritten with each batch of applied entries, and a client that does not
/// leave writes unfinished has no other: nothing is deleted while it goes on. Older outcomes,
/// behind a number that stays unfinished, lie in records of 64 numbers each. A record is a function
/// of what was applied, and not of which entries happened to be saved together, so that replicas
/// hold the same bytes.
///
/// Beside an outcome lies a fingerprint of what was asked for ([RequestFingerprints]), so that
/// another write with a used id is not taken for a repetition.
public final class DeduplicationTable {
  /// Unfinished writes of one client that a partition remembers.
  public static final int PER_CLIENT_MAX = 65_536;

  /// So many of them, or a quarter if that is less, only of writes that let earlier ones be
  /// forgotten: see [#refusal].
  private static final int RESERVED_MAX = 64;

  static final int FORMAT = 2;

  /// About what an outcome takes on its way to another partition.
  private static final int WRITTEN_SIZE = 40;

  /// What stands in the key of a newest record for the number of a chunk.
  private static final long NEWEST = -1;

  /// No client has this id. Its record says by its expiry how late an id was granted, at the
  /// latest, that wrote here.
  private static final long NOBODY = 0;

  private final Bytes prefix;
  private final int perClientMax;
  private final TreeMap<Long, ClientOutcomes> clients = new TreeMap<>();

  /// The client whose write came last: often it is the next one's too.
  private @Nullable ClientOutcomes lastUsed;

  /// The log's time.
  private long logMillis;

  /// When the latest id that wrote here was granted.
  private long grantedMillis;

  /// The last one whose newest record has changed, perhaps for being gone; each such client knows
  /// the one before it. Mostly there is one.
  private @Nullable ClientOutcomes changed;

  private Set<Chunk> changedOlder = Set.of();

  /// The effect of entries that are in the log and not applied yet, for whoever has to know ahead
  /// of them what a later one will come to.
  ///
  /// @param grantedMillis when the latest id among theirs was granted
  /// @param lowestUnfinished the greatest that the client names in them
  /// @param count of the client's writes
  public record Ahead(long grantedMillis, long lowestUnfinished, int count) {
    static final Ahead NOTHING = new Ahead(0, 0, 0);
  }

  /// @param prefix where the records lie: [StoreKeys#protocol]
  public DeduplicationTable(Bytes prefix) {
    this(prefix, PER_CLIENT_MAX);
  }

  /// @param perClientMax unfinished writes of one client that are remembered: the same on every
  ///   replica, at all times
  DeduplicationTable(Bytes prefix, int perClientMax) {
    this.prefix = prefix;
    this.perClientMax = perClientMax;
  }

  /// The known outcome of a write that is about to be applied at a log's time: null when it is to
  /// be applied now.
  public @Nullable Outcome find(OperationId id, HybridTime now) {
    return find(id, now, Ahead.NOTHING);
  }

  /// The same of a command. A transaction that is repeated has left a fingerprint: an outcome
  /// without one is that of an earlier release's write, whose id was used twice.
  @Nullable Outcome find(Command command, HybridTime now) {
    Outcome known = find(command.id(), now);
    boolean isOfWrite =
        command.isJudgedAlike()
            && known != null
            && !(known instanceof Outcome.Unknown)
            && RequestFingerprints.areKept(command.id().client())
            && fingerprint(command.id()) == RequestFingerprints.NONE;
    return isOfWrite ? null : known;
  }

  /// The same of a write behind some that are not applied yet.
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

  /// What a write is answered with instead of getting into the log; null if it may.
  ///
  /// A client that has used up its room is told so by every write that is applied, even by one that
  /// says that all others are finished: releases must apply a log alike, and the first ones do so.
  /// Hence whoever orders the writes keeps the last of the room for those that make some.
  ///
  /// @param unappliedMax an upper bound of `unapplied`
  /// @param unapplied how many of the client's writes are in the log and not applied; asked rarely
  @Nullable Outcome refusal(OperationId id, int unappliedMax, IntSupplier unapplied) {
    ClientOutcomes client = clientOrNull(id.client());
    int free = perClientMax - (client == null ? 0 : client.count());
    int reserved = Math.min(RESERVED_MAX, perClientMax / 4);
    if (id.client() == NOBODY || free - unappliedMax > reserved || stored(id) != null) {
      return null;
    }
    boolean makesRoom = client != null && client.isAnyBelow(id.lowestUnfinished());
    return free - unapplied.getAsInt() > (makesRoom ? 0 : reserved)
        ? null
        : new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED);
  }

  /// Returns the outcome stored under an id, or null.
  @Nullable Outcome stored(OperationId id) {
    ClientOutcomes client = clientOrNull(id.client());
    return client == null ? null : client.find(id.sequence());
  }

  /// Returns the fingerprint of that outcome, or [RequestFingerprints#NONE].
  int fingerprint(OperationId id) {
    return RequestFingerprints.areKept(id.client()) && stored(id) != null
        ? fingerprint(id.client(), id.sequence())
        : RequestFingerprints.NONE;
  }

  private int fingerprint(long client, long number) {
    ClientOutcomes requests = clients.get(RequestFingerprints.client(client));
    return requests == null
        ? RequestFingerprints.NONE
        : RequestFingerprints.find(requests.find(RequestFingerprints.number(number)), number);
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

  /// Remembers what became of a write, and what that was.
  void remember(OperationId id, Outcome outcome, int fingerprint) {
    remember(id, outcome);
    if (RequestFingerprints.areKept(id.client())) {
      long number = RequestFingerprints.number(id.sequence());
      OperationId kept =
          new OperationId(
              RequestFingerprints.client(id.client()),
              number,
              RequestFingerprints.number(id.lowestUnfinished()),
              id.expires());
      ClientOutcomes requests = clients.computeIfAbsent(kept.client(), ClientOutcomes::new);
      Outcome group = requests.find(number);
      remember(requests, kept, RequestFingerprints.with(group, id.sequence(), fingerprint));
    }
  }

  /// Remembers what became of a write.
  public void remember(OperationId id, Outcome outcome) {
    if (id.client() != 0) {
      remember(client(id.client()), id, outcome);
      granted(OperationId.trustedMillis(id, clients.size()));
    }
  }

  private void remember(ClientOutcomes client, OperationId id, Outcome outcome) {
    changed(client);
    client.put(id.sequence(), outcome, number -> changedOlder(client, number));
    client.expiresAt(id.expires());
    client.forgetBelow(id.lowestUnfinished(), number -> changedOlder(client, number));
  }

  void forget(OperationId id) {
    ClientOutcomes client = clientOrNull(id.client());
    if (client != null) {
      changed(client);
      client.remove(id.sequence(), number -> changedOlder(client, number));
    }
  }

  /// Nothing that a caller made up counts for later than the log's time, or it would have everybody
  /// else forgotten.
  private void granted(long millis) {
    long credible = Math.min(millis, logMillis);
    if (credible > grantedMillis) {
      grantedMillis = credible;
      ClientOutcomes nobody = client(NOBODY);
      nobody.expiresAt(HybridTime.ofMillis(credible));
      changed(nobody);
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

  /// Writes what is known of clients, for [#adopt] in another partition.
  ///
  /// @param first where the page begins; none for the first
  /// @param wanted selects the outcomes to write
  /// @return where the next one does; none when that was all
  WriteName writeFrom(WriteName first, int sizeMax, Predicate<Outcome> wanted, ByteWriter out) {
    // Fingerprints lie under negative numbers, and say nothing elsewhere.
    for (ClientOutcomes client : clients.tailMap(Math.max(1, first.client()), true).values()) {
      long from = client.id == first.client() ? first.sequence() : 0;
      int countMax = Math.max(1, (sizeMax - out.size()) / WRITTEN_SIZE);
      long next =
          client.write(
              out.varint(client.id),
              from,
              countMax,
              wanted,
              number -> fingerprint(client.id, number));
      if (next != 0 || out.size() >= sizeMax) {
        out.varint(0);
        return next == 0 ? new WriteName(client.id + 1, 0) : new WriteName(client.id, next);
      }
    }
    out.varint(0);
    return WriteName.NONE;
  }

  /// Takes over what a leaderless replica remembers of a caller.
  void adopt(
      CallerWrites caller,
      Function<CallerWrites.Write, InheritedOutcome> outcome,
      HybridTime expires) {
    ClientOutcomes known = new ClientOutcomes(caller.client());
    ClientOutcomes requests = new ClientOutcomes(RequestFingerprints.client(caller.client()));
    caller
        .writes()
        .forEach((number, write) -> adopt(known, requests, number, outcome.apply(write)));
    forgetBelow(merge(known, expires), caller.lowestKnown());
    merge(requests, expires);
  }

  /// Takes over what another partition knows.
  ///
  /// Several partitions may know more of a client than one has room for. Then the oldest are
  /// forgotten, and half of the room is left: to repeat such a write ends as unknown, and new ones
  /// go on.
  void adopt(ByteReader in, InheritedWrites.Rule rule) throws MalformedException {
    for (long id = in.varint(); id != 0; id = in.varint()) {
      HybridTime expires = new HybridTime(in.i64());
      long lowest = in.varint();
      int count = in.count(2);
      ClientOutcomes client = clientOrNull(id);
      ClientOutcomes adopted = new ClientOutcomes(id);
      ClientOutcomes requests = new ClientOutcomes(RequestFingerprints.client(id));
      long number = 0;
      for (int i = 0; i < count; i++) {
        number += in.varint();
        int fingerprint = in.i32();
        InheritedOutcome sent = new InheritedOutcome(Outcome.read(in), fingerprint);
        Outcome known = client == null ? null : client.find(number);
        InheritedOutcome next =
            rule.combine(
                known == null ? null : new InheritedOutcome(known, fingerprint(id, number)), sent);
        if (next != null && (client == null || number >= client.lowestUnfinished())) {
          adopt(adopted, requests, number, next);
        }
      }
      if (adopted.count() > 0 || lowest > (client == null ? 0 : client.lowestUnfinished())) {
        granted(OperationId.catalogMillis(id, expires));
        long kept = Math.max(lowest, merge(adopted, expires).lowestOfNewest(perClientMax / 2));
        forgetBelow(client(id), kept);
        if (RequestFingerprints.areKept(id)) {
          forgetBelow(merge(requests, expires), RequestFingerprints.number(kept));
        }
      }
    }
  }

  /// What was taken over of a write; null if that says nothing of it.
  public @Nullable Outcome adopted(WriteName name) {
    ClientOutcomes client = name.isOfCaller() ? clientOrNull(name.client()) : null;
    if (client == null) {
      return null;
    }
    return name.sequence() < client.lowestUnfinished()
        ? new Outcome.Unknown(Outcome.Cause.FORGOTTEN)
        : client.find(name.sequence());
  }

  /// Adds an outcome and its fingerprint to those that are taken over.
  private void adopt(
      ClientOutcomes adoptedOutcomes, ClientOutcomes requests, long number, InheritedOutcome next) {
    adoptedOutcomes.put(number, next.outcome(), _ -> {});
    long group = RequestFingerprints.number(number);
    Outcome adopted = requests.find(group);
    ClientOutcomes known = clients.get(requests.id);
    Outcome before = adopted == null && known != null ? known.find(group) : adopted;
    requests.put(group, RequestFingerprints.with(before, number, next.fingerprint()), _ -> {});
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
  }

  /// The time of the entry that is about to be applied. The first of every minute lets clients
  /// expire: a point that is the same on every replica.
  public void timeIs(HybridTime now) {
    long period = ClientOutcomes.EXPIRY_MILLIS.get();
    boolean isNextPeriod = now.millis() / period != logMillis / period;
    logMillis = now.millis();
    if (isNextPeriod) {
      expire(now);
    }
  }

  /// The time of the last entry that was applied.
  public void timeWas(HybridTime last) {
    logMillis = last.millis();
  }

  /// Forgets the clients whose ids have expired at a log's time.
  public void expire(HybridTime now) {
    Iterator<ClientOutcomes> all = clients.values().iterator();
    while (all.hasNext()) {
      ClientOutcomes client = all.next();
      if (client.id != NOBODY && isExpired(client.expires(), now, grantedMillis)) {
        changed(client);
        client.eachOlder(number -> changedOlder(client, number));
        all.remove();
        lastUsed = null;
      }
    }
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
    return clients.tailMap(NOBODY, false).size();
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
  }

  private void save(Store.Batch batch, Chunk chunk, @Nullable Bytes record) {
    Bytes key = StoreKeys.outcomes(prefix, chunk.client(), chunk.number());
    if (record == null) {
      batch.delete(key);
    } else {
      batch.put(key, record);
    }
  }

  /// Where all records lie.
  public Store.Range range() {
    Bytes clientsEnd = new ByteWriter(24).raw(prefix).u8(0xff).take();
    return new Store.Range(prefix, clientsEnd, Integer.MAX_VALUE, 1 << 20);
  }

  /// Forgets everything in memory, before [#load].
  public void clear() {
    clients.clear();
    grantedMillis = 0;
    lastUsed = null;
    changed = null;
    changedOlder = Set.of();
  }

  /// Takes records read from the store.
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
    ClientOutcomes nobody = clients.get(NOBODY);
    grantedMillis = nobody == null ? 0 : nobody.expires().millis();
  }
}
