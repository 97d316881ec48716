package dev.gamut.server.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The resident set size of this process, as Linux reports it. Both values are NaN elsewhere.
record ResidentMemory(double bytes, double peakBytes) {
  static ResidentMemory read() {
    try {
      return parse(Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1));
    } catch (IOException unavailable) {
      return parse("");
    }
  }

  static ResidentMemory parse(String status) {
    return new ResidentMemory(field(status, "VmRSS"), field(status, "VmHWM"));
  }

  private static double field(String status, String name) {
    Matcher line = Pattern.compile("(?m)^" + name + ":\\s+(\\d+) kB$").matcher(status);
    return line.find() ? Long.parseLong(line.group(1)) * 1024.0 : Double.NaN;
  }
}
