package dev.gamut.gateway;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Limits;
import dev.gamut.model.Refusal;
import io.netty.util.AttributeKey;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Limits the total memory of the requests in all gateways: the body bytes received so far, the
/// memory for parsing them, and the responses. A request that only announces a large body reserves
/// nothing for it until the bytes arrive.
///
/// HTTP, gRPC and Redis share the budget. An eighth of it is reserved for the Redis port and an
/// eighth for the HTTP port, so that the load on one cannot shut down the other.
public final class RequestMemoryLimiter {
  /// The fixed amount of memory that each request reserves, from its arrival until its response is
  /// sent.
  private static final long CALL_BYTES = 4 << 10;

  /// Bodies up to this size may use the entire memory limit. Larger ones may use only three
  /// quarters, so that slow uploads cannot starve other requests.
  private static final long SMALL_BODY_BYTES = 64 << 10;

  private static final AttributeKey<Reservation> PLACE =
      AttributeKey.valueOf(Reservation.class, "place");

  private final long bytesMax;
  private final long reservedBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong redisBytes = new AtomicLong();

  /// @param hasRedis whether the node has a Redis port
  public RequestMemoryLimiter(long bytesMax, boolean hasRedis) {
    this.bytesMax = bytesMax;
    this.reservedBytes = hasRedis ? bytesMax / 8 : 0;
  }

  /// Admits a request and returns its memory reservation, or null if the memory limit is reached.
  /// The caller must release the reservation with [Reservation#leave].
  public @Nullable Reservation enter() {
    return take(CALL_BYTES, bytesMax) ? new Reservation() : null;
  }

  private boolean take(long size, long most) {
    long held = bytes.addAndGet(size);
    if (held <= most && held + Math.max(redisBytes.get(), reservedBytes) <= bytesMax) {
      return true;
    }
    bytes.addAndGet(-size);
    return false;
  }

  /// Accounts for memory that Redis connections have taken or, if negative, released.
  ///
  /// @return false if the budget is exceeded, and the Redis gateway has to release memory
  public boolean holdForRedis(long more) {
    return redisBytes.addAndGet(more) + Math.max(bytes.get(), reservedBytes) <= bytesMax;
  }

  public long redisBytes() {
    return redisBytes.get();
  }

  /// Returns the memory reservation that [Reservation#give] has attached to a request's context.
  public static Reservation placeOf(ServiceRequestContext context) {
    return Objects.requireNonNull(context.attr(PLACE));
  }

  /// Returns the memory of HTTP and gRPC calls.
  public long bytes() {
    return bytes.get();
  }

  public long bytesMax() {
    return bytesMax;
  }

  public ApiError full() {
    return ApiError.of(
        Refusal.OVERLOADED,
        Text.format(
            "HTTP, gRPC and Redis requests on this node use %d bytes of memory, and the"
                + " limit is %d",
            bytes.get() + redisBytes.get(), bytesMax));
  }

  /// The memory that one request has reserved.
  public final class Reservation {
    private long held = CALL_BYTES;
    private long body;
    private boolean left;

    private Reservation() {}

    /// Reserves memory for a part of the request body that has arrived.
    ///
    /// @param weight the bytes of memory needed for each byte of the body until it is parsed
    /// @throws ApiException if the memory limit is reached
    public void received(int size, int weight) {
      body += size;
      hold((long) size * weight, body <= SMALL_BODY_BYTES ? bytesMax : bytesMax / 4 * 3);
    }

    /// Reserves twice the size of the values in a reply, because they are in memory both as read
    /// and as encoded in the response.
    ///
    /// @throws ApiException if the memory limit is reached
    public void answers(Reply reply) {
      hold(2 * CallPayloadSizes.of(reply));
    }

    /// Reserves memory for the item that a write returns. Call it before the write is sent, because
    /// an applied write must not be reported as rejected for lack of memory.
    ///
    /// @throws ApiException if the memory limit is reached
    public void expectReturnedItem() {
      hold(2L * Limits.RETURNED_VALUE_SIZE_MAX);
    }

    /// Releases the memory that [#answers] reserved for a reply, after it was sent as one part of a
    /// stream.
    public void hasSent(Reply reply) {
      release(2 * CallPayloadSizes.of(reply));
    }

    /// Attaches this reservation to a request's context, for code that has only the context.
    public void give(ServiceRequestContext context) {
      context.setAttr(PLACE, this);
    }

    /// Reserves additional bytes.
    ///
    /// @throws ApiException if the memory limit is reached
    public void hold(long size) {
      hold(size, bytesMax);
    }

    /// Reserves additional bytes, provided that the total of all requests stays within `most`. Also
    /// throws if the request has already ended, as after a disconnect, because its result is not
    /// needed.
    private synchronized void hold(long size, long most) {
      if (size == 0) {
        return;
      }
      if (left || !take(size, most)) {
        throw new ApiException(full());
      }
      held += size;
    }

    /// Releases bytes of this reservation.
    public synchronized void release(long size) {
      if (!left) {
        held -= size;
        bytes.addAndGet(-size);
      }
    }

    public synchronized void leave() {
      if (!left) {
        left = true;
        bytes.addAndGet(-held);
      }
    }
  }
}
