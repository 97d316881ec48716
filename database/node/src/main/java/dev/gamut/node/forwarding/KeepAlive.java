package dev.gamut.node.forwarding;

import dev.gamut.base.PartitionId;
import dev.gamut.model.Priority;
import dev.gamut.model.TableId;
import dev.gamut.rpc.ChannelRequest;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;

/// A request that a node answers immediately, to show that it is alive while it delays all other
/// responses, as during a cutover. The forwarding node would otherwise close the connection, which
/// would make the outcomes of its writes unknown.
final class KeepAlive extends ChannelRequest {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  private final long catalogVersion;

  KeepAlive(long catalogVersion) {
    this.catalogVersion = catalogVersion;
  }

  @Override
  protected long size() {
    return 1;
  }

  @Override
  protected TableId table() {
    return TableId.CATALOG;
  }

  @Override
  protected boolean isQuick() {
    return false;
  }

  @Override
  protected void write(MessageBatch out, long requestId, long nowNanos) {
    Envelope envelope = Envelope.own(Priority.CONTROL, TIMEOUT_NANOS, PartitionId.CATALOG, 0);
    out.add(
        new Request(
                envelope.forwarded(requestId, TIMEOUT_NANOS),
                new Operation.GetCatalog(catalogVersion))
            ::write);
  }

  @Override
  protected void answered(Response response) {}

  @Override
  protected void lost(String reason) {}

  @Override
  protected void unsent(String reason) {}
}
