package dev.gamut.client.snapshot;

import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The connection through which a snapshot is taken and read. Thread-safe.
public interface SnapshotCalls extends AutoCloseable {
  /// Sends a call without waiting. The reply completes on the client's event loop.
  CompletableFuture<Reply> submit(Call call);

  Reply ask(Call call) throws InterruptedException;

  /// Returns the time limit for one call.
  long timeoutNanos();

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

  Catalog catalog() throws InterruptedException;

  List<Reply.MemberStatus> members() throws InterruptedException;

  /// Like [#members], but a node without a status may only be slow: see [BackupCall.ProbeMembers].
  default List<Reply.MemberStatus> responsiveMembers() throws InterruptedException {
    return ask(new BackupCall.ProbeMembers(timeoutNanos())) instanceof Reply.Statuses found
        ? found.members()
        : members();
  }

  /// Returns a connection that prefers no site. The caller closes it.
  SnapshotCalls openForAllSites() throws IOException;

  /// Returns the exception that reports an unsuccessful reply.
  RuntimeException failure(Reply reply);

  /// Returns the exception that reports a node whose release is too old.
  RuntimeException unsupported(String cause, String remedy);

  @Override
  void close();
}
