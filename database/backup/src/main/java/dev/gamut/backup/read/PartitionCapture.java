package dev.gamut.backup.read;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import java.io.IOException;
import java.util.List;

/// Reads the tracked changes of one partition, as a state machine that [ChangeCapture] drives.
interface PartitionCapture {
  /// Returns the calls to send next; none at the end.
  List<Call> next();

  /// Returns the combined size of the pages that the calls of the last [#next] request from nodes.
  int requestedBytes();

  /// Takes the replies to those calls, in the same order.
  void accept(List<Reply> replies) throws IOException;

  /// Returns the result, once there are no more calls.
  ChangeCaptureResult result();
}
