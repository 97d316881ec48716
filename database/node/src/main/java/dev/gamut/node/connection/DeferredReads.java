package dev.gamut.node.connection;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.io.Connection;
import dev.gamut.node.connection.ClientConnections.ConnectionHost;
import dev.gamut.node.request.RequestChain;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/// Queues the reads of one connection until its client has received earlier responses.
///
/// A node can produce the values of a batch faster than any network carries them. It keeps the
/// requests, which are small, instead of the responses, and executes them when there is space.
final class DeferredReads {
  private static final long REQUEST_BYTES_MAX = 4 << 20;

  /// The maximum number of deferred reads that are executed concurrently. It limits the work that
  /// is wasted if the connection fills up again, and their results must be discarded.
  private static final int RESUMED_MAX = 16;

  private static final Limit POLL_NANOS =
      new Limit(
          "connection.deferred-poll",
          Duration.ofMillis(2),
          Duration.ofMillis(10),
          Duration.ofMillis(100));

  private record Read(Request request, long arrivedNanos, long bytes) {}

  private static final RarePath RESUMPTION_PAUSED = new RarePath("connection.resumption-paused");
  private static final RarePath QUEUE_FULL = new RarePath("connection.deferred-queue-full");

  private final ConnectionHost host;
  private final Connection connection;
  private final long resumeBytesMax;
  private final ObjLongConsumer<Request> resume;
  private final Consumer<Request> expire;
  private final ArrayDeque<Read> waiting = new ArrayDeque<>(0);

  /// The IDs of the reads that have left the queue and are being executed.
  private final Set<Long> resumed = new HashSet<>();

  private long requestBytes;
  private boolean isPolling;

  /// Creates an empty queue for the reads of one client connection.
  ///
  /// @param resumeBytesMax reads resume when the connection has at most this many unsent bytes
  /// @param resume executes a read, given the time of its arrival
  /// @param expire rejects a read whose deadline has passed
  DeferredReads(
      ConnectionHost host,
      Connection connection,
      long resumeBytesMax,
      ObjLongConsumer<Request> resume,
      Consumer<Request> expire) {
    this.host = host;
    this.connection = connection;
    this.resumeBytesMax = resumeBytesMax;
    this.resume = resume;
    this.expire = expire;
  }

  /// Queues a read. Returns false if the queue is full, or if the read cannot simply be repeated:
  /// reads of changes and the steps of a snapshot wait for other events.
  boolean add(Request request, long arrivedNanos) {
    ended(request.envelope().requestId());
    Operation operation = request.operation();
    long bytes = RequestChain.queuedBytes(request);
    if (!(operation instanceof Operation.Get || operation instanceof Operation.PagedRead)
        || requestBytes + bytes > REQUEST_BYTES_MAX
        || QUEUE_FULL.isTaken()) {
      return false;
    }
    requestBytes += bytes;
    waiting.add(new Read(request, arrivedNanos, bytes));
    schedulePoll();
    return true;
  }

  /// Returns whether reads are waiting for the client to receive earlier responses. New reads must
  /// then wait too, because their responses would keep the connection full.
  boolean isBlocked() {
    return !waiting.isEmpty() && connection.queuedBytes() > resumeBytesMax;
  }

  /// Records that a request, deferred or not, is no longer in flight.
  void ended(long requestId) {
    if (!resumed.isEmpty()) {
      resumed.remove(requestId);
    }
  }

  void clear() {
    waiting.clear();
    requestBytes = 0;
  }

  private void schedulePoll() {
    if (!isPolling && !waiting.isEmpty()) {
      isPolling = true;
      host.loop().schedule(host.monotonicNanos() + POLL_NANOS.get(), this::poll);
    }
  }

  private void poll() {
    long now = host.monotonicNanos();
    while (!waiting.isEmpty()) {
      Read first = waiting.element();
      Request request = first.request();
      boolean isExpired = now - first.arrivedNanos() >= request.envelope().remainingNanos();
      if (!isExpired && !canResume()) {
        break;
      }
      waiting.remove();
      requestBytes -= first.bytes();
      if (isExpired) {
        expire.accept(request);
      } else {
        resumed.add(request.envelope().requestId());
        resume.accept(request, first.arrivedNanos());
      }
    }
    isPolling = false;
    schedulePoll();
  }

  private boolean canResume() {
    return resumed.size() < RESUMED_MAX
        && connection.queuedBytes() <= resumeBytesMax
        && !RESUMPTION_PAUSED.isTaken();
  }
}
