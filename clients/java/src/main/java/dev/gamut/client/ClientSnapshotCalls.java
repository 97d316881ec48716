package dev.gamut.client;

import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.Catalog;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Gives snapshots the connection of an application, and reports failures as [GamutException]s.
/// Closing it leaves the application's client open.
record ClientSnapshotCalls(Gamut gamut) implements ClusterClient {
  /// Blocking work on a snapshot.
  interface SnapshotWork<T extends @Nullable Object> {
    T run() throws IOException, InterruptedException;
  }

  static <T extends @Nullable Object> T unchecked(SnapshotWork<T> work) {
    try {
      return work.run();
    } catch (IOException lost) {
      throw new GamutException.SnapshotLostException(String.valueOf(lost.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException("interrupted while reading a snapshot");
    }
  }

  /// Throws an exception if there are reasons why data is missing.
  static void requireComplete(String table, List<String> reasons) {
    String text = "table " + table + ": " + String.join("; ", reasons);
    if (reasons.contains(ClusterSnapshot.DROPPED)) {
      throw new GamutException.SnapshotLostException(text);
    }
    if (!reasons.isEmpty()) {
      throw new GamutException.UnavailableException("the snapshot would be incomplete: " + text);
    }
  }

  @Override
  public CompletableFuture<Reply> submit(Call call) {
    CompletableFuture<Reply> reply = gamut.send(call);
    if (call instanceof BackupCall.CloseViews) {
      gamut.resources.add(reply, ending -> {});
    }
    return reply;
  }

  @Override
  public Reply ask(Call call) {
    return call instanceof BackupCall.OpenViews ? openViews(call) : gamut.call(call);
  }

  /// Opens views, and closes them again if the caller is interrupted before it receives them.
  private Reply openViews(Call call) {
    CompletableFuture<Reply> opened = gamut.send(call);
    try {
      return gamut.scheduler().get(opened);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof GamutException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException e) {
      gamut.resources.add(opened.thenAccept(this::closeViews), ending -> {});
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException("interrupted while taking a snapshot");
    }
  }

  private void closeViews(Reply reply) {
    if (reply instanceof Reply.Views opened) {
      var unused = submit(new BackupCall.CloseViews(opened.views(), timeoutNanos()));
    }
  }

  @Override
  public long randomId() {
    UUID random = gamut.scheduler().randomUuid();
    return random.getMostSignificantBits() ^ random.getLeastSignificantBits();
  }

  @Override
  public void sleep(long millis) throws InterruptedException {
    gamut.scheduler().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Override
  public long timeoutNanos() {
    return gamut.deadline().toNanos();
  }

  @Override
  public Catalog catalog() {
    return gamut.catalog();
  }

  @Override
  public List<Reply.MemberStatus> members() {
    return gamut.status();
  }

  @Override
  public RuntimeException failure(Reply reply) {
    return ClientReplyConverter.failure(reply);
  }

  @Override
  public RuntimeException unsupported(String cause, String remedy) {
    return new GamutException.BadRequestException(cause + ". " + remedy);
  }
}
