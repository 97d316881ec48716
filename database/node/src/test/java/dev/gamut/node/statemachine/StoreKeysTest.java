package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StoreKeysTest {
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  @Test
  void aStateKeyEndsWithItsName() {
    assertEquals("0100000003040000000000000005ff6162", StoreKeys.state(PARTITION, "ab").toHex());
  }

  @Test
  void aTransactionKeyHasItsIdInFixedWidthHexadecimal() {
    TransactionId id = new TransactionId(0xfedcba9876543210L, 0x1a, 0x8000abcd);
    assertEquals(
        StoreKeys.state(PARTITION, "t/p" + "fedcba9876543210" + "000000000000001a" + "8000abcd"),
        StoreKeys.transaction(PARTITION, "t/p", id));
  }
}
