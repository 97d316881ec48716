package dev.gamut.server.config;

/// How a node's memory is divided: every bound is a part of the one figure that it was given. Heap,
/// buffers of the network, RocksDB and what the process takes for itself add up to the whole, and
/// the parts of the heap to less than that.
///
/// @param loops event loops, each with a RocksDB of its own
/// @param totalBytes what the process may take: what it was given, or as little as it can run with
public record MemoryPlan(int loops, long totalBytes) {
  private static final long MEBIBYTE = 1 << 20;

  /// Classes, compiled code, stacks and the collector's tables.
  private static final long PROCESS_BYTES = 96 * MEBIBYTE;

  private static final long TOTAL_BYTES_MIN = 240 * MEBIBYTE;
  private static final long LOOP_BYTES_MIN = 96 * MEBIBYTE;

  /// The journal's and the readers' buffers.
  private static final long FILE_BUFFERS_BYTES = 16 * MEBIBYTE;

  /// A gRPC message of 9 MiB and its frame, three times, in three quarters of it.
  private static final long DOOR_BYTES_MIN = 37 * MEBIBYTE;

  /// Half of it is for bulk loads, which send 8 MiB at a time.
  private static final long REQUEST_BYTES_MIN = 32 * MEBIBYTE;

  /// Larger, what is read often would be copied for too long when it grows.
  private static final long RECENT_BYTES_MAX = 64 * MEBIBYTE;

  /// Memtables of one RocksDB.
  private static final int WRITE_BUFFERS = 3;

  /// Of heap, when it is idle.
  private static final long REPLICA_BYTES = 10 << 10;

  /// A node that is given less than it needs takes what it needs.
  public static MemoryPlan of(int memoryMebibytes, int loops) {
    long least = TOTAL_BYTES_MIN + loops * LOOP_BYTES_MIN;
    return new MemoryPlan(loops, Math.max(least, memoryMebibytes * MEBIBYTE));
  }

  public static MemoryPlan of(NodeConfig config) {
    return of(config.memoryMebibytes(), config.loops());
  }

  public long heapBytes() {
    return totalBytes / 3;
  }

  /// All buffers outside of the heap: the JVM counts those of files and network together.
  public long bufferBytes() {
    return totalBytes / 6;
  }

  /// The bytes that are on their way from and to sockets, outside of the heap.
  public long networkBytes() {
    return bufferBytes() - FILE_BUFFERS_BYTES;
  }

  /// Of all RocksDBs.
  private long storeBytes() {
    return totalBytes - PROCESS_BYTES - heapBytes() - bufferBytes();
  }

  /// Shared by all RocksDBs.
  public long blockCacheBytes() {
    return storeBytes() / 8 * 5;
  }

  /// The size of one of the three memtables of one RocksDB.
  public long writeBufferBytes() {
    return storeBytes() / loops / 8;
  }

  /// Of the heap: requests over HTTP, gRPC and Redis together.
  public long doorBytes() {
    return Math.max(DOOR_BYTES_MIN, heapBytes() / 4);
  }

  /// Of the heap: requests that the node's replicas have under way.
  public long requestBytes() {
    return Math.max(REQUEST_BYTES_MIN, heapBytes() / 4);
  }

  /// Of the heap, for each loop: values that are read often.
  public long recentBytes() {
    return Math.min(RECENT_BYTES_MAX, heapBytes() / 8 / loops);
  }

  /// Replicas for which the heap has room beside the rest.
  public int replicasMax() {
    return (int) Math.min(Integer.MAX_VALUE, heapBytes() / 5 / REPLICA_BYTES);
  }

  /// All that the process takes when every part is full.
  long sumBytes() {
    long stores = blockCacheBytes() + writeBufferBytes() * WRITE_BUFFERS * loops;
    return PROCESS_BYTES + heapBytes() + bufferBytes() + stores;
  }

  /// What is bounded within the heap.
  long heapSumBytes() {
    return doorBytes() + requestBytes() + loops * recentBytes() + replicasMax() * REPLICA_BYTES;
  }
}
