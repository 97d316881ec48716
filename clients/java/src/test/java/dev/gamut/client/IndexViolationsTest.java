package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Change;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.model.internal.SynchronousRows;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A write that an index rejects is an error, unlike one whose condition is not satisfied.
final class IndexViolationsTest {
  private static final Key OWNER = Key.of("it's/é", "2");
  private static final Reply DUPLICATE = impossible(new DuplicateValue("by-n", OWNER).reason());
  private static final Reply OVERSIZED = impossible(SynchronousRows.oversized("by-n", true));

  private static Reply impossible(String why) {
    return new Reply.Written(new Outcome.Impossible(Version.NONE, why), null);
  }

  @Test
  void aDuplicateSpecifiesTheIndexAndTheExistingKey() {
    var thrown =
        assertThrows(
            GamutException.DuplicateValueException.class,
            () -> ClientReplyConverter.write(DUPLICATE));
    assertEquals("by-n", thrown.index());
    assertEquals(OWNER, thrown.existingKey());
    assertThrows(
        GamutException.DuplicateValueException.class,
        () -> ChangeResult.of(Change.set("n", 1), DUPLICATE));
  }

  @Test
  void theItemsOfABatchFailIndependently() {
    List<PerItem<WriteResult>> results =
        ClientReplyConverter.writes(
            new Reply.Many(List.of(DUPLICATE, OVERSIZED, impossible("the key holds nothing"))));
    assertThrows(GamutException.DuplicateValueException.class, results.get(0)::get);
    assertThrows(GamutException.LimitException.class, results.get(1)::get);
    assertInstanceOf(WriteResult.Rejected.class, results.get(2).get());
  }
}
