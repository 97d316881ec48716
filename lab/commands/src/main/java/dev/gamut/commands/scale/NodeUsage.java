package dev.gamut.commands.scale;

import dev.gamut.bench.host.ThreadCpu;
import dev.gamut.bench.host.ThreadCpu.Role;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalNode;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the CPU time, memory and disk space of local nodes from outside, through Linux's
/// `/proc`. Every method that needs a node's process fails if the node has exited.
final class NodeUsage {
  private static final double TICKS_PER_SECOND = 100;
  private static final int USER_TIME_FIELD = 14;
  private static final int CHILDREN_USER_TIME_FIELD = 16;
  private static final Duration IDLE_WINDOW = Duration.ofSeconds(2);
  private static final double IDLE_CORES_MAX = 0.25;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(30);

  private final LocalCluster cluster;

  NodeUsage(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /// Returns the CPU time of all nodes without their JIT compilers, whose work does not depend on
  /// the number of items.
  double cpuSeconds() throws IOException {
    double seconds = 0;
    for (LocalNode node : cluster.nodes()) {
      seconds += seconds(Files.readString(process(node).resolve("stat")), USER_TIME_FIELD);
      ThreadCpu threads = ThreadCpu.read(List.of(pid(node)));
      seconds -= threads.secondsSince(ThreadCpu.NONE).getOrDefault(Role.JIT, 0.0);
    }
    return seconds;
  }

  /// Returns the CPU time that each thread of the nodes has used so far.
  ThreadCpu threads() throws IOException {
    List<Long> processes = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      processes.add(pid(node));
    }
    return ThreadCpu.read(processes);
  }

  /// Returns the CPU time of the commands that this process has run to completion.
  static double commandCpuSeconds() throws IOException {
    return seconds(Files.readString(Path.of("/proc/self/stat")), CHILDREN_USER_TIME_FIELD);
  }

  /// Adds a user time and the system time that follows it. Field 2 is a name in parentheses, which
  /// can contain spaces.
  private static double seconds(String stat, int field) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[field - 3]) + Long.parseLong(fields[field - 2]))
        / TICKS_PER_SECOND;
  }

  /// Waits until replication and compaction have finished.
  void awaitIdle() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + IDLE_TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      double before = cpuSeconds();
      Thread.sleep(IDLE_WINDOW);
      if (cpuSeconds() - before < IDLE_CORES_MAX * IDLE_WINDOW.toSeconds()) {
        return;
      }
    }
    throw new IOException(
        "the nodes are still busy " + IDLE_TIMEOUT.toMinutes() + " minutes after the last request");
  }

  /// Returns the highest resident memory that any node has had since it started.
  double peakMebibytes() throws IOException {
    long kibibytes = 0;
    for (LocalNode node : cluster.nodes()) {
      for (String line : Files.readAllLines(process(node).resolve("status"))) {
        if (line.startsWith("VmHWM:")) {
          kibibytes = Math.max(kibibytes, Long.parseLong(line.replaceAll("\\D", "")));
        }
      }
    }
    return kibibytes / 1024.0;
  }

  /// Returns the size of the RocksDB data files of all nodes.
  long storeBytes() throws IOException {
    AtomicLong bytes = new AtomicLong();
    Files.walkFileTree(
        cluster.folder(),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(".sst") || file.toString().endsWith(".blob")) {
              bytes.addAndGet(attributes.size());
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }
        });
    return bytes.get();
  }

  private static Path process(LocalNode node) throws IOException {
    return Path.of("/proc", Long.toString(pid(node)));
  }

  private static long pid(LocalNode node) throws IOException {
    return node.process()
        .orElseThrow(() -> new IOException(node.name() + " has exited; see " + node.log()))
        .pid();
  }
}
