package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.range.RangeDelete;
import dev.gamut.model.Filter;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs the pages of [Table#deleteRange(KeyRange)] on the caller's thread.
final class RangeDeleteLoop {
  private final Table table;
  private final RangeDelete delete;

  RangeDeleteLoop(Table table, KeyRange range, @Nullable Filter filter) {
    requireIntended(range);
    int pageCount = Math.min(RangeDelete.PAGE_COUNT, table.scheduler().pageCount());
    this.table = table;
    this.delete = new RangeDelete(table.name(), range.range(), filter, pageCount);
  }

  /// Rejects a range that is the whole table by accident. An empty bound usually comes from an
  /// unset variable.
  static void requireIntended(KeyRange range) {
    Invariant.require(
        range.equals(KeyRange.all()) || !RangeDelete.isWholeTable(range.range()),
        "the range (%s) is the whole table: specify a smaller range, or KeyRange.all()",
        range);
  }

  long run(@Nullable String from) {
    TransactionBypassCheck bypass = table.gamut().bypass;
    bypass.checkTable(table.name());
    return bypass.exempt(() -> deletePages(from));
  }

  private long deletePages(@Nullable String from) {
    // This fails on a thread that must not block, before anything is deleted.
    dev.gamut.model.Table unused = table.known();
    long deleted = 0;
    String token = from;
    do {
      RangeDelete.Progress page = page(token);
      deleted += page.deleted();
      token = page.token();
      Reply error = page.error();
      if (error != null) {
        GamutException cause = ClientReplyConverter.failure(error);
        throw deleted == 0 && !page.isUncertain()
            ? cause
            : incomplete(cause, deleted, Objects.requireNonNull(token));
      }
    } while (token != null);
    return deleted;
  }

  private GamutException incomplete(GamutException cause, long deleted, String token) {
    String message =
        Text.format(
            "the range delete in table %s stopped after deleting at least %d items; resume it with"
                + " the token %s. Cause: %s",
            table.name(), deleted, token, cause.getMessage());
    return new GamutException.IncompleteRangeDeleteException(message, cause, deleted, token);
  }

  private RangeDelete.Progress page(@Nullable String token) {
    WriteTerms plain = WriteTerms.within(table.deadline().toNanos());
    SessionView session = table.async().session();
    WriteTerms terms = session == null ? plain : plain.in(session);
    try {
      return table.scheduler().get(delete.page(table.gamut()::send, token, terms));
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException(
          "interrupted during a range delete; the current page may still be deleted");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof GamutException failure
          ? failure
          : new GamutException.BrokenException(e, false);
    }
  }
}
