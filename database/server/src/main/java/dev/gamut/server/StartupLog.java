package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.server.config.FileDescriptorPlan;
import dev.gamut.server.config.HostResources;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log events that describe a node's settings and limits when it starts.
final class StartupLog {
  private static final Logger LOG = LoggerFactory.getLogger(Main.class);

  private StartupLog() {}

  static void start(NodeConfig config) {
    LOG.info(starts(config));
  }

  static void limits(NodeConfig config, FileDescriptorPlan files) {
    logFileDescriptors(files);
    memoryWarnings(config.memoryMebibytes(), config.loops(), HostResources.current())
        .forEach(LOG::warn);
  }

  private static void logFileDescriptors(FileDescriptorPlan plan) {
    LOG.info(
        LogLine.of(
            "connection-limits",
            "fileDescriptors",
            plan.limit(),
            "native",
            plan.clients(),
            "http",
            plan.http(),
            "redis",
            plan.redis()));
    if (!plan.isSufficient()) {
      LOG.warn(
          LogLine.of(
              "file-limit-low",
              "fileDescriptors",
              plan.limit(),
              "reason",
              "the journal and the store can run out of file descriptors under load",
              "help",
              "raise the limit to 65536: ulimit -n, or LimitNOFILE of systemd"));
    }
  }

  static List<String> memoryWarnings(int memoryMebibytes, int loops, HostResources host) {
    List<String> warnings = new ArrayList<>();
    long needed = MemoryPlan.of(memoryMebibytes, loops).totalBytes() >> 20;
    if (needed > memoryMebibytes) {
      warnings.add(
          LogLine.of(
              "memory-limit-low",
              "memoryMebibytes",
              memoryMebibytes,
              "reason",
              "this node needs at least " + needed + " MiB, and uses that much regardless",
              "help",
              "raise memoryMebibytes, and the container's memory limit with it"));
    }
    long available = host.memoryBytes() >> 20;
    if (needed > available) {
      warnings.add(
          LogLine.of(
              "memory-limit-high",
              "hostMebibytes",
              available,
              "reason",
              "this node grows to " + needed + " MiB, more than its host or container allows",
              "help",
              "lower memoryMebibytes, or raise the container's memory limit"));
    }
    return warnings;
  }

  private static String starts(NodeConfig config) {
    return LogLine.of(
        "start",
        "node",
        config.nodeId(),
        "cluster",
        config.clusterName(),
        "process",
        ProcessHandle.current().pid(),
        "frames",
        config.self().frameAddress(),
        "http",
        config.self().httpAddress(),
        "listen",
        config.process().listen(),
        "data",
        config.dataDirectory(),
        "loops",
        config.loops(),
        "memoryMebibytes",
        config.memoryMebibytes(),
        "java",
        Runtime.version());
  }
}
