package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Frontier;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.leaderless.state.ReplicaIdentity.ReplicaMarker;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.wire.Operation;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The origins that successive processes of a replica use.
final class IncarnationTest {
  private static final TableSpec TABLE = LoneHome.table(3, 1);

  private LoneHome home = new LoneHome(TABLE);
  private int keys;

  private void restart() {
    home = new LoneHome(LoneHome.partition(TABLE), TABLE, home);
  }

  /// Coordinates a write, and returns the origin of its dot.
  private long write() {
    Frontier before = home.machine.seen();
    Bytes key = Key.of("k" + keys++).encodedKey(PartitionBy.RANGE);
    Operation put = new Operation.Put(key, new Condition.Always(), Value.text("v"));
    home.replica()
        .handle(new InternalCall(Requests.to(LoneHome.ID).asks(put), Long.MAX_VALUE, (_, _) -> {}));
    home.pass();
    Frontier added = home.machine.seen().minus(before);
    assertEquals(1, added.dotCount());
    return added.origin(0);
  }

  @Test
  void everyCrashChangesTheOriginButTheFrontierIsBounded() {
    long previous = write();
    for (int processes = 2; processes < 20; processes++) {
      restart();
      long origin = write();
      assertNotEquals(previous, origin);
      assertEquals(1, ReplicaOrigins.owner(origin));
      assertEquals(Math.min(processes, Incarnation.ORIGINS_MAX), home.machine.seen().originCount());
      previous = origin;
    }
    assertEquals(0, home.machine.seen().gapCount());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNormalRestartKeepsTheOriginIfThePeersConfirmTheDisk(boolean isConfirmed) {
    long first = write();
    home.replica().shutDown();
    restart();
    home.host.isDiskConfirmed = isConfirmed;
    assertEquals(isConfirmed, write() == first);
  }

  @Test
  void aNormalRestartDoesNotHideAnEarlierCrash() {
    long first = write();
    restart();
    home.replica().shutDown();
    restart();
    assertNotEquals(first, write());
  }

  @Test
  void noOriginIsDerivedDuringAnUpgrade() {
    long first = write();
    restart();
    home.host.clusterVersion = ClusterVersion.V0_5;
    assertEquals(first, write());
  }

  @Test
  void theMarkerHasItsDocumentedLayout() {
    ReplicaMarker marker =
        new ReplicaMarker(
            2, 3, true, ReplicaOrigins.derive(2, 5), true, true, false, Frontier.ofRange(2, 1, 7));
    Bytes golden = Bytes.wrap(HexFormat.of().parseHex("020301858088808040010100" + "0102010006"));
    assertEquals(golden, marker.encode());
    assertEquals(marker, ReplicaMarker.decode(golden));
    assertEquals(new ReplicaMarker(2, 3), ReplicaMarker.decode(golden.slice(0, 2)));
  }
}
