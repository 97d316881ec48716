package dev.gamut.commands.verify;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The tables of one contract test, which share a prefix.
public final class ScratchTables {
  private static final int DROP_ATTEMPTS = 3;

  private final String prefix;
  private final TcpClient client;
  private final long timeoutNanos;

  public ScratchTables(TcpClient client, String prefix, long timeoutNanos) {
    this.prefix = prefix;
    this.client = client;
    this.timeoutNanos = timeoutNanos;
  }

  String prefix() {
    return prefix;
  }

  /// Drops every table with the prefix, and returns whether the catalog confirms that none is left.
  /// The drops are forced, because no client uses these names again.
  public boolean dropAll() throws InterruptedException {
    try {
      List<String> names = list();
      for (int attempt = 0; attempt < DROP_ATTEMPTS && !names.isEmpty(); attempt++) {
        List<CompletableFuture<Reply>> drops =
            names.stream()
                .map(
                    name ->
                        client.submit(
                            new AdminCall(new CatalogChange.DropTable(name), true, timeoutNanos)))
                .toList();
        drops.forEach(CompletableFuture::join);
        names = list();
      }
      return names.isEmpty();
    } catch (CommandException _) {
      return false;
    }
  }

  private List<String> list() throws InterruptedException {
    return client.catalog(timeoutNanos).userTables().stream()
        .map(Table::name)
        .filter(name -> name.startsWith(prefix))
        .toList();
  }
}
