package dev.gamut.jobs.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableId;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Golden bytes of both formats. Later releases must read them.
final class BackfillProgressTest {
  private static final String FIELDS =
      "05" + "ac02" + "64" + "07" + "0a63366d48316745424141" + "016d";

  private static void assertSample(String hex, List<Bytes> started) throws MalformedException {
    BackfillProgress progress =
        new BackfillProgress(
            5, 300, 100, 7, ChangePosition.of(new TableId(1)), Bytes.utf8("m"), started);
    assertEquals(hex, progress.encode().toHex());
    assertEquals(progress, BackfillProgress.of(Bytes.wrap(HexFormat.of().parseHex(hex))));
  }

  @Test
  void progressWithoutStartedPartitionsHasFormat1() throws MalformedException {
    assertSample("01" + FIELDS, List.of());
  }

  @Test
  void progressWithStartedPartitionsHasFormat2() throws MalformedException {
    assertSample("02" + FIELDS + "02" + "0161" + "0166", List.of(Bytes.utf8("a"), Bytes.utf8("f")));
  }
}
