package dev.gamut.node.causal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Receives the causal dependencies of one peer. It holds back each of the peer's frames until this
/// node has all dependencies that the peer had when it sent the frame, and fetches the missing
/// ones. Not thread-safe.
final class DependencyReceiver {
  private static final Limit HELD_BYTES_MAX = new Limit("causal.held-bytes", 16 << 20, 0, 500);
  private static final Limit HELD_NANOS_MAX =
      new Limit(
          "causal.held-nanos", Duration.ofSeconds(5), Duration.ofMillis(1), Duration.ofMillis(200));
  private static final long RETRY_NANOS_MIN = 100_000_000;
  private static final Limit RETRY_NANOS_MAX =
      new Limit(
          "causal.fetch-retry-nanos",
          Duration.ofSeconds(1),
          Duration.ofMillis(5),
          Duration.ofMillis(150));

  private final NodeId peer;
  private final DependencyNetwork network;
  private final LongSupplier nanos;
  private final Consumer<List<CausalDependency>> onReceived;
  private final Deque<Held> held = new ArrayDeque<>();
  private long heldBytes;
  private Progress progress = new Progress(0);

  /// The encoded dependencies that prefixed the last delivered frame. Most frames repeat them, and
  /// then need no decoding.
  private Bytes admitted = Bytes.EMPTY;

  private record Held(Runnable redeliver, int bytes, long sinceNanos) {}

  /// Tracks how much of a peer's numbered list of causal dependencies this node has received. The
  /// numbering starts again when the peer restarts, so there is one instance for each of its
  /// processes.
  private static final class Progress {
    final long process;

    /// The position in the peer's list of causal dependencies up to which this node has received
    /// them without a gap.
    long position;

    /// The position of the peer's latest causal dependency, as far as its messages have reported
    /// it.
    long end;

    /// The position in the peer's list of causal dependencies up to which this node is certain to
    /// have them all. A frame is delivered only if the peer's list had not grown beyond this when
    /// it sent the frame.
    ///
    /// It is set to `position` only when that reaches the end of the list. An earlier `position`
    /// proves nothing, because the peer omits dependencies that later ones have replaced, and those
    /// later ones may not have arrived.
    long complete;

    long fetchedPosition = -1;
    long fetchedNanos;
    long retryNanos;

    Progress(long process) {
      this.process = process;
    }
  }

  DependencyReceiver(
      NodeId peer,
      DependencyNetwork network,
      LongSupplier nanos,
      Consumer<List<CausalDependency>> onReceived) {
    this.peer = peer;
    this.network = network;
    this.nanos = nanos;
    this.onReceived = onReceived;
  }

  /// Receives the causal dependencies at the start of a peer's frame (`tail`). Returns whether the
  /// rest of the frame can be delivered now, because this node has all dependencies that the peer
  /// had when it sent the frame.
  ///
  /// @param redeliver otherwise receives the whole frame again later, unless it is dropped
  boolean admit(Bytes tail, int frameBytes, Runnable redeliver) throws MalformedException {
    if (tail.equals(admitted)) {
      return true;
    }
    DependencyRange range = DependencyRange.read(new ByteReader(tail));
    receive(range);
    if (range.end() <= progress.complete) {
      admitted = Bytes.wrap(tail.toByteArray());
      return true;
    }
    if (!HELD_BYTES_MAX.isExceededBy(heldBytes)) {
      held.add(new Held(redeliver, frameBytes, nanos.getAsLong()));
      heldBytes += frameBytes;
    }
    fetchIfDue();
    return false;
  }

  void receive(DependencyRange range) {
    if (range.process() != progress.process) {
      progress = new Progress(range.process());
      admitted = Bytes.EMPTY;
      var _ = takeHeld();
    }
    if (range.from() > progress.position || range.to() <= progress.position) {
      return;
    }
    onReceived.accept(range.entries());
    progress.position = range.to();
    progress.end = Math.max(progress.end, range.end());
    if (progress.position >= progress.end) {
      progress.complete = progress.position;
      takeHeld().forEach(each -> each.redeliver().run());
    }
    fetchIfDue();
  }

  private List<Held> takeHeld() {
    List<Held> taken = List.copyOf(held);
    held.clear();
    heldBytes = 0;
    return taken;
  }

  void acknowledge() {
    send(DependencyNetwork.POSITION_RESPONSE, progress.complete);
  }

  void runMaintenance() {
    while (!held.isEmpty()
        && HELD_NANOS_MAX.isExceededBy(nanos.getAsLong() - held.getFirst().sinceNanos())) {
      heldBytes -= held.removeFirst().bytes();
    }
    fetchIfDue();
  }

  private void fetchIfDue() {
    boolean isRetry = progress.fetchedPosition == progress.position;
    if (held.isEmpty()
        || (isRetry && nanos.getAsLong() - progress.fetchedNanos < progress.retryNanos)) {
      return;
    }
    progress.retryNanos = RETRY_NANOS_MAX.cap(isRetry ? 2 * progress.retryNanos : RETRY_NANOS_MIN);
    progress.fetchedPosition = progress.position;
    progress.fetchedNanos = nanos.getAsLong();
    send(DependencyNetwork.FETCH, progress.position);
  }

  private void send(int kind, long position) {
    network.sendAlone(peer, kind, out -> out.varint(progress.process).varint(position));
  }
}
