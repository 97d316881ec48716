package dev.gamut.backup.read;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.client.snapshot.PartitionRowPager;
import dev.gamut.wire.Result;
import dev.gamut.wire.TrackedChanges;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the changed items of a consensus, single-leader or local partition from its view.
final class ViewCapture implements PartitionCapture {
  private final ChangeCapture capture;
  private final PartitionId partition;
  private final Reply.@Nullable PartitionView view;
  private final Map<String, Bytes> before;
  private Bytes after;
  private Bytes from = Bytes.EMPTY;
  private @Nullable ChangeCaptureResult result;
  private boolean isFirst = true;

  /// @param view null if the snapshot has none, which it reports as a gap
  ViewCapture(
      ChangeCapture capture,
      PartitionId partition,
      Reply.@Nullable PartitionView view,
      Map<String, Bytes> positions) {
    this.capture = capture;
    this.partition = partition;
    this.view = view;
    this.after = positions.getOrDefault(partition.toString(), Bytes.EMPTY);
    this.before = positions(after);
    if (view == null) {
      fail("it is not in the snapshot");
    }
  }

  private Map<String, Bytes> positions(Bytes position) {
    return position.isEmpty() ? Map.of() : Map.of(partition.toString(), position);
  }

  @Override
  public List<Call> next() {
    return result != null || view == null
        ? List.of()
        : List.of(
            new BackupCall.ReadChangedItems(
                view,
                after,
                from,
                capture.pageCount(),
                requestedBytes(),
                capture.calls().timeoutNanos()));
  }

  @Override
  public int requestedBytes() {
    return isFirst ? ChangeCapture.FIRST_PAGE_BYTES.getInt() : PartitionRowPager.PAGE_BYTES;
  }

  @Override
  public void accept(List<Reply> replies) throws IOException {
    isFirst = false;
    if (!(replies.getFirst() instanceof Reply.Part(TrackedChanges changes))) {
      fail(ClusterSnapshot.describe(replies.getFirst()));
      return;
    }
    for (Result.EncodedItem each : changes.page().items()) {
      capture.sink().add(requireNonNull(view).table(), each.encodedKey(), each.item());
    }
    from = requireNonNullElse(changes.page().next(), Bytes.EMPTY);
    if (!from.isEmpty()) {
      return;
    }
    after = changes.position();
    if (changes.state() != TrackedChanges.State.MORE) {
      result =
          ChangeCaptureResult.of(
              before, positions(after), List.of(), changes.state() != TrackedChanges.State.END);
    }
  }

  private void fail(String why) {
    result = ChangeCaptureResult.of(before, before, List.of(partition + ": " + why), false);
  }

  @Override
  public ChangeCaptureResult result() {
    return requireNonNull(result);
  }
}
