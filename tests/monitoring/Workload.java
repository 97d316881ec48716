import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import java.time.Duration;

/// Creates tables and a consumer that never runs, then reads and writes until its input is closed.
/// The argument is the address of a node.
final class Workload {
  private Workload() {}

  public static void main(String[] arguments) throws Exception {
    try (Gamut gamut = Gamut.connect(arguments[0])) {
      Table orders = gamut.openTable(TableSpec.consensus("orders").withChanges(Duration.ofDays(1)));
      Table carts = gamut.openTable(TableSpec.leaderless("carts").lastWriterWins());
      gamut.consumer("mailer").restart(orders, ChangePosition.START);
      System.out.println("ready");
      Thread input = Thread.ofPlatform().daemon().start(IO::readln);
      String value = "x".repeat(20_000);
      for (int i = 0; !input.join(Duration.ofMillis(20)); i++) {
        orders.put("k" + i % 100, value);
        orders.get("k" + i % 100);
        carts.put("k" + i % 100, "v");
      }
    }
  }
}
