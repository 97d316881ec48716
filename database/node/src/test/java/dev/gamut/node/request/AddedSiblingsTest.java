package dev.gamut.node.request;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.Adopted;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Replicas of release 0.5.0 cannot read a log entry that adds siblings to an adopted item.
final class AddedSiblingsTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private static Adopted adopted(int siblings) {
    Value value = Value.text("v".repeat(1_000_000));
    List<Item.Sibling> all =
        IntStream.rangeClosed(1, siblings)
            .mapToObj(i -> new Item.Sibling(new Version(new HybridTime(i), new Dot(1, i)), value))
            .toList();
    return new Adopted(KEY, new Item(all, Frontier.EMPTY));
  }

  private static MigrationRequest request(Adopted... items) {
    return new MigrationRequest.Adopt(new MigrationRequest.Copier(1, 1, 1), List.of(items));
  }

  @Test
  void anAdditionWaitsForTheUpgrade() {
    List<Adopted> parts = adopted(5).split();
    assertTrue(parts.size() > 1 && parts.stream().allMatch(Adopted::isAddition));
    MigrationRequest request = request(adopted(1), parts.getLast());

    Result.Refused rejection =
        requireNonNull(RestoredTableRequestCheck.checkVersion(request, ClusterVersion.V0_5));
    assertEquals(Result.Refused.forNow(Result.Reason.RECOVERING, rejection.message()), rejection);
    assertNull(RestoredTableRequestCheck.checkVersion(request, ClusterVersion.V0_6));
  }

  @Test
  void anItemThatFitsIntoOneRequestIsAdoptedDuringTheUpgrade() {
    MigrationRequest request = request(adopted(3).split().getFirst(), new Adopted(KEY, null));
    assertNull(RestoredTableRequestCheck.checkVersion(request, ClusterVersion.V0_5));
  }
}
