package dev.gamut.client;

import dev.gamut.base.Frontier;
import dev.gamut.base.Version;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.model.internal.OperationIdDots;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A change to one item, delivered by a change feed. See [Table#changes]. Immutable and
/// thread-safe.
///
/// If a key of a leaderless or multi-leader table has siblings (concurrent values), [#value],
/// [#text] and [#as] throw an [IllegalStateException], because choosing one value would lose the
/// others. Use [#siblings] instead.
public final class ChangeEvent {
  private final TableChange change;
  private final @Nullable HeldLock lock;

  ChangeEvent(TableChange change) {
    this(change, null);
  }

  private ChangeEvent(TableChange change, @Nullable HeldLock lock) {
    this.change = change;
    this.lock = lock;
  }

  /// The same for the handler of a consumer, which has this lock.
  ChangeEvent under(HeldLock held) {
    return new ChangeEvent(change, held);
  }

  /// Returns the partition lock under which a [ChangeConsumer] handles this change. If a handler is
  /// paused for a long time, another consumer may take over the partition. Use
  /// [WriteOptions#fencedBy(HeldLock)] to have the paused handler's writes rejected in that case.
  ///
  /// @throws IllegalStateException if the change was not delivered by a [ChangeConsumer]
  public HeldLock lock() {
    if (lock == null) {
      throw new IllegalStateException(
          "this change has no lock because it was not delivered by a ChangeConsumer");
    }
    return lock;
  }

  /// Returns the item's key, consisting of its partition key and sort key.
  public Key key() {
    return change.key();
  }

  /// Returns the partition key, decoded as UTF-8.
  public String keyText() {
    return key().partitionKey().toUtf8();
  }

  /// Returns the sort key, decoded as UTF-8, or an empty string if the item has none.
  public String sortKeyText() {
    return key().sortKey().toUtf8();
  }

  /// Returns the value after the change, or empty if the item was deleted or expired.
  public Optional<Value> value() {
    return value(change.after());
  }

  /// Returns the value after the change as a string (JSON for a document), or empty if the item was
  /// deleted or expired.
  public Optional<String> text() {
    return value().map(Value::asText);
  }

  /// Returns the value after the change, decoded from JSON, or empty if the item was deleted or
  /// expired. See [Codec#json].
  public <T> Optional<T> as(Class<T> type) {
    return value().map(Codec.json(type)::decode);
  }

  /// Returns whether the feed did not store the old value, because the table had `--change-values
  /// new` at the time. It is then unknown whether the item existed. An expiration always has its
  /// old value.
  public boolean isBeforeOmitted() {
    return change.isBeforeOmitted();
  }

  /// Returns the value before the change, or empty if the item did not exist. If the key had
  /// siblings, this is the latest one; see [#siblingsBefore], which also describes a size limit.
  ///
  /// @throws IllegalStateException if [#isBeforeOmitted]
  public Optional<Value> before() {
    Item before = storedBefore();
    return value(before == null ? null : before.latest());
  }

  private @Nullable Item storedBefore() {
    if (isBeforeOmitted()) {
      throw new IllegalStateException(
          "the change feed did not store the old value: check isBeforeOmitted() first, or alter"
              + " the table to --change-values old-and-new for later changes");
    }
    return change.before();
  }

  private static Optional<Value> value(@Nullable Item item) {
    if (item != null && item.siblings().size() > 1) {
      throw new ConcurrentValuesException(item.siblings().size());
    }
    return new ReadResult(item, null).value();
  }

  /// Fails each time that the same change is handled.
  static final class ConcurrentValuesException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private ConcurrentValuesException(int count) {
      super("the key has " + count + " concurrent values; read them with siblings()");
    }

    /// Whether a handler failed because of it.
    static boolean isCauseOf(Throwable failure) {
      for (Throwable each = failure; each != null; each = each.getCause()) {
        if (each instanceof ConcurrentValuesException) {
          return true;
        }
      }
      return false;
    }
  }

  /// Returns all values of the key after the change: usually one, and none if the item was deleted
  /// or expired.
  public List<Item.Sibling> siblings() {
    return new ReadResult(change.after(), null).siblings();
  }

  /// Returns the values of the key before the change. If the old and new siblings together reach
  /// about 4 MiB, returns only the latest old value, or none if that is still too large.
  ///
  /// @throws IllegalStateException if [#isBeforeOmitted]
  public List<Item.Sibling> siblingsBefore() {
    return new ReadResult(storedBefore(), null).siblings();
  }

  /// Returns the item's expiration time, or empty if it never expires or no longer exists.
  public Optional<Instant> expires() {
    Item after = change.after();
    return after == null || after.deadlineMillis() == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(after.deadlineMillis()));
  }

  /// Returns the causal context of this change. A write that passes it to [WriteOptions#seen]
  /// replaces all [#siblings].
  public Context context() {
    Item after = change.after();
    return after == null
        ? Context.NOTHING
        : Context.of(after.fill(OperationIdDots.of(after, Frontier.EMPTY)));
  }

  /// Returns the version of the write or deletion, or of the latest value if there are siblings. It
  /// is unique among the changes of a key, except in leaderless and multi-leader tables.
  public Version version() {
    return change.version();
  }

  /// Returns the time of the change.
  public Instant time() {
    return Instant.ofEpochMilli(change.time().millis());
  }

  /// Returns whether the item was removed because its time to live (TTL) elapsed.
  public boolean isExpiry() {
    Item before = change.before();
    return change.after() == null
        && before != null
        && before.deadlineMillis() <= change.time().millis();
  }

  /// Up to where was read before the page that it came with.
  ChangePosition readBefore() {
    return change.read();
  }

  /// Returns the position from which to resume after this change. It is valid in any client and on
  /// any node.
  public ChangePosition position() {
    return change.position();
  }

  @Override
  public String toString() {
    return key()
        + " = "
        + (siblings().isEmpty()
            ? "(gone)"
            : siblings().stream()
                .map(sibling -> sibling.value().asText())
                .collect(Collectors.joining(" | ")));
  }
}
