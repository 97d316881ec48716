package dev.gamut.gateway.http;

import com.linecorp.armeria.common.FlagsProvider;
import com.linecorp.armeria.common.util.TransportType;
import dev.gamut.iosystem.loop.NettyTransport;

/// Lets keys have every character that a path may have. Otherwise the HTTP server takes `;` and
/// what follows it for parameters and cuts them off, and refuses two dots in a query.
public final class PathFlags implements FlagsProvider {
  @Override
  public int priority() {
    return 1;
  }

  /// The gateway's clients run on the server's event loops, and support only these transports.
  @Override
  public TransportType transportType() {
    return NettyTransport.preferred() == NettyTransport.EPOLL
        ? TransportType.EPOLL
        : TransportType.NIO;
  }

  @Override
  public Boolean allowSemicolonInPathComponent() {
    return true;
  }

  @Override
  public Boolean allowDoubleDotsInQueryString() {
    return true;
  }
}
