package dev.gamut.iosystem;

import dev.gamut.base.Invariant;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.network.ClientLimits;
import dev.gamut.iosystem.network.NodeListener.HandshakeLimits;
import dev.gamut.iosystem.network.PeerLimits;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.iosystem.tls.TlsEndpoint;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The resources of its machine that a node uses.
///
/// @param directory for the node's files; it must hold no other node's
/// @param loops threads that run replicas and connections; one is best up to four cores, because a
///   hand-over between halted cores costs more than most operations
/// @param readers threads for each loop that run point reads: the depth of its disk queue
/// @param listen where clients and peers reach this node; port 0 takes a free one
/// @param wallErrorMillis how far the machine's time of day may be from the true one, either way
/// @param workerQueueMax jobs waiting for one worker, beyond which jobs fail
/// @param links what the way to other nodes is made to be like
/// @param tls null for connections that are not encrypted
public record MachineResourceConfig(
    Path directory,
    int loops,
    int readers,
    InetSocketAddress listen,
    NettyTransport transport,
    long wallErrorMillis,
    int workerQueueMax,
    HandshakeLimits handshake,
    PeerLimits peers,
    ClientLimits clients,
    SiteLinkEmulation links,
    @Nullable TlsEndpoint tls) {
  public MachineResourceConfig {
    Invariant.require(loops > 0 && loops <= 1024, "loops not in [1, 1024]: %d", loops);
    Invariant.require(readers > 0 && readers <= 1024, "readers not in [1, 1024]: %d", readers);
    Invariant.require(workerQueueMax > 0, "queue bound not positive: %d", workerQueueMax);
  }

  /// A configuration with one loop, four readers, a second of clock error, and every limit as
  /// documented at its record.
  public static MachineResourceConfig of(Path directory, InetSocketAddress listen) {
    return new MachineResourceConfig(
        directory,
        1,
        4,
        listen,
        NettyTransport.preferred(),
        1_000,
        1 << 16,
        HandshakeLimits.DEFAULT,
        PeerLimits.DEFAULT,
        ClientLimits.DEFAULT,
        SiteLinkEmulation.NONE,
        null);
  }
}
