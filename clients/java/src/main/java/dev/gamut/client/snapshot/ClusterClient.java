package dev.gamut.client.snapshot;

import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Sends low-level calls to a cluster and waits for their replies. Snapshots, backups, restores and
/// imports use the cluster only through this interface, which the simulator also implements.
/// Thread-safe.
public interface ClusterClient extends AutoCloseable {
  /// Work that overlaps with calls.
  interface Work {
    void run() throws IOException;
  }

  /// Sends a call without waiting. The reply completes on the client's event loop.
  CompletableFuture<Reply> submit(Call call);

  /// Sends a call and waits for its reply, which may be a failure.
  Reply ask(Call call) throws InterruptedException;

  /// Returns a reply of the expected type.
  ///
  /// @throws RuntimeException see [#failure], for any other reply
  default <R extends Reply> R ask(Call call, Class<R> expected) throws InterruptedException {
    Reply reply = ask(call);
    if (!expected.isInstance(reply)) {
      throw failure(reply);
    }
    return expected.cast(reply);
  }

  /// Sends calls concurrently, and returns their replies in the same order.
  default List<Reply> askAll(List<? extends Call> calls) throws InterruptedException {
    return await(calls.stream().map(this::submit).toList());
  }

  /// Like [#askAll], and does other work before it waits for the replies.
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

  /// Returns the time limit for one call.
  long timeoutNanos();

  /// Returns the current catalog.
  default Catalog catalog() throws InterruptedException {
    return ask(new Call.GetCatalog(timeoutNanos()), Reply.CatalogIs.class).catalog();
  }

  /// Returns all members, with the status of each that responds.
  default List<Reply.MemberStatus> members() throws InterruptedException {
    return ask(new Call.GetStatus(timeoutNanos()), Reply.Statuses.class).members();
  }

  /// Like [#members], but a node without a status may only be slow: see [BackupCall.ProbeMembers].
  default List<Reply.MemberStatus> responsiveMembers() throws InterruptedException {
    return ask(new BackupCall.ProbeMembers(timeoutNanos())) instanceof Reply.Statuses found
        ? found.members()
        : members();
  }

  /// Returns the exception that reports an unsuccessful reply.
  RuntimeException failure(Reply reply);

  /// Returns the exception that reports a node whose release is too old.
  default RuntimeException unsupported(String cause, String remedy) {
    return failure(Reply.Failed.of(Failure.Reason.BAD_REQUEST, cause + ". " + remedy));
  }

  /// Returns a random number that identifies a new snapshot.
  default long randomId() {
    return new SecureRandom().nextLong();
  }

  /// Returns the time in milliseconds since 1970.
  default long currentMillis() {
    return System.currentTimeMillis();
  }

  /// Waits before a retry.
  default void sleep(long millis) throws InterruptedException {
    Thread.sleep(millis);
  }

  /// Returns a client that prefers no site, by default this one. The caller closes it.
  default ClusterClient openForAllSites() throws IOException {
    return this;
  }

  /// Closes the connection if this client owns it. By default, it does not.
  @Override
  default void close() {}
}
