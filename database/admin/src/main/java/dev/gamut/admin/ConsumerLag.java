package dev.gamut.admin;

import dev.gamut.base.Text;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// How far a consumer's saved positions are behind the change feed of a table.
///
/// @param lagMillis the age of the oldest change that it has not handled; 0 if there is none
/// @param partitionsBehind how many partitions have such a change, in the oldest generation of a
///   converted table that has any
/// @param stuckPartitions the numbers of the partitions in which it makes no progress
public record ConsumerLag(
    String consumer,
    String table,
    State state,
    long lagMillis,
    int partitionsBehind,
    List<Integer> stuckPartitions) {
  /// How long a running consumer may leave a change unhandled without saving any progress.
  static final long STUCK_MILLIS = 30_000;

  private static final int LISTED_PARTITIONS_MAX = 5;

  /// What the consumer is doing.
  public enum State {
    /// An application runs it, and it is caught up or makes progress.
    RUNNING,
    /// An application holds a partition with unhandled changes, and its position does not advance.
    STUCK,
    /// No application runs it.
    STOPPED,
    /// Changes that it has not handled are no longer retained.
    EXPIRED,
    /// A partition or the locks could not be read. The lag is a lower bound.
    UNKNOWN
  }

  public ConsumerLag {
    stuckPartitions = List.copyOf(stuckPartitions);
  }

  /// Returns the line of `gamut status`.
  public String toText() {
    String lag =
        partitionsBehind == 0
            ? state == State.UNKNOWN ? "lag unknown" : "no lag"
            : Text.format("lag %s in %s", lagText(), Text.count(partitionsBehind, "partition"));
    String note =
        state == State.EXPIRED ? "; it has missed changes that are no longer retained" : "";
    return Text.format("  consumer %s: %s, %s%s", consumer, label(), lag, note);
  }

  /// Returns whether the consumer cannot continue without an intervention.
  boolean isFailing() {
    return state == State.STUCK || state == State.EXPIRED;
  }

  /// Returns what the cluster's health reports about a failing consumer.
  String trouble() {
    if (state == State.EXPIRED) {
      return Text.format(
          "consumer %s has missed changes of %s that are no longer retained", consumer, table);
    }
    String listed =
        stuckPartitions.stream()
            .limit(LISTED_PARTITIONS_MAX)
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    return Text.format(
        "consumer %s is stuck in %s %s%s of %s, with a lag of %s",
        consumer,
        stuckPartitions.size() == 1 ? "partition" : "partitions",
        listed,
        stuckPartitions.size() > LISTED_PARTITIONS_MAX ? " and more" : "",
        table,
        lagText());
  }

  /// Returns what to do about a failing consumer.
  ///
  /// @param dataOption see [SuggestedCommandSuffix]
  HealthRemedy remedy(String dataOption) {
    if (state == State.EXPIRED) {
      return new HealthRemedy(
          Text.format(
              "Rebuild what %s derives from %s and call its restart method; if it is no longer"
                  + " used, delete its rows from the table consumers",
              consumer, table),
          "gamut scan consumers" + dataOption);
    }
    return new HealthRemedy(
        "Check the log of the application that runs " + consumer + " for a failing handler",
        "gamut lock list" + dataOption);
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("consumer", consumer);
    fields.put("table", table);
    fields.put("state", label());
    fields.put("lagMillis", lagMillis);
    fields.put("partitionsBehind", partitionsBehind);
    fields.put("stuckPartitions", stuckPartitions);
    return fields;
  }

  private String label() {
    return state.name().toLowerCase(Locale.ROOT);
  }

  private String lagText() {
    return lagMillis < 1_000 ? "<1s" : ClusterHealth.length(Duration.ofMillis(lagMillis));
  }
}
