package dev.gamut.backup;

import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The [ClusterClient] of commands and of a node's backup schedule. It owns a Java client, and
/// reports failures as [BackupException]s. Thread-safe.
///
/// @param sender sends the calls of [#ask]; null to submit them like any other call
/// @param timeout supplies the time limit for one call, in nanoseconds
/// @param allSites opens another connection, which prefers no site
public record BackupClusterConnection(
    Gamut gamut, @Nullable Sender sender, LongSupplier timeout, Opener allSites)
    implements ClusterClient {
  /// Sends a call through the same Java client, and waits for its reply.
  public interface Sender {
    Reply ask(Call call) throws InterruptedException;
  }

  /// Opens a connection.
  public interface Opener {
    ClusterClient open() throws IOException;
  }

  @Override
  public CompletableFuture<Reply> submit(Call call) {
    return gamut.send(call);
  }

  @Override
  public Reply ask(Call call) throws InterruptedException {
    return sender != null ? sender.ask(call) : askAll(List.of(call)).getFirst();
  }

  @Override
  public long timeoutNanos() {
    return timeout.getAsLong();
  }

  @Override
  public RuntimeException failure(Reply reply) {
    return BackupException.of(reply);
  }

  @Override
  public RuntimeException unsupported(String cause, String remedy) {
    return BackupException.refused(cause, remedy);
  }

  @Override
  public ClusterClient openForAllSites() throws IOException {
    return allSites.open();
  }

  @Override
  public void close() {
    gamut.close();
  }
}
