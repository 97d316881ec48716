package dev.gamut.wire;

import dev.gamut.model.Level;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Why one of the slowest requests was slow. The status of its node has a second figure for it,
/// `why-slow/put/12/…`, which earlier releases pass over.
///
/// @param asked the level that a read asked for
/// @param given the level that it got; null where nobody wanted a receipt
/// @param waitedFor what took most of the time; null where the node does not know
/// @param waitedMicros for how long
public record SlowRequestDetails(
    Level asked, Level.@Nullable Kind given, @Nullable Wait waitedFor, long waitedMicros) {
  private static final String KIND = "why-slow";

  /// What requests wait for.
  public enum Wait {
    /// The node's other work: until it is let in, and until its partition's loop gets to it.
    QUEUE,
    /// Transactions that have locked its key.
    LOCK,
    /// Its place in the log: the disks of the replicas that must have it, and the network.
    LOG,
    /// The answers of other replicas.
    REPLICAS,
    /// The store of the node that answers.
    STORE,
    /// Another node, which it was passed on to, and which may list it too.
    NODE
  }

  /// Adds them to the figures of a node's status.
  public void putInto(SlowRequest of, Map<String, Long> figures) {
    String name =
        KeyStatusMetric.of(KIND, of.word(), of.partition(), of.encodedKey())
            + "/"
            + asked
            + "/"
            + (given == null ? "" : given.name().toLowerCase(Locale.ROOT))
            + "/"
            + (waitedFor == null ? "" : waitedFor.name().toLowerCase(Locale.ROOT));
    figures.put(name, waitedMicros);
  }

  /// Those that a node tells. Requests of nodes of earlier releases have none.
  public static Map<String, SlowRequestDetails> of(NodeStatus node) {
    Map<String, SlowRequestDetails> found = new TreeMap<>();
    node.figures()
        .forEach(
            (figure, micros) -> {
              String[] parts = figure.split("/", -1);
              if (parts[0].equals(KIND) && parts.length == 7) {
                add(parts, micros, found);
              }
            });
    return found;
  }

  private static void add(String[] parts, long micros, Map<String, SlowRequestDetails> found) {
    try {
      found.put(
          String.join("/", SlowRequest.KIND, parts[1], parts[2], parts[3]),
          new SlowRequestDetails(
              Level.parse(parts[4]),
              parts[5].isEmpty() ? null : Level.Kind.valueOf(parts[5].toUpperCase(Locale.ROOT)),
              parts[6].isEmpty() ? null : Wait.valueOf(parts[6].toUpperCase(Locale.ROOT)),
              micros));
    } catch (IllegalArgumentException unused) {
      // Of a later release.
    }
  }
}
