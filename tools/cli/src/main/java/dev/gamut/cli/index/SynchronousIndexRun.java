package dev.gamut.cli.index;

import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Waits for the build of a synchronous or unique index, and prints its duplicates.
record SynchronousIndexRun(
    TcpClient client, OutputOptions output, String table, String index, long timeoutNanos) {
  private static final long POLL_NANOS = 1_000_000_000L;
  private static final long RETRY_MILLIS = 200;
  private static final int PAGE_COUNT = 100;

  /// Waits until the index is ready, and shows the progress of its build.
  ///
  /// @param patience how long to wait without progress
  /// @throws CommandException if documents conflict, or the build makes no progress
  IndexStatus awaitReady(Duration patience) throws InterruptedException {
    long progressedNanos = System.nanoTime();
    IndexStatus last = null;
    try {
      while (System.nanoTime() - progressedNanos < patience.toNanos()) {
        IndexStatus status = poll();
        if (status == null || status.equals(last)) {
          continue;
        }
        IndexDuplicate conflict = status.conflict();
        if (conflict != null) {
          throw CommandException.refused(Text.visible(conflict.explain(table, index)), "");
        }
        if (status.isReady()) {
          return status;
        }
        last = status;
        progressedNanos = System.nanoTime();
        if (status.documents() > 0) {
          output.progressInPlace(new SynchronousIndexView(table, status).stateText());
        }
      }
    } finally {
      output.endProgress();
    }
    throw CommandException.unknown(
        Text.format(
            "the build of the index '%s' has made no progress for %d s",
            index, patience.toSeconds()),
        "It continues in the background. `gamut status` shows what is unavailable.");
  }

  /// Returns null if the cluster does not respond, which does not end the build.
  private @Nullable IndexStatus poll() throws InterruptedException {
    long waitNanos = Math.min(POLL_NANOS, timeoutNanos / 2);
    Reply reply = client.ask(new IndexCall.GetStatus(table, index, waitNanos, timeoutNanos));
    if (reply instanceof Reply.IndexIs(IndexStatus status)) {
      return status;
    }
    if (reply instanceof Reply.Failed(Failure failure)
        && (failure.reason() == Failure.Reason.UNAVAILABLE
            || failure.reason() == Failure.Reason.OVERLOADED)) {
      Thread.sleep(RETRY_MILLIS);
      return null;
    }
    throw Replies.unexpected(reply);
  }

  /// Prints one line for each conflict, and returns whether there was any.
  boolean printDuplicates() throws InterruptedException {
    boolean hasAny = false;
    Bytes token = null;
    do {
      PageRequest first = PageRequest.first(PAGE_COUNT);
      PageRequest request = token == null ? first : first.after(token);
      Reply.Duplicates page =
          client.ask(
              new IndexCall.ListDuplicates(table, index, request, timeoutNanos),
              Reply.Duplicates.class);
      page.duplicates().forEach(each -> output.say(toText(each), toMap(each)));
      hasAny |= !page.duplicates().isEmpty();
      token = page.resume();
    } while (token != null);
    return hasAny;
  }

  private String toText(IndexDuplicate duplicate) {
    return Text.format(
        "%s\t%s\t%s%s",
        index,
        duplicate.isOversized() ? "too large" : Text.visible(Json.write(duplicate.values())),
        duplicate.keys().stream().map(Replies::shown).collect(Collectors.joining(", ")),
        duplicate.hasMoreKeys() ? ", and more" : "");
  }

  private Map<String, Object> toMap(IndexDuplicate duplicate) {
    List<Map<String, Object>> keys = new ArrayList<>();
    for (Key key : duplicate.keys()) {
      keys.add(new LinkedHashMap<>());
      ExportedItemFields.put(keys.getLast(), key);
    }
    return JsonFields.of(
        "index", index,
        "values", duplicate.values(),
        "keys", keys,
        "moreKeys", duplicate.hasMoreKeys(),
        "oversized", duplicate.isOversized());
  }
}
