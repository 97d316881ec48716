package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.simulation.pairs.Feature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A reader of [MixedItems] that pauses in the middle of its work, for long enough that failovers,
/// moves and cutovers intervene. It sometimes continues with a new client, like a new process.
abstract class SlowReader extends LogicalProcess {
  final MixedItems items;
  final ItemLog log;

  private final List<String> addresses;
  private ClientCore client;

  SlowReader(Seat seat, MixedItems items, List<String> addresses, RandomSource entropy) {
    super(seat, entropy);
    this.items = items;
    this.log = items.log;
    this.addresses = new ArrayList<>(addresses);
    client = connect();
  }

  private ClientCore connect() {
    Collections.rotate(addresses, entropy.below(addresses.size()));
    ClientCore connected =
        client(
            seat.process(),
            ClientConfig.of(List.copyOf(addresses)).withAttemptTimeoutNanos(SECOND / 2),
            load.dialer(seat.process(), Feature.LIBRARY));
    // As in an application, this refreshes the catalog, from which a consumer learns of a cutover.
    connected.prepare();
    return connected;
  }

  final ClientCore client() {
    return client;
  }

  final void restartClient() {
    client.close();
    // All of the original nodes may have been decommissioned by now.
    load.memberAddresses().stream()
        .filter(each -> !addresses.contains(each))
        .forEach(addresses::add);
    client = connect();
  }

  /// Pauses, rarely for long. Readers hurry once the load has stopped.
  final void pause() {
    if (load.isRunning() && entropy.chance(0.5)) {
      sleepUpTo(entropy.chance(0.1) ? 4 * SECOND : 100 * MILLI);
    }
  }

  /// Requests a page after a pause, and retries while the cluster is unavailable.
  final Reply readPage(Call call) {
    for (int attempt = 1; ; attempt++) {
      pause();
      if (entropy.chance(0.03)) {
        restartClient();
      }
      Reply reply = await(client, call);
      if (attempt == 4
          || !(reply instanceof Reply.Failed(Failure why)
              && why.reason() == Failure.Reason.UNAVAILABLE)) {
        return reply;
      }
    }
  }

  /// Returns a limit in bytes that is often less than the size of one item.
  final int drawPageSize() {
    return (int) entropy.between(50, entropy.chance(0.5) ? 600 : 6_000);
  }
}
