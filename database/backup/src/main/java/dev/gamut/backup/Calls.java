package dev.gamut.backup;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import java.io.IOException;
import java.util.List;

/// Blocking calls to a cluster. Code that needs nothing else also runs in the simulator.
public interface Calls {
  Reply ask(Call call) throws InterruptedException;

  /// Sends calls concurrently, and returns their replies in the same order.
  List<Reply> askAll(List<? extends Call> calls) throws InterruptedException;

  /// Returns the time limit for one call.
  long timeoutNanos();

  /// Work that overlaps with calls.
  interface Work {
    void run() throws IOException;
  }

  /// Like [#askAll], and does other work before it waits for the replies.
  default List<Reply> askAllDuring(List<? extends Call> calls, Work work)
      throws IOException, InterruptedException {
    work.run();
    return askAll(calls);
  }

  /// Returns a reply of the expected type.
  ///
  /// @throws BackupException if the call has failed
  default <R extends Reply> R ask(Call call, Class<R> expected) throws InterruptedException {
    Reply reply = ask(call);
    if (!expected.isInstance(reply)) {
      throw BackupException.of(reply);
    }
    return expected.cast(reply);
  }

  default Catalog catalog() throws InterruptedException {
    return ask(new Call.GetCatalog(timeoutNanos()), Reply.CatalogIs.class).catalog();
  }

  default List<Reply.MemberStatus> members() throws InterruptedException {
    return ask(new Call.GetStatus(timeoutNanos()), Reply.Statuses.class).members();
  }
}
