package dev.gamut.gateway;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Refusal;
import io.netty.util.AttributeKey;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Bounds what all calls at the interfaces hold in memory together: their bodies as far as they
/// have come, what reading them takes, and the answers that they grow. Who only says that it will
/// send much holds nothing yet.
///
/// HTTP, gRPC and Redis share the budget. An eighth of it is reserved for the Redis port and an
/// eighth for the HTTP port, so that the load on one cannot shut down the other.
public final class RequestMemoryLimiter {
  /// What every call holds from its first line to the end of its answer.
  private static final long CALL_BYTES = 4 << 10;

  /// Bodies up to this size find room as long as there is any; larger ones leave a quarter of it to
  /// others, however slowly they come.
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

  /// Takes a call in; null when there is no room. One that is let in must be [Reservation#leave]d.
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

  /// The room that the call of a context holds, if that was given.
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

  /// The room that a call holds.
  public final class Reservation {
    private long held = CALL_BYTES;
    private long body;
    private boolean left;

    private Reservation() {}

    /// A part of the body has come.
    ///
    /// @param weight bytes of memory that a byte of it takes until it is read
    /// @throws ApiException when there is no room for it
    public void received(int size, int weight) {
      body += size;
      hold((long) size * weight, body <= SMALL_BODY_BYTES ? bytesMax : bytesMax / 4 * 3);
    }

    /// What was read is there as it came and as it is sent.
    ///
    /// @throws ApiException when there is no room for the answer
    public void answers(Reply reply) {
      hold(2 * ValueSizes.of(reply));
    }

    /// An answer is sent, and the call goes on.
    public void hasSent(Reply reply) {
      release(2 * ValueSizes.of(reply));
    }

    /// For calls that know no more than their context.
    public void give(ServiceRequestContext context) {
      context.setAttr(PLACE, this);
    }

    /// @throws ApiException when there is no room for so much more
    public void hold(long size) {
      hold(size, bytesMax);
    }

    /// The call may be over already, when its caller went away: then nobody needs what would come.
    private synchronized void hold(long size, long most) {
      if (size == 0) {
        return;
      }
      if (left || !take(size, most)) {
        throw new ApiException(full());
      }
      held += size;
    }

    /// So much of it is free again.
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
