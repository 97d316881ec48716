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
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.RangeRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A set of reads and writes that take effect atomically. See [Gamut#transaction].
///
/// Not thread-safe. Use it only on the thread that runs the transaction, and only until the
/// transaction function returns.
///
/// Reads see the transaction's own writes. Read several keys with [TransactionTable#getAll] to
/// shorten the window for conflicts. The transaction belongs to the sessions of its table handles.
/// Within one client, retries that need the same keys or ranges run one at a time.
///
/// **Ranges.** The commit validates each result of a scan or query like any other read, and checks
/// that no other item matches. See [TransactionScan].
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
  private final Set<ValidatedRange> ranges = new LinkedHashSet<>();
  private int writeCount;
  private boolean isEnded;
  private @Nullable GamutException retryCause;
  private @Nullable WriteFailure conflict;

  /// The exception with which a read reported that it contradicts an earlier one. If it is not
  /// null, this attempt cannot commit.
  private @Nullable GamutException contradiction;

  private record ItemKey(String table, Key key) {}

  /// The reads and buffered writes of this transaction for one key.
  private static final class Touched {
    /// The condition that validates the read at commit; `ALWAYS` if the key was not read.
    Condition read = ALWAYS;

    /// Whether `found` is the item, or null because it does not exist. A count or projection
    /// validates an item without loading it.
    boolean isLoaded;

    Item.@Nullable Sibling found;
    Call.@Nullable SingleWrite write;

    /// The condition of the first write to the key.
    Condition condition = ALWAYS;

    /// The filter that the stored item must match, which the first write of the key specified.
    @Nullable Filter fields;

    /// The position of the key in the order of writes.
    int writeOrder = Integer.MAX_VALUE;

    /// Returns whether the commit has a part for the key.
    boolean isUsed() {
      return write != null || !read.equals(ALWAYS);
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
    if (!item.isLoaded) {
      recordRead(table, key, ownCall(table, () -> table.get(key, readOptions())).siblings(), true);
    }
    return item.found;
  }

  /// Makes a call that belongs to this transaction, and therefore does not bypass it.
  private static <T> T ownCall(Table table, Supplier<T> call) {
    return table.gamut().bypass.exempt(call);
  }

  private ReadOptions readOptions() {
    return ReadOptions.DEFAULT.at(Level.linearizable()).within(remainingTime());
  }

  /// Records the state in which a key was read, unless that contradicts an earlier read.
  ///
  /// @param isWhole whether the item has its whole value
  private void recordRead(Table table, Key key, List<Item.Sibling> siblings, boolean isWhole) {
    Touched item = touch(table, key);
    Item.Sibling found = siblings.isEmpty() ? null : siblings.getFirst();
    Condition read =
        found == null ? new Condition.Absent() : new Condition.VersionIs(found.version());
    boolean isContradictory =
        item.read.equals(ALWAYS)
            ? found != null && isWhole && isPhantom(table, key, found.value())
            : !item.read.equals(read);
    if (isContradictory) {
      throw contradiction(table, key);
    }
    item.read = read;
    if (isWhole) {
      item.found = found;
      item.isLoaded = true;
    }
  }

  /// Ends this attempt because a key has changed, and returns the exception to throw.
  private GamutException contradiction(Table table, Key key) {
    if (contradiction == null) {
      conflict = new WriteFailure(FailureReason.CONFLICT, table.name(), key);
      contradiction =
          new GamutException.TransactionConflictException(
              "not applied: " + conflictingItems() + " was modified during the transaction");
    }
    return contradiction;
  }

  private boolean isPhantom(Table table, Key key, Value value) {
    for (ValidatedRange range : ranges) {
      if (range.table().equals(table.name()) && range.hasMissed(key, value)) {
        return true;
      }
    }
    return false;
  }

  /// Reads several keys, fetching those that have not been read yet in one batch.
  List<Optional<Value>> getAll(Table table, List<Key> keys) {
    fetch(table, keys.stream().distinct().filter(key -> !touch(table, key).isLoaded).toList());
    return keys.stream().map(key -> get(table, key)).toList();
  }

  private void fetch(Table table, List<Key> keys) {
    if (keys.isEmpty()) {
      return;
    }
    List<PerItem<ReadResult>> found = ownCall(table, () -> table.getAll(keys, readOptions()));
    for (int i = 0; i < keys.size(); i++) {
      recordRead(table, keys.get(i), found.get(i).get().siblings(), true);
    }
  }

  /// Runs a scan or query, and records it and its results for validation.
  List<Reply.Row> read(TransactionRangeRead request) {
    requireActive();
    Table table = request.read().table();
    TransactionRangeRead.Result result = ownCall(table, () -> request.run(this::readOptions));
    ValidatedRange range = result.range();
    Set<Key> returned = new HashSet<>(range.results());
    requireCapacity(range, returned);
    for (Reply.Row row : result.rows()) {
      recordRead(table, row.key(), row.item().siblings(), request.returnsValues());
    }
    requireUnaffected(table, range, returned);
    // An item that was read earlier and is missing from the results has changed, or lies beyond
    // their limit. Reading it again distinguishes these cases.
    fetch(
        table,
        keysIn(
            range,
            (key, item) ->
                item.found != null
                    && !returned.contains(key)
                    && !range.isBeyondLimit(key)
                    && range.matches(key, item.found.value())));
    ranges.add(range);
    return result.rows();
  }

  /// Returns those keys of this transaction that can lie in a range and pass a test, in key order.
  private List<Key> keysIn(ValidatedRange range, BiPredicate<Key, Touched> test) {
    return items.entrySet().stream()
        .filter(each -> each.getKey().table().equals(range.table()))
        .filter(each -> range.admits(each.getKey().key()))
        .filter(each -> test.test(each.getKey().key(), each.getValue()))
        .map(each -> each.getKey().key())
        .sorted(Comparator.comparing(Key::partitionKey).thenComparing(Key::sortKey))
        .toList();
  }

  /// Rejects a range that would make this transaction too large to validate.
  private void requireCapacity(ValidatedRange range, Set<Key> returned) {
    long keyCount =
        items.values().stream().filter(Touched::isUsed).count()
            + returned.size()
            - keysIn(range, (key, item) -> item.isUsed() && returned.contains(key)).size();
    if (keyCount > Limits.TRANSACTION_KEY_COUNT_MAX) {
      throw new GamutException.LimitException(
          Text.format(
              "not applied: with the results of %s, the transaction has %d keys, and the limit is"
                  + " %d",
              range.describe(), keyCount, Limits.TRANSACTION_KEY_COUNT_MAX));
    }
    if (ranges.size() >= RangeRead.COUNT_MAX && !ranges.contains(range)) {
      throw new GamutException.LimitException(
          "not applied: a transaction can read at most " + RangeRead.COUNT_MAX + " ranges");
    }
  }

  /// Rejects a range whose results would differ if the buffered writes were applied: they modify a
  /// result, or their new value matches. The document of a buffered change is read to determine
  /// that.
  private void requireUnaffected(Table table, ValidatedRange range, Set<Key> returned) {
    for (Key key : keysIn(range, (unused, item) -> item.write != null)) {
      if (returned.contains(key) || insertsInto(table, range, key)) {
        throw new GamutException.BadRequestException(
            Text.format(
                "not applied: the transaction's earlier write of '%s' affects %s, which cannot"
                    + " include uncommitted writes; read the range before you write to it",
                key, range.describe()));
      }
    }
  }

  /// Returns whether the buffered write of a key would add it to the results of a range.
  private boolean insertsInto(Table table, ValidatedRange range, Key key) {
    Value value = range.isBeyondLimit(key) ? null : get(table, key).orElse(null);
    return value != null
        && range.matches(key, value)
        && !range.isBeyondLimit(
            value, last -> Objects.requireNonNull(read(table, last, touch(table, last))).value());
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
    WriteFailure failure = WriteFailure.of(transact, aborted);
    if (failure.table() != null && failure.key() == null) {
      // A range cannot be validated, which is not the failure of a condition.
      String message = "not applied: " + transact.why(aborted);
      return failure.reason() == FailureReason.SIZE
          ? new GamutException.LimitException(message)
          : new GamutException.BadRequestException(message);
    }
    DuplicateValue duplicate = DuplicateValue.parse(aborted.why());
    return duplicate == null
        ? new GamutException.TransactionRefusedException(transact.why(aborted), failure)
        : new GamutException.DuplicateValueException(transact.why(aborted), failure, duplicate);
  }

  /// Returns whether an exception is the one with which a read ended this attempt.
  @SuppressWarnings("ReferenceEquality")
  boolean isOwnConflict(Throwable thrown) {
    return thrown == contradiction;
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

  /// Returns the keys and ranges that were read or written so far.
  TransactionFootprint footprint() {
    List<Call.SingleWrite> writes = new ArrayList<>(writeCount);
    for (Touched item : items.values()) {
      if (item.write != null) {
        writes.add(item.write);
      }
    }
    return new TransactionFootprint(Set.copyOf(items.keySet()), writes, List.copyOf(ranges));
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
    if (last == null || last.table() == null) {
      return "the same items";
    }
    return last.key() == null
        ? "a range of table " + last.table()
        : Text.format("'%s' of table %s", last.key(), last.table());
  }

  /// Commits the transaction.
  ///
  /// @return false if it should be retried, after a conflict or because a partition is unavailable
  boolean commit() {
    boolean isRefused = isEnded;
    isEnded = true;
    if (contradiction != null) {
      return false;
    }
    List<Call.Part> parts = parts();
    boolean isWritten = parts.stream().anyMatch(part -> part.write() != null);
    // The read of one key is atomic, but that of a range is not, even if it is empty.
    if (parts.isEmpty() || (parts.size() == 1 && ranges.isEmpty() && !isWritten && !isRefused)) {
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

  /// Returns the parts of the commit: the writes in their order, the other keys, and the ranges.
  private List<Call.Part> parts() {
    List<Call.Part> parts = new ArrayList<>();
    items.entrySet().stream()
        .filter(each -> each.getValue().isUsed())
        .sorted(Comparator.comparingInt(each -> each.getValue().writeOrder))
        .forEach(each -> parts.add(part(each.getKey(), each.getValue())));
    if (ranges.isEmpty()) {
      return parts;
    }
    Map<ItemKey, Integer> positions = new HashMap<>();
    for (Call.Part part : parts) {
      positions.put(new ItemKey(part.table(), part.key()), positions.size());
    }
    for (ValidatedRange range : ranges) {
      parts.add(
          range.part(
              key -> Objects.requireNonNull(positions.get(new ItemKey(range.table(), key)))));
    }
    return parts;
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
