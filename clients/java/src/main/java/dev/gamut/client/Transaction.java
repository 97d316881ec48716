package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Filter;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.Value;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.wire.ExtendedWrite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A set of reads and writes that take effect atomically. See [Gamut#transaction].
///
/// Not thread-safe. Use it only on the thread that runs the transaction, and only until the
/// transaction function returns.
///
/// Reads see the transaction's own writes. Read several keys with [TransactionTable#getAll] to
/// shorten the window for conflicts. The transaction belongs to the sessions of its table handles.
/// Within one client, retries that need the same keys run one at a time.
///
/// **Commit.** A transaction within one partition takes one round trip between nodes, one disk sync
/// and one log entry. Across n partitions, two-phase commit takes three round trips, two sequential
/// syncs and 2n - 1 log entries. The partition of the first written key coordinates the commit; if
/// the tables differ in replica count, it is chosen from those with the most replicas. The other
/// partitions lock their keys for about two round trips. Reads of those keys wait, except at level
/// `eventual`, which like a change feed can see the writes up to 5 ms late.
///
/// **Failures.** An application that exits before the commit has written nothing, and one that
/// exits during the commit does not prevent the decision. If a partition fails before it has
/// prepared, the coordinator waits about three seconds for a new leader and then aborts. A
/// committed transaction completes in the remaining tables even if one of its tables is dropped.
public final class Transaction {
  private static final Condition ALWAYS = new Condition.Always();
  private static final Codec<Value> VALUES = Codec.of(value -> value, value -> value);

  private final Gamut gamut;
  private final long endNanos;
  private final Map<ItemKey, Touched> items = new HashMap<>();
  private final Set<String> tables = new HashSet<>();
  private final Set<SessionView> sessions = new LinkedHashSet<>();
  private int writeCount;
  private boolean isEnded;
  private @Nullable GamutException retryCause;
  private @Nullable WriteFailure conflict;

  private record ItemKey(String table, Key key) {}

  /// The reads and buffered writes of this transaction for one key.
  private static final class Touched {
    /// The condition that validates the read at commit; `ALWAYS` if the key was not read.
    Condition read = ALWAYS;

    Item.@Nullable Sibling found;
    Call.@Nullable SingleWrite write;

    /// The condition of the first write to the key.
    Condition condition = ALWAYS;

    /// The filter that the stored item must match, which the first write of the key specified.
    @Nullable Filter fields;

    /// The position of the key in the order of writes.
    int writeOrder = Integer.MAX_VALUE;

    void recordRead(ReadResult result) {
      found = result.siblings().isEmpty() ? null : result.siblings().getFirst();
      read = found == null ? new Condition.Absent() : new Condition.VersionIs(found.version());
    }
  }

  Transaction(Gamut gamut, long endNanos) {
    this.gamut = gamut;
    this.endNanos = endNanos;
  }

  /// Returns a view of the table for reading and writing raw values in this transaction.
  ///
  /// @throws GamutException.BadRequestException if the table does not support transactions
  public TransactionTable<Value> in(Table table) {
    return in(table, VALUES);
  }

  /// Returns a view of the table for reading and writing objects in this transaction.
  ///
  /// @throws GamutException.BadRequestException if the table does not support transactions
  public <T> TransactionTable<T> in(Documents<T> documents) {
    requireGiven(documents, "documents");
    return in(documents.table(), documents.codec());
  }

  private <T> TransactionTable<T> in(Table table, Codec<T> codec) {
    requireGiven(table, "table");
    requireActive();
    if (tables.add(table.name()) && TransactionTables.fault(table.known().spec()) != null) {
      // The table may have been converted since this client last saw it.
      String fault = TransactionTables.fault(table.spec());
      if (fault != null) {
        throw new GamutException.BadRequestException("not applied: " + fault);
      }
    }
    SessionView session = table.async().session();
    if (session != null) {
      sessions.add(session);
    }
    return new TransactionTable<>(this, table, codec);
  }

  /// Marks this attempt of the transaction as finished, whether or not it committed, so that any
  /// further use is rejected.
  void end() {
    isEnded = true;
  }

  private void requireActive() {
    if (isEnded) {
      throw new IllegalStateException(
          "the transaction has ended; do not use it or its tables outside the"
              + " transaction function");
    }
  }

  private Touched touch(Table table, Key key) {
    requireActive();
    return items.computeIfAbsent(new ItemKey(table.name(), key), unused -> new Touched());
  }

  /// Returns the state of a key that is about to be written.
  private Touched write(Table table, Key key, Condition condition) {
    Touched item = touch(table, key);
    if (item.write == null) {
      item.writeOrder = writeCount++;
      item.condition = condition;
    }
    return item;
  }

  /// Returns the state of a key whose value is about to be replaced. A buffered document change is
  /// evaluated first, so that its failure is still reported.
  private Touched replace(Table table, Key key, Condition condition) {
    Touched item = write(table, key, condition);
    if (item.write != null && item.write.documentChange() != null) {
      Optional<Value> unused = get(table, key);
    }
    return item;
  }

  Optional<Value> get(Table table, Key key) {
    Touched item = touch(table, key);
    Call.SingleWrite write = item.write;
    if (write == null) {
      return Optional.ofNullable(read(table, key, item)).map(Item.Sibling::value);
    }
    DocumentChange change = write.documentChange();
    // A change is still applied on the server, because only the server knows the remaining TTL.
    return change == null
        ? Optional.ofNullable(write.newValue())
        : Optional.of(changed(table, key, change, read(table, key, item)));
  }

  private Item.@Nullable Sibling read(Table table, Key key, Touched item) {
    if (item.read.equals(ALWAYS)) {
      ReadOptions options = ReadOptions.DEFAULT.at(Level.linearizable()).within(remainingTime());
      item.recordRead(table.get(key, options));
    }
    return item.found;
  }

  /// Reads several keys, fetching those that have not been read yet in one batch.
  List<Optional<Value>> getAll(Table table, List<Key> keys) {
    List<Key> unread =
        keys.stream().distinct().filter(key -> touch(table, key).read.equals(ALWAYS)).toList();
    if (!unread.isEmpty()) {
      ReadOptions options = ReadOptions.DEFAULT.at(Level.linearizable()).within(remainingTime());
      List<PerItem<ReadResult>> found = table.getAll(unread, options);
      for (int i = 0; i < unread.size(); i++) {
        touch(table, unread.get(i)).recordRead(found.get(i).get());
      }
    }
    return keys.stream().map(key -> get(table, key)).toList();
  }

  void put(Table table, Key key, Value value, Condition condition) {
    Touched item = replace(table, key, condition);
    boolean hasWrittenValue =
        item.write != null
            && (item.write.newValue() != null || item.write.documentChange() != null);
    if (condition instanceof Condition.Absent && hasWrittenValue) {
      throw refused(
          table.name(), key, "the transaction has already written this key", FailureReason.EXISTS);
    }
    item.write = new Call.Put(table.name(), key, value, item.condition, terms());
  }

  /// Makes the next write of a key conditional on a filter. If the transaction has already written
  /// the key, the filter is evaluated immediately, against that write.
  void requireFields(Table table, Key key, Filter fields) {
    Touched item = touch(table, key);
    if (item.write == null) {
      item.fields = fields;
    } else if (get(table, key).filter(fields::matches).isEmpty()) {
      throw refused(table.name(), key, ExtendedWrite.UNMET);
    }
  }

  void delete(Table table, Key key) {
    Touched item = replace(table, key, ALWAYS);
    item.write = new Call.Delete(table.name(), key, item.condition, terms());
  }

  void change(Table table, Key key, DocumentChange change) {
    Touched item = write(table, key, ALWAYS);
    Call.SingleWrite before = item.write;
    DocumentChange earlier = before == null ? null : before.documentChange();
    if (before == null || earlier != null) {
      DocumentChange all = earlier == null ? change : joined(earlier, change);
      item.write = new Call.Update(table.name(), key, all, ALWAYS, terms());
      return;
    }
    // The buffered write determines the document, so the change is applied here.
    Value buffered = before.newValue();
    Value document =
        changed(
            table, key, change, buffered == null ? null : new Item.Sibling(Version.NONE, buffered));
    Value value = change.ttlMillis() == Value.FOREVER ? document.withTtl(Value.FOREVER) : document;
    item.write = new Call.Put(table.name(), key, value, item.condition, terms());
  }

  private static DocumentChange joined(DocumentChange first, DocumentChange second) {
    List<DocumentChange.Step> steps = new ArrayList<>(first.steps());
    steps.addAll(second.steps());
    long ttl = second.ttlMillis() == 0 ? first.ttlMillis() : second.ttlMillis();
    return new DocumentChange(steps, first.initial(), ttl);
  }

  private static Value changed(
      Table table, Key key, DocumentChange change, Item.@Nullable Sibling current) {
    long atMillis = current == null ? 0 : current.version().time().millis();
    return switch (change.apply(current, atMillis, Limits.VALUE_SIZE_MAX)) {
      case DocumentChange.Changed(Value document, var unused) -> document;
      case DocumentChange.Impossible(String why) -> throw refused(table.name(), key, why);
    };
  }

  private static GamutException refused(String table, Key key, String why) {
    return refused(table, key, why, WriteFailure.reason(why));
  }

  private static GamutException refused(String table, Key key, String why, FailureReason reason) {
    return new GamutException.TransactionRefusedException(
        Text.format("'%s' of table %s: %s", key, table, why), new WriteFailure(reason, table, key));
  }

  private static GamutException refused(Call.Transact transact, Outcome.Aborted aborted) {
    return new GamutException.TransactionRefusedException(
        transact.why(aborted), WriteFailure.of(transact, aborted));
  }

  /// Checks whether the values that this transaction has read are consistent, by committing it
  /// without its writes. Returns false only if they are found to be inconsistent. After an abort,
  /// they are validated as of that abort.
  boolean wasConsistent() {
    items.values().forEach(item -> item.write = null);
    try {
      return commit() || retryCause != null;
    } catch (GamutException unused) {
      return true;
    }
  }

  /// Returns the keys that were read or written so far.
  Set<?> keys() {
    return Set.copyOf(items.keySet());
  }

  boolean writes() {
    return writeCount > 0;
  }

  /// Returns the failure that requires a retry, or null if the cause was a conflict.
  @Nullable GamutException retryCause() {
    return retryCause;
  }

  /// Describes the items on which the commit conflicted with other writes, as far as they are
  /// known.
  String conflictingItems() {
    WriteFailure last = conflict;
    return last == null || last.key() == null
        ? "the same items"
        : Text.format("'%s' of table %s", last.key(), last.table());
  }

  /// Commits the transaction.
  ///
  /// @return false if it should be retried, after a conflict or because a partition is unavailable
  boolean commit() {
    boolean isRefused = isEnded;
    isEnded = true;
    List<Call.Part> parts = new ArrayList<>();
    items.entrySet().stream()
        .filter(each -> each.getValue().write != null || !each.getValue().read.equals(ALWAYS))
        .sorted(Comparator.comparingInt(each -> each.getValue().writeOrder))
        .forEach(each -> parts.add(part(each.getKey(), each.getValue())));
    boolean isWritten = parts.stream().anyMatch(part -> part.write() != null);
    if (parts.isEmpty() || (parts.size() == 1 && !isWritten && !isRefused)) {
      return true;
    }
    WriteTerms terms = terms();
    Call.Transact transact =
        new Call.Transact(
            parts, sessions.stream().reduce(SessionPair::new).map(terms::in).orElse(terms));
    Reply reply = gamut.call(transact);
    if (!(reply instanceof Reply.Written(Outcome outcome, var unused))) {
      retryCause = ClientReplyConverter.failure(reply);
      if (retryCause instanceof GamutException.UnavailableException) {
        return false;
      }
      throw retryCause;
    }
    return switch (outcome) {
      case Outcome.Applied unused2 -> true;
      case Outcome.Aborted aborted when aborted.isCollision() -> {
        conflict = WriteFailure.of(transact, aborted);
        yield false;
      }
      // A read-only transaction can be retried whatever its outcome was.
      case Outcome.Unknown unused2 when !isWritten -> false;
      case Outcome.Aborted aborted -> throw refused(transact, aborted);
      case Outcome.Rejected unused2 -> throw ClientReplyConverter.failure(reply);
      case Outcome.Changed unused2 -> throw ClientReplyConverter.failure(reply);
      case Outcome.Impossible unused2 -> throw ClientReplyConverter.failure(reply);
      case Outcome.Unknown unused2 -> throw ClientReplyConverter.failure(reply);
    };
  }

  private static Call.Part part(ItemKey key, Touched item) {
    Call.ItemWrite write =
        item.write == null ? null : item.write.withTerms(item.write.terms().ifFields(item.fields));
    return new Call.Part(key.table(), key.key(), item.read, write);
  }

  private WriteTerms terms() {
    return WriteTerms.within(remainingTime().toNanos());
  }

  /// Returns the timeout for the transaction's next call: its remaining time, but at most the limit
  /// for a single call.
  private Duration remainingTime() {
    long longest = gamut.longestDeadline().toNanos();
    return Duration.ofNanos(Math.clamp(endNanos - gamut.scheduler().nanoTime(), 1, longest));
  }

  /// Records a transaction in two sessions, because it has used tables of both.
  record SessionPair(SessionView session, SessionView other) implements DelegatingSessionView {
    @Override
    public void enter(long instance) {
      session.enter(instance);
      other.enter(instance);
    }

    @Override
    public void sawTable(dev.gamut.model.Table table) {
      session.sawTable(table);
      other.sawTable(table);
    }

    @Override
    public CausalPast causalPast() {
      return session.causalPast().and(other.causalPast());
    }

    @Override
    public void updateCausalPast(CausalPast removed, CausalPast added) {
      session.updateCausalPast(removed, added);
      other.updateCausalPast(removed, added);
    }

    @Override
    public Frontier gaps() {
      return session.gaps().meet(other.gaps());
    }

    @Override
    public void saw(Receipt receipt) {
      session.saw(receipt);
      other.saw(receipt);
    }

    @Override
    public void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins) {
      session.sawTransaction(home, decided, origins);
      other.sawTransaction(home, decided, origins);
    }
  }
}
