package dev.gamut.wire;

import static dev.gamut.wire.LongTtlCompatibilityTest.request;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OmittedValueCompatibilityTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final ItemChange CREATED =
      new ItemChange(KEY, null, Item.of(Version.NONE, Value.text("v")));

  private static Result page(ItemChange change) {
    Bytes record = new ChangeRecord(HybridTime.ZERO, List.of(change), false, null).encode();
    return new Result.ChangesResult(List.of(new Result.EncodedChange(KEY, record)), KEY, false);
  }

  @Test
  void onlyAnEarlierClientIsDeniedChangesWithoutOldValues() {
    Result whole = page(CREATED);
    Result omitted = page(CREATED.withoutOldValue(HybridTime.ZERO));

    assertSame(whole, OmittedValueCompatibility.readable(whole, request(0)));
    assertInstanceOf(Result.Refused.class, OmittedValueCompatibility.readable(omitted, request(0)));
    assertSame(
        omitted,
        OmittedValueCompatibility.readable(omitted, request(LongTtlCompatibility.READABLE)));
  }
}
