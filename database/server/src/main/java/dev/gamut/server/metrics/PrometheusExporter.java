package dev.gamut.server.metrics;

import com.sun.management.OperatingSystemMXBean;
import dev.gamut.admin.ChangeConsumerReport;
import dev.gamut.admin.ConsumerLag;
import dev.gamut.base.Bytes;
import dev.gamut.base.Release;
import dev.gamut.gateway.ConsumerLagCache;
import dev.gamut.gateway.MetricsExporter;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.redis.RedisCounters;
import dev.gamut.iosystem.loop.TrafficCounters;
import dev.gamut.iosystem.network.PeerNetwork.PeerMetrics;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.node.metrics.ShardMetrics;
import dev.gamut.rocksdb.StoreMetrics;
import dev.gamut.server.ServerMetrics;
import dev.gamut.server.ServerNode;
import dev.gamut.server.config.FileDescriptorPlan;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.storage.journal.JournalDiskSpace;
import dev.gamut.storage.journal.JournalMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Exports a node's metrics in Prometheus's formats. The node counts in plain fields of its event
/// loops, which are read at every scrape; nothing is registered or retained between scrapes. JVM
/// and process metrics come from Micrometer.
public final class PrometheusExporter implements MetricsExporter {
  private final ServerNode node;
  private final RequestMemoryLimiter gate;
  private final ConsumerLagCache consumerLag;
  private final PrometheusMeterRegistry process =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final ExpositionFormats formats = ExpositionFormats.init();

  public PrometheusExporter(
      ServerNode node, RequestMemoryLimiter gate, ConsumerLagCache consumerLag) {
    this.consumerLag = consumerLag;
    this.node = node;
    this.gate = gate;
    new JvmInfoMetrics().bindTo(process);
    new JvmMemoryMetrics().bindTo(process);
    new JvmThreadMetrics().bindTo(process);
    new ProcessorMetrics().bindTo(process);
    new UptimeMetrics().bindTo(process);
    new FileDescriptorMetrics().bindTo(process);
    collections.bindTo(process);
  }

  @Override
  public CompletableFuture<Page> scrape(@Nullable String accept, Executor executor) {
    return node.metrics()
        .thenCombineAsync(
            consumerLag.latest(),
            (metrics, consumers) -> page(accept, metrics, consumers),
            executor);
  }

  private Page page(
      @Nullable String accept, ServerMetrics metrics, ChangeConsumerReport consumers) {
    MetricFamilies families = new MetricFamilies();
    families.gauge(
        "gamut_node_info",
        1,
        "cluster",
        node.config().clusterName(),
        "node",
        node.config().nodeId().toString(),
        "release",
        Release.CURRENT);
    families.fraction("gamut_certificate_remaining_seconds", certificateSeconds());
    NodeMetricsExporter.add(metrics.node(), families);
    memory(families);
    processors(families);
    fileSystem(families);
    disk(metrics, families);
    network(metrics, families);
    consumers.all().forEach(each -> consumer(each, families));
    List<MetricSnapshot> all = new ArrayList<>(families.snapshots());
    process.getPrometheusRegistry().scrape().forEach(all::add);
    ExpositionFormatWriter writer = formats.findWriter(accept);
    ByteArrayOutputStream out = new ByteArrayOutputStream(1 << 16);
    try {
      writer.write(out, new MetricSnapshots(all));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return new Page(writer.getContentType(), Bytes.wrap(out.toByteArray()));
  }

  private void memory(MetricFamilies to) {
    ResidentMemory resident = ResidentMemory.read();
    to.fraction("gamut_memory_resident_bytes", resident.bytes());
    to.fraction("gamut_memory_resident_peak_bytes", resident.peakBytes());
    to.gauge("gamut_memory_limit_bytes", MemoryPlan.of(node.config()).totalBytes());
  }

  /// Replaces `process_cpu_time_ns_total` and `system_cpu_count`, two names from Micrometer that
  /// violate Prometheus's conventions. They are deprecated but still exported.
  private static void processors(MetricFamilies to) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      to.secondsCounter("process_cpu_seconds", Math.max(0, system.getProcessCpuTime()));
    }
    to.gauge("system_cpus", Runtime.getRuntime().availableProcessors());
  }

  /// Adds nothing for an in-memory node, which has no data directory.
  private void fileSystem(MetricFamilies to) {
    File directory = node.config().dataDirectory().toFile();
    long sizeBytes = directory.getTotalSpace();
    if (sizeBytes > 0) {
      to.gauge("gamut_disk_size_bytes", sizeBytes);
      to.gauge("gamut_disk_available_bytes", directory.getUsableSpace());
    }
  }

  private static void consumer(ConsumerLag lag, MetricFamilies to) {
    Object[] of = {"consumer", lag.consumer(), "table", lag.table()};
    to.fraction("gamut_consumer_lag_seconds", lag.lagMillis() / 1e3, of);
    to.gauge("gamut_consumer_partitions_behind", lag.partitionsBehind(), of);
    for (ConsumerLag.State state : ConsumerLag.State.values()) {
      Object[] inState = {"consumer", lag.consumer(), "table", lag.table(), "state", state};
      to.gauge("gamut_consumer_state", state == lag.state() ? 1 : 0, inState);
    }
  }

  private double certificateSeconds() {
    TlsEndpoint tls = node.tls();
    return tls == null
        ? Double.POSITIVE_INFINITY
        : Duration.between(Instant.now(), tls.certificateEnd()).toSeconds();
  }

  /// What the journal and the stores tell.
  private static void disk(ServerMetrics metrics, MetricFamilies to) {
    JournalMetrics journal = metrics.node().journal();
    written(journal, to);
    segments(journal, metrics.journal().retainedBytesMax(), to);
    room(metrics.node().shards(), to);
    for (int loop = 0; loop < metrics.stores().size(); loop++) {
      store(metrics.stores().get(loop), Integer.toString(loop), to);
    }
  }

  private static void written(JournalMetrics journal, MetricFamilies to) {
    to.counter("gamut_journal_written_bytes", journal.writtenBytes());
    to.counter("gamut_journal_records", journal.records());
    to.counter("gamut_journal_batches", journal.batches());
    to.durations("gamut_journal_sync_duration_seconds", journal.syncTimes());
  }

  private static void segments(JournalMetrics journal, long bytesMax, MetricFamilies to) {
    to.gauge("gamut_journal_segments", journal.segmentsUsed(), "state", "used");
    to.gauge("gamut_journal_segments", journal.segmentsFree(), "state", "free");
    to.gauge("gamut_journal_used_bytes", journal.usedBytes());
    to.gauge("gamut_journal_allocated_bytes", journal.allocatedBytes());
    to.gauge("gamut_journal_limit_bytes", bytesMax);
    to.counter("gamut_journal_recycled_segments", journal.recycled());
    to.counter("gamut_journal_copied_bytes", journal.copiedBytes());
  }

  private static void room(List<ShardMetrics> shards, MetricFamilies to) {
    JournalDiskSpace worst = JournalDiskSpace.OPEN;
    int pressed = 0;
    for (ShardMetrics shard : shards) {
      worst = shard.room().compareTo(worst) > 0 ? shard.room() : worst;
      pressed += shard.pressed();
    }
    to.state("gamut_journal_room", worst, JournalDiskSpace.values());
    to.gauge("gamut_journal_pinning_partitions", pressed);
  }

  private static void store(StoreMetrics store, String loop, MetricFamilies to) {
    Object[] of = {"loop", loop};
    to.gauge("gamut_store_table_bytes", store.tableBytes(), of);
    to.gauge("gamut_store_live_table_bytes", store.liveBytes(), of);
    to.gauge("gamut_store_memtable_bytes", store.memtableBytes(), of);
    to.gauge("gamut_store_pending_compaction_bytes", store.pendingCompactionBytes(), of);
    to.gauge("gamut_store_level0_files", store.levelZeroFiles(), of);
    to.gauge("gamut_store_keys", store.keysEstimated(), of);
    to.gauge("gamut_store_cache_bytes", store.cacheBytes(), of);
    to.gauge("gamut_store_cache_limit_bytes", store.cacheBytesMax(), of);
    to.counter("gamut_store_flushes", store.flushes(), of);
    to.gauge("gamut_store_running_flushes", store.runningFlushes(), of);
    to.gauge("gamut_store_running_compactions", store.runningCompactions(), of);
    to.counter("gamut_store_background_errors", store.backgroundErrors(), of);
    to.gauge("gamut_store_write_stopped", store.writeStopped() ? 1 : 0, of);
    to.counter("gamut_store_reclaim_compactions", store.reclaimed().compactions(), of);
    to.counter("gamut_store_reclaimed_bytes", store.reclaimed().bytes(), of);
    reads(store.gets(), to, "loop", loop, "kind", "get");
    reads(store.scans(), to, "loop", loop, "kind", "scan");
  }

  private static void reads(StoreMetrics.ReadQueue reads, MetricFamilies to, Object... labels) {
    to.gauge("gamut_store_queued_reads", reads.queued(), labels);
    to.counter("gamut_store_background_reads", reads.completed(), labels);
    to.counter("gamut_store_dropped_reads", reads.dropped(), labels);
  }

  /// What the connections and the queues tell.
  private void network(ServerMetrics metrics, MetricFamilies to) {
    to.gauge("gamut_client_connections", metrics.clientConnections());
    traffic("gamut_client", metrics.clients(), to);
    for (PeerMetrics peer : metrics.peers()) {
      peer(peer, to);
    }
    metrics.node().breakers().forEach((peer, breaker) -> breaker(peer.toString(), breaker, to));
    to.counter("gamut_network_dropped_frames", metrics.droppedToStrangers());
    to.gauge("gamut_http_requests_bytes", gate.bytes());
    to.gauge("gamut_http_requests_limit_bytes", gate.bytesMax());
    to.gauge("gamut_redis_requests_bytes", gate.redisBytes());
    RedisCounters.Snapshot redis = node.redisCounters().snapshot();
    to.gauge("gamut_redis_connections", redis.connections());
    to.gauge("gamut_redis_blocked_connections", redis.blocked());
    to.gauge("gamut_redis_subscribers", redis.subscribers());
    to.counter("gamut_redis_commands", redis.commands());
    to.counter("gamut_redis_evicted_connections", redis.evictions());
    redis.errors().forEach((code, count) -> to.counter("gamut_redis_errors", count, "code", code));
    FileDescriptorPlan files = node.fileDescriptors();
    to.gauge("gamut_connections_limit", files.clients(), "protocol", "native");
    to.gauge("gamut_connections_limit", files.http(), "protocol", "http");
    to.gauge("gamut_connections_limit", files.redis(), "protocol", "redis");
    for (ServerMetrics.Queue worker : metrics.workers()) {
      to.gauge("gamut_worker_queue_jobs", worker.jobs(), "worker", worker.name());
      to.gauge("gamut_worker_queue_limit_jobs", worker.jobsMax(), "worker", worker.name());
    }
  }

  private static void breaker(String peer, NodeMetrics.Breaker breaker, MetricFamilies to) {
    Object[] of = {"peer", peer};
    to.gauge("gamut_breaker_open", breaker.isOpen() ? 1 : 0, of);
    to.counter("gamut_breaker_openings", breaker.openings(), of);
  }

  private static void peer(PeerMetrics peer, MetricFamilies to) {
    Object[] of = {"peer", peer.peer().toString()};
    to.gauge("gamut_peer_reachable", peer.reachable() ? 1 : 0, of);
    traffic("gamut_peer", peer.traffic(), to, of);
    to.counter("gamut_peer_dropped_frames", peer.droppedFrames(), of);
    to.gauge("gamut_peer_queue_bytes", peer.queuedBytes(), of);
    to.gauge("gamut_peer_queue_limit_bytes", peer.queueBytesMax(), of);
  }

  private static void traffic(
      String prefix, TrafficCounters traffic, MetricFamilies to, Object... of) {
    to.counter(prefix + "_sent_bytes", traffic.bytesSent(), of);
    to.counter(prefix + "_sent_frames", traffic.framesSent(), of);
    to.counter(prefix + "_received_bytes", traffic.bytesReceived(), of);
    to.counter(prefix + "_received_frames", traffic.framesReceived(), of);
  }

  @Override
  public void close() {
    collections.close();
    process.close();
  }
}
