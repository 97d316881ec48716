package dev.gamut.simulation.invariant;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InMemoryStatesTest {
  private final InMemoryStates states = new InMemoryStates();

  @Test
  void replicasMayDifferOnlyAtDifferentPositions() {
    report(1, 7, 1);
    assertDoesNotThrow(() -> report(2, 6, 0));
    assertDoesNotThrow(() -> report(2, 7, 1));
    assertThrows(Invariant.Violation.class, () -> report(3, 7, 0));
  }

  private void report(int node, long index, int token) {
    Bytes encoded = Bytes.wrap(new byte[] {(byte) token});
    states.check(new NodeId(node), new PartitionId(1), index, Map.of("tokens", encoded));
  }
}
