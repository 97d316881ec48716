package dev.gamut.commands.faults;

import dev.gamut.cli.local.LocalNode;
import dev.gamut.commands.faults.ResourceUse.Resource;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/// Samples the resource use of the nodes from Linux's `/proc`, in a thread of its own. On other
/// systems it samples only disk use.
final class ResourceSampler implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final FaultTestCluster cluster;
  private final ResourceUse use;
  private final Thread thread = Thread.ofVirtual().unstarted(this::run);

  ResourceSampler(FaultTestCluster cluster, ResourceUse use) {
    this.cluster = cluster;
    this.use = use;
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        cluster.local().nodes().forEach(this::sample);
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      // The run is over.
    }
  }

  private void sample(LocalNode node) {
    try {
      // `File` reports a length of 0 for a file that is deleted meanwhile.
      use.record(
          Resource.DISK,
          size(cluster.local().folder().resolve(node.name()).resolve("data").toFile()) >> 20);
      Optional<ProcessHandle> process = node.process();
      if (process.isPresent()) {
        sample(Path.of("/proc", Long.toString(process.get().pid())));
      }
    } catch (IOException | UncheckedIOException _) {
      // The node was killed or removed.
    }
  }

  private void sample(Path process) throws IOException {
    for (String line : Files.readAllLines(process.resolve("status"))) {
      if (line.startsWith("VmRSS:")) {
        use.record(Resource.MEMORY, number(line) >> 10);
      } else if (line.startsWith("Threads:")) {
        use.record(Resource.THREADS, number(line));
      }
    }
    try (Stream<Path> files = Files.list(process.resolve("fd"))) {
      use.record(Resource.FILES, files.count());
    }
  }

  private static long number(String line) {
    return Long.parseLong(line.replaceAll("\\D", ""));
  }

  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(ResourceSampler::size).sum();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
