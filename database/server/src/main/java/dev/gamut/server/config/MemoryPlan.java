package dev.gamut.server.config;

/// Divides a node's memory limit among everything that counts toward the resident memory of its
/// process. The parts add up to the limit even if all are full at the same time.
///
///     JVM       libraries, compiled code, stacks, classes, and working memory for each core
///     heap      with the collector's tables; holds requests, replicas and recently read values
///     buffers   direct buffers for sockets and files
///     stores    the rest: memtables, and the block cache with its fragmentation
///
/// The stores stay within their part only with the allocator settings that the node's command line
/// makes. See `docs/internals/decisions/0059-memory-limit.md`.
///
/// @param loops event loops, each with a RocksDB of its own
/// @param totalBytes the configured limit, or the minimum for that many loops if it is larger
public record MemoryPlan(int loops, long totalBytes) {
  /// The system property with the size in bytes of an AOT cache that exceeds [#aotCacheBytesMax()],
  /// and that the node was therefore started without.
  public static final String SKIPPED_AOT_CACHE_PROPERTY = "gamut.skippedAotCacheBytes";

  private static final long MEBIBYTE = 1 << 20;

  /// The smallest limit that a node with one loop can keep.
  private static final long TOTAL_BYTES_MIN = 400 * MEBIBYTE;

  private static final long LOOP_BYTES_MIN = 96 * MEBIBYTE;

  /// Native libraries (32 MiB), the code cache (40), compiler arenas (24) and thread stacks (6).
  private static final long RUNTIME_BYTES = 102 * MEBIBYTE;

  /// The stacks and buffers of one loop's threads.
  private static final long LOOP_THREADS_BYTES = 2 * MEBIBYTE;

  /// Metaspace and symbols of a JVM that loads its classes from the jar files.
  private static final long CLASSES_BYTES_MIN = 72 * MEBIBYTE;

  /// The same with the AOT cache, which has about 118 MiB and becomes almost fully resident.
  private static final long CLASSES_BYTES_MAX = 134 * MEBIBYTE;

  /// Metaspace for the classes that the AOT cache lacks.
  private static final long UNCACHED_CLASSES_BYTES = 8 * MEBIBYTE;

  /// The working memory of the flush, compaction or further compiler thread that a core adds.
  private static final long CORE_BYTES = 6 * MEBIBYTE;

  private static final long TOTAL_BYTES_PER_CORE = 256 * MEBIBYTE;

  /// A larger heap would only lengthen full collections; the block cache uses the memory better.
  private static final long HEAP_BYTES_MAX = 512 * MEBIBYTE;

  private static final long HEAP_BYTES_MAX_PER_LOOP = 128 * MEBIBYTE;
  private static final long HEAP_BYTES_MIN = 112 * MEBIBYTE;

  /// The card table and the mark bitmap take about 4% of the heap's size.
  private static final int HEAP_BYTES_PER_COLLECTOR_BYTE = 25;

  private static final long BUFFER_BYTES_MIN = 56 * MEBIBYTE;
  private static final long BUFFER_BYTES_MAX = 128 * MEBIBYTE;
  private static final long BUFFER_BYTES_MAX_PER_LOOP = 32 * MEBIBYTE;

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

  private static final long WRITE_BUFFER_BYTES_MIN = 4 * MEBIBYTE;

  /// Of all loops together. Stores are flushed after this much journal, so more would stay empty.
  private static final long WRITE_BUFFER_BYTES_MAX = 128 * MEBIBYTE;

  /// One loop may receive most of the writes, so its memtable may exceed an even share.
  private static final long BUSY_WRITE_BUFFER_BYTES = 32 * MEBIBYTE;

  /// The allocator holds about 11 bytes for every 10 in the block cache.
  private static final int CACHE_BYTES_PER_WASTED_BYTE = 10;

  /// Of heap, when it is idle.
  private static final long REPLICA_BYTES = 10 << 10;

  /// A node that is given less than it needs takes what it needs.
  public static MemoryPlan of(int memoryMebibytes, int loops) {
    long least = TOTAL_BYTES_MIN + (loops - 1) * LOOP_BYTES_MIN;
    return new MemoryPlan(loops, Math.max(least, memoryMebibytes * MEBIBYTE));
  }

  public static MemoryPlan of(NodeConfig config) {
    return of(config.memoryMebibytes(), config.loops());
  }

  /// Returns how many of the host's cores the node sizes its thread pools for. Every compiler,
  /// collector and compaction thread needs memory, so a small node on a large host uses fewer.
  public int cores(int hostCores) {
    return Math.min(hostCores, coresMax());
  }

  private int coresMax() {
    return Math.clamp(totalBytes / TOTAL_BYTES_PER_CORE, 2, 2 * NodeConfig.LOOPS_MAX);
  }

  /// Returns the number of garbage collector threads, which work while all loops are paused.
  public int collectorThreads(int hostCores) {
    return Math.min(cores(hostCores), 2 * loops - 1);
  }

  /// Returns the size of the largest AOT cache that fits. The smallest nodes start without one.
  public long aotCacheBytesMax() {
    return classesBytes() - UNCACHED_CLASSES_BYTES;
  }

  private long classesBytes() {
    return Math.min(CLASSES_BYTES_MAX, CLASSES_BYTES_MIN + (totalBytes - TOTAL_BYTES_MIN) / 2);
  }

  private long jvmBytes() {
    return RUNTIME_BYTES + classesBytes() + loops * LOOP_THREADS_BYTES + coresMax() * CORE_BYTES;
  }

  public long heapBytes() {
    long share = Math.min(totalBytes / 3, (totalBytes - jvmBytes()) / 2);
    return Math.clamp(share, HEAP_BYTES_MIN, HEAP_BYTES_MAX + loops * HEAP_BYTES_MAX_PER_LOOP);
  }

  /// All buffers outside of the heap: the JVM counts those of files and network together.
  public long bufferBytes() {
    return Math.clamp(
        (totalBytes - jvmBytes()) / 6,
        BUFFER_BYTES_MIN,
        BUFFER_BYTES_MAX + loops * BUFFER_BYTES_MAX_PER_LOOP);
  }

  /// The bytes that are on their way from and to sockets, outside of the heap.
  public long networkBytes() {
    return bufferBytes() - FILE_BUFFERS_BYTES;
  }

  /// Of all RocksDBs.
  private long storeBytes() {
    long collector = heapBytes() / HEAP_BYTES_PER_COLLECTOR_BYTE;
    return totalBytes - jvmBytes() - heapBytes() - collector - bufferBytes();
  }

  /// Shared by all RocksDBs.
  public long blockCacheBytes() {
    long left = storeBytes() - writeBufferBytes() * WRITE_BUFFERS * loops;
    return left / (CACHE_BYTES_PER_WASTED_BYTE + 1) * CACHE_BYTES_PER_WASTED_BYTE;
  }

  /// The size of one of the three memtables of one RocksDB.
  public long writeBufferBytes() {
    long most = Math.max(BUSY_WRITE_BUFFER_BYTES, WRITE_BUFFER_BYTES_MAX / loops);
    return Math.clamp(storeBytes() / 7 / loops, WRITE_BUFFER_BYTES_MIN, most);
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

  /// Of the heap: the items that the Redis executors cache. The smallest heaps leave less room.
  public long redisCacheBytes() {
    return Math.clamp(heapBytes() - requiredHeapBytes(), 0, heapBytes() / 16);
  }

  /// Replicas for which the heap has room beside the rest.
  public int replicasMax() {
    return (int) Math.min(Integer.MAX_VALUE, heapBytes() / 5 / REPLICA_BYTES);
  }

  /// Returns the resident memory of the process when every part is full.
  long sumBytes() {
    long heap = heapBytes() + heapBytes() / HEAP_BYTES_PER_COLLECTOR_BYTE;
    long cache = blockCacheBytes() + blockCacheBytes() / CACHE_BYTES_PER_WASTED_BYTE;
    return jvmBytes() + heap + bufferBytes() + cache + writeBufferBytes() * WRITE_BUFFERS * loops;
  }

  /// What is bounded within the heap.
  long heapSumBytes() {
    return requiredHeapBytes() + redisCacheBytes();
  }

  private long requiredHeapBytes() {
    return doorBytes() + requestBytes() + loops * recentBytes() + replicasMax() * REPLICA_BYTES;
  }
}
