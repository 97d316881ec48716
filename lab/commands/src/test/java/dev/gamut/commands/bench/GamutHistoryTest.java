package dev.gamut.commands.bench;

import dev.gamut.checker.transaction.Isolation;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.commands.bench.BookingStore.Booking;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the workload of [PostgresHistoryTest] on three Gamut nodes.
@Tag("slow")
final class GamutHistoryTest {
  private static final int CLIENTS = 6;
  private static final int TRANSACTIONS = Integer.getInteger("transactions", 40);

  @TempDir private Path folder;

  @Test
  void bookingsAreStrictlySerializable() throws Exception {
    List<GamutBookings> stores = new ArrayList<>();
    try (ScratchCluster cluster = ScratchCluster.start(folder)) {
      String address = cluster.cluster().nodes().getFirst().member().frameAddress();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          Gamut gamut = Gamut.connect(address);
          stores.add(new GamutBookings(gamut, gamut.table("bookings").as(Booking.class)));
        }
        Table table =
            stores.getFirst().gamut().createTable(ComparedSystem.ETCD.table("bookings", 4));
        table.openSynchronousIndex(GamutBookings.INDEX, "guest", "slot");
        PostgresHistoryTest.assertAccepted(
            BookingRecorder.record(stores, TRANSACTIONS, Long.getLong("seed", 1)),
            Isolation.STRICT_SERIALIZABLE);
      } finally {
        stores.forEach(store -> store.gamut().close());
      }
    }
  }
}
