package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessApplyResult;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a replica loses that nobody who wrote had seen, and what is no loss.
final class LostValuesTest {
  private static final Bytes PLACE = Bytes.utf8("k");
  private static final Item.Sibling RED = sibling(1, 10, "red", 1);
  private static final Item.Sibling BLUE = sibling(2, 20, "blue", 2);

  private MergeRules rules = new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, true);
  private Item item = Item.NOTHING;
  private Frontier seen = Frontier.EMPTY;
  private final List<LostValue> lost = new ArrayList<>();

  private static Item.Sibling sibling(long origin, long millis, String value, long name) {
    Version version = new Version(HybridTime.ofMillis(millis), new Dot(origin, 1));
    Value stored = value.isEmpty() ? Value.TOMBSTONE : Value.bytes(Bytes.utf8(value));
    return new Item.Sibling(version, stored, new WriteName(name, 1));
  }

  private void apply(LeaderlessLogRecord record) {
    LeaderlessApplyResult applied = LeaderlessApplyResult.of(record, _ -> item, seen, rules);
    item = applied.items().getOrDefault(PLACE, item);
    seen = applied.seen();
    lost.addAll(applied.lost());
  }

  private void take(Item.Sibling sibling, Dot... superseded) {
    Frontier context = Frontier.EMPTY;
    for (Dot dot : superseded) {
      context = context.with(dot);
    }
    apply(new LeaderlessLogRecord.ReplicatedWrite(new Write(PLACE, sibling, context)));
  }

  private void transferred(Item.Sibling... siblings) {
    Item whole = new Item(List.of(siblings), Frontier.EMPTY);
    apply(new LeaderlessLogRecord.Merge(List.of(new TransferredItem(PLACE, whole, whole.seen()))));
  }

  private void assertRedIsLost() {
    assertEquals(List.of(BLUE), item.siblings());
    assertEquals(List.of(LostValue.of(PLACE, RED, BLUE)), lost);
  }

  @Test
  void whicheverComesFirstTheSameValueIsLost() {
    take(RED);
    take(BLUE);
    assertRedIsLost();
  }

  @Test
  void whereAddsWinALostValueStaysAndIsLostOnce() {
    rules = new MergeRules(ConflictPolicy.ADD_WINS, 64, true);
    take(BLUE);
    take(RED);
    transferred(RED, BLUE);
    assertEquals(List.of(RED, BLUE), item.siblings());
    assertEquals(List.of(BLUE), rules.shown(item).siblings());
    assertEquals(List.of(LostValue.of(PLACE, RED, BLUE)), lost);
  }

  @Test
  void whoAddsWhatAnotherAddsLosesNothing() {
    rules = new MergeRules(ConflictPolicy.ADD_WINS, 64, true);
    take(RED);
    take(sibling(2, 20, "red", 2));
    assertEquals(List.of(), lost);
  }

  @Test
  void whicheverComesLastTheSameValueIsLost() {
    take(BLUE);
    take(RED);
    assertRedIsLost();
  }

  @Test
  void aReplicaThatGetsBothAtOnceLosesOne() {
    transferred(RED, BLUE);
    assertRedIsLost();
  }

  @Test
  void whatIsLostIsLostOnce() {
    take(BLUE);
    transferred(RED, BLUE);
    transferred(RED, BLUE);
    take(RED);
    assertRedIsLost();
  }

  @Test
  void whoWroteAfterTheValueSupersedesIt() {
    take(RED);
    take(BLUE, RED.dot());
    take(RED);
    assertEquals(List.of(BLUE), item.siblings());
    assertEquals(List.of(), lost);
  }

  /// A context covers what its writer had seen, and not what came beside it.
  @Test
  void whatComesBesideASupersededValueIsLost() {
    Item.Sibling green = sibling(3, 15, "green", 3);
    take(RED);
    take(green);
    assertEquals(List.of(LostValue.of(PLACE, RED, green)), lost);
    lost.clear();
    take(BLUE, RED.dot());
    assertEquals(List.of(LostValue.of(PLACE, green, BLUE)), lost);
  }

  @Test
  void aReplicasOwnWriteSupersedesWhatItHolds() {
    take(RED);
    apply(new LeaderlessLogRecord.CoordinatedWrite(PLACE, BLUE, null));
    assertEquals(List.of(BLUE), item.siblings());
    assertEquals(List.of(), lost);
  }

  @Test
  void aDeleteThatLosesLosesNothing() {
    take(sibling(1, 10, "", 1));
    take(BLUE);
    assertEquals(List.of(BLUE), item.siblings());
    assertEquals(List.of(), lost);
  }

  @Test
  void aValueThatLosesToADeleteIsLost() {
    Item.Sibling delete = sibling(2, 20, "", 2);
    take(delete);
    take(RED);
    assertEquals(List.of(LostValue.of(PLACE, RED, delete)), lost);
  }

  @Test
  void anotherAttemptAtAWriteIsTheSameWrite() {
    take(RED);
    take(sibling(2, 20, "red", 1));
    assertEquals(List.of(), lost);
  }

  @Test
  void siblingsLoseNothing() {
    rules = new MergeRules(ConflictPolicy.SIBLINGS, 64, true);
    take(RED);
    take(BLUE);
    assertEquals(List.of(RED, BLUE), item.siblings());
    assertEquals(List.of(), lost);
  }

  @Test
  void aFallbackLosesAsAHomeDoes() {
    rules = new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, false);
    take(RED);
    take(BLUE);
    assertRedIsLost();
  }
}
