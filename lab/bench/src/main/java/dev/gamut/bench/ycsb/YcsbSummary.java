package dev.gamut.bench.ycsb;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The totals that YCSB prints at the end of a run. Both are 0 if it exited before that.
///
/// @param finishedThreads the threads that ran to their end. YCSB continues without a thread that
///   cannot connect or that dies of an error
/// @param inserts the number of successful inserts
record YcsbSummary(long finishedThreads, long inserts) {
  static YcsbSummary parse(String output) {
    return new YcsbSummary(operations(output, "CLEANUP"), operations(output, "INSERT"));
  }

  private static long operations(String output, String name) {
    Matcher line = Pattern.compile("\\[" + name + "], Operations, (\\d+)").matcher(output);
    return line.find() ? Long.parseLong(line.group(1)) : 0;
  }
}
