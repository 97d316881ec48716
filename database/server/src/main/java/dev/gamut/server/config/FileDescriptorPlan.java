package dev.gamut.server.config;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.lang.management.ManagementFactory;

/// How a node divides the process's file descriptor limit. The journal and the stores are served
/// first, so that connections cannot keep them from opening a file. Each listener has its own
/// share, which the clients of the others cannot take.
///
/// @param limit of the process
/// @param handshakes connections to the frame port, of peers and clients, before their handshake
/// @param clients connections of the native protocol
/// @param http connections for HTTP and gRPC
/// @param redis connections of Redis clients
/// @param filesPerStore files that one RocksDB may keep open
/// @param isSufficient false if even the minimum shares can exceed the limit
public record FileDescriptorPlan(
    long limit,
    int handshakes,
    int clients,
    int http,
    int redis,
    int filesPerStore,
    boolean isSufficient) {
  /// Jar files, logs, selectors, listening sockets, and connections that are being rejected.
  private static final int PROCESS_FILES = 192;

  /// Peer connections, and the outgoing connections of the gateways.
  private static final int FILES_PER_NODE = 16;

  /// Each event loop after the first adds a thread with a selector to both gateways.
  private static final int FILES_PER_LOOP = 6;

  /// The clients of these two threads connect to every node.
  private static final int FILES_PER_LOOP_AND_NODE = 2;

  /// A segment is opened a second time for direct I/O.
  private static final int FILES_PER_SEGMENT = 2;

  private static final int STORE_FILES_MIN = 64;
  private static final int STORE_FILES_MAX = 1 << 20;

  /// Below this total a node could not serve the gateways of its own cluster.
  private static final int CONNECTIONS_MIN = 128;

  private static final int HANDSHAKES_MAX = 1_024;
  private static final int HTTP_MAX = 4_096;
  private static final int REDIS_MAX = 10_000;
  private static final int CLIENTS_MAX = 10_000;

  /// Assumed where the operating system reports no limit.
  private static final long LIMIT_DEFAULT = 65_536;

  /// Returns the plan for this process.
  public static FileDescriptorPlan of(NodeConfig config, JournalConfig journal) {
    long limit =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : 0;
    return of(limit > 0 ? limit : LIMIT_DEFAULT, config, journal);
  }

  static FileDescriptorPlan of(long limit, NodeConfig config, JournalConfig journal) {
    long shared = limit - reserved(config, journal);
    long storesMin = Math.max((long) STORE_FILES_MIN * config.loops(), limit / 8);
    long left = Math.max(CONNECTIONS_MIN, shared - storesMin);
    int handshakes = (int) Math.min(HANDSHAKES_MAX, left / 8);
    left -= handshakes;
    int http = (int) Math.min(HTTP_MAX, left / 3);
    left -= http;
    int redis = (int) Math.min(REDIS_MAX, left / 2);
    int clients = (int) Math.min(CLIENTS_MAX, left - redis);
    long perStore = (shared - handshakes - http - redis - clients) / config.loops();
    return new FileDescriptorPlan(
        limit,
        handshakes,
        clients,
        http,
        redis,
        Math.clamp(perStore, STORE_FILES_MIN, STORE_FILES_MAX),
        perStore >= STORE_FILES_MIN);
  }

  /// Returns the descriptors that neither connections nor stores may use.
  static long reserved(NodeConfig config, JournalConfig journal) {
    long segments = journal.retainedBytesMax() / journal.segmentBytes();
    long perLoop = FILES_PER_LOOP + (long) FILES_PER_LOOP_AND_NODE * config.members().size();
    return PROCESS_FILES
        + perLoop * (config.loops() - 1)
        + (long) FILES_PER_NODE * config.members().size()
        + FILES_PER_SEGMENT * segments;
  }
}
