package dev.gamut.client.snapshot;

import dev.gamut.client.core.Reply;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the rows of one partition in key order, a page at a time. Not thread-safe.
public interface PartitionRowPager {
  int PAGE_COUNT = 1_000;
  int PAGE_BYTES = 1 << 20;

  /// Returns the next page, which may be empty, or null after the last.
  ///
  /// @param countMax the maximum number of rows
  /// @throws ClusterSnapshot.ViewLostException if the rest of the partition cannot be read
  Reply.@Nullable Page next(int countMax) throws IOException, InterruptedException;

  /// Reads all remaining rows.
  default void forEach(Consumer<Reply.Row> action) throws IOException, InterruptedException {
    for (Reply.Page page = next(PAGE_COUNT); page != null; page = next(PAGE_COUNT)) {
      page.rows().forEach(action);
    }
  }
}
