package dev.gamut.cli.backup;

import dev.gamut.backup.ClusterClient;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Gives the backup engine the connection of a command.
public record CommandClient(TcpClient client, ConnectionOptions connection)
    implements ClusterClient {
  @Override
  public CompletableFuture<Reply> submit(Call call) {
    return client.submit(call);
  }

  @Override
  public Reply ask(Call call) throws InterruptedException {
    return client.ask(call);
  }

  @Override
  public long timeoutNanos() {
    return connection.timeoutNanos();
  }

  @Override
  public ClusterClient openForAllSites() throws IOException {
    return new CommandClient(connection.openIn(""), connection);
  }

  @Override
  public void close() {
    client.close();
  }
}
