package dev.gamut.backup;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.SnapshotCalls;
import dev.gamut.model.Catalog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// A connection to the cluster that is backed up or restored. Thread-safe.
public interface ClusterClient extends Calls, SnapshotCalls {
  @Override
  ClusterClient openForAllSites() throws IOException;

  default Platform platform() {
    return Platform.SYSTEM;
  }

  @Override
  default long randomId() {
    return platform().randomLong();
  }

  @Override
  default long currentMillis() {
    return platform().millis();
  }

  @Override
  default void sleep(long millis) throws InterruptedException {
    platform().sleep(millis);
  }

  @Override
  default Catalog catalog() throws InterruptedException {
    return Calls.super.catalog();
  }

  @Override
  default List<Reply.MemberStatus> members() throws InterruptedException {
    return Calls.super.members();
  }

  @Override
  default RuntimeException failure(Reply reply) {
    return BackupException.of(reply);
  }

  @Override
  default RuntimeException unsupported(String cause, String remedy) {
    return BackupException.refused(cause, remedy);
  }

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
}
