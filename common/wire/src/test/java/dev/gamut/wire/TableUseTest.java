package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Release;
import dev.gamut.model.Level;
import dev.gamut.wire.RequestShape.Guard;
import dev.gamut.wire.RequestShape.Kind;
import org.junit.jupiter.api.Test;

final class TableUseTest {
  private static final Release RELEASE = Release.of(0, 5, 0);

  @Test
  void theCodeHasTheDocumentedLayout() {
    RequestShape shape =
        RequestShape.of(Kind.PUT, Guard.CONDITION, Level.atomic().orElse(Level.eventual()), 3);
    TableUse use = new TableUse(ClientApi.REDIS, RELEASE, RequestIntent.MERGE, shape.undated());
    assertEquals(0x0000_1388_0d2c_41e7L, use.code());
  }

  @Test
  void everyValueOfEachFieldSurvivesEncoding() {
    for (Kind kind : Kind.values()) {
      for (Level.Kind level : Level.Kind.values()) {
        for (RequestIntent intent : RequestIntent.values()) {
          for (ClientApi api : ClientApi.values()) {
            Guard guard = Guard.values()[level.ordinal() % Guard.values().length];
            int fallbacks = 1 << level.ordinal();
            RequestShape shape =
                new RequestShape(kind, guard, level, fallbacks, level.ordinal(), kind.isWrite());
            TableUse use = new TableUse(api, RELEASE, intent, shape);
            if (kind == Kind.OTHER) {
              assertEquals(0, use.code());
            } else {
              assertEquals(use, TableUse.decode(use.code()));
            }
          }
        }
      }
    }
  }

  @Test
  void aCodeOfALaterReleaseIsNotDecoded() {
    assertNull(TableUse.decode(0xf));
    assertNull(TableUse.decode(-1));
  }
}
