package dev.gamut.backup.item;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.backup.item.LostWrite.Restoration;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.LostValue;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// When a lost write is put back, and when there is nothing to do.
final class LostWriteTest {
  private static final Value NEW = Value.bytes(Bytes.utf8("new"));
  private static final Value OLD = Value.bytes(Bytes.utf8("old"));

  private static Item.Sibling at(int millis, Value value) {
    Version version = new Version(HybridTime.ofMillis(millis), new Dot(1, millis));
    return new Item.Sibling(version, value, WriteName.NONE);
  }

  @Test
  void whatWasWrittenBeforeIsReplaced() {
    assertFalse(LostWrite.isLater(at(4, OLD), at(5, NEW)));
    assertFalse(LostWrite.isSame(at(5, NEW), at(4, OLD), 9));
    assertFalse(LostWrite.isSame(at(5, Value.TOMBSTONE), at(4, OLD), 9), "a delete was lost");
  }

  @Test
  void whatWasWrittenSinceIsLater() {
    assertTrue(LostWrite.isLater(at(6, OLD), at(5, NEW)));
    assertFalse(LostWrite.isSame(at(5, NEW), at(6, OLD), 9));
  }

  private static Restoration restoration(
      Ledger ledger, Item.Sibling lost, Version winner, @Nullable Item found) {
    Reply.Conflict loss = new Reply.Conflict(Key.of("k"), lost, winner, 9);
    return new LostWrite(ledger, loss, true).restoration(found, false, 9);
  }

  private static Item item(Item.Sibling only) {
    return Item.of(only.version(), only.value());
  }

  @Test
  void whatWonAgainstAConcurrentWriteWasNotWrittenSince() {
    Item.Sibling lost = at(5, NEW);
    Item.Sibling winner = at(6, OLD);
    Item.Sibling later = at(7, OLD);
    assertInstanceOf(
        Restoration.Write.class,
        restoration(Ledger.CONFLICTS, lost, winner.version(), item(winner)));
    assertEquals(
        new Restoration.WrittenSince(later.version()),
        restoration(Ledger.CONFLICTS, lost, winner.version(), item(later)));
    assertEquals(
        new Restoration.WrittenSince(winner.version()),
        restoration(Ledger.LOSSES, lost, winner.version(), item(winner)));
  }

  @Test
  void aWriteAfterAWinnerFromTheFutureCanHaveAnEarlierTimestamp() {
    Item.Sibling winner = at(3_600_000, OLD);
    assertInstanceOf(
        Restoration.Write.class,
        restoration(Ledger.CONFLICTS, at(5, NEW), winner.version(), item(winner)));
    assertInstanceOf(
        Restoration.WrittenSince.class,
        restoration(Ledger.CONFLICTS, at(5, NEW), winner.version(), item(at(9, OLD))));
  }

  @Test
  void aFailoverAndADeleteAfterItAreToldApart() {
    Item.Sibling lost = at(5, NEW);
    Version deleted = new Version(HybridTime.ofMillis(6), Dot.NONE);
    assertEquals(new Restoration.DeletedSince(), restoration(Ledger.LOSSES, lost, deleted, null));
    assertEquals(
        new Restoration.Write(Key.of("k"), NEW.withTtl(Value.FOREVER), null),
        restoration(Ledger.LOSSES, lost, at(4, OLD).version(), null));
  }

  /// Returns a table of one partition, whose origin is the table's id.
  private static Table table(int id, String name) {
    TableSpec spec = new TableSpec(name, StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 1, List.of());
    TableId table = new TableId(id);
    PartitionDescriptor only =
        new PartitionDescriptor(
            new PartitionId(id), table, 1, id, Bytes.EMPTY, null, List.of(new NodeId(1)));
    return new Table(table, spec, List.of(only));
  }

  @Test
  void anAbsentKeyMayHaveBeenDeletedAfterAConversion() {
    Table old = table(1, "t");
    Table copy = table(2, "copy");
    Table current = copy.with(TableCopy.inPlaceOf(old, copy.spec(), 1, 99));
    Table replaced = old.with(TableCopy.replaced(old.spec(), copy.id(), "replaced_1", 99));
    Reply.Conflict loss = new Reply.Conflict(Key.of("k"), at(5, NEW), at(4, OLD).version(), 9);
    for (Table each : List.of(current, replaced)) {
      LostWrite lost = LostWrite.of(Ledger.LOSSES, loss, each);
      assertEquals(new Restoration.PossiblyDeleted(), lost.restoration(null, false, 9));
      assertEquals(LostWrite.State.UNKNOWN, lost.state(new Reply.Read(null, null), 9));
      assertInstanceOf(Restoration.Write.class, lost.restoration(item(at(4, OLD)), false, 9));
      assertInstanceOf(Restoration.Write.class, lost.restoration(null, true, 9));
      assertInstanceOf(
          Restoration.Write.class, lost.assumingNotDeleted().restoration(null, false, 9));
    }
    Table ownLoss = old.with(TableCopy.inPlaceOf(copy, old.spec(), 1, 99));
    for (Table each : List.of(old, ownLoss)) {
      assertInstanceOf(
          Restoration.Write.class,
          LostWrite.of(Ledger.LOSSES, loss, each).restoration(null, false, 9));
    }
  }

  @Test
  void theConditionOfARestoreSuitsTheTableThatReceivesIt() {
    Item siblings = new Item(List.of(at(3, OLD), at(4, OLD)), Frontier.EMPTY);
    Restoration.Write write =
        assertInstanceOf(
            Restoration.Write.class,
            restoration(Ledger.LOSSES, at(5, NEW), at(4, OLD).version(), siblings));
    WriteTerms terms = WriteTerms.within(1);
    assertEquals(
        new Condition.Seen(Context.of(siblings)),
        ((Call.Put) write.call(TableSpec.multiLeader("t"), terms)).condition());
    assertEquals(
        new Condition.VersionIs(at(4, OLD).version()),
        ((Call.Put) write.call(TableSpec.consensus("t"), terms)).condition());
  }

  @Test
  void aValueWhoseTimeIsUpIsNotRestored() {
    assertEquals(
        new Restoration.Expired(8),
        restoration(
            Ledger.CONFLICTS, at(5, NEW.withTtl(3)), at(6, OLD).version(), item(at(6, OLD))));
  }

  @Test
  void whatASlowClusterRestoredIsThereAgain() {
    Item.Sibling lost = at(5, NEW.withTtl(3_600_000));
    assertTrue(LostWrite.isSame(lost, at(60_000, NEW.withTtl(3_542_000)), 62_000));
    assertFalse(LostWrite.isSame(lost, at(60_000, NEW.withTtl(1_800_000)), 62_000));
    assertFalse(LostWrite.isSame(lost, at(60_000, NEW), 62_000));
  }

  @Test
  void nothingIsToBeDoneTwice() {
    assertTrue(LostWrite.isSame(at(5, NEW), at(6, NEW), 9));
    assertTrue(LostWrite.isSame(at(5, Value.TOMBSTONE), null, 9));
    assertFalse(LostWrite.isSame(at(5, NEW), null, 9));
    assertFalse(LostWrite.isLater(null, at(5, NEW)));
  }

  @Test
  void aValueThatADeleteRevealedIsNotOverwritten() {
    LostValue value = LostValue.of(Bytes.utf8("k"), at(4, NEW), at(6, OLD));
    Reply.Conflict loss = new Reply.Conflict(Key.of("k"), value.lost(), value.winner(), 9);
    Item revealed = item(at(5, OLD)).fill(Frontier.of(value.winner().dot()));
    assertEquals(
        new Restoration.DeletedSince(),
        LostWrite.of(Ledger.CONFLICTS, loss, table(1, "t"))
            .restorationAfter(new Reply.Read(revealed, null), false, 9));
  }
}
