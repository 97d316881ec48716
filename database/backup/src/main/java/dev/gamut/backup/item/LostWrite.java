package dev.gamut.backup.item;

import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.LossReports;
import dev.gamut.model.LostValue.Absence;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.RequestIntent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A write that a table lost, and what comes of doing it again: nothing is put over what was
/// written since, unless the caller wants that, and nothing is done twice.
///
/// @param ledger where it is listed
/// @param areDeletesKnown false if a delete of the key may have gone unrecorded
public record LostWrite(Ledger ledger, Reply.Conflict loss, boolean areDeletesKnown) {
  private static final long SKEW_MILLIS = 3_000;

  /// Returns a lost write of a table or of one of its predecessors. A loss report records deletes
  /// only until its table is replaced by a migration. Listing a single key adds the later ones.
  public static LostWrite of(Ledger ledger, Reply.Conflict loss, Table table) {
    if (ledger == Ledger.CONFLICTS) {
      return new LostWrite(ledger, loss, Absence.of(loss.lost()) != Absence.UNKNOWN);
    }
    long origin = loss.lost().dot().origin();
    TableState state = TableState.of(table);
    boolean isOfReplacedTable =
        state.isReplaced()
            || (state.hasPredecessor()
                && table.partitions().stream().noneMatch(each -> each.origin() == origin));
    return new LostWrite(
        ledger,
        loss,
        !isOfReplacedTable || Absence.of(loss.lost()) == Absence.UNCHANGED_IN_SUCCESSORS);
  }

  /// Returns the terms of the read before a restore: the strategy's default level, even if the
  /// table has a weaker default or is degraded. In a session, the receipt reports a tombstone.
  public static ReadTerms readTerms(TableSpec table, long timeoutNanos) {
    return table.strategy().ordersWrites() || table.quorums().conditionalOnly()
        ? ReadTerms.allAcknowledged(timeoutNanos)
        : new ReadTerms(
                Level.OF_TABLE,
                true,
                table.quorums().read(),
                timeoutNanos,
                new SessionMarks(SessionToken.EMPTY))
            .withIntent(RequestIntent.INTERNAL);
  }

  /// Returns whether an absent key was deleted after the loss, not by the write that won.
  private boolean wasDeletedSince() {
    return loss.wasDeletedSince() || Absence.of(loss.lost()) == Absence.LATER_WRITE;
  }

  /// Returns whether a wrong clock gave the winner its timestamp. Later writes can then have
  /// earlier ones, after the key was deleted or the table was migrated.
  private static boolean hasFutureWinner(Reply.Conflict loss) {
    return loss.winner().time().millis() - loss.foundMillis() > SKEW_MILLIS;
  }

  /// Returns whether a later write has removed the winner, and revealed a value that add-wins hid.
  private boolean isRevealed(@Nullable Item found) {
    return ledger == Ledger.CONFLICTS
        && found != null
        && wasDeletedSince()
        && found.context().covers(loss.winner().dot())
        && found.latest().single().version().compareTo(loss.winner()) < 0;
  }

  /// Decides a restore from a read with [#readTerms]. The replica that recorded a conflict may lack
  /// a later delete, whose tombstone then still exists. If the key is absent, the loss must
  /// therefore have been listed after this read.
  public Restoration restorationAfter(Reply.Read read, boolean isOverwriting, long nowMillis) {
    Restoration restoration = restoration(read.item(), isOverwriting, nowMillis);
    Receipt receipt = read.receipt();
    boolean hasLaterTombstone =
        read.item() == null && receipt != null && receipt.version().compareTo(loss.winner()) > 0;
    return restoration instanceof Restoration.Write
            && !isOverwriting
            && (hasLaterTombstone || isRevealed(read.item()))
        ? new Restoration.DeletedSince()
        : restoration;
  }

  /// Returns this write for a caller who knows that its key was not deleted since.
  public LostWrite assumingNotDeleted() {
    return new LostWrite(ledger, loss, true);
  }

  /// Where lost writes are listed.
  public enum Ledger {
    /// Of single-leader tables, in failovers.
    LOSSES,

    /// To concurrent writes.
    CONFLICTS;

    /// Returns the table and its predecessors that have such a ledger, newest first. A request for
    /// the ledger of the first one covers them all.
    public List<Table> sources(Catalog catalog, Table table) {
      return this == LOSSES
          ? LossReports.ofFailovers(catalog, table)
          : LossReports.ofConflicts(catalog, table);
    }

    /// Whether a key was written again since it lost a write.
    private boolean isWrittenSince(Item.Sibling current, Reply.Conflict loss) {
      return switch (this) {
        case LOSSES -> isLater(current, loss.lost());
        case CONFLICTS ->
            current.version().compareTo(loss.winner()) > 0
                || (hasFutureWinner(loss) && !current.dot().equals(loss.winner().dot()));
      };
    }
  }

  /// What comes of doing a lost write again.
  public sealed interface Restoration {
    /// Nothing is to be done: the key is as the lost write left it.
    record Needless() implements Restoration {}

    /// @param current what is there now
    record WrittenSince(Version current) implements Restoration {}

    record DeletedSince() implements Restoration {}

    /// The key is absent, and a delete may have gone unrecorded.
    record PossiblyDeleted() implements Restoration {}

    /// The lost value would be gone by now.
    record Expired(long deadlineMillis) implements Restoration {}

    /// It is to be written.
    ///
    /// @param value a tombstone where a delete was lost
    /// @param found what the key held; null for nothing
    record Write(Key key, Value value, @Nullable Item found) implements Restoration {
      /// @param table as it is now, which may be another strategy than the one that lost the write
      public Call call(TableSpec table, WriteTerms terms) {
        return value.isTombstone()
            ? new Call.Delete(table.name(), key, unchanged(table), terms)
            : new Call.Put(table.name(), key, value, unchanged(table), terms);
      }

      /// That nobody has written since the read, as far as the table can tell. Without ordered
      /// writes a concurrent one is resolved by the table's conflict policy.
      private Condition unchanged(TableSpec table) {
        if (table.strategy().hasQuorums() && !table.quorums().conditionalOnly()) {
          return new Condition.Seen(found == null ? Context.NOTHING : Context.of(found));
        }
        return found == null
            ? new Condition.Absent()
            : new Condition.VersionIs(found.latest().single().version());
      }
    }
  }

  /// What a table has now where it lost a write.
  public enum State {
    /// What the lost write left: it was restored, or done once more.
    SAME("same"),

    WRITTEN_SINCE("written-since"),

    DELETED_SINCE("deleted-since"),

    /// What was there before the lost write.
    MISSING("missing"),

    /// It could not be read, or it is absent and a delete may have gone unrecorded.
    UNKNOWN("unknown");

    private final String label;

    State(String label) {
      this.label = label;
    }

    public String label() {
      return label;
    }
  }

  /// @param found what the key has now; null for nothing
  /// @param isOverwriting whether it is done even if the key was written or deleted since
  public Restoration restoration(@Nullable Item found, boolean isOverwriting, long nowMillis) {
    Item.Sibling lost = loss.lost();
    Item.Sibling current = found == null ? null : found.latest().single();
    ValueWithExpiry kept = ValueWithExpiry.of(lost);
    if (isSame(lost, current, nowMillis)) {
      return new Restoration.Needless();
    }
    if (!isOverwriting && current != null && ledger.isWrittenSince(current, loss)) {
      return new Restoration.WrittenSince(current.version());
    }
    if (kept.isGoneAt(nowMillis)) {
      return new Restoration.Expired(kept.deadlineMillis());
    }
    if (!isOverwriting && current == null && wasDeletedSince()) {
      return new Restoration.DeletedSince();
    }
    if (!isOverwriting && current == null && (!areDeletesKnown || hasFutureWinner(loss))) {
      return new Restoration.PossiblyDeleted();
    }
    Value value = lost.value().isTombstone() ? lost.value() : kept.writtenAt(nowMillis);
    return new Restoration.Write(loss.key(), value, found);
  }

  /// @param now what a read of the key has given; null for none
  public State state(@Nullable Reply now, long nowMillis) {
    if (!(now instanceof Reply.Read read)) {
      return State.UNKNOWN;
    }
    Item.Sibling current = read.item() == null ? null : read.item().latest().single();
    if (isSame(loss.lost(), current, nowMillis)) {
      return State.SAME;
    }
    if (current == null && wasDeletedSince()) {
      return State.DELETED_SINCE;
    }
    if (current == null && !areDeletesKnown) {
      return State.UNKNOWN;
    }
    return isLater(current, loss.lost()) ? State.WRITTEN_SINCE : State.MISSING;
  }

  /// Whether the table is as the lost write left it: that was restored, or done once more.
  static boolean isSame(Item.Sibling lost, Item.@Nullable Sibling current, long nowMillis) {
    ValueWithExpiry kept = ValueWithExpiry.of(lost);
    if (current == null) {
      return lost.value().isTombstone() || kept.isGoneAt(nowMillis);
    }
    ValueWithExpiry again =
        ValueWithExpiry.of(new Item.Sibling(current.version(), lost.value(), lost.name()));
    return isLater(current, lost)
        && (kept.isRestoredAs(current) || again.isIn(current, 0, nowMillis));
  }

  static boolean isLater(Item.@Nullable Sibling current, Item.Sibling lost) {
    return current != null && current.version().compareTo(lost.version()) > 0;
  }
}
