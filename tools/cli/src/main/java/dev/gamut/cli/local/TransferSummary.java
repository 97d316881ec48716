package dev.gamut.cli.local;

import dev.gamut.base.Text;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Summarizes the `transfer-*` events in the log of a node that is being rebuilt. The log is
/// readable without credentials, and also while the node is too busy to respond.
final class TransferSummary {
  private static final Pattern EVENT =
      Pattern.compile(" transfer-(\\w+) partition=(\\S+)(?: from=\\S+ bytes=(\\d{1,18}))?");

  /// The bytes received so far, for each partition with a running transfer.
  private final Map<String, Long> running = new HashMap<>();

  private int completed;
  private long completedBytes;

  void add(String logLine) {
    Matcher event = EVENT.matcher(logLine);
    if (!event.find() || event.group(3) == null) {
      return;
    }
    long bytes = Long.parseLong(event.group(3));
    if (!event.group(1).equals("end")) {
      running.put(event.group(2), bytes);
      return;
    }
    running.remove(event.group(2));
    if (logLine.contains(" outcome=complete")) {
      completed++;
      completedBytes += bytes;
    }
  }

  boolean isRunning() {
    return !running.isEmpty();
  }

  String toText() {
    long bytes = completedBytes + running.values().stream().mapToLong(Long::longValue).sum();
    return Text.format(
        "receiving %s (%d complete, %s in total so far)",
        Text.count(running.size(), "replica"), completed, Text.size(bytes));
  }
}
