package dev.gamut.commands.latency;

import dev.gamut.commands.latency.LatencyRow.KnownLatency;
import dev.gamut.commands.latency.TcpRoundTripProbe.Timed;
import dev.gamut.iosystem.disk.DirectIoOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Measures the machine that this process runs on.
final class MachineLatencyProbe {
  private static final String GROUP = "this machine";

  /// So much more than the last cache that few reads find something there.
  private static final int TIMES_CACHE = 8;

  private static final long MEMORY_MIN = 64L << 20;
  private static final long MEMORY_MAX = 512L << 20;

  private final long sliceNanos;
  private final Consumer<String> progress;
  private final List<LatencyRow> rows = new ArrayList<>();

  /// @param sliceNanos how long each row is measured
  MachineLatencyProbe(long sliceNanos, Consumer<String> progress) {
    this.sliceNanos = sliceNanos;
    this.progress = progress;
  }

  /// @param folder on the disk that is meant; it need not be there yet
  List<LatencyRow> measure(Path folder) throws IOException {
    memory();
    disk(existing(folder));
    progress.accept("measuring round trips");
    add("TCP round trip on loopback", TcpRoundTripProbe.onLoopback(sliceNanos), null);
    return rows;
  }

  private void memory() {
    progress.accept("measuring caches and memory");
    ProcessorCaches caches = ProcessorCaches.ofThisMachine();
    long heap = Runtime.getRuntime().maxMemory() / 4;
    long large = Math.clamp(TIMES_CACHE * caches.last(), MEMORY_MIN, MEMORY_MAX);
    chase(
        "L1 cache, " + ProcessorCaches.text(caches.first()),
        caches.first() / 2,
        KnownLatency.L1_CACHE);
    long second = caches.between();
    if (second > caches.first() && second < caches.last()) {
      chase("L2 cache, " + ProcessorCaches.text(second), second / 2, KnownLatency.L2_CACHE);
    }
    chase("last cache, " + ProcessorCaches.text(caches.last()), caches.withinLast(), null);
    chase("main memory", Math.min(large, heap), KnownLatency.MAIN_MEMORY);
  }

  private void chase(String name, long bytes, @Nullable KnownLatency known) {
    double nanos = new PointerChase(bytes).measure(sliceNanos / 2);
    rows.add(new LatencyRow(GROUP, name, nanos, 0, known));
  }

  private void disk(Path folder) throws IOException {
    progress.accept("measuring the disk of " + folder);
    try (DiskProbe disk = new DiskProbe(folder)) {
      add("4 KiB from the page cache", disk.read(false, sliceNanos / 2), null);
      if (disk.isDirect()) {
        add("4 KiB from the disk", disk.read(true, sliceNanos), KnownLatency.SSD_READ);
      }
      add("4 KiB written and synced", disk.write(2 * sliceNanos), KnownLatency.DISK_SEEK);
    }
  }

  private void add(String name, Histogram nanos, @Nullable KnownLatency known) {
    rows.add(LatencyRow.of(GROUP, name, nanos, known));
  }

  /// The folder, or the nearest above it that is there.
  private static Path existing(Path folder) {
    Path found = folder;
    while (!Files.isDirectory(found) && found.getParent() != null) {
      found = found.getParent();
    }
    return found;
  }

  /// Reads and writes pages of a file that has no name any more, so that nothing of it is left
  /// however this process ends.
  static final class DiskProbe implements AutoCloseable {
    private static final int PAGE = 4096;
    private static final int PAGES = 8192;
    private static final int PIECE = 256;

    private final SplittableRandom random = new SplittableRandom(1);
    private final FileChannel cached;
    private final @Nullable FileChannel direct;

    /// Some file systems want direct reads to go into whole blocks of memory.
    private final ByteBuffer page = ByteBuffer.allocateDirect(2 * PAGE).alignedSlice(PAGE);

    DiskProbe(Path folder) throws IOException {
      Path file = Files.createTempFile(folder, "latency-", ".tmp");
      try {
        cached = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        direct = openDirect(file);
      } finally {
        Files.delete(file);
      }
      byte[] noise = new byte[PIECE * PAGE];
      for (int i = 0; i < PAGES; i += PIECE) {
        random.nextBytes(noise);
        cached.write(ByteBuffer.wrap(noise), (long) i * PAGE);
      }
      cached.force(true);
    }

    private static @Nullable FileChannel openDirect(Path file) throws IOException {
      OpenOption past = DirectIoOption.find();
      if (past == null) {
        return null;
      }
      try {
        return FileChannel.open(file, StandardOpenOption.READ, past);
      } catch (IOException | UnsupportedOperationException _) {
        return null; // a file system in memory, for one
      }
    }

    /// Whether pages can be read past the kernel's cache.
    boolean isDirect() {
      return direct != null;
    }

    Histogram read(boolean isDirect, long forNanos) throws IOException {
      FileChannel from = isDirect && direct != null ? direct : cached;
      return Timed.repeat(
          forNanos,
          () -> {
            page.clear().limit(PAGE);
            if (from.read(page, place()) != PAGE) {
              throw new IOException("a page of the temporary file is missing");
            }
          });
    }

    /// Overwrites a page and waits until the disk has it.
    Histogram write(long forNanos) throws IOException {
      return Timed.repeat(
          forNanos,
          () -> {
            page.clear().limit(PAGE);
            page.putLong(0, random.nextLong());
            cached.write(page, place());
            cached.force(false);
          });
    }

    private long place() {
      return (long) random.nextInt(PAGES) * PAGE;
    }

    @Override
    public void close() throws IOException {
      cached.close();
      if (direct != null) {
        direct.close();
      }
    }
  }

  /// Reads memory in an order that only the memory itself tells: each place names the next one, at
  /// random, so that a processor can neither guess it nor read ahead.
  static final class PointerChase {
    /// Ints between two places: each is in a cache line of its own.
    private static final int STRIDE = 16;

    private static final int STEPS = 1 << 16;
    private static final int BATCHES_MAX = 1 << 12;

    private final int[] next;
    private int at;

    /// @param bytes of memory to read all over
    PointerChase(long bytes) {
      int places = (int) (bytes / STRIDE / Integer.BYTES);
      next = new int[places * STRIDE];
      for (int i = 0; i < places; i++) {
        next[i * STRIDE] = i * STRIDE;
      }
      // Sattolo's shuffle gives one cycle through all places.
      SplittableRandom random = new SplittableRandom(1);
      for (int i = places - 1; i > 0; i--) {
        int other = random.nextInt(i) * STRIDE;
        int kept = next[i * STRIDE];
        next[i * STRIDE] = next[other];
        next[other] = kept;
      }
    }

    /// How many steps lead back to the first place.
    int cycle() {
      int steps = 1;
      for (int place = next[0]; place != 0; place = next[place]) {
        steps++;
      }
      return steps;
    }

    /// The nanoseconds of one read: the median of many batches.
    double measure(long forNanos) {
      double[] batches = new double[BATCHES_MAX];
      int count = 0;
      long begun = System.nanoTime();
      for (long now = begun; count < BATCHES_MAX && (now - begun < forNanos || count < 3); ) {
        at = walk(at);
        long then = System.nanoTime();
        batches[count++] = (double) (then - now) / STEPS;
        now = then;
      }
      Arrays.sort(batches, 0, count);
      return batches[count / 2];
    }

    private int walk(int from) {
      int place = from;
      for (int i = 0; i < STEPS; i++) {
        place = next[place];
      }
      return place;
    }
  }

  /// The sizes of the data caches that a processor has, in bytes.
  ///
  /// @param first the smallest, next to the core
  /// @param last the largest, before main memory
  /// @param between the second largest; as `first` where there are two
  record ProcessorCaches(long first, long between, long last) {
    /// Where the kernel does not tell: what most processors have at least.
    static final ProcessorCaches USUAL = new ProcessorCaches(32 << 10, 512 << 10, 8 << 20);

    private static final Path TOLD = Path.of("/sys/devices/system/cpu/cpu0/cache");

    static ProcessorCaches ofThisMachine() {
      List<Long> sizes = new ArrayList<>();
      try (var caches = Files.newDirectoryStream(TOLD, "index*")) {
        for (Path cache : caches) {
          if (!Files.readString(cache.resolve("type")).strip().equals("Instruction")) {
            sizes.add(bytes(Files.readString(cache.resolve("size")).strip()));
          }
        }
      } catch (IOException | NumberFormatException _) {
        return USUAL;
      }
      return of(sizes);
    }

    static ProcessorCaches of(List<Long> sizes) {
      if (sizes.size() < 2) {
        return USUAL;
      }
      List<Long> sorted = sizes.stream().sorted(Comparator.naturalOrder()).toList();
      return new ProcessorCaches(
          sorted.getFirst(), sorted.get(sorted.size() - 2), sorted.getLast());
    }

    /// Reads `32K`, as the kernel writes it.
    static long bytes(String size) {
      long number = Long.parseLong(size.replaceAll("[KMG]$", ""));
      return switch (size.charAt(size.length() - 1)) {
        case 'K' -> number << 10;
        case 'M' -> number << 20;
        case 'G' -> number << 30;
        default -> number;
      };
    }

    /// What is certainly in the last cache, and for the most part in no smaller one.
    long withinLast() {
      return Math.min(last / 2, Math.max(4 * between, last / 4));
    }

    static String text(long bytes) {
      return bytes >= 1 << 20 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
    }
  }
}
