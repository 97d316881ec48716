package dev.gamut.client;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.client.snapshot.PartitionRowPager;
import dev.gamut.client.snapshot.SnapshotOmissions;
import dev.gamut.client.snapshot.SnapshotViewPager;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over the rows of a [SnapshotSplit].
final class SnapshotSplitIterator extends PagedItems<Row> {
  /// Nodes do not know where a split ends, so pages start small and grow.
  private static final Limit FIRST_PAGE_COUNT = new Limit("client.split-first-rows", 16, 1, 3);

  private final ClientSnapshotCalls client;
  private final SnapshotSplit split;
  private final SnapshotOmissions omissions = new SnapshotOmissions();
  private @Nullable PartitionRowPager pages;
  private int pageCount = FIRST_PAGE_COUNT.getInt();
  private boolean isAtEnd;

  SnapshotSplitIterator(ClientSnapshotCalls client, SnapshotSplit split) {
    super(client.gamut(), Row::of);
    this.client = client;
    this.split = split;
    isAtEnd = split.bounds().isEmpty();
  }

  @Override
  @Nullable List<Reply.Row> nextPage() {
    if (isAtEnd) {
      return null;
    }
    PartitionRowPager open = pages == null ? ClientSnapshotCalls.unchecked(this::open) : pages;
    pages = open;
    // After a failure, a further call must not look like the end of the split.
    ClientSnapshotCalls.requireComplete(split.table(), omissions.of(split.table()));
    Reply.Page page =
        ClientSnapshotCalls.<Reply.@Nullable Page>unchecked(() -> open.next(pageCount));
    ClientSnapshotCalls.requireComplete(split.table(), omissions.of(split.table()));
    if (page == null) {
      return null;
    }
    pageCount = Math.min(8 * pageCount, PartitionRowPager.PAGE_COUNT);
    Bytes resume = page.resume();
    isAtEnd = resume == null || !split.bounds().isBeforeEnd(resume);
    return page.rows().stream().filter(row -> split.contains(row.key())).toList();
  }

  private PartitionRowPager open() throws IOException {
    Bytes from = split.bounds().from();
    ViewAddress view = split.view();
    if (view != null) {
      return new SnapshotViewPager(client, omissions, split.table(), split.tableId(), view, from);
    }
    return new ConvergentSplitPages(client, split, omissions);
  }
}
