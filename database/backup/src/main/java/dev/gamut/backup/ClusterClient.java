package dev.gamut.backup;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.turn.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// A connection to the cluster that is backed up or restored. Thread-safe.
public interface ClusterClient extends Calls, AutoCloseable {
  /// Sends a call without waiting. The reply completes on the client's event loop.
  CompletableFuture<Reply> submit(Call call);

  /// Opens another connection, which prefers no site. The caller closes it.
  ClusterClient openForAllSites() throws IOException;

  @Override
  default List<Reply> askAll(List<? extends Call> calls) throws InterruptedException {
    return await(calls.stream().map(this::submit).toList());
  }

  @Override
  default List<Reply> askAllDuring(List<? extends Call> calls, Work work)
      throws IOException, InterruptedException {
    List<CompletableFuture<Reply>> sent = calls.stream().map(this::submit).toList();
    work.run();
    return await(sent);
  }

  private static List<Reply> await(List<CompletableFuture<Reply>> sent)
      throws InterruptedException {
    List<Reply> replies = new ArrayList<>();
    for (CompletableFuture<Reply> reply : sent) {
      try {
        replies.add(reply.get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the client failed", e.getCause());
      }
    }
    return replies;
  }

  @Override
  void close();
}
