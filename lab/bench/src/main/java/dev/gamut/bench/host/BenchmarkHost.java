package dev.gamut.bench.host;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Describes the machine of a benchmark and the memory of its processes. Values that come from
/// `/proc` are `unknown` or 0 on systems other than Linux.
public final class BenchmarkHost {
  private BenchmarkHost() {}

  /// Returns the hardware, the software and the current time, by JSON field name.
  public static Map<String, Object> describe() {
    return JsonFields.of(
        "cpu", field("/proc/cpuinfo", "model name").orElse("unknown"),
        "processors", Runtime.getRuntime().availableProcessors(),
        "memoryMebibytes", mebibytes("/proc/meminfo", "MemTotal"),
        "os", System.getProperty("os.name") + " " + System.getProperty("os.version"),
        "java", Runtime.version().toString(),
        "time", Instant.ofEpochSecond(System.currentTimeMillis() / 1000).toString());
  }

  /// Formats the result of [#describe()] as one line.
  public static String toText(Map<String, Object> host) {
    return Text.format("%s, %s processors, %s MiB; %s; Java %s; %s", host.values().toArray());
  }

  /// Returns the highest peak resident set size among the processes.
  public static long peakResidentMebibytes(List<Long> processes) {
    return processes.stream()
        .mapToLong(id -> mebibytes("/proc/" + id + "/status", "VmHWM"))
        .max()
        .orElse(0);
  }

  private static long mebibytes(String file, String name) {
    return field(file, name).map(text -> Long.parseLong(text.replace(" kB", "")) >> 10).orElse(0L);
  }

  private static Optional<String> field(String file, String name) {
    try (Stream<String> lines = Files.lines(Path.of(file))) {
      return lines
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .findFirst();
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }
}
