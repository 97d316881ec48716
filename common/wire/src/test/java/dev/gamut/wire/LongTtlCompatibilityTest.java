package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.LostValue;
import dev.gamut.model.OperationId;
import dev.gamut.model.Priority;
import dev.gamut.model.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LongTtlCompatibilityTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Version VERSION = new Version(HybridTime.ofMillis(5), new Dot(1, 1));

  private static List<Result> results(long ttlMillis) {
    Item item = Item.of(VERSION, Value.text("v").withTtl(ttlMillis));
    Result.Page page = new Result.Page(List.of(new Result.EncodedItem(KEY, item)), null);
    ChangeRecord record =
        new ChangeRecord(
            VERSION.time(), List.of(new ChangeRecord.ItemChange(KEY, item, item)), false, null);
    LostValue lost = new LostValue(KEY, item.single(), VERSION);
    return List.of(
        new Result.Found(item),
        page,
        new Result.ReplicaPage(page, Frontier.EMPTY, true),
        new TrackedChanges(TrackedChanges.State.END, page, KEY, false),
        new Result.Matches(List.of(new Result.Match(KEY, KEY, item)), null, 1),
        new Result.ChangesResult(
            List.of(new Result.EncodedChange(KEY, record.encode())), KEY, false),
        new Result.ConflictsResult(List.of(new Result.ConflictEntry(1, lost)), 0, 0, 0));
  }

  static Request request(long use) {
    return new Request(
        new Envelope(
            1,
            "",
            Priority.INTERACTIVE,
            1,
            OperationId.NONE,
            use,
            Level.OF_TABLE,
            Bytes.EMPTY,
            new PartitionId(1),
            1,
            false,
            0,
            WriteRetryHistory.FIRST,
            false),
        new Operation.Get(KEY));
  }

  private static Bytes encode(Result result) {
    ByteWriter out = new ByteWriter();
    result.write(out);
    return out.take();
  }

  @Test
  void onlyAnEarlierClientSeesTenYears() {
    List<Result> stored = results(Value.STORED_TTL_MILLIS_MAX);
    List<Result> limited = results(Limits.TTL_MILLIS_MAX);
    for (int i = 0; i < stored.size(); i++) {
      assertEquals(
          encode(limited.get(i)), encode(LongTtlCompatibility.readable(stored.get(i), request(0))));
      assertSame(
          stored.get(i),
          LongTtlCompatibility.readable(stored.get(i), request(LongTtlCompatibility.READABLE)));
    }
  }

  @Test
  void aPutAboveTenYearsNeedsTheNewClusterVersion() {
    Value value = Value.text("v").withTtl(Limits.TTL_MILLIS_MAX);
    Condition always = new Condition.Always();
    assertFalse(LongTtlCompatibility.areWrittenBy(new Operation.Put(KEY, always, value)));
    assertTrue(
        LongTtlCompatibility.areWrittenBy(
            new Operation.Put(KEY, always, value.withTtl(Limits.TTL_MILLIS_MAX + 1))));
  }
}
